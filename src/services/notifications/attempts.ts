/** What this program remembers of messages that are not told yet: which ways they have gone, and when they are tried again. It may
 *  forget all of it: a message is then tried once more, under the same id. */
import type { Clock, Random } from '../../env/env.js';
import { pauseMs } from './schedule.js';
import type { Failure } from './way.js';

/** The longest known is forgotten first. */
const KNOWN_MAX = 100_000;
/** A message is not given up before it was tried here for so long, however old it is: the services may have been away, or this
 *  machine's clock ahead. */
const TRIED_MS_MIN = 10 * 60_000;

/** What became of a message on one way: it arrived, or nobody tries any more. */
export type Outcome = 'arrived' | { readonly givenUp: string };

interface Attempt {
  /** When the order changed, by the monotonic clock: later steps of the wall clock change no age. */
  readonly changedMs: number;
  readonly firstMs: number;
  dueMs: number;
  outcome: Outcome | undefined;
}

export class Attempts {
  readonly #known = new Map<string, Attempt>();

  /** @param pauseMsMax shortens the schedule's pauses, not one that the receiver asks for */
  constructor(
    private readonly clock: Clock,
    private readonly random: Random,
    private readonly pauseMsMax = Number.POSITIVE_INFINITY,
  ) {}

  outcome(key: string): Outcome | undefined {
    return this.#known.get(key)?.outcome;
  }

  /** How long it has to wait for its next try. */
  waitMs(key: string): number {
    const dueMs = this.#known.get(key)?.dueMs ?? 0;
    return Math.max(0, dueMs - this.clock.monotonicMs());
  }

  /** @param changeMs when the order changed, ms since the epoch
   *  @returns what has become of the message; undefined: it will be tried again */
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
    attempt.dueMs = nowMs + Math.max(Math.min(pause, this.pauseMsMax), failure.pauseMs ?? 0);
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
