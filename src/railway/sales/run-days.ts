/**
 * Relates the service date in a run's key to the days on which the train travels. They differ for an overnight or late train, for a
 * first departure that the feed writes as 24:30, and for an evening departure west of the feed's time zone.
 */
import type {
  Order,
  ReadCallOptions,
  RunDetail,
  RunPlan,
  RunSummary,
  TicketsApi,
} from '../../client/index.js';
import { expectedAt, expectedMs } from '../../rules/trains/expected-times.js';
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

/** A run or a passenger's journey, with the times of the timetable. */
export type Travel = Pick<
  RunSummary,
  'departureMs' | 'arrivalMs' | 'arrivalDelayS' | 'fromTimezone' | 'toTimezone'
>;

/** The date that a person has named, and the time at which the person asks. */
export interface Day {
  readonly date: string;
  readonly nowMs: number;
}

/** Tickets are checked on the platform before the departure, and a train can be late without a report. */
const MARGIN_MS = 2 * 3_600_000;

const endMs = ({ arrivalMs, arrivalDelayS }: Travel): number => expectedMs(arrivalMs, arrivalDelayS);

export const isOnItsWay = (run: RunSummary, nowMs: number): boolean =>
  !run.cancelled && run.departureMs <= nowMs && nowMs < endMs(run);

export const isOver = (travel: Travel, nowMs: number): boolean => nowMs >= endMs(travel) + MARGIN_MS;

/** Whether staff may be working on a train now: it leaves soon, travels, or has only just been due to arrive. */
export const isCurrent = (travel: Travel, nowMs: number): boolean =>
  travel.departureMs - MARGIN_MS <= nowMs && !isOver(travel, nowMs);

/**
 * Whether a train travels on a date, with its delay, or is current while it is that date. The time zones of both ends count, because
 * a train that goes west at midnight can reach a station on the day before its departure.
 */
export function travelsOn(travel: Travel, { date, nowMs }: Day): boolean {
  const { departureMs, fromTimezone = 'UTC', toTimezone = 'UTC' } = travel;
  const datesAt = (ms: number): string[] => [dateIn(fromTimezone, ms), dateIn(toTimezone, ms)];
  return (
    (datesAt(departureMs).some((each) => each <= date) &&
      datesAt(endMs(travel)).some((each) => each >= date)) ||
    (isCurrent(travel, nowMs) && datesAt(nowMs).includes(date))
  );
}

export const travelsToday = (travel: Travel, nowMs: number): boolean =>
  travelsOn(travel, { date: dateIn(travel.fromTimezone ?? 'UTC', nowMs), nowMs });

export const travelOfOrder = ({ from, to, departureMs, arrivalMs, delay }: Order): Travel => ({
  departureMs,
  arrivalMs,
  arrivalDelayS: delay?.arrivalS ?? 0,
  fromTimezone: from.timezone ?? 'UTC',
  toTimezone: to.timezone ?? 'UTC',
});

export const travelOfRun = (run: RunDetail): Travel => ({
  ...firstDepartureOf(run),
  arrivalMs: expectedAt(run, run.stops.length - 1, 'arrivalS'),
  toTimezone: run.stops.at(-1)!.timezone || run.timezone || 'UTC',
});

/** Lists the runs of a line that travel on a day, or have it as their service date. */
export async function* runsOfDay(
  tickets: Pick<TicketsApi, 'runs'>,
  line: string,
  day: Day,
  call: ReadCallOptions,
): AsyncGenerator<RunSummary> {
  for await (const summary of tickets.runs(line, { ...call, nearDate: day.date }))
    if (summary.run.date === day.date || travelsOn(summary, day)) yield summary;
}
