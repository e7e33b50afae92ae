/** How many times as long as configured something is waited for that has been slow of late: a peer, or the disk. Timeouts that are shorter
 *  than an answer takes depose every leader and spoil every election, and those elections make the answers later still. */

/** So many answers fit into an election timeout. */
const ANSWERS_A_TIMEOUT = 4;
const FACTOR_MAX = 6;
/** Slowness comes in waves: one is remembered until the next. */
const HALF_LIFE_MS = 10_000;
/** What took more election timeouts than this was away, which says nothing of its speed. */
const OUTAGE_TIMEOUTS = 10;

export class Patience {
  /** From 1 on. It changes only with what is seen: silence neither earns nor loses any. */
  factor = 1;
  #seenMs = 0;

  /** @param timeoutMs the election timeout, as configured */
  constructor(private readonly timeoutMs: number) {}

  /** @param nowMs monotonic */
  saw(delayMs: number, nowMs: number): void {
    const remembered = this.factor * 0.5 ** ((nowMs - this.#seenMs) / HALF_LIFE_MS);
    const timeouts = delayMs / this.timeoutMs;
    const needed = timeouts > OUTAGE_TIMEOUTS ? 1 : ANSWERS_A_TIMEOUT * timeouts;
    this.factor = Math.min(FACTOR_MAX, Math.max(1, remembered, needed));
    this.#seenMs = nowMs;
  }
}
