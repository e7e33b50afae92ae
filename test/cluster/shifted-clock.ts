/**
 * Shifts the wall clock of a process, so that a test can open a fixture at the time when it was written. Holds and request ids expire
 * within minutes, so they could not be tested otherwise. A child process imports this file through `shiftedEnvironment`.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { projectRoot } from './project-root.js';

/** A `Date` whose present is `shiftMs` later than the real one, and which keeps running. */
export function shiftedDate(shiftMs: number): DateConstructor {
  const RealDate = Date;
  const now = (): number => RealDate.now() + shiftMs;
  return new Proxy(RealDate, {
    construct: (target, args: unknown[]) =>
      Reflect.construct(target, args.length === 0 ? [now()] : args) as Date,
    get: (target, name): unknown => (name === 'now' ? now : Reflect.get(target, name)),
  });
}

export const shiftedEnvironment = (shiftMs: number): Record<string, string> => ({
  NODE_OPTIONS: `--import=${pathToFileURL(join(projectRoot, 'dist/test/cluster/shifted-clock.js')).href}`,
  TEST_CLOCK_SHIFT_MS: String(shiftMs),
});

const { TEST_CLOCK_SHIFT_MS } = process.env;
if (TEST_CLOCK_SHIFT_MS !== undefined) globalThis.Date = shiftedDate(Number(TEST_CLOCK_SHIFT_MS));
