/** Writes what the realtime feed says about a run to the cluster: its delays, its skipped stops or its cancellation. */
import type { RailkvClient, RunDetail, RunPlan, StopTime } from '../../client/index.js';
import { RailkvError } from '../../proto/errors.js';
import { DELAY_S_MAX } from '../../proto/run-limits.js';
import { isServed } from '../publish/plan-difference.js';
import type { DueDisruptions } from './disruption-ages.js';
import type { RunState } from './run-states.js';

export type Tickets = Pick<RailkvClient['tickets'], 'run' | 'runs' | 'setDelays' | 'amend' | 'cancelRun'>;

/** The reasons that passengers are given. */
const CANCELLED_REASON = 'The railway has cancelled this train';
const SKIPPED_REASON = 'The train does not call at all its stations';

/** @throws RailkvError PLAN_CHANGED if the feed's stop indexes would refer to other stations of the published run */
function checkStations(run: RunDetail, planned: RunPlan): void {
  const { stops } = planned;
  if (
    run.stops.length !== stops.length ||
    run.stops.some(({ station }, at) => station !== stops[at]?.station)
  )
    throw new RailkvError(
      'PLAN_CHANGED',
      'the stations of the published run differ from those of the same trip in the static GTFS feed',
    );
}

/**
 * Sets the delays of a run. Delays for which the feed has no value stay as they are.
 *
 * The feed measures a delay from the times in the static feed, but the cluster measures it from the run's current times. If an
 * amendment has changed those times, the delay is converted.
 * @returns whether new delays were sent to the cluster
 */
export async function updateDelays(
  tickets: Tickets,
  { planned, delaysS }: RunState,
  asOfMs: number,
): Promise<boolean> {
  const run = await tickets.run(planned.run, { read: 'linearizable' });
  if (run.cancelled) return false;
  checkStations(run, planned);
  const stored = (stop: number, time: 'arrivalS' | 'departureS'): number =>
    run.delays?.stops[stop]?.[time] ?? 0;
  const delayAt = (stop: number, time: 'arrivalS' | 'departureS'): number => {
    const delayS = delaysS[2 * stop + (time === 'arrivalS' ? 0 : 1)];
    if (delayS === undefined) return stored(stop, time);
    const retimedByS = (run.stops[stop]?.[time] ?? 0) - (planned.stops[stop]?.[time] ?? 0);
    return Math.min(DELAY_S_MAX, Math.max(0, delayS - Math.max(0, retimedByS)));
  };
  const stops = run.stops.map((_, at) => ({
    arrivalS: delayAt(at, 'arrivalS'),
    departureS: delayAt(at, 'departureS'),
  }));
  const isStored = stops.every(
    ({ arrivalS, departureS }, at) =>
      arrivalS === stored(at, 'arrivalS') && departureS === stored(at, 'departureS'),
  );
  if (isStored) return false;
  await tickets.setDelays(run.run, { stops, asOfMs, reason: run.delays?.reason ?? '' });
  return true;
}

/**
 * Prepares the cancellation of a run, or the amendment that drops its skipped stops. The change is backdated to the time when the
 * feed first reported it. Otherwise passengers whose scheduled arrival fell into the waiting time would count as having arrived.
 * @returns the call that makes the change, or undefined if the change has already been made
 */
export async function prepareChange(
  tickets: Tickets,
  { planned }: RunState,
  disruptions: DueDisruptions,
): Promise<(() => Promise<unknown>) | undefined> {
  const run = await tickets.run(planned.run, { read: 'linearizable' });
  if (run.cancelled) return undefined;
  const change = { run: run.run, baseVersion: run.planVersion };
  const cancelledMs = disruptions.get('cancelled');
  if (cancelledMs !== undefined)
    return () => tickets.cancelRun({ ...change, reason: CANCELLED_REASON, sinceMs: cancelledMs });
  checkStations(run, planned);
  const isNewlySkipped = (stop: StopTime, at: number): boolean => disruptions.has(at) && isServed(stop);
  if (!run.stops.some(isNewlySkipped)) return undefined;
  const stops = run.stops.map(
    (stop, at): StopTime =>
      isNewlySkipped(stop, at) ? { ...stop, boarding: 'none', alighting: 'none' } : stop,
  );
  // Backdate the change to before the train was due at the first skipped stop, even if the feed reported it later, because no
  // passenger can have boarded or alighted there.
  const dueMs = run.stops.filter(isNewlySkipped).map(({ arrivalS }) => run.dayStartMs + 1_000 * arrivalS);
  const sinceMs = Math.min(...disruptions.values(), Math.min(...dueMs) - 1);
  return () => tickets.amend({ ...change, reason: SKIPPED_REASON, stops, sinceMs });
}
