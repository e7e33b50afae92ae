/** A clock for tests that use real sockets: a short wait ends immediately and moves the time, so that no test sleeps. */
import { VirtualClock } from '../../../../../client/testing/virtual-clock.js';
import type { Timer } from '../../../../../env/env.js';

/** Longer waits, such as periodic jobs, end only when the test advances the clock. */
const SKIPPED_MS_MAX = 5_000;

export class SkippingClock extends VirtualClock {
  #skipped: Promise<void> = Promise.resolve();

  override after(delayMs: number, callback: () => void): Timer {
    const dueMs = this.monotonicMs() + delayMs;
    if (delayMs <= SKIPPED_MS_MAX)
      this.#skipped = this.#skipped.then(() => this.advance(Math.max(0, dueMs - this.monotonicMs())));
    return super.after(delayMs, callback);
  }
}
