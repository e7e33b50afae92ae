/**
 * Relates the service date in a run's key to the days on which the train travels. They differ for an overnight train, for a first
 * departure that the feed writes as 24:30, and for an evening departure west of the feed's time zone.
 */
import type { ReadCallOptions, RunPlan, RunSummary, TicketsApi } from '../../client/index.js';
import { dateIn } from '../../text/time-zones.js';

/** When a run leaves its first station. */
export type FirstDeparture = Pick<
  RunSummary,
  'run' | 'trainName' | 'fromName' | 'fromTimezone' | 'departureMs'
>;

export function firstDepartureOf({ run, stops, timezone, dayStartMs }: RunPlan): FirstDeparture {
  const first = stops[0]!;
  return {
    run,
    ...(first.trainName && { trainName: first.trainName }),
    fromName: first.name,
    fromTimezone: first.timezone || timezone || 'UTC',
    departureMs: dayStartMs + 1_000 * first.departureS,
  };
}

/** Returns the date of the first departure, in the first station's time zone. */
export const departureDayOf = ({ fromTimezone = 'UTC', departureMs }: FirstDeparture): string =>
  dateIn(fromTimezone, departureMs);

export const leavesOnOtherDay = (first: FirstDeparture): boolean => departureDayOf(first) !== first.run.date;

/**
 * Returns true if the date is the run's service date, or a day on which it travels. The time zones of both ends count, because a
 * train that goes west at midnight can reach a station on the day before its departure.
 */
function runsOn(summary: RunSummary, date: string): boolean {
  const { run, departureMs, arrivalMs, fromTimezone = 'UTC', toTimezone = 'UTC' } = summary;
  const zones = [fromTimezone, toTimezone];
  return (
    run.date === date ||
    (zones.some((zone) => dateIn(zone, departureMs) <= date) &&
      zones.some((zone) => dateIn(zone, arrivalMs) >= date))
  );
}

/** Lists the runs of a line that travel on a day, or have it as their service date. */
export async function* runsOfDay(
  tickets: Pick<TicketsApi, 'runs'>,
  line: string,
  date: string,
  call: ReadCallOptions,
): AsyncGenerator<RunSummary> {
  for await (const summary of tickets.runs(line, { ...call, nearDate: date }))
    if (runsOn(summary, date)) yield summary;
}
