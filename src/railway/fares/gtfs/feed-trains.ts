/** Reads the trains of a feed, on all dates, with the routes and stop ids on which GTFS fares depend. */
import { numbersOf } from '../../../rules/trains/train-names.js';
import { wholeNumber } from '../../../text/whole-number.js';
import { readTable } from '../../timetable/csv-table.js';
import type { FeedSource } from '../../timetable/feed-source.js';
import type { Findings } from '../../timetable/finding.js';
import type { FeedRoute } from '../../timetable/routes.js';
import { gtfsTime } from '../../timetable/service-day.js';
import type { FeedStation } from '../../timetable/stations.js';
import {
  type Link,
  type LinkableTrip,
  linksOf,
  readInSeatTransfers,
} from '../../timetable/through-trains.js';
import { numberOfRoute, numberOfTrip } from '../../timetable/train-number.js';

/** The most through trains that are built from one first trip. A trip can continue as different trips on different dates. */
const CHAINS_MAX = 64;

/** A trip, or the trips of a through train. */
export interface FeedTrain {
  /** The train's numbers, or its trip_id if it has none. */
  readonly names: readonly string[];
  readonly hasNumber: boolean;
  readonly stops: readonly string[];
  readonly stations: readonly FeedStation[];
  /** The arrival (index 2i) and departure (index 2i + 1) at stop i, in seconds, or NaN where the feed has no time. */
  readonly times: readonly number[];
  /** Each trip's route, with the indexes of its first and last stop. */
  readonly parts: readonly { readonly route: FeedRoute; readonly first: number; readonly last: number }[];
}

type Trip = FeedTrain & LinkableTrip;

interface Call {
  readonly sequence: number;
  readonly stop: string;
  readonly station: FeedStation;
  readonly times: readonly number[];
}

/** Returns each trip, and each through train that the trips may form. @throws TimetableError if the feed cannot be read */
export async function readFeedTrains(
  feed: FeedSource,
  routes: ReadonlyMap<string, FeedRoute>,
  stations: ReadonlyMap<string, FeedStation>,
  findings: Findings,
): Promise<FeedTrain[]> {
  const callsOf = await readCalls(feed, stations, findings);
  const trips: Trip[] = [];
  for await (const row of readTable(feed, 'trips.txt', { required: ['route_id', 'trip_id'] }, findings)) {
    const [id, route] = [row.get('trip_id'), routes.get(row.get('route_id'))];
    if (route === undefined) continue;
    const calls = (callsOf.get(id) ?? []).sort((a, b) => a.sequence - b.sequence);
    const number = numberOfTrip(row, undefined) || numberOfRoute(route);
    trips.push({
      id,
      number,
      block: row.get('block_id'),
      headsign: row.get('trip_headsign'),
      names: numbersOf(number || id),
      hasNumber: number !== '',
      stops: calls.map(({ stop }) => stop),
      stations: calls.map(({ station }) => station),
      times: calls.flatMap(({ times }) => times),
      parts: [{ route, first: 0, last: calls.length - 1 }],
    });
  }
  const leaving = Map.groupBy(linksOf(trips, await readInSeatTransfers(feed, findings)), ({ from }) => from);
  return trips.flatMap((first) => {
    const chains = [{ train: first as FeedTrain, last: first }];
    for (const { train, last } of chains)
      for (const link of leaving.get(last) ?? [])
        if (chains.length < CHAINS_MAX) chains.push({ train: continued(train, link), last: link.to });
    return chains.map(({ train }) => train);
  });
}

function continued(train: FeedTrain, { to, overlap }: Link<Trip>): FeedTrain {
  const first = train.stops.length - overlap;
  return {
    names: [...new Set([...train.names, ...to.names])],
    hasNumber: train.hasNumber,
    stops: [...train.stops, ...to.stops.slice(overlap)],
    stations: [...train.stations, ...to.stations.slice(overlap)],
    times: [...train.times.slice(0, -1), ...to.times.slice(2 * overlap - 1)],
    parts: [...train.parts, ...to.parts.map(({ route, last }) => ({ route, first, last: first + last }))],
  };
}

async function readCalls(
  feed: FeedSource,
  stations: ReadonlyMap<string, FeedStation>,
  findings: Findings,
): Promise<ReadonlyMap<string, Call[]>> {
  const calls = new Map<string, Call[]>();
  const required = ['trip_id', 'stop_id', 'stop_sequence'];
  for await (const row of readTable(feed, 'stop_times.txt', { required }, findings)) {
    const [stop, station] = [row.get('stop_id'), stations.get(row.get('stop_id'))];
    if (station === undefined) continue;
    const [arrival, departure] = [gtfsTime(row.get('arrival_time')), gtfsTime(row.get('departure_time'))];
    calls.getOrInsert(row.get('trip_id'), []).push({
      sequence: wholeNumber(row.get('stop_sequence')) ?? 0,
      stop,
      station,
      times: [arrival ?? departure ?? Number.NaN, departure ?? arrival ?? Number.NaN],
    });
  }
  return calls;
}
