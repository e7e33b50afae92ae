/**
 * Makes searches give way to all other requests. A search is computed from memory and hardly waits, so a limit on requests in progress
 * would not stop a flood of searches from occupying the event loop. Searches therefore wait in a queue, and get only a short slice of
 * each iteration of the loop. Orders, and the cluster's responses to them, are processed between two slices.
 */
import { WaitQueue } from '../../../edge/admission/wait-queue.js';
import type { Clock } from '../../../env/env.js';

/** No search starts after the end of its slice. A slice lasts half as long as the pause before it, within these bounds. */
export const SLICE_MS = 8;
const SLICE_MS_MAX = 100;
/** A slice starts at most this many searches for each of its milliseconds. */
export const SEARCHES_PER_MS = 4;
/** A search is refused only after this wait, because its client would otherwise return immediately, and refusals would use up the CPU. */
export const WAIT_MS_MAX = 2_000;

/** Called once: with true when the search may start, or with false when it is shed. */
type Decide = (isAdmitted: boolean) => void;

const sliceAfter = (pauseMs: number): number => Math.min(SLICE_MS_MAX, Math.max(SLICE_MS, pauseMs / 2));

export class SearchQueue {
  readonly #waiting: WaitQueue<Decide>;
  /** The steps of the current slice that have not run yet. */
  #steps = 0;
  #sliceMs = SLICE_MS;
  #sliceEndMs: number | undefined;
  /** Since when searches have waited without a slice. */
  #pausedMs = 0;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs' | 'soon'>,
    waitingMax: number,
  ) {
    this.#waiting = new WaitQueue({ waitingMax, waitMsMax: WAIT_MS_MAX }, (decide) => decide(false));
  }

  get length(): number {
    return this.#waiting.length;
  }

  add(decide: Decide): void {
    const nowMs = this.clock.monotonicMs();
    this.#waiting.add(decide, nowMs);
    if (this.#steps > 0) return;
    this.#pausedMs = nowMs;
    this.#scheduleSlice();
  }

  /** Returns when the slice ends. It grows with the pause, because a fixed slice would starve searches when other work is slow. */
  #beginSlice(nowMs: number): number {
    this.#sliceMs = sliceAfter(nowMs - this.#pausedMs);
    return nowMs + this.#sliceMs;
  }

  /**
   * Each search gets a callback of its own, because promises settle between two callbacks. A step thus sees all the time that the
   * previous search has used, although its handler is asynchronous.
   */
  #scheduleSlice(): void {
    this.#sliceEndMs = undefined;
    this.#steps = Math.min(this.#waiting.length, Math.ceil(this.#sliceMs * SEARCHES_PER_MS));
    for (let step = 0; step < this.#steps; step += 1) this.clock.soon(this.#step);
  }

  readonly #step = (): void => {
    const nowMs = this.clock.monotonicMs();
    this.#sliceEndMs ??= this.#beginSlice(nowMs);
    this.#waiting.expire(nowMs);
    if (nowMs < this.#sliceEndMs) this.#waiting.take(nowMs)?.(true);
    this.#steps -= 1;
    if (this.#steps > 0) return;
    this.#pausedMs = nowMs;
    this.#scheduleSlice();
  };
}
