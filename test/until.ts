/**
 * Polls a condition in a test. It gives up shortly before the test's own timeout, so that the failure names the condition and no
 * polling loop keeps running during later tests. It uses real time, so simulations need their own helper.
 */

import { TestRunner } from 'vitest';
import { poll } from './eventually.js';

/** The fraction of a test's timeout after which polling stops, so that it has ended before the hooks and the next test run. */
const SHARE = 0.9;
/** The time limit in a hook or outside of a test. */
const ELSEWHERE_MS = 54_000;
/** The pause between polls grows up to this limit, because one poll may be a call to a whole cluster. */
const PAUSE_MS_MAX = 50;

/**
 * Waits until `condition` is true.
 * @param seen Returns details for the error message, in case the condition never becomes true.
 * @throws Error shortly before the test's timeout.
 */
export async function until(
  condition: () => Promise<boolean> | boolean,
  seen: () => unknown = () => 'no details',
): Promise<void> {
  const startMs = Date.now();
  const test = TestRunner.getCurrentTest();
  const begunMs = test?.result?.startTime ?? startMs;
  const limitMs = begunMs + SHARE * (test?.timeout ?? ELSEWHERE_MS / SHARE);
  const failure = (): string =>
    `timed out after ${Date.now() - startMs} ms waiting for ${condition.toString()}; last seen: ${JSON.stringify(seen())}`;
  let polls = 0;
  await poll(condition, failure, () => Math.min(2 * 1.5 ** polls++, PAUSE_MS_MAX), limitMs - startMs);
}
