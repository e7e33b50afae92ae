/**
 * A token bucket that limits the retries of one client, so that they do not amplify an overload. A retry costs one token, and
 * each new call adds a quarter of a token. Tokens also accrue over time, so that a client that makes few calls still has enough
 * retries to get through a failover.
 */
import type { Clock } from '../../env/env.js';

const TOKENS_MAX = 200;
const TOKENS_PER_CALL = 0.25;
const TOKENS_PER_SECOND = 20;

export class RetryBudget {
  #tokens = TOKENS_MAX;
  #asOfMs: number;

  constructor(private readonly clock: Clock) {
    this.#asOfMs = clock.monotonicMs();
  }

  /** Credits the budget for a new call. */
  deposit(): void {
    this.#tokens = Math.min(TOKENS_MAX, this.#tokens + TOKENS_PER_CALL);
  }

  /** Takes one token for a retry. Returns false if the budget is spent. */
  take(): boolean {
    this.#refill();
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }

  #refill(): void {
    const nowMs = this.clock.monotonicMs();
    const earned = ((nowMs - this.#asOfMs) / 1_000) * TOKENS_PER_SECOND;
    this.#asOfMs = nowMs;
    this.#tokens = Math.min(TOKENS_MAX, this.#tokens + earned);
  }
}
