/**
 * Matches the line and station names in the fare files to the timetable, and keeps the result up to date. Fare files and
 * timetables change independently, so the names are looked up again when the files change, and when a train stops at a new
 * station. `fare-watch.ts` also repeats the lookup periodically.
 */
import type { FareTable } from '../../../fares/fare-table.js';
import { Fares } from '../../../fares/fares.js';
import { type Catalogue, TimetableNames } from '../../../fares/timetable-names.js';
import type { Plan } from './run-plans.js';

export class Pricing {
  /** Lookups are numbered from 1, in the order in which they begin. */
  #lookups = 0;
  #resolved: { readonly fares: Fares; readonly lookup: number } | undefined;
  #running: Promise<Fares> | undefined;
  /** For each pair of line and station in a run's plan, the value of `#lookups` at the time when the pair was first seen. */
  readonly #firstSeen = new Map<string, number>();

  constructor(
    private readonly catalogue: Catalogue,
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
      if (resolved?.fares.table === table && (plan === undefined || this.#knows(plan, resolved)))
        return resolved.fares;
      if (plan !== undefined) this.#markSeen(plan);
      if (this.#running === undefined) return await this.refresh(table);
      await this.#running;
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
        const fares = isSame ? before.fares : new Fares(table, names, this.isSample);
        if (lookup > (before?.lookup ?? 0)) this.#resolved = { fares, lookup };
        return fares;
      })
      .finally(() => {
        if (lookup === this.#lookups) this.#running = undefined;
      });
    return this.#running;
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
