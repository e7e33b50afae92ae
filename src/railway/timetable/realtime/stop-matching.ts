/**
 * Assigns the stop updates of a trip update to the stops of its trip. A delay can be corrected, so it needs only one usable identifier.
 * A skipped stop refunds passengers, so it counts only if nothing in the update suggests that the train still calls at that station.
 */
import type { PlannedTrip, TimetablePlan } from '../timetable-plan.js';
import type { StopUpdate } from './trip-updates.js';

export interface MatchedStops {
  /** The update of each stop that has one, by the index of the stop. */
  readonly byStop: ReadonlyMap<number, StopUpdate>;
  /** How many updates identify no single stop, or contradict another update. */
  readonly ignored: number;
}

export const only = <T>(found: readonly T[]): T | undefined => (found.length === 1 ? found[0] : undefined);

export function matchStops(
  trip: Pick<PlannedTrip, 'planned' | 'sequences'>,
  updates: readonly StopUpdate[],
  timetable: Pick<TimetablePlan, 'stationOf'>,
): MatchedStops {
  const stops = updates.map((update) => stopOf(trip, update, timetable.stationOf(update.stopId)));
  /**
   * Some feeds describe a change of platform as a skipped stop and a served one. The new platform may be missing from stops.txt, so
   * a served update that matches no stop counts too, if it has the same stop_sequence or is listed next to the skipped one.
   */
  const changesPlatform = (skipped: number): boolean =>
    updates.some(({ status, sequence }, at) => {
      if (status === 'skipped') return false;
      if (stops[at] !== undefined) return stops[at] === stops[skipped];
      const isSameSequence = sequence !== undefined && sequence === updates[skipped]?.sequence;
      return isSameSequence || Math.abs(at - skipped) === 1;
    });
  const byStop = new Map<number, StopUpdate>();
  for (const [at, update] of updates.entries()) {
    const stop = stops[at];
    if (stop === undefined) continue;
    // A stop that merges several rows of stop_times.txt is still served if only one of its platforms is skipped.
    if (update.status === 'skipped' && (trip.sequences[stop] === undefined || changesPlatform(at))) continue;
    byStop.set(stop, update);
  }
  return { byStop, ignored: updates.length - byStop.size };
}

/**
 * Where the stop_sequence and the stop_id disagree, the stop_id decides, because producers often number stops in their own way.
 * @param station the station of the update's stop_id, if the static feed has it
 */
function stopOf(
  { planned, sequences }: Pick<PlannedTrip, 'planned' | 'sequences'>,
  { sequence, stopId, status }: StopUpdate,
  station: string | undefined,
): number | undefined {
  const all = [...planned.stops.keys()];
  const numbered = sequence === undefined ? undefined : only(all.filter((at) => sequences[at] === sequence));
  // A stop_id that the static feed lacks is probably a new platform, which says nothing about the planned one being skipped.
  if (station === undefined) return stopId === '' || status !== 'skipped' ? numbered : undefined;
  const calls = all.filter((at) => planned.stops[at]?.station === station);
  if (numbered !== undefined && calls.includes(numbered)) return numbered;
  return numbered !== undefined && status === 'skipped' ? undefined : only(calls);
}
