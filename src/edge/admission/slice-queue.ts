/**
 * Makes a class of tasks that only compute, such as searches from memory, give way to all other work. Such a task hardly waits, so a
 * limit on tasks in progress would not stop a flood from occupying the event loop. The tasks therefore wait in a queue, and get only a
 * short slice of each turn of the loop.
 */

import type { Clock } from '../../env/env.js';
import { WaitQueue } from './wait-queue.js';

/** No task starts after the end of its slice. A slice lasts half as long as the pause before it, within these bounds. */
export const SLICE_MS = 8;
const SLICE_MS_MAX = 100;
/** A slice starts at most this many tasks for each of its milliseconds. */
export const TASKS_PER_MS = 4;
/** A task is refused only after this wait, because its client would otherwise return immediately, and refusals would use up the CPU. */
export const WAIT_MS_MAX = 2_000;

/** Called once: with true when the task may start, or with false when it is shed. */
type Decide = (isAdmitted: boolean) => void;

const sliceAfter = (pauseMs: number): number => Math.min(SLICE_MS_MAX, Math.max(SLICE_MS, pauseMs / 2));

export class SliceQueue {
  readonly #waiting: WaitQueue<Decide>;
  /** The steps of the current slice that have not run yet. */
  #steps = 0;
  #sliceMs = SLICE_MS;
  #sliceEndMs: number | undefined;
  /** Since when tasks have waited without a slice. */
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

  /** Returns when the slice ends. It grows with the pause, because a fixed slice would starve tasks when other work is slow. */
  #beginSlice(nowMs: number): number {
    this.#sliceMs = sliceAfter(nowMs - this.#pausedMs);
    return nowMs + this.#sliceMs;
  }

  /**
   * Each task gets a callback of its own, because promises settle between two callbacks. A step thus sees all the time that the
   * previous task has used, although its handler is asynchronous.
   */
  #scheduleSlice(): void {
    this.#sliceEndMs = undefined;
    this.#steps = Math.min(this.#waiting.length, Math.ceil(this.#sliceMs * TASKS_PER_MS));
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
