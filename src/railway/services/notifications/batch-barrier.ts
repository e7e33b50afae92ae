/**
 * Makes callers wait, and releases them together as one batch, at most once per interval. The commands that they send afterwards
 * can then share Raft log entries. A caller does not wait if no batch was released during the last interval.
 */
import type { Clock, Timer } from '../../../env/env.js';

export class BatchBarrier {
  #waiting: (() => void)[] = [];
  /** Undefined while the barrier is idle. */
  #interval: Timer | undefined;
  #isOpen = false;

  constructor(
    private readonly clock: Clock,
    private readonly intervalMs: number,
  ) {}

  /** Resolves when the caller's batch may go. */
  async pass(): Promise<void> {
    if (this.#isOpen) return;
    if (this.#interval === undefined) this.#beginInterval();
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  /** Lets every present and future caller through immediately. */
  open(): void {
    this.#isOpen = true;
    this.#interval?.cancel();
    this.#release();
  }

  #beginInterval(): void {
    this.#interval = this.clock.after(this.intervalMs, () => {
      this.#interval = undefined;
      if (this.#waiting.length > 0) this.#beginInterval();
      this.#release();
    });
  }

  #release(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}
