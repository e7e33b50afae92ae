/** Raises the scheduling priority of a latency-sensitive thread, so that it runs before CPU-bound threads when cores are scarce. */
import { availableParallelism, constants, getPriority, setPriority } from 'node:os';

const NICE_STEPS = 10;

/**
 * Raises the priority of the calling thread. Only Linux has per-thread priorities. It does nothing on a single core, because a
 * flood of requests would then starve the other threads.
 * @returns False if the priority was not raised. Raising it requires CAP_SYS_NICE or a sufficient RLIMIT_NICE.
 */
export function raisePriority(): boolean {
  if (process.platform !== 'linux' || availableParallelism() < 2) return false;
  try {
    setPriority(Math.max(constants.priority.PRIORITY_HIGHEST, getPriority() - NICE_STEPS));
    return true;
  } catch {
    return false;
  }
}
