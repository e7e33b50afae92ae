/**
 * Runs computations one at a time, and pauses after each for as long as it took. Searches thus take at most half of the process's time, and
 * the orders that the same process serves never wait behind a burst of them.
 */
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';

export const WAITING_MAX = 64;
const RETRY_MS = 1_000;

export class PacedQueue {
  #tail: Promise<unknown> = Promise.resolve();
  #waiting = 0;
  /** The monotonic time at which the current pause ends. */
  #freeMs = -Infinity;

  constructor(private readonly clock: Clock) {}

  /** @throws RailkvError SERVER_BUSY if WAITING_MAX computations are waiting */
  async run<Result>(compute: () => Result): Promise<Result> {
    if (this.#waiting === WAITING_MAX)
      throw new RailkvError(
        'SERVER_BUSY',
        `${WAITING_MAX} searches are waiting at this service, the maximum`,
        { retryAfterMs: RETRY_MS },
      );
    this.#waiting += 1;
    const result = this.#tail.then(async () => {
      const pauseMs = this.#freeMs - this.clock.monotonicMs();
      if (pauseMs > 0) await new Promise<void>((resolve) => this.clock.after(pauseMs, resolve));
      this.#waiting -= 1;
      const startMs = this.clock.monotonicMs();
      const computed = compute();
      this.#freeMs = 2 * this.clock.monotonicMs() - startMs;
      return computed;
    });
    this.#tail = Promise.allSettled([result]);
    return await result;
  }
}
