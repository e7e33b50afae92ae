/** Waits on the given clock, so that the simulator controls the wait. */
import type { Clock } from './env.js';
import { onAbort } from './on-abort.js';

/** Resolves after `ms`, or as soon as `signal` has aborted. It never rejects. */
export function sleep(clock: Pick<Clock, 'after'>, ms: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted === true) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      stopListening();
      resolve();
    };
    const stopListening = onAbort(signal, () => {
      timer.cancel();
      resolve();
    });
    const timer = clock.after(ms, end);
  });
}
