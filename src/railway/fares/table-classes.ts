/**
 * Finds the rows of a fare table whose class no train has, such as `1st` for `first`. Such a row may be meant for any class.
 * One train cannot show that, because another train of its line may have the class.
 */
import { classKey } from './class-names.js';
import type { FareTable, PairFare, Rate } from './fare-table.js';
import type { TimetableNames } from './timetable-names.js';

/** The classes of the trains of each line that has been read, by line id. */
export type LineClasses = ReadonlyMap<string, ReadonlySet<string>>;

/** The rows that have one class and apply to the same lines. */
export interface ClassUse {
  /** The result of `classKey`. */
  readonly key: string;
  /** The class is known if a train of one of these lines has it. */
  readonly lines: ReadonlySet<string>;
  readonly rows: ReadonlySet<PairFare | Rate>;
}

export class TableClasses {
  readonly #uses: readonly ClassUse[];
  readonly #byLine = new Map<string, ClassUse[]>();

  /** @param covered The lines that have fares. */
  constructor({ pairs, rates, feed }: FareTable, names: TimetableNames, covered: ReadonlySet<string>) {
    const uses = new Map<string, ClassUse & { readonly rows: Set<PairFare | Rate> }>();
    const add = (row: PairFare | Rate, lines: readonly string[]): void => {
      const key = classKey(row.class);
      if (key === '' || lines.length === 0) return;
      const create = () => ({ key, lines: new Set(lines), rows: new Set<PairFare | Rate>() });
      uses.getOrInsertComputed(JSON.stringify([key, lines]), create).rows.add(row);
    };
    for (const pair of pairs) if (pair.amount !== undefined) add(pair, names.linesOf(pair));
    // A rate in an unknown class prices nothing, which is harmful only if a feed's fare takes its place.
    if (feed !== undefined) for (const rate of rates) add(rate, [...covered]);
    // A table with a column for each class marks the classes that a line lacks as not sold, so other lines count for such a row.
    const priced = Map.groupBy(uses.values(), ({ key }) => key);
    const rated = new Set(rates.map((rate) => classKey(rate.class)));
    const marks = Map.groupBy(
      pairs.filter(({ amount }) => amount === undefined),
      (pair) => classKey(pair.class),
    );
    this.#uses = [
      ...uses.values(),
      ...marks.entries().flatMap(([key, rows]) => {
        const others = (priced.get(key) ?? []).flatMap(({ lines }) => [...lines]);
        const lines = new Set([...rows.flatMap((row) => names.linesOf(row)), ...others]);
        return key === '' || rated.has(key) ? [] : [{ key, lines, rows: new Set(rows) }];
      }),
    ];
    for (const use of this.#uses) for (const line of use.lines) this.#byLine.getOrInsert(line, []).push(use);
  }

  /** Returns the classes that the table uses on a line and that one of its trains lacks. */
  lackedBy(line: string, classes: readonly string[]): ClassUse[] {
    const keys = classes.map(classKey);
    return (this.#byLine.get(line) ?? []).filter(({ key }) => !keys.includes(key));
  }

  /** A class is unknown only once all its lines have been read, and one of them has trains. */
  unknownIn(known: LineClasses): ClassUse[] {
    return this.#uses.filter(
      (use) =>
        use.lines.values().every((line) => known.has(line)) &&
        use.lines.values().some((line) => known.get(line)?.size) &&
        !isKnown(use, known),
    );
  }
}

export const isKnown = ({ key, lines }: ClassUse, known: LineClasses): boolean =>
  lines.values().some((line) =>
    known
      .get(line)
      ?.values()
      .some((name) => classKey(name) === key),
  );
