/**
 * Keeps buyers who poll their unpaid orders from using up a provider's rate limit. A poll that exceeds the limits here does not
 * call the provider, and returns the stored order. The stored order serves as a cache, because the result of every fetch from the
 * provider and of every webhook is recorded in it.
 */
import { TokenBuckets } from '../../../edge/admission/token-bucket.js';
import type { Clock } from '../../../env/env.js';
import type { PaymentProvider } from './provider.js';

/** Polls fetch one payment at most once in this time. */
const CACHE_MS = 2_000;
/** The fraction of the provider's rate limit that polls may use. A poll of a paid payment makes two calls to the provider. */
const SHARE = 0.25;

export class PollLimiter {
  /** When each payment was last fetched, on the monotonic clock, oldest first. */
  readonly #fetchedMs = new Map<string, number>();
  readonly #budgets = new Map<string, TokenBuckets>();

  constructor(private readonly clock: Clock) {}

  /** Returns whether a poll may fetch this payment now. */
  admits(
    { name, callsPerSecond }: Pick<PaymentProvider, 'name' | 'callsPerSecond'>,
    payment: string,
  ): boolean {
    if (callsPerSecond === undefined) return true;
    const nowMs = this.clock.monotonicMs();
    for (const [each, fetchedMs] of this.#fetchedMs) {
      if (nowMs - fetchedMs < CACHE_MS) break;
      this.#fetchedMs.delete(each);
    }
    if (this.#fetchedMs.has(payment) || this.#budgetOf(name, SHARE * callsPerSecond).take(name) > 0)
      return false;
    this.#fetchedMs.set(payment, nowMs);
    return true;
  }

  #budgetOf(name: string, perSecond: number): TokenBuckets {
    const budget =
      this.#budgets.get(name) ??
      new TokenBuckets(perSecond, Math.ceil(perSecond), 1, () => this.clock.monotonicMs());
    this.#budgets.set(name, budget);
    return budget;
  }
}
