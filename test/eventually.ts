/** Waits for a condition in the long commands that run outside vitest. Tests use until.ts. */
import { setTimeout as sleep } from 'node:timers/promises';

/** A condition that has not come true after this long has failed, however busy the machine is. */
const TIMEOUT_MS = 120_000;

/** Polls until `read` returns something other than false or undefined. An error counts as "not yet". */
export async function eventually<T>(
  what: string,
  read: () => Promise<T | false | undefined> | T | false | undefined,
  pauseMs = 250,
  withinMs = TIMEOUT_MS,
): Promise<T> {
  let last = '';
  for (const endMs = performance.now() + withinMs; performance.now() < endMs; await sleep(pauseMs)) {
    try {
      const found = await read();
      if (found !== false && found !== undefined) return found;
    } catch (error) {
      last = `: ${String(error)}`;
    }
  }
  throw new Error(`waited ${withinMs / 1_000} s in vain for ${what}${last}`);
}
