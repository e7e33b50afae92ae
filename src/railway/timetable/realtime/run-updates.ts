/** Writes what the realtime feed says about a run to the cluster: its delays and its skipped stops. */

import type { RailkvClient, RunDetail, RunPlan, StopDelay, StopTime } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { progressAt, type RunEvent, takesTrainDelay } from '../../../rules/trains/expected-times.js';
import { DELAY_S_MAX } from '../../../rules/trains/run-limits.js';
import { SKIPPED_REASON } from '../../../rules/trains/source-record.js';
import { harmsOrders } from '../amend/cancellation-limit.js';
import { isServed } from '../publish/plan-difference.js';
import type { DueDisruptions } from './disruption-ages.js';
import { runningForward } from './forward-times.js';
import type { RunState } from './run-states.js';
import { only } from './stop-matching.js';

export type Tickets = Pick<
  RailkvClient['tickets'],
  | 'run'
  | 'runs'
  | 'setDelays'
  | 'skipStops'
  | 'previewAmend'
  | 'amend'
  | 'cancelRun'
  | 'suspendRun'
  | 'resumeRun'
>;

/** A change that is prepared. */
export interface RunChange {
  readonly change: 'cancelled' | 'stops dropped' | 'suspended';
  /** Whether it can end orders. It then needs `--amend`, and its date must be within the limit on cancelled runs. */
  readonly refunds: boolean;
  send(): Promise<unknown>;
}

/**
 * Returns, for each stop of the published run, its index in the static feed's trip. It is undefined for a stop that an amendment has
 * dropped and the static feed does not list any more.
 * @returns undefined if the run and the trip call at different stations
 */
function plannedIndexes(run: RunDetail, { stops }: RunPlan): (number | undefined)[] | undefined {
  for (const isListed of [() => true, isServed]) {
    let next = 0;
    const indexes = run.stops.map((stop) =>
      isListed(stop) && stop.station === stops[next]?.station ? next++ : undefined,
    );
    if (next === stops.length && run.stops.every((stop, at) => indexes[at] !== undefined || !isServed(stop)))
      return indexes;
  }
  return undefined;
}

/** Like `plannedIndexes`, for a run that was not amended when the static feed added or dropped a stop. */
const sharedIndexes = (run: RunDetail, { stops }: RunPlan): (number | undefined)[] =>
  run.stops.map(({ station }) => only([...stops.keys()].filter((at) => stops[at]?.station === station)));

const storedDelays = (run: RunDetail): StopDelay[] =>
  run.stops.map((_, at) => run.delays?.stops[at] ?? { arrivalS: 0, departureS: 0 });

/**
 * The delays of a run after a trip update. A delay stays as it is if the feed has no value for it, or if the value is only inferred
 * and the train is past that point.
 *
 * The feed measures a delay from the times in the static feed, but the cluster measures it from the run's current times. If an
 * amendment has changed those times, the delay is converted.
 */
function delaysAfter(run: RunDetail, state: RunState, asOfMs: number): StopDelay[] {
  const { planned, delaysS, inferred, listsStops } = state;
  const indexes = plannedIndexes(run, planned) ?? sharedIndexes(run, planned);
  const progress = progressAt(run, asOfMs);
  const isPredicted = ({ stop, time }: RunEvent): boolean => {
    const event = 2 * (indexes[stop] ?? -1) + Number(time === 'departureS');
    return delaysS[event] !== undefined && !inferred.has(event);
  };
  const delays = storedDelays(run).map((stored, at) => {
    const [stop, index] = [run.stops[at]!, indexes[at]];
    if (index === undefined) {
      // A stop that only the published run has takes the delay with which the train left the stop before.
      const before = indexes.slice(0, at).findLast((each) => each !== undefined);
      const delayS = before === undefined || !isServed(stop) ? undefined : delaysS[2 * before + 1];
      return delayS === undefined ? stored : { arrivalS: delayS, departureS: delayS };
    }
    // A feed that lists stops leaves out those that the train has left, so the train does not stand at such a stop.
    const mayStand = !listsStops && stop.boarding !== 'none';
    const delayOf = (time: keyof StopDelay, event: number): number => {
      const delayS = delaysS[event];
      if (delayS === undefined || (inferred.has(event) && !takesTrainDelay(progress, at, time, mayStand)))
        return stored[time];
      const retimedByS = stop[time] - planned.stops[index]![time];
      return Math.min(DELAY_S_MAX, Math.max(0, delayS - Math.max(0, retimedByS)));
    };
    return { arrivalS: delayOf('arrivalS', 2 * index), departureS: delayOf('departureS', 2 * index + 1) };
  });
  return runningForward(run, delays, isPredicted);
}

/**
 * Sets the delays of a run. An unchanged report is renewed once the train has reached another stop, because its time shows which
 * journeys have ended if the feed cancels the trip later.
 * @param hasNewDelays false if the feed's delays were sent before. The stored delays are then kept, because staff may have corrected them.
 * @returns whether the delays changed
 */
export async function updateDelays(
  tickets: Tickets,
  state: RunState,
  asOfMs: number,
  hasNewDelays: boolean,
): Promise<boolean> {
  const run = await tickets.run(state.planned.run, { read: 'linearizable' });
  if (run.cancelled) return false;
  const stored = storedDelays(run);
  const stops = hasNewDelays ? delaysAfter(run, state, asOfMs) : runningForward(run, stored, () => false);
  const differs = stops.some(
    ({ arrivalS, departureS }, at) =>
      arrivalS !== stored[at]?.arrivalS || departureS !== stored[at].departureS,
  );
  const recorded = Math.max(1, progressAt(run, run.delays?.asOfMs ?? 0).stopsReached);
  if (differs || progressAt(run, asOfMs).stopsReached > recorded)
    await tickets.setDelays(run.run, { stops, asOfMs, reason: run.delays?.reason ?? '' });
  return differs;
}

/**
 * Stops the sale at the run's skipped stops, and resumes it at the others. It does nothing below cluster level 33.
 * @returns whether the cluster has skipped stops for the run now, and what has changed
 */
export async function updateSkips(
  tickets: Tickets,
  { planned, skipped, unmentioned = [] }: RunState,
): Promise<{ hasSkips: boolean; change?: 'stops off sale' | 'stops on sale' }> {
  const run = await tickets.run(planned.run, { read: 'linearizable' });
  const stored = [...(run.skippedStops ?? []), ...(run.liftedStops ?? [])];
  const indexes = (plannedIndexes(run, planned) ?? sharedIndexes(run, planned)).map((index) => index ?? -1);
  const stops = indexes.flatMap((index, at) =>
    isServed(run.stops[at]!) &&
    (skipped.includes(index) || (unmentioned.includes(index) && stored.includes(at)))
      ? at
      : [],
  );
  const hasSkips = stops.length > 0;
  const hasNew = stops.some((stop) => !stored.includes(stop));
  if (!hasNew && stops.length === stored.length) return { hasSkips };
  try {
    await tickets.skipStops({ run: run.run, baseVersion: run.planVersion, stops });
  } catch (error) {
    if (error instanceof RailkvError && error.reason === 'VERSION_TOO_OLD') return { hasSkips: false };
    throw error;
  }
  return { hasSkips, change: hasNew ? 'stops off sale' : 'stops on sale' };
}

/**
 * Prepares the amendment that drops a run's skipped stops. It is backdated to before the train was due at the first of them, even if
 * the feed reported it later, because no passenger can have boarded or alighted there. It refunds no passenger if the stops
 * are off sale and its preview ends no order. The cluster then checks that they have stayed off sale.
 * @returns undefined if the stops are dropped already, or a person has lifted them
 * @throws RailkvError PLAN_CHANGED if the run and the trip call at different stations
 */
export async function droppingStops(
  tickets: Tickets,
  run: RunDetail,
  { planned }: RunState,
  disruptions: DueDisruptions,
): Promise<RunChange | undefined> {
  const indexes = plannedIndexes(run, planned);
  if (indexes === undefined)
    throw new RailkvError(
      'PLAN_CHANGED',
      'the stations of the published run differ from those of the same trip in the static GTFS feed',
    );
  const isNewlySkipped = (stop: StopTime, at: number): boolean =>
    disruptions.has(indexes[at] ?? -1) && isServed(stop) && !run.liftedStops?.includes(at);
  if (!run.stops.some(isNewlySkipped)) return undefined;
  const stops = run.stops.map(
    (stop, at): StopTime =>
      isNewlySkipped(stop, at) ? { ...stop, boarding: 'none', alighting: 'none' } : stop,
  );
  const dueMs = run.stops.filter(isNewlySkipped).map(({ arrivalS }) => run.dayStartMs + 1_000 * arrivalS);
  const sinceMs = Math.min(...dueMs) - 1;
  const amendment = { run: run.run, baseVersion: run.planVersion, reason: SKIPPED_REASON, stops, sinceMs };
  const isOffSale = run.stops.every(
    (stop, at) => !isNewlySkipped(stop, at) || run.skippedStops?.includes(at),
  );
  const sourceRevision = run.sourceRecord?.revision ?? 0;
  const refunds = !(isOffSale && sourceRevision > 0) || harmsOrders(await tickets.previewAmend(amendment));
  const send = (): Promise<unknown> => tickets.amend(refunds ? amendment : { ...amendment, sourceRevision });
  return { change: 'stops dropped', refunds, send };
}
