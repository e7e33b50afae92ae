/** Repeats background work. The pause counts from the end of a round, so slow rounds do not overlap. */
import type { Clock, Timer } from './env.js';

export class PeriodicTask {
  #isStarted = false;
  #timer: Timer | undefined;
  #round: Promise<void> | undefined;

  /**
   * @param pauseMs If it is a function, it is called before each pause.
   * @param work One round. It must handle the failures that it expects, because any other error is left uncaught.
   */
  constructor(
    private readonly clock: Clock,
    private readonly pauseMs: number | (() => number),
    private readonly work: () => Promise<void> | void,
  ) {}

  /** Runs the first round after one pause, or immediately. Starting a started task has no effect. */
  start({ immediately = false } = {}): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    if (this.#round !== undefined) return; // That round schedules the next one.
    if (immediately) this.#run();
    else this.#schedule();
  }

  /** Starts no more rounds. It does not wait for a round in progress, because that may need an unavailable cluster. */
  stop(): void {
    this.#isStarted = false;
    this.#timer?.cancel();
  }

  /** Stops the task, and waits for a round in progress. */
  async drain(): Promise<void> {
    this.stop();
    await this.#round;
  }

  #run(): void {
    const result = this.work();
    if (result instanceof Promise) this.#round = result.then(() => this.#schedule());
    else this.#schedule();
  }

  #schedule(): void {
    const { clock, pauseMs } = this;
    this.#round = undefined;
    if (this.#isStarted)
      this.#timer = clock.after(typeof pauseMs === 'number' ? pauseMs : pauseMs(), () => this.#run());
  }
}
