/**
 * How far a train had come when an amendment took effect. It is stored with the amendment instead of being recomputed, for two
 * reasons. All orders must be treated alike, however long their adjustment takes. And the amendment may clear the delays from
 * which the position was computed.
 */
import type { Delays } from './delays.js';
import type { RunPlan } from './run-plan.js';

export interface TrainProgress {
  /** The train has arrived at the stops with an index below this. */
  readonly stopsReached: number;
  /** The train has departed from the stops with an index below this. */
  readonly stopsLeft: number;
}

/**
 * Computes the train's progress at `atMs`. An arrival or departure counts as past only if it is past both in the earlier plan,
 * with its delays, and in the amended plan. Both are needed because an amendment that moves an arrival into the future shows that
 * the train has not arrived yet.
 */
export function progressAt(
  atMs: number,
  before: RunPlan,
  delays: Delays | undefined,
  after: RunPlan,
): TrainProgress {
  if (!before.hasStationsOf(after.stops)) return { stopsReached: 0, stopsLeft: 0 };
  const countPast = (time: 'arrivalS' | 'departureS'): number => {
    const next = before.stops.findIndex((stop, at) => {
      const timeS = Math.max(stop[time] + (delays?.[time][at] ?? 0), after.stops[at]![time]);
      return before.dayStartMs + 1000 * timeS > atMs;
    });
    return next < 0 ? before.stops.length : next;
  };
  const stopsReached = countPast('arrivalS');
  return { stopsReached, stopsLeft: Math.min(stopsReached, countPast('departureS')) };
}
