/** Paces the calls of an adapter to its payment provider: a rate limiter, and retries for the calls of a long listing. */

import type { Clock } from '../../../env/env.js';
import { sleep } from '../../../env/sleep.js';
import { RailkvError } from '../../../proto/errors.js';

/** A call that gets no response within this time has an unknown outcome. */
export const CALL_TIMEOUT_MS = 10_000;
/** A call that would have to wait longer than this for its turn is refused. */
const WAIT_MS_MAX = 2_000;
/** How long no call is started after the provider has responded with status 429. */
const BACKOFF_MS = 1_000;
const TRIES = 5;
const RETRY_PAUSE_MS = 500;
/** The number of listed payments that are fetched concurrently. It is small, to leave most of the rate limit for buyers' calls. */
const FETCH_CONCURRENCY = 4;

/** Spaces calls evenly, in the order of their arrival. It allows no burst, because providers count calls in windows of one second. */
export class RateLimiter {
  /** The earliest time at which the next call may start, on the monotonic clock. */
  #nextMs = 0;

  constructor(
    private readonly provider: string,
    private readonly callsPerSecond: number,
    private readonly clock: Clock,
  ) {}

  /**
   * Waits until a call may start.
   * @throws RailkvError SERVER_BUSY if too many calls are waiting.
   */
  async turn(): Promise<void> {
    const nowMs = this.clock.monotonicMs();
    const waitMs = Math.max(0, this.#nextMs - nowMs);
    if (waitMs > WAIT_MS_MAX)
      throw new RailkvError(
        'SERVER_BUSY',
        `the limit of ${this.callsPerSecond} calls per second to ${this.provider} is reached: try again`,
        { retryAfterMs: Math.ceil(waitMs) },
      );
    this.#nextMs = nowMs + waitMs + 1_000 / this.callsPerSecond;
    if (waitMs >= 1) await sleep(this.clock, waitMs);
  }

  /** Delays further calls after the provider has responded with status 429, and returns the error for the rejected call. */
  backOff(): RailkvError {
    this.#nextMs = Math.max(this.#nextMs, this.clock.monotonicMs() + BACKOFF_MS);
    return new RailkvError('SERVER_BUSY', `${this.provider} reports too many requests: try again`, {
      retryAfterMs: BACKOFF_MS,
    });
  }
}

/** Retries a call while the provider is unavailable, so that one failure does not restart a long listing. */
export async function withRetries<T>(clock: Clock, call: () => Promise<T>): Promise<T> {
  for (let left = TRIES; ; left -= 1)
    try {
      return await call();
    } catch (error) {
      if (left === 1 || !(error instanceof RailkvError) || error.reason !== 'SERVER_BUSY') throw error;
      await sleep(clock, Math.max(RETRY_PAUSE_MS, error.retryAfterMs));
    }
}

/**
 * Returns a probe that repeats the call `always`. Each call of `once` checks one further permission, and is made only until it has
 * succeeded, because probes count against the account's quota.
 */
export function probeOf(
  always: () => Promise<unknown>,
  once: readonly (() => Promise<unknown>)[],
): () => Promise<void> {
  const unchecked = new Set(once);
  return async () => {
    await always();
    for (const check of unchecked) {
      await check();
      unchecked.delete(check);
    }
  };
}

/** Fetches the payments that one page of a listing names, a few at a time and with retries. It skips those that are not found. */
export async function* fetchEach<Name, Payment>(
  clock: Clock,
  names: readonly Name[],
  get: (name: Name) => Promise<Payment | undefined>,
): AsyncGenerator<Payment> {
  for (let at = 0; at < names.length; at += FETCH_CONCURRENCY) {
    const batch = names.slice(at, at + FETCH_CONCURRENCY).map((name) => withRetries(clock, () => get(name)));
    for (const payment of await Promise.all(batch)) if (payment !== undefined) yield payment;
  }
}
