/** Finds out whether the order service charges trial fares, so that the pages with prices can say so. */
import type { Gateway } from '../gateway.js';
import { optional } from './view.js';

const CACHED_MS = 10_000;
const TIMEOUT_MS = 1_000;

export class TrialNotice {
  #isTrial: boolean | undefined;
  #read: Promise<boolean | undefined> | undefined;
  #nextReadMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly gateway: Gateway) {}

  /**
   * The last known state applies while no order service responds, because cached prices may still be shown. Only one page waits for
   * a refresh, because searches that wait together would all continue outside their slices of the event loop.
   */
  async isDue(): Promise<boolean> {
    const { clock, railkv } = this.gateway;
    if (clock.monotonicMs() >= this.#nextReadMs) {
      this.#nextReadMs = clock.monotonicMs() + CACHED_MS;
      this.#read = optional(railkv.orders.hasTrialFares({ timeoutMs: TIMEOUT_MS }));
    } else if (this.#isTrial !== undefined) return this.#isTrial;
    const isTrial = await this.#read;
    if (isTrial === undefined) this.#nextReadMs = clock.monotonicMs() + TIMEOUT_MS;
    this.#isTrial = isTrial ?? this.#isTrial ?? false;
    return this.#isTrial;
  }
}
