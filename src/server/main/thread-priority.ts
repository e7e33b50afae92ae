/** For a thread that does little at a time and that people wait for: where cores are short, it gets one before those that compute. */
import { availableParallelism, constants, getPriority, setPriority } from 'node:os';

const NICE_STEPS = 10;

/** Of the calling thread, which only Linux tells from its process. Not on a single core: under a flood the others would hardly run.
 *  @returns false where it is not done, or not allowed: that takes CAP_SYS_NICE, or RLIMIT_NICE */
export function raisePriority(): boolean {
  if (process.platform !== 'linux' || availableParallelism() < 2) return false;
  try {
    setPriority(Math.max(constants.priority.PRIORITY_HIGHEST, getPriority() - NICE_STEPS));
    return true;
  } catch {
    return false;
  }
}
