/**
 * Keeps the order service's fares resolved against the timetable. Fare files and timetables change independently, so the names in
 * the fares are looked up again when the files change, when a train calls at a station that has not been seen, and periodically.
 */
import type { CallOptions } from '../../client/index.js';
import type { FareTable } from '../../fares/fare-table.js';
import { Fares } from '../../fares/fares.js';
import { type Catalogue, TimetableNames } from '../../fares/timetable-names.js';
import type { Plan } from './run-plans.js';

interface Resolved {
  readonly fares: Fares;
  /** The position of the lookup among all lookups, in the order in which they began. */
  readonly number: number;
}

export class Pricing {
  #resolved: Resolved | undefined;
  #lookups = 0;
  #running: Promise<unknown> | undefined;
  /** For each line and station that a plan has named, the number of lookups that had begun before it was first seen. */
  readonly #firstSeen = new Map<string, number>();
  readonly #planSeen = new WeakMap<Plan, number>();

  constructor(private readonly catalogue: Catalogue) {}

  /**
   * Returns fares that can price the plan's journeys. A line's stations are registered before its runs are published, so a lookup
   * that began after the plan was read knows them all. Concurrent callers share lookups.
   * @throws RailkvError if a lookup is needed and the cluster does not respond
   */
  async faresFor(table: FareTable, plan: Plan, call: CallOptions): Promise<Fares> {
    const seen = this.#seen(plan);
    for (;;) {
      if (this.#resolved?.fares.table === table && this.#resolved.number > seen) return this.#resolved.fares;
      if (this.#running === undefined) return await this.refresh(table, call);
      await this.#running;
    }
  }

  /**
   * Looks up the names again. Returns the previous object if nothing has changed.
   * @throws RailkvError if the cluster does not respond
   */
  refresh(table: FareTable, call: CallOptions = {}): Promise<Fares> {
    this.#lookups += 1;
    const number = this.#lookups;
    const lookup = TimetableNames.lookUp(table, this.catalogue, call).then((names) => {
      const before = this.#resolved;
      const isSame = before?.fares.table === table && before.fares.names.fingerprint === names.fingerprint;
      const fares = isSame ? before.fares : new Fares(table, names);
      if (number > (before?.number ?? 0)) this.#resolved = { fares, number };
      return fares;
    });
    const running = Promise.allSettled([lookup]).then(() => {
      if (this.#running === running) this.#running = undefined;
    });
    this.#running = running;
    return lookup;
  }

  #seen(plan: Plan): number {
    let seen = this.#planSeen.get(plan);
    if (seen !== undefined) return seen;
    seen = 0;
    for (const { station } of plan.stops) {
      const key = JSON.stringify([plan.run.line, station]);
      const first = this.#firstSeen.get(key) ?? this.#lookups;
      this.#firstSeen.set(key, first);
      seen = Math.max(seen, first);
    }
    this.#planSeen.set(plan, seen);
    return seen;
  }
}
