/**
 * Ends the process when continuing could violate a guarantee: after a failed write, a broken invariant, or an instruction to stop
 * permanently.
 */
import type { Env } from './env.js';

/**
 * Calls `env.fatal` and never throws. In a real process, `env.fatal` exits. In the simulator it throws instead, and this function
 * swallows that exception, so that the caller needs no error handling in either case.
 */
export function endProcess(env: Pick<Env, 'fatal'>, reason: string, cause?: unknown): void {
  try {
    env.fatal(reason, cause);
  } catch {
    // The simulator has already recorded the failure.
  }
}

/**
 * Ends the process and returns a promise that never settles. Use it for a failed write, because the code that awaits the write
 * must see neither success nor failure.
 */
export function die(env: Pick<Env, 'fatal'>, reason: string, cause: unknown): Promise<never> {
  endProcess(env, reason, cause);
  return new Promise(() => {});
}
