/**
 * Expands a row of frequencies.txt into departure times. With exact_times 1, the row defines when each train leaves the trip's
 * first stop, and stop_times.txt gives the travel times from there. Without it the times are approximate, so individual trains
 * cannot be sold.
 */

import type { CsvRow } from '../../text/table.js';
import { wholeNumber } from '../../text/whole-number.js';
import type { TripProblem } from './calls.js';
import { gtfsTime } from './service-day.js';
import type { RefusalReason } from './timetable-plan.js';

/** The maximum number of trains in one row, which allows one a minute for a whole day. */
const DEPARTURES_MAX = 1_440;

/** @returns the departure times in seconds since the start of the service day, or the reason why the row is rejected */
export function departuresOf(row: CsvRow): readonly number[] | TripProblem {
  const problem = (reason: RefusalReason, message: string): TripProblem => ({
    reason,
    file: 'frequencies.txt',
    fileLine: row.line,
    message,
  });
  const isExact = row.get('exact_times').toLowerCase();
  if (isExact !== 'true' && wholeNumber(isExact) !== 1)
    return problem(
      'FREQUENCY_BASED',
      'this trip has only a frequency and no exact departure times (exact_times is not 1)',
    );
  const [from, until] = [row.get('start_time'), row.get('end_time')];
  const [start, end] = [gtfsTime(from), gtfsTime(until)];
  if (start === undefined || end === undefined)
    return problem('BAD_TIME', `"${from}" and "${until}" have to be times such as 25:10:00`);
  if (end <= start)
    return problem('BAD_TIME', `"${until}" is not after "${from}": write 01:00 on the next day as 25:00:00`);
  const headway = wholeNumber(row.get('headway_secs'));
  if (headway === undefined || headway < 1)
    return problem(
      'BAD_TIME',
      `headway_secs "${row.get('headway_secs')}" is not a positive number of seconds`,
    );
  const count = Math.ceil((end - start) / headway);
  if (count > DEPARTURES_MAX)
    return problem(
      'BAD_TIME',
      `the row defines ${count} trains of one trip, but the maximum is ${DEPARTURES_MAX}`,
    );
  return Array.from({ length: count }, (_, at) => start + at * headway);
}
