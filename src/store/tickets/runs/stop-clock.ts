/**
 * Computes the local date at a stop when a train departs. Stop times are seconds since the start of the run's day in the run's
 * time zone, but passengers search by the stop's local date. Never use it to apply an entry, because replicas may have different time zone
 * data.
 */

import { DAY_MS } from '../../../rules/dates.js';
import { offsetMs } from '../../../rules/zone-offsets.js';
import type { Stop } from '../run-plan.js';

/**
 * The number of days from the run's date to the local date at the stop when the train departs. As in GTFS, the run's day starts
 * at noon minus 12 hours, so the run's UTC offset is taken at noon.
 */
export function daysToDeparture(run: { dayStartMs: number }, timezone: string, stop: Stop): number {
  const sinceStartMs = 1000 * stop.departureS;
  const there = offsetMs(stop.timezone || timezone, run.dayStartMs + sinceStartMs);
  return Math.floor((sinceStartMs + there - offsetMs(timezone, run.dayStartMs + DAY_MS / 2)) / DAY_MS);
}
