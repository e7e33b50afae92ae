/** Indexes the rows of a fare table by the lines and stations of the timetable, and finds the rows that concern a journey. */
import { classKey } from './class-names.js';
import type { FareStop, FareTable, FareTrip, PairFare, Position, Rate } from './fare-table.js';
import { coveredLines, linesInDoubt, strayFares, strayPositions } from './resolve-fares.js';
import { TableClasses } from './table-classes.js';
import { stationNamesOf, type TimetableNames } from './timetable-names.js';

export class FareIndex {
  /** The ids of the railway lines that the fares cover, including lines whose name a row may have mistyped (see `linesInDoubt`). */
  readonly lines: ReadonlySet<string>;
  readonly lineNames: ReadonlyMap<string, string>;
  /** By `classKey`. */
  readonly rates: ReadonlyMap<string, Rate>;
  /** See `strayFares`. */
  readonly stray: ReadonlyMap<string, PairFare>;
  readonly classes: TableClasses;
  /** The names that the table uses for each station code. */
  readonly #namesOf = new Map<string, string[]>();
  /** `#pairs` is keyed by line id, both station names and class. The positions are keyed by line id and station name. */
  readonly #pairs = new Map<string, PairFare[]>();
  readonly #positions = new Map<string, Position[]>();
  readonly #strayPositions = new Map<string, Position>();

  constructor(table: FareTable, names: TimetableNames, isSample: boolean) {
    this.lines = new Set([...coveredLines(table, names), ...(isSample ? [] : linesInDoubt(table, names))]);
    for (const name of stationNamesOf(table))
      for (const { code } of names.station(name).stations) this.#namesOf.getOrInsert(code, []).push(name);
    const idsOf = (line: string): readonly string[] => (line === '' ? [''] : names.lineIds(line));
    for (const pair of table.pairs)
      for (const id of idsOf(pair.line))
        this.#pairs.getOrInsert(key(id, pair.from, pair.to, classKey(pair.class)), []).push(pair);
    for (const position of table.positions)
      for (const id of idsOf(position.line))
        this.#positions.getOrInsert(key(id, position.station), []).push(position);
    for (const [id, position] of strayPositions(table, names))
      this.#strayPositions.set(key(id, position.station), position);
    this.stray = strayFares(table, names);
    this.lineNames = new Map(names.lines.map(({ line, name }) => [line, name]));
    this.rates = new Map(table.rates.map((rate) => [classKey(rate.class), rate]));
    this.classes = new TableClasses(table, names, this.lines);
  }

  namesOf({ station }: FareStop): readonly string[] {
    return this.#namesOf.get(station) ?? [];
  }

  /**
   * Returns the journey's fixed fares in a class. A fare for this line takes precedence over one for any line, and a fare for this
   * direction over one for the reverse. `rank` is lowest for the rows with the highest precedence, and infinite if there are none.
   */
  pairsOf({ line, from, to }: FareTrip, className: string): { rows: readonly PairFare[]; rank: number } {
    let rank = 0;
    for (const id of [line, ''])
      for (const [a, b] of [
        [from, to],
        [to, from],
      ] as const) {
        const rows = this.namesOf(a).flatMap((x) =>
          this.namesOf(b).flatMap((y) => this.#pairs.get(key(id, x, y, className)) ?? []),
        );
        if (rows.length > 0) return { rows, rank };
        rank += 1;
      }
    return { rows: [], rank: Number.POSITIVE_INFINITY };
  }

  /** A station's position on this line takes precedence over its position on any line. `stray` may be meant as the former. */
  positionsOf(line: string, stop: FareStop): { rows: readonly Position[]; stray?: Position | undefined } {
    const keysOn = (id: string): string[] => this.namesOf(stop).map((name) => key(id, name));
    const on = (id: string): Position[] => keysOn(id).flatMap((each) => this.#positions.get(each) ?? []);
    const own = on(line);
    if (own.length > 0) return { rows: own };
    const [stray] =
      this.#strayPositions.size === 0
        ? []
        : keysOn(line).flatMap((each) => this.#strayPositions.get(each) ?? []);
    return { rows: on(''), stray };
  }
}

const key = (...parts: readonly string[]): string => JSON.stringify(parts);
