/**
 * Bounds the time that new sales wait in a node. The node's usual limit is at least 2,048 requests, because a hot train needs large
 * batches. That would be a queue of many seconds if each sale had to load its run, so this limit applies while most commands are late.
 */

/** A command that takes longer is late. */
const WAIT_MS_MAX = 1_000;
/** One late interval is no standing queue, because the commands that waited for an election all end together. */
const LATE_INTERVALS_MIN = 2;
/** One caller may use half of a limit, and an import sends 256 runs concurrently. */
const LIMIT_MIN = 512;
const GROWTH = 1.25;
/** No burst is expected after the default deadline of a command, because the requests in progress may all be reads. */
const BURST_GAP_MS_MAX = 10_000;

export class SaleLimit {
  #limit = Infinity;
  #completed = 0;
  #late = 0;
  #lateIntervals = 0;
  #intervalMs = 0;

  get current(): number {
    return this.#limit;
  }

  completed(count: number, tookMs: number): void {
    this.#completed += count;
    if (tookMs > WAIT_MS_MAX) this.#late += count;
  }

  /** Ends an interval. By Little's law, the commands that are completed in the longest wait are the most that may be in progress. */
  update(sinceUpdateMs: number, isBusy: boolean): void {
    const elapsedMs = this.#intervalMs + sinceUpdateMs;
    // Slow group commits end their commands in bursts. The gap after a late burst is no recovery, so it joins the next interval.
    const isGap = isBusy && this.#completed === 0 && this.#lateIntervals > 0 && elapsedMs < BURST_GAP_MS_MAX;
    this.#intervalMs = isGap ? elapsedMs : 0;
    if (isGap) return;
    this.#lateIntervals = 2 * this.#late > this.#completed ? this.#lateIntervals + 1 : 0;
    if (this.#lateIntervals >= LATE_INTERVALS_MIN)
      this.#limit = Math.max(LIMIT_MIN, (this.#completed * WAIT_MS_MAX) / elapsedMs);
    else if (this.#lateIntervals === 0) this.#limit *= GROWTH ** (elapsedMs / WAIT_MS_MAX);
    this.#completed = 0;
    this.#late = 0;
  }
}
