/** Finds the journey that a purchase names by its train number, date and stations. */

import { RailkvError, type Reason } from '../../proto/errors.js';
import { matchingTrains } from '../../rules/trains/train-names.js';
import type { CallOptions, ReadCallOptions } from '../call-options.js';
import type { RunDetail, RunSummary, Trip, TripChoice } from '../types/ticket-types.js';
import type { RunReads } from './run-reads.js';
import { matchStations } from './search.js';

export type NamedTrip = Exclude<TripChoice, { readonly offer: Trip }>;
export type Timetable = Pick<RunReads, 'search' | 'stations' | 'runs' | 'run'>;

/** The most lines whose runs are listed to find a train that a search does not offer. */
const LINES_MAX = 16;

/**
 * @param call Returns the options of the next read, with the time that is left.
 * @throws RailkvError RUN_NOT_FOUND, STATION_NOT_FOUND, FROM_NOT_BEFORE_TO, or INVALID_REQUEST if several trains have that number.
 */
export async function findTrip(tickets: Timetable, named: NamedTrip, call: () => CallOptions): Promise<Trip> {
  const offer = await offered(tickets, named, call, 'session').catch((error: unknown) => {
    if (!(error instanceof RailkvError) || error.reason !== 'STATION_NOT_FOUND') throw error;
  });
  // A lagging replica may lack the train or its stations, although an earlier attempt has bought it.
  return (
    offer ?? (await offered(tickets, named, call, 'linearizable')) ?? (await unoffered(tickets, named, call))
  );
}

async function offered(
  tickets: Timetable,
  { train, date, from, to }: NamedTrip,
  call: () => CallOptions,
  read: 'session' | 'linearizable',
): Promise<Trip | undefined> {
  const { offers, unanswered } = await tickets.search({ train, date, from, to, read, ...call() });
  const matches = matchingTrains(offers, train);
  const names = new Set(matches.map(({ run }) => `${run.train} of line ${run.line}`));
  if (names.size > 1)
    throw new RailkvError(
      'INVALID_REQUEST',
      `${names.size} trains are called ${train}: ${[...names].join(', ')}; search first, and buy one of the offers`,
      { metadata: { field: 'train' } },
    );
  const [failed] = unanswered;
  if (matches.length === 0 && failed !== undefined)
    throw new RailkvError(failed.reason as Reason, `line ${failed.line} did not respond: ${failed.message}`);
  return matches[0];
}

/**
 * A search offers neither a cancelled train nor a dropped stop. Such a journey is still returned, so that the store names the cause, or
 * replays the purchase if it ran before.
 */
async function unoffered(tickets: Timetable, named: NamedTrip, call: () => CallOptions): Promise<Trip> {
  const { train, date, from, to } = named;
  const options = (): ReadCallOptions => ({ ...call(), read: 'session' });
  const found = await tickets.stations([from, to], options());
  const ends = [from, to].map((name) => matchStations(found, name).known);
  const [before = [], after = []] = ends.map((known) => known.flatMap(({ lines }) => lines));
  const lines = new Set([...before.filter((line) => after.includes(line)), ...before, ...after]);
  const near: RunSummary[] = [];
  for (const line of [...lines].slice(0, LINES_MAX))
    for await (const summary of tickets.runs(line, { ...options(), nearDate: date })) near.push(summary);

  const metadata = { train, date, from, to };
  let refusal = new RailkvError('RUN_NOT_FOUND', `no train ${train} runs from ${from} to ${to} on ${date}`, {
    metadata,
  });
  for (const { run } of matchingTrains(near, train)) {
    const detail = await tickets.run(run, options());
    const [origins = [], destinations = []] = ends.map((known) =>
      detail.stops.flatMap(({ station }, stop) =>
        known.some((each) => each.station.code === station) ? { station, stop } : [],
      ),
    );
    const origin = origins.find(({ stop }) => localDate(detail, stop) === date);
    const destination = origin && destinations.find(({ stop }) => stop > origin.stop);
    if (origin && destination) return { run, from: origin, to: destination };
    const missing = origins.length === 0 ? from : destinations.length === 0 ? to : undefined;
    if (missing !== undefined && run.date === date)
      refusal = new RailkvError(
        'STATION_NOT_FOUND',
        `train ${train} on ${date} does not call at ${missing}`,
        {
          metadata: { ...metadata, station: missing },
        },
      );
    else if (origin && missing === undefined)
      refusal = new RailkvError('FROM_NOT_BEFORE_TO', `train ${train} calls at ${to} before ${from}`, {
        metadata,
      });
  }
  throw refusal;
}

/** The date on which the train leaves a stop, in that stop's time zone. Swedish dates have the form of ISO 8601. */
function localDate({ stops, dayStartMs, timezone }: RunDetail, at: number): string {
  const stop = stops[at]!;
  const departure = new Date(dayStartMs + 1_000 * stop.departureS);
  return departure.toLocaleDateString('sv', { timeZone: stop.timezone ?? timezone });
}
