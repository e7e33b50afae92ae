/** Converts call deadlines. The API takes absolute wall-clock times, and the node uses the monotonic clock internally. */
import type { Clock } from '../../env/env.js';

/** The longest that a call may wait, whatever its deadline. After that, its outcome is reported as unknown. */
const CALL_MS_MAX = 60_000;

/**
 * @param deadlineMs Wall-clock milliseconds since the epoch, or Infinity.
 * @returns The deadline in monotonic milliseconds.
 */
export function monotonicDeadline(clock: Clock, deadlineMs: number): number {
  return clock.monotonicMs() + Math.min(CALL_MS_MAX, deadlineMs - clock.wallMs());
}
