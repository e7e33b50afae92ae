/** Limits the wait for work that continues in the background. */
import type { Clock } from './env.js';

/** Returns the result of `work`, or that of `instead` if the work has not ended after `waitMs`. */
export function within<T>(clock: Clock, waitMs: number, work: Promise<T>, instead: () => T): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = clock.after(waitMs, () => resolve(instead()));
    work.finally(() => timer.cancel()).then(resolve, reject);
  });
}
