/** Waits for a condition in real time. Tests use until.ts, which knows their timeout. */
import { setTimeout as sleep } from 'node:timers/promises';

/** A condition that has not come true after this long has failed, however busy the machine is. */
const TIMEOUT_MS = 120_000;

type Read<T> = () => Promise<T | false | undefined> | T | false | undefined;

/**
 * Polls until `read` returns something other than false or undefined. An error of `read` ends the wait.
 * @param failure Returns the message of the error after `withinMs`.
 * @param pauseMs The pause between two polls, or a function that returns the next one.
 */
export async function poll<T>(
  read: Read<T>,
  failure: () => string,
  pauseMs: number | (() => number),
  withinMs = TIMEOUT_MS,
): Promise<T> {
  for (
    const endMs = performance.now() + withinMs;
    ;
    await sleep(typeof pauseMs === 'number' ? pauseMs : pauseMs())
  ) {
    const found = await read();
    if (found !== false && found !== undefined) return found;
    if (performance.now() >= endMs) throw new Error(failure());
  }
}

/** Like `poll`, but an error counts as "not yet". */
export function eventually<T>(what: string, read: Read<T>, pauseMs = 250, withinMs = TIMEOUT_MS): Promise<T> {
  let last = '';
  const attempt = () =>
    Promise.try(read).catch((error: unknown): undefined => {
      last = `: ${String(error)}`;
    });
  return poll<T>(attempt, () => `waited ${withinMs / 1_000} s in vain for ${what}${last}`, pauseMs, withinMs);
}
