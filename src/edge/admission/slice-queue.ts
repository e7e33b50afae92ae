/**
 * Makes a class of tasks that only compute, such as searches from memory, give way to all other work. Such a task hardly waits, so a
 * limit on tasks in progress would not stop a flood from occupying the event loop. The tasks therefore wait in a queue, and get only a
 * short slice of each turn of the loop.
 */

import type { Clock } from '../../env/env.js';
import { BUSY } from './gate.js';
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
  /** The monotonic time before which no further slice begins. */
  #freeMs = -Infinity;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs' | 'soon' | 'after'>,
    waitingMax: number,
  ) {
    this.#waiting = new WaitQueue({ waitingMax, waitMsMax: WAIT_MS_MAX }, (decide) => decide(false));
    const soon = (step: () => void): void => {
      const pauseMs = this.#freeMs - clock.monotonicMs();
      if (pauseMs > 0) clock.after(pauseMs, step);
      else clock.soon(step);
    };
    const paced = { monotonicMs: () => clock.monotonicMs(), soon };
    this.#slices = new Slices(paced, {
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

  get isCongested(): boolean {
    return this.#waiting.isCongested(this.clock.monotonicMs());
  }

  /**
   * Runs a computation that may outlast a slice, and then pauses for as long as it took, so that other work keeps half of the time.
   * @throws RailkvError SERVER_BUSY without having called `compute`, or the error of `compute`.
   */
  run<Result>(compute: () => Result): Promise<Result> {
    const timed = async (): Promise<Result> => {
      const startMs = this.clock.monotonicMs();
      const result = compute();
      this.#freeMs = Math.max(this.#freeMs, startMs) + 2 * (this.clock.monotonicMs() - startMs);
      return result;
    };
    return new Promise((resolve, reject) =>
      this.add((hasTurn) => (hasTurn ? resolve(timed()) : reject(BUSY))),
    );
  }

  add(decide: Decide): void {
    this.#waiting.add(decide, this.clock.monotonicMs());
    this.#slices.wake();
  }
}
