/**
 * The in-memory retry state of undelivered messages: for each message and channel, its outcome or the time of its next attempt.
 * Losing this state is safe, because the message is then just sent again under the same id.
 */
import type { Clock, Random } from '../../../env/env.js';
import type { Failure } from './channel.js';
import { pauseMs } from './schedule.js';

/** The maximum number of entries. The oldest is evicted first. */
const KNOWN_MAX = 100_000;
/**
 * This process retries a message for at least this long before giving up, however old the message is. An old message may never
 * have been tried, because the services were down, or may only seem old, because this machine's clock is ahead.
 */
const TRIED_MS_MIN = 10 * 60_000;

/** The final result of a message on one channel: it was delivered, or it was given up for the stated reason. */
export type Outcome = 'arrived' | { readonly givenUp: string };

interface Attempt {
  /** When the order changed, on the monotonic clock, so that later jumps of the wall clock do not alter the message's age. */
  readonly changedMs: number;
  readonly firstMs: number;
  dueMs: number;
  outcome: Outcome | undefined;
}

export class Attempts {
  readonly #known = new Map<string, Attempt>();

  /**
   * @param pauseMsMax Caps the backoff of the retry schedule. It does not cap a delay that the receiver requests with
   *   Retry-After.
   */
  constructor(
    private readonly clock: Clock,
    private readonly random: Random,
    private readonly pauseMsMax = Number.POSITIVE_INFINITY,
  ) {}

  outcome(key: string): Outcome | undefined {
    return this.#known.get(key)?.outcome;
  }

  /** The time until the next attempt is due, or 0 if it is due now. */
  waitMs(key: string): number {
    const dueMs = this.#known.get(key)?.dueMs ?? 0;
    return Math.max(0, dueMs - this.clock.monotonicMs());
  }

  /**
   * Records the result of one attempt.
   * @param changeMs When the order changed, in milliseconds since the epoch.
   * @returns The final outcome, or undefined if the message will be retried.
   */
  note(key: string, changeMs: number, failure: Failure | undefined): Outcome | undefined {
    const attempt = this.#attempt(key, changeMs);
    attempt.outcome = this.#judge(attempt, failure);
    return attempt.outcome;
  }

  forget(key: string): void {
    this.#known.delete(key);
  }

  #judge(attempt: Attempt, failure: Failure | undefined): Outcome | undefined {
    if (failure === undefined) return 'arrived';
    const nowMs = this.clock.monotonicMs();
    const triedMs = nowMs - attempt.firstMs;
    const pause =
      pauseMs(nowMs - attempt.changedMs, this.random) ??
      (triedMs < TRIED_MS_MIN ? pauseMs(triedMs, this.random) : undefined);
    if (failure.final === true || pause === undefined) return { givenUp: failure.why };
    const backoffMs = failure.deferred === true ? 0 : Math.min(pause, this.pauseMsMax);
    attempt.dueMs = nowMs + Math.max(backoffMs, failure.pauseMs ?? 0);
    return undefined;
  }

  #attempt(key: string, changeMs: number): Attempt {
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const nowMs = this.clock.monotonicMs();
    const ageMs = Math.max(0, this.clock.wallMs() - changeMs);
    const attempt: Attempt = { changedMs: nowMs - ageMs, firstMs: nowMs, dueMs: nowMs, outcome: undefined };
    this.#known.set(key, attempt);
    if (this.#known.size > KNOWN_MAX)
      for (const oldest of this.#known.keys()) {
        this.#known.delete(oldest);
        break;
      }
    return attempt;
  }
}
