/** Exponential backoff with full jitter. The jitter keeps the clients of a failed leader from all retrying at the same moment. */
import { backoffMs } from '../../env/backoff.js';
import type { Random } from '../../env/env.js';

/** The base is short because a client finds a moved leader within one or two retries. The cap is about the duration of an election. */
export const BACKOFF_BASE_MS = 20;
export const BACKOFF_CAP_MS = 1_000;

export class Backoff {
  #waits = 0;

  constructor(private readonly random: Random) {}

  /** Returns the next delay in milliseconds: `atLeastMs` plus a uniformly random value in [0, min(cap, base * 2^waits)). */
  next(atLeastMs = 0): number {
    const ceiling = backoffMs(BACKOFF_BASE_MS, BACKOFF_CAP_MS, this.#waits);
    this.#waits += 1;
    return atLeastMs + this.random.next() * ceiling;
  }

  /**
   * Returns the delay for a client whose retry budget is spent: between half the cap and the cap, or longer if the node asked for a
   * longer delay (`atLeastMs`).
   */
  longest(atLeastMs = 0): number {
    this.#waits += 1;
    return Math.max(atLeastMs, BACKOFF_CAP_MS / 2) + (this.random.next() * BACKOFF_CAP_MS) / 2;
  }
}
