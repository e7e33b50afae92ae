/** The SetRunning command, which reports how late a run is. `amendment-pass.ts` notifies the buyers. */

import { pb } from '../../../../proto/index.js';
import { backwardTime, describeBackwardTime } from '../../../../rules/trains/expected-times.js';
import {
  arrivesLater,
  delaysOf,
  departsEarlier,
  isLate,
  reachesNewStep,
  shrinks,
  timedRun,
} from '../../delays.js';
import { type Result, refuseCancelled, refuseWith } from '../../refusals.js';
import { mayAlight, mayBoard } from '../../run-plan.js';
import type { Run } from '../../runs/run.js';
import { withDelays } from '../../train-progress.js';
import { startNotifying } from '../amendment-pass.js';
import type { Applying } from '../applying.js';
import { runNotFound } from '../purchase.js';
import { changePlan, indexDelay } from './operator-commands.js';

/** The most that a report's time may be ahead of the group's time. A report dated further ahead would block later, correct reports. */
const REPORT_AHEAD_MS_MAX = 5 * 60_000;

const invalid = (field: string, message: string): Result =>
  refuseWith('INVALID_REQUEST', `${field} ${message}`, { field });

/** Replaces the delays of a run, unless a more recent report is already stored. The following log entries notify the buyers. */
export function setRunning(at: Applying, run: Run, command: pb.SetRunning): Result {
  const { plan, delays: previous } = run;
  if (plan === undefined) return runNotFound(at, run);
  if (plan.cancelled) return refuseCancelled(plan.reason);
  const report = command.delays ?? new pb.Delays();
  const stops = report.arrivalS.length;
  if (stops > 0 && stops !== plan.stops.length)
    return invalid('delays', `has ${stops} stops, but the run has ${plan.stops.length}: read the run again`);
  const latestMs = at.nowMs + REPORT_AHEAD_MS_MAX;
  if (report.asOfMs > latestMs)
    return invalid('delays.as_of_ms', "is more than 5 minutes in the future: check the sender's clock");
  const { rules } = at.state;
  const isServed = (stop: number): boolean => mayBoard(plan.stops[stop]!) || mayAlight(plan.stops[stop]!);
  const backward = rules.refusesBackwardTimes ? backwardTime(timedRun(plan, report), isServed) : undefined;
  if (backward !== undefined)
    return invalid(
      'delays',
      `run backwards, because ${describeBackwardTime(backward, plan.stops)}: correct the delay of one of them`,
    );

  // The previous report can be too far ahead only if the group's time was set back. It must not block new reports then.
  const previousMs = previous !== undefined && previous.asOfMs <= latestMs ? previous.asOfMs : 0;
  const asOfMs = report.asOfMs || Math.max(at.nowMs, previousMs);
  if (asOfMs < previousMs) return {};
  const delays = delaysOf(new pb.Delays({ ...report, asOfMs }));
  run.setDelays(delays);
  if (rules.announcesShorterDelays && (isLate(previous) || isLate(delays))) run.noteLate();
  const isTighter =
    arrivesLater(previous, delays) || (rules.reportsEarlierDepartures && departsEarlier(previous, delays));
  const mayBeNews = reachesNewStep(previous, delays) || (run.wasLate && shrinks(previous, delays));
  if (mayBeNews || (run.hasConnections && isTighter)) startNotifying(at, run, 'delay');
  // The report may show that the train had not yet come as far as an amendment assumed.
  const corrected = withDelays(plan, delays);
  if (corrected !== plan) changePlan(at, run, corrected);
  indexDelay(at.state, run);
  at.state.runs.touch(run);
  return {};
}
