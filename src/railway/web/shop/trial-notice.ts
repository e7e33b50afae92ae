/** Finds out whether the order service charges trial fares, so that the pages with prices can say so. */
import type { Gateway } from '../gateway.js';
import { LoadCache } from '../search/load-cache.js';
import { optional } from './view.js';

const CACHED_MS = 10_000;
const TIMEOUT_MS = 1_000;

export class TrialNotice {
  readonly #cache: LoadCache<boolean>;
  #isTrial = false;

  constructor(private readonly gateway: Gateway) {
    this.#cache = new LoadCache(gateway.clock, { ttlMs: CACHED_MS, bytesMax: 65_536, bytesOf: () => 1 });
  }

  /** The last known state applies while no order service responds, because cached prices may still be shown. */
  async isDue(): Promise<boolean> {
    const load = (): Promise<boolean> => this.gateway.railkv.orders.hasTrialFares({ timeoutMs: TIMEOUT_MS });
    this.#isTrial = (await optional(this.#cache.get('', load))) ?? this.#isTrial;
    return this.#isTrial;
  }
}
