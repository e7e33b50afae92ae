/**
 * The progress of an amendment in a group that does not use CORRECTIONS_ENTRY_FORMAT yet. An arrival or departure counts as past
 * only if it is past both in the earlier plan, with its delays, and in the amended plan.
 */
import { expectedAt, type TrainProgress } from '../../../rules/trains/expected-times.js';
import { type Delays, timedRun } from '../delays.js';
import type { RunPlan } from '../run-plan.js';
import { NOT_STARTED } from '../train-progress.js';

export function undated(
  atMs: number,
  before: RunPlan,
  delays: Delays | undefined,
  after: RunPlan,
): TrainProgress {
  if (!after.continues(before)) return NOT_STARTED;
  const run = timedRun(before, delays);
  const countPast = (time: 'arrivalS' | 'departureS'): number => {
    const next = before.stops.findIndex(
      (_, stop) => Math.max(expectedAt(run, stop, time), expectedAt(after, stop, time)) > atMs,
    );
    return next < 0 ? before.stops.length : next;
  };
  const stopsReached = countPast('arrivalS');
  return { stopsReached, stopsLeft: Math.min(stopsReached, countPast('departureS')) };
}
