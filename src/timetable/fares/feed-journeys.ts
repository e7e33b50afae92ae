/**
 * Finds the GTFS trips that correspond to a journey on a published train. GTFS fares depend on the route and the platforms, which
 * the cluster does not store, so they must be looked up in the feed.
 *
 * The search works without knowing the options with which the feed was imported. It tries each trip with the train's number, or
 * each trip of the route if the journey's line is a GTFS route. It keeps the trips that call at both stations.
 */
import { isAlike } from '../../proto/station-names.js';
import { numbersOf } from '../../proto/train-names.js';
import { wholeNumber } from '../../text/whole-number.js';
import { readTable } from '../csv-table.js';
import type { FeedSource } from '../feed-source.js';
import { Findings } from '../finding.js';
import { readAgencies, readRoutes } from '../routes.js';
import { type FeedStation, readStations } from '../stations.js';
import { numberOfRoute, numberOfTrip } from '../train-number.js';
import { entryOf, type Leg } from './fare-rules.js';

export interface JourneyStop {
  /** The station's code in the cluster. */
  readonly station: string;
  readonly name: string;
}

export interface Journey {
  readonly line: string;
  readonly train: string;
  readonly from: JourneyStop;
  readonly to: JourneyStop;
}

/** The route and the calls that many trips have in common. */
interface Pattern {
  readonly route: string;
  readonly stops: readonly string[];
  readonly stations: readonly (FeedStation | undefined)[];
}

export class FeedJourneys {
  readonly #stations = new Map<string, FeedStation>();
  readonly #byTrain = new Map<string, Set<Pattern>>();
  readonly #byRoute = new Map<string, Set<Pattern>>();

  /** @throws TimetableError if the feed cannot be read */
  static async read(feed: FeedSource): Promise<FeedJourneys> {
    // The warnings are discarded, because the import reports them.
    const findings = new Findings();
    const columns = { lineBy: 'route', numberBy: undefined };
    const routes = await readRoutes(feed, await readAgencies(feed, findings), columns, findings);
    const stations = await readStations(feed, findings);
    const calls = await readCalls(feed, findings);
    const journeys = new FeedJourneys();
    const patterns = new Map<string, Pattern>();
    for await (const row of readTable(feed, 'trips.txt', { required: ['route_id', 'trip_id'] }, findings)) {
      const [id, route] = [row.get('trip_id'), routes.get(row.get('route_id'))];
      if (route === undefined) continue;
      const stops = (calls.get(id) ?? []).sort((a, b) => a.sequence - b.sequence).map(({ stop }) => stop);
      const pattern = entryOf(patterns, [route.id, ...stops].join('\n'), () => ({
        route: route.id,
        stops,
        stations: stops.map((stop) => stations.get(stop)),
      }));
      entryOf(journeys.#byRoute, route.id, () => new Set<Pattern>()).add(pattern);
      const number = numberOfTrip(row, undefined) || numberOfRoute(route);
      for (const name of [...numbersOf(number), ...numbersOf(id)])
        entryOf(journeys.#byTrain, name, () => new Set<Pattern>()).add(pattern);
    }
    for (const pattern of patterns.values())
      for (const station of pattern.stations) if (station) journeys.#stations.set(station.code, station);
    return journeys;
  }

  stationNames(): string[] {
    return [...new Set([...this.#stations.values()].map(({ name }) => name))];
  }

  /** Returns every way in which the feed's trips make this journey. The list is empty for a journey of another timetable. */
  legsOf({ line, train, from, to }: Journey): Leg[] {
    const [origin, destination] = [this.#stationOf(from), this.#stationOf(to)];
    if (origin === undefined || destination === undefined) return [];
    const legsIn = (patterns: Iterable<Pattern> = []): Leg[] =>
      [...patterns].flatMap((pattern) => legsBetween(pattern, origin.code, destination.code));
    const route = this.#byRoute.has(line) ? line : withoutRailway(line);
    // Trains that share a number are published as NUMBER/TRIP_ID. Prefer the trips that match every part of the published name.
    const named = numbersOf(train).flatMap((name) => this.#byTrain.get(name) ?? []);
    const all = named.flatMap((patterns) => [...patterns]);
    const best = all.filter((pattern) => named.every((patterns) => patterns.has(pattern)));
    const ofTrain = legsIn(new Set(best.length > 0 ? best : all));
    const ofBoth = ofTrain.filter((leg) => leg.route === route);
    return ofBoth.length > 0 ? ofBoth : [...ofTrain, ...legsIn(this.#byRoute.get(route))];
  }

  /** Finds a station by its code. The name must agree too, because two railways may use the same codes. */
  #stationOf({ station: code, name }: JourneyStop): FeedStation | undefined {
    const station = this.#stations.get(code) ?? this.#stations.get(withoutRailway(code));
    return station !== undefined && (station.name === name || isAlike(station.name, name))
      ? station
      : undefined;
  }
}

/** Removes the prefix that --railway gives to ids. */
const withoutRailway = (id: string): string => id.slice(id.indexOf(':') + 1);

function legsBetween({ route, stops, stations }: Pattern, origin: string, destination: string): Leg[] {
  const legs: Leg[] = [];
  for (let from = 0; from < stations.length; from += 1)
    if (stations[from]?.code === origin)
      for (let to = from + 1; to < stations.length; to += 1)
        if (stations[to]?.code === destination) legs.push({ route, stops, from, to });
  return legs;
}

interface Call {
  readonly sequence: number;
  readonly stop: string;
}

async function readCalls(feed: FeedSource, findings: Findings): Promise<ReadonlyMap<string, Call[]>> {
  const calls = new Map<string, Call[]>();
  const required = ['trip_id', 'stop_id', 'stop_sequence'];
  for await (const row of readTable(feed, 'stop_times.txt', { required }, findings))
    entryOf(calls, row.get('trip_id'), (): Call[] => []).push({
      sequence: wholeNumber(row.get('stop_sequence')) ?? 0,
      stop: row.get('stop_id'),
    });
  return calls;
}
