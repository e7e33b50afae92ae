/**
 * The retry schedule for undelivered messages, with the backoff that Standard Webhooks recommends. The next attempt depends only
 * on the age of the order change, so a process that knows nothing of earlier attempts continues at the right step.
 */

import type { Random } from '../../../env/env.js';
import { HOUR_MS, MINUTE_MS, SECOND_MS } from '../../../rules/dates.js';

const PAUSES_MS = [
  5 * SECOND_MS,
  5 * MINUTE_MS,
  30 * MINUTE_MS,
  2 * HOUR_MS,
  5 * HOUR_MS,
  10 * HOUR_MS,
  14 * HOUR_MS,
  20 * HOUR_MS,
  24 * HOUR_MS,
];

/** The message ages at which retries are due. */
const STEPS_MS: readonly number[] = PAUSES_MS.map((_, at) =>
  PAUSES_MS.slice(0, at + 1).reduce((sum, pause) => sum + pause, 0),
);

/**
 * Each delay is extended by up to this fraction at random (jitter), so that messages that failed together are not retried
 * together.
 */
const JITTER = 0.1;

/** Returns the delay until the next attempt for a change that is `ageMs` old, or undefined if the schedule is exhausted. */
export function pauseMs(ageMs: number, random: Random): number | undefined {
  const step = STEPS_MS.find((each) => each > ageMs);
  return step === undefined ? undefined : (step - ageMs) * (1 + JITTER * random.next());
}
