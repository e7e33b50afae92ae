/**
 * Matches the line and station names in the fare files to the timetable, and keeps the result up to date. Fare files and
 * timetables change independently, so the names are looked up again when the files change, and when a train stops at a new
 * station. `fare-watch.ts` also repeats the lookup periodically.
 */
import { RailkvError } from '../../../../proto/errors.js';
import type { FareTable } from '../../../fares/fare-table.js';
import { Fares } from '../../../fares/fares.js';
import { isKnown, type LineClasses } from '../../../fares/table-classes.js';
import { type Catalogue, TimetableNames } from '../../../fares/timetable-names.js';
import type { Plan } from './run-plans.js';

export class Pricing {
  /** Lookups are numbered from 1, in the order in which they begin. */
  #lookups = 0;
  #resolved: { readonly fares: Fares; readonly lookup: number } | undefined;
  #running: Promise<Fares> | undefined;
  /** For each pair of line and station in a run's plan, the value of `#lookups` at the time when the pair was first seen. */
  readonly #firstSeen = new Map<string, number>();
  /** The classes of the lines that have been read. `fare-watch.ts` reads all lines, so that all processes come to agree. */
  readonly #classes = new Map<string, ReadonlySet<string>>();
  readonly #reading = new Map<string, Promise<void>>();

  /** @param classesOf Reads the classes of a line's trains. */
  constructor(
    private readonly catalogue: Catalogue,
    private readonly classesOf: (line: string) => Promise<ReadonlySet<string>>,
    private readonly isSample = false,
  ) {}

  /**
   * Returns fares that can price the journeys of a run's plan. If the plan has a station that the fares do not know, the names
   * are looked up again, but only once for that station. One lookup is enough, because a station is registered before its runs
   * are published. Concurrent callers share lookups. The result stays the same object until the table or the meaning of a name
   * changes.
   * @throws RailkvError if a lookup is needed and the cluster does not respond
   */
  async faresFor(table: FareTable, plan?: Plan): Promise<Fares> {
    for (;;) {
      const resolved = this.#resolved;
      if (resolved?.fares.table === table && (plan === undefined || this.#knows(plan, resolved))) {
        const line = plan && this.#lineToRead(plan, resolved.fares);
        if (plan === undefined || line === undefined) return resolved.fares;
        await this.#reading.getOrInsertComputed(line, () => this.#read(line, plan));
        continue;
      }
      if (plan !== undefined) this.#markSeen(plan);
      await (this.#running ?? this.refresh(table));
    }
  }

  /**
   * Looks up the names again. Returns the previous object if nothing has changed.
   * @throws RailkvError if the cluster does not respond
   */
  refresh(table: FareTable): Promise<Fares> {
    this.#lookups += 1;
    const lookup = this.#lookups;
    this.#running = TimetableNames.lookUp(table, this.catalogue)
      .then((names) => {
        const before = this.#resolved;
        const isSame = before?.fares.table === table && before.fares.names.fingerprint === names.fingerprint;
        const fares = isSame
          ? before.fares
          : new Fares(table, names, this.isSample).withClasses(this.#classes);
        if (lookup > (before?.lookup ?? 0)) this.#resolved = { fares, lookup };
        return fares;
      })
      .finally(() => {
        if (lookup === this.#lookups) this.#running = undefined;
      });
    return this.#running;
  }

  /** Records the classes that the trains of some lines have. */
  setClasses(classes: LineClasses): void {
    for (const [line, names] of classes) this.#classes.set(line, names);
    this.#resolved &&= { ...this.#resolved, fares: this.#resolved.fares.withClasses(this.#classes) };
  }

  /** Returns a line that must be read to decide whether any train has a class that the fares name and this run lacks. */
  #lineToRead({ run, classes }: Plan, { index }: Fares): string | undefined {
    for (const use of index.classes.lackedBy(run.line, classes)) {
      if (isKnown(use, this.#classes)) continue;
      // A line may have been read before its first run was published.
      if (classes.length > 0 && !this.#classes.get(run.line)?.size) return run.line;
      for (const line of use.lines) if (!this.#classes.has(line)) return line;
    }
    return undefined;
  }

  /** A line that does not respond counts as having no other trains until the next check, which can only withhold a price. */
  async #read(line: string, { run, classes }: Plan): Promise<void> {
    try {
      const found = await this.classesOf(line).catch((error: unknown) => {
        if (!(error instanceof RailkvError)) throw error;
        return [];
      });
      this.setClasses(new Map([[line, new Set([...found, ...(line === run.line ? classes : [])])]]));
    } finally {
      this.#reading.delete(line);
    }
  }

  #knows(plan: Plan, { fares, lookup }: { readonly fares: Fares; readonly lookup: number }): boolean {
    const isNamed = fares.names.hasLine(plan.run.line) && plan.stops.every((stop) => fares.hasStation(stop));
    return isNamed || lookup > this.#markSeen(plan);
  }

  /** Records the plan's stations, and returns the number of lookups that had begun before the last of them was first seen. */
  #markSeen({ run, stops }: Plan): number {
    let last = 0;
    for (const { station } of stops) {
      const name = `${run.line}/${station}`;
      const first = this.#firstSeen.getOrInsert(name, this.#lookups);
      last = Math.max(last, first);
    }
    return last;
  }
}
