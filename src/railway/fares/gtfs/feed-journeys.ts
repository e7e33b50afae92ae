/**
 * Finds the GTFS trips that correspond to a journey on a published train. GTFS fares depend on the route and the platforms, which
 * the cluster does not store, so they must be looked up in the feed.
 *
 * This is the reverse of the matcher (`timetable/match/`), and weighs the evidence in the same order: the times, then the number, then the
 * line. A station is found by the name under which an import has registered it. The search works without knowing the options of
 * the import, and also while the feed is newer than the last import.
 */
import { DAY_S } from '../../../rules/dates.js';
import { foldName, isAlike } from '../../../rules/stations/station-names.js';
import { dayStartMs } from '../../../rules/zone-offsets.js';
import { dateIn } from '../../../text/time-zones.js';
import type { FeedSource } from '../../timetable/feed-source.js';
import { Findings } from '../../timetable/finding.js';
import { groupBy } from '../../timetable/group-by.js';
import { NEAR_S, publishedNumbers } from '../../timetable/match/similarity.js';
import { readAgencies, readRoutes } from '../../timetable/routes.js';
import { type FeedStation, readStations } from '../../timetable/stations.js';
import { TrainLines } from '../../timetable/train-lines.js';
import type { Leg } from './fare-rules.js';
import { type FeedTrain, readFeedTrains } from './feed-trains.js';

/** The UTC offset of every time zone is a multiple of this, so the local date cannot change within such a period. */
const QUARTER_HOUR_MS = 900_000;

export interface JourneyStop {
  /** The station's code in the cluster. */
  readonly station: string;
  /** The name that the station had when the run was published. */
  readonly name: string;
  /** Those of the feed's station names under which the cluster's catalogue finds the station. */
  readonly feedNames?: readonly string[];
  readonly departureMs?: number | undefined;
  readonly arrivalMs?: number | undefined;
}

export interface Journey {
  readonly line: string;
  /** The line's name in the cluster's catalogue. */
  readonly lineName?: string | undefined;
  readonly train: string;
  readonly from: JourneyStop;
  readonly to: JourneyStop;
}

export interface TrainLeg extends Leg {
  /** If the journey uses several trips of a through train, its section on each of them. */
  readonly sections?: readonly Leg[];
}

interface Call {
  readonly train: FeedTrain;
  readonly at: number;
}

interface Ride {
  readonly train: FeedTrain;
  readonly from: number;
  readonly to: number;
  /** The mean difference between the journey's times and the train's, in seconds. NaN if it is unknown. */
  readonly shiftS: number;
}

export class FeedJourneys {
  readonly #calls: ReadonlyMap<FeedStation, readonly Call[]>;
  readonly #byName: ReadonlyMap<string, readonly FeedStation[]>;
  readonly #byId: ReadonlyMap<string, readonly FeedStation[]>;
  /** The calls by the time of day of their departure. */
  readonly #byDeparture: ReadonlyMap<number, readonly Call[]>;
  readonly #dayStartsMs = new Map<string, number>();

  /** @param agencies The ids and names of the feed's agencies, after which lines can be named. */
  private constructor(
    trains: readonly FeedTrain[],
    private readonly timezone: string,
    private readonly agencies: ReadonlySet<string>,
  ) {
    const calls = trains.flatMap((train) => train.stops.map((_, at) => ({ train, at })));
    this.#calls = groupBy(calls, ({ train, at }) => train.stations.slice(at, at + 1));
    this.#byDeparture = groupBy(calls, ({ train, at }) => [(train.times[2 * at + 1] ?? 0) % DAY_S]);
    this.#byName = groupBy(this.#calls.keys(), ({ name }) => [name, foldName(name)]);
    this.#byId = groupBy(this.#calls.keys(), ({ ids }) => ids);
  }

  /** @throws TimetableError if the feed cannot be read */
  static async read(feed: FeedSource): Promise<FeedJourneys> {
    // The warnings are discarded, because the import reports them.
    const findings = new Findings();
    const agencies = await readAgencies(feed, findings);
    const routes = await readRoutes(feed, agencies, { lineBy: 'route', numberBy: undefined }, findings);
    const trains = await readFeedTrains(feed, routes, await readStations(feed, findings), findings);
    return new FeedJourneys(trains, agencies.timezone, new Set([...agencies.names].flat()));
  }

  stationNames(): string[] {
    return [...new Set([...this.#calls.keys()].map(({ name }) => name))];
  }

  /** Returns every way in which the feed's trips make this journey. The list is empty for a journey of another timetable. */
  legsOf(journey: Journey): TrainLeg[] {
    const rides = this.#ridesOf(journey);
    const numbers = publishedNumbers(journey.train);
    const hasName = ({ train }: Ride): boolean => train.names.some((name) => numbers.includes(name));
    const line = withoutRailway(journey.line);
    const isNamedLine = ({ train }: Ride): boolean =>
      train.parts.some(({ route }) => route.lineName === journey.lineName && route.lineName !== route.id);
    const isLine = ({ train }: Ride): boolean =>
      train.parts.some(({ route }) => route.id === line || route.id === journey.line);
    const isFeedLine =
      TrainLines.of(line) !== undefined ||
      this.agencies.has(line) ||
      this.agencies.has(journey.lineName ?? line);
    const near = rides.filter(
      (ride) => ride.shiftS <= NEAR_S && (isFeedLine || hasName(ride) || isNamedLine(ride) || isLine(ride)),
    );
    const nearestS = Math.min(...near.map(({ shiftS }) => shiftS));
    const likeliest = [
      rides.filter(({ shiftS }) => shiftS === 0),
      near.filter((ride) => ride.train.hasNumber && hasName(ride)),
      near.filter(({ shiftS }) => shiftS <= 2 * nearestS),
      rides.filter(hasName),
      rides.filter(isNamedLine),
      rides.filter(isLine),
    ].find(({ length }) => length > 0);
    const narrowed = [hasName, isNamedLine, isLine].reduce(
      (left, test) => (left.some(test) ? left.filter(test) : left),
      likeliest ?? [],
    );
    return narrowed.flatMap(legsOfRide);
  }

  /** Returns the trains that call at both stations. A station whose name the feed does not have is found by its id or its time. */
  #ridesOf({ from, to }: Journey): Ride[] {
    const [departureS, arrivalS] = [this.timeOfDay(from.departureMs), this.timeOfDay(to.arrivalMs)];
    const [origins, destinations] = [this.#named(from), this.#named(to)];
    const ridesFrom = (calls: readonly Call[], isEnd: (station: FeedStation) => boolean): Ride[] => {
      const rides: Ride[] = [];
      for (const { train, at } of calls)
        for (const [end, station] of train.stations.entries()) {
          if (end <= at || !isEnd(station)) continue;
          const shiftS =
            (apartS(departureS, train.times[2 * at + 1]) + apartS(arrivalS, train.times[2 * end])) / 2;
          rides.push({ train, from: at, to: end, shiftS });
        }
      return rides;
    };
    const callsAt = (stations: readonly FeedStation[]): Call[] =>
      stations.flatMap((each) => this.#calls.get(each) ?? []);
    const punctual = ridesFrom(
      (this.#byDeparture.get(departureS) ?? []).filter(
        ({ train, at }) => origins.length === 0 || origins.some((each) => each === train.stations[at]),
      ),
      (station) => destinations.length === 0 || destinations.includes(station),
    ).filter(({ shiftS }) => shiftS === 0);
    // Equal times prove nothing if the feed has neither station.
    if (punctual.length > 0 && origins.length + destinations.length > 0) return punctual;
    const [starts, ends] = [
      origins.length > 0 ? origins : this.#withId(from),
      destinations.length > 0 ? destinations : this.#withId(to),
    ];
    const rides = ridesFrom(callsAt(starts), (station) => ends.includes(station));
    // An id alone is not enough, because two railways may use the same ids.
    const isMeant = (
      stop: JourneyStop,
      named: readonly FeedStation[],
      station: FeedStation | undefined,
    ): boolean => named.length > 0 || isAlike(station?.name ?? '', stop.name);
    return rides.filter(
      ({ train: { stations }, from: first, to: last, shiftS }) =>
        shiftS <= (origins.length + destinations.length > 0 ? NEAR_S : 0) ||
        (isMeant(from, origins, stations[first]) && isMeant(to, destinations, stations[last])),
    );
  }

  #named({ name, feedNames = [] }: JourneyStop): readonly FeedStation[] {
    const stations = [name, ...feedNames].flatMap((each) => this.#byName.get(each) ?? []);
    return stations.length > 0 ? [...new Set(stations)] : (this.#byName.get(foldName(name) || name) ?? []);
  }

  #withId({ station }: JourneyStop): readonly FeedStation[] {
    return this.#byId.get(station) ?? this.#byId.get(withoutRailway(station)) ?? [];
  }

  /** @returns seconds since the start of the local day, or NaN */
  timeOfDay(atMs: number | undefined): number {
    if (atMs === undefined) return Number.NaN;
    const startMs = this.#dayStartsMs.getOrInsertComputed(String(Math.floor(atMs / QUARTER_HOUR_MS)), () =>
      dayStartMs(dateIn(this.timezone, atMs), this.timezone),
    );
    return ((atMs - startMs) / 1_000 + DAY_S) % DAY_S;
  }
}

/** Returns the difference between two times, regardless of their days. */
function apartS(one: number, other = Number.NaN): number {
  const apart = Math.abs(one - other) % DAY_S;
  return Math.min(apart, DAY_S - apart);
}

/** Removes the prefix that --railway gives to ids. */
const withoutRailway = (id: string): string => id.slice(id.indexOf(':') + 1);

/** A journey within one trip is on that trip's route, even where trips overlap. */
function legsOfRide({ train: { stops, parts }, from, to }: Ride): TrainLeg[] {
  const within = parts.filter(({ first, last }) => first <= from && to <= last);
  if (within.length > 0) return within.map(({ route }) => ({ route: route.id, stops, from, to }));
  const sections: Leg[] = [];
  for (const { route, last } of parts) {
    const start = sections.at(-1)?.to ?? from;
    if (start < Math.min(last, to))
      sections.push({ route: route.id, stops, from: start, to: Math.min(last, to) });
  }
  return [{ route: sections[0]?.route ?? '', stops, from, to, sections }];
}
