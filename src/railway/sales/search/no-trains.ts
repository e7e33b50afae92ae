/** Explains why a search has no train left, and finds the nearest day that has one. */
import type { Offer, RailkvClient, ReadCallOptions } from '../../../client/index.js';
import { inParallel } from '../../../env/in-parallel.js';
import { dateIn } from '../../../text/time-zones.js';
import type { Places } from './places.js';

export const NO_TRAINS_REASONS = [
  'no-direct-train',
  'past',
  'departed',
  'not-on-sale',
  'not-that-day',
  'filtered',
  'not-served',
] as const;

export interface NoTrains {
  readonly reason: (typeof NO_TRAINS_REASONS)[number];
  /** The next date with a train. */
  readonly nextDate?: string;
  /** The last date with a train, if no later date has one. */
  readonly lastDate?: string;
}

/** The local dates on which the published trains of a line depart or arrive. */
export interface LineDates {
  readonly dates: readonly string[];
  readonly timezone: string | undefined;
}

/** The most other dates that are searched for one explanation. */
const PROBES_MAX = 16;
const CONCURRENCY = 8;

export async function lineDates(
  { tickets }: RailkvClient,
  line: string,
  options: ReadCallOptions,
): Promise<LineDates> {
  const runs: { date: string; arrivalMs: number }[] = [];
  let timezone: string | undefined;
  for await (const { run, arrivalMs, fromTimezone } of tickets.runs(line, options)) {
    runs.push({ date: run.date, arrivalMs });
    timezone ??= fromTimezone;
  }
  return datesOfRuns(runs, timezone);
}

export function datesOfRuns(
  runs: readonly { readonly date: string; readonly arrivalMs: number }[],
  timezone: string | undefined,
): LineDates {
  /** The latest arrival of each date of origin. */
  const arrivals = new Map<string, number>();
  for (const { date, arrivalMs } of runs) arrivals.set(date, Math.max(arrivalMs, arrivals.get(date) ?? 0));
  const dates = [...arrivals].flatMap(([date, arrivalMs]) => [date, dateIn(timezone ?? 'UTC', arrivalMs)]);
  return { dates: [...new Set(dates)], timezone };
}

type Departures = readonly Pick<Offer, 'departureMs'>[];

export interface EmptySearch {
  readonly date: string;
  /** The lines that serve both places. */
  readonly lines: readonly string[];
  readonly places: Places;
  readonly departed: readonly Offer[];
  readonly hasCancelled: boolean;
  readonly datesOf: (line: string) => LineDates | Promise<LineDates>;
  readonly departuresOn: (date: string) => Departures | Promise<Departures>;
}

export async function explainNoTrains(
  search: EmptySearch,
  nowMs: number,
  probesMax = PROBES_MAX,
): Promise<NoTrains> {
  const { date, lines, departed } = search;
  const ends = [search.places.from.stations, search.places.to.stations];
  const isClosed = ends.some((stations) => stations.length > 0 && stations.every(({ closed }) => closed));
  const never = isClosed ? 'not-served' : 'no-direct-train';
  if (lines.length === 0) return { reason: never };
  const calendars: LineDates[] = [];
  await inParallel(lines, CONCURRENCY, async (line) => {
    calendars.push(await search.datesOf(line));
  });
  const today = dateIn(
    departed[0]?.from.timezone ?? calendars.find(({ timezone }) => timezone)?.timezone ?? 'UTC',
    nowMs,
  );
  const dates = [...new Set(calendars.flatMap((each) => each.dates))].filter((each) => each >= today).sort();
  const later = dates.filter((each) => each > date);
  const others = [...later, ...dates.filter((each) => each < date).reverse()];
  let reason: NoTrains['reason'] =
    later.length > 0 || dates.includes(date) || search.hasCancelled ? 'not-that-day' : 'not-on-sale';
  if (departed.length > 0) reason = 'departed';
  if (date < today) reason = 'past';
  let isServed = departed.length > 0 || search.hasCancelled;
  for (const other of others.slice(0, probesMax)) {
    const offers = await search.departuresOn(other);
    if (offers.some(({ departureMs }) => departureMs > nowMs))
      return other > date ? { reason, nextDate: other } : { reason, lastDate: other };
    isServed ||= offers.length > 0;
  }
  // The runs were searched first, because one can be published without a registration that reopens its line.
  const isWithdrawn =
    isClosed ||
    (dates.length === 0 &&
      lines.every((line) => ends.flat().some(({ formerLines }) => formerLines?.includes(line))));
  const isNeverServed = !isServed && (isWithdrawn || (dates.length > 0 && others.length <= probesMax));
  return { reason: isNeverServed ? never : reason };
}
