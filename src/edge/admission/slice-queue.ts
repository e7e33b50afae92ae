/**
 * Makes a class of tasks that only compute, such as searches from memory, give way to all other work. Such a task hardly waits, so a
 * limit on tasks in progress would not stop a flood from occupying the event loop. The tasks therefore wait in a queue, and get only a
 * short slice of each turn of the loop.
 */

import type { Clock } from '../../env/env.js';
import { Slices } from './slices.js';
import { WaitQueue } from './wait-queue.js';

/** A slice starts at most this many tasks for each of its milliseconds. */
export const TASKS_PER_MS = 4;
/** A task is refused only after this wait, because its client would otherwise return immediately, and refusals would use up the CPU. */
export const WAIT_MS_MAX = 3_000;

/** Called once: with true when the task may start, or with false when it is shed. */
type Decide = (isAdmitted: boolean) => void;

export class SliceQueue {
  readonly #waiting: WaitQueue<Decide>;
  readonly #slices: Slices;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs' | 'soon'>,
    waitingMax: number,
  ) {
    this.#waiting = new WaitQueue({ waitingMax, waitMsMax: WAIT_MS_MAX }, (decide) => decide(false));
    this.#slices = new Slices(clock, {
      tasksPerMs: TASKS_PER_MS,
      ready: () => this.#waiting.length,
      startNext: (nowMs) => {
        this.#waiting.expire(nowMs);
        this.#waiting.take(nowMs)?.(true);
      },
    });
  }

  get length(): number {
    return this.#waiting.length;
  }

  add(decide: Decide): void {
    this.#waiting.add(decide, this.clock.monotonicMs());
    this.#slices.wake();
  }
}
