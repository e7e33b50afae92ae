/** Starts waiting tasks only during a short slice of each turn of the event loop, so that they give way to all other work. */
import type { Clock } from '../../env/env.js';

/** No task starts after the end of its slice. A slice lasts half as long as the pause before it, within these bounds. */
export const SLICE_MS = 8;
const SLICE_MS_MAX = 100;

export interface SlicedTasks {
  /** A slice starts at most this many tasks for each of its milliseconds. */
  readonly tasksPerMs: number;
  /** Returns how many tasks are ready to start. */
  ready(): number;
  /** Starts one task, if any is ready. */
  startNext(nowMs: number): void;
}

export class Slices {
  /** The steps of the current slice that have not run yet. */
  #steps = 0;
  #sliceMs = SLICE_MS;
  #sliceEndMs: number | undefined;
  /** Since when tasks have waited without a slice. */
  #pausedMs = 0;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs' | 'soon'>,
    private readonly tasks: SlicedTasks,
  ) {}

  /**
   * Must be called when a task has become ready. Each task gets a callback of its own, because promises settle between two callbacks.
   * A step thus sees all the time that the previous task has used, although its handler is asynchronous.
   */
  wake(): void {
    if (this.#sliceEndMs !== undefined) return;
    if (this.#steps === 0) this.#pausedMs = this.clock.monotonicMs();
    const steps = Math.min(this.tasks.ready(), Math.ceil(this.#sliceMs * this.tasks.tasksPerMs));
    for (; this.#steps < steps; this.#steps += 1) this.clock.soon(this.#step);
  }

  /** Returns when the slice ends. It grows with the pause, because a fixed slice would starve tasks when other work is slow. */
  #beginSlice(nowMs: number): number {
    this.#sliceMs = Math.min(SLICE_MS_MAX, Math.max(SLICE_MS, (nowMs - this.#pausedMs) / 2));
    return nowMs + this.#sliceMs;
  }

  readonly #step = (): void => {
    const nowMs = this.clock.monotonicMs();
    this.#sliceEndMs ??= this.#beginSlice(nowMs);
    if (nowMs < this.#sliceEndMs) this.tasks.startNext(nowMs);
    this.#steps -= 1;
    if (this.#steps > 0) return;
    this.#sliceEndMs = undefined;
    this.wake();
  };
}
