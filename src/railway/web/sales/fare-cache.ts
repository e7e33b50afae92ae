/** Caches the fares of single journeys, for the checkout and for the searches that read from the nodes. */

import { LRUCache } from 'lru-cache';
import type { OrdersApi, Trip, TripFares } from '../../../client/index.js';
import type { Clock } from '../../../env/env.js';
import { offerIdOf } from '../../sales/ids.js';
import { FARES_CALL, FARES_MS } from '../search/fare-tables.js';

/** How long it is cached that a journey has no fare. The time is short because new trains get their fares soon after an import. */
const NO_FARES_MS = 5_000;
const JOURNEYS_MAX = 20_000;

interface Entry {
  readonly fares: TripFares;
  readonly planVersion: number | undefined;
  readonly expiresMs: number;
}

export class FareCache {
  readonly #entries = new LRUCache<string, Entry>({ max: JOURNEYS_MAX });

  constructor(
    private readonly orders: Pick<OrdersApi, 'fares'>,
    private readonly clock: Clock,
  ) {}

  /** Returns the cached fares, unless they have expired or the run has been amended since. */
  peek(trip: Trip): TripFares | undefined {
    const entry = this.#entries.get(offerIdOf(trip));
    if (entry === undefined || entry.planVersion !== trip.planVersion) return undefined;
    return this.clock.monotonicMs() < entry.expiresMs ? entry.fares : undefined;
  }

  /** Reads the fares from the order service, in the order of `trips`, and caches them. */
  async load(trips: readonly Trip[]): Promise<readonly TripFares[]> {
    const loaded = await this.orders.fares(trips, FARES_CALL);
    const nowMs = this.clock.monotonicMs();
    for (const [at, fares] of loaded.entries()) {
      const trip = trips[at]!;
      const expiresMs = nowMs + (fares.classes.length > 0 ? FARES_MS : NO_FARES_MS);
      this.#entries.set(offerIdOf(trip), { fares, planVersion: trip.planVersion, expiresMs });
    }
    return loaded;
  }

  delete(offerId: string): void {
    this.#entries.delete(offerId);
  }
}
