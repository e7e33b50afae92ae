/**
 * Answers searches for direct trains and for connections from the gateway's memory. A search returns undefined unless memory gives the
 * result that the nodes would give. The caller then reads from the nodes, which also reports unreachable lines and invalid requests.
 */

import { LRUCache } from 'lru-cache';
import type { Room, RunKey, Station, Trip } from '../../../client/index.js';
import {
  LegCheck,
  type LegSource,
  type PlannedLeg,
  planEnds,
  priceOf,
} from '../../../client/itineraries/leg-check.js';
import { byDeparture, closestMatches } from '../../../client/tickets/search.js';
import { fail } from '../../../env/invariant.js';
import { daysAround } from '../../../proto/dates.js';
import { CHANGES_MAX } from '../../../proto/itinerary-limits.js';
import { AVAILABILITY_MAX, pairAt } from '../../../proto/stop-pairs.js';
import { isCalendarDate } from '../../../text/dates.js';
import {
  byCancelledDeparture,
  type CancelledTrain,
  cancelledTrip,
  ORIGIN_DAYS,
} from '../../sales/search/cancelled-trains.js';
import type {
  ItineraryList,
  ItineraryQuery,
  OfferList,
  OfferQuery,
  PricedOffer,
} from '../../sales/search/search.js';
import type { Timetable } from '../../sales/timetable/network.js';
import { Planner } from '../../sales/timetable/planner.js';
import { TimetableCache } from '../../sales/timetable/timetable-cache.js';
import type { Gateway } from '../gateway.js';
import { RunFares } from './fare-tables.js';
import type { FollowedDate } from './followed-group.js';
import { findRidesOf, hasTables, type LineRuns, type LiveRun, type Ride, TravelDate } from './line-runs.js';
import { liveOffer } from './live-offer.js';
import { type NamedPlace, PlaceCache } from './place-cache.js';
import { SeatMirror } from './seat-mirror.js';

/** A timetable's dates of origin, their possible distances in days from a date of travel, and its stations by code. */
interface Calendar {
  readonly timetable: Timetable;
  readonly dates: ReadonlySet<string>;
  readonly offsets: readonly number[];
  readonly stations: ReadonlyMap<string, Station>;
}

/** Ends a search for connections that memory cannot answer. */
class NotInMemory extends Error {}

export class MemorySearch {
  readonly places: PlaceCache;
  /** The number of searches that were answered. */
  hits = 0;
  readonly #timetables: TimetableCache;
  readonly #mirror: SeatMirror;
  readonly #fares: RunFares;
  readonly #planner: Planner;
  readonly #days = new LRUCache<string, TravelDate>({ max: AVAILABILITY_MAX.dates });
  #calendar: Calendar | undefined;

  /** @param bytesMax The limit on the memory of the followed runs. */
  constructor(
    private readonly gateway: Gateway,
    private readonly rooms: () => Promise<readonly Room[]>,
    bytesMax?: number,
  ) {
    this.#timetables = new TimetableCache(gateway.railkv, gateway);
    this.#mirror = new SeatMirror(gateway, this.#timetables, bytesMax);
    this.#fares = new RunFares(gateway);
    this.#planner = new Planner(
      this.#timetables,
      () => this.#fares.transferRules ?? fail('a search has no transfer rules'),
    );
    this.places = new PlaceCache(gateway, () => this.#mirror.placementChangedMs);
  }

  get bytes(): number {
    return this.#mirror.bytes;
  }

  async offers(query: OfferQuery): Promise<OfferList | undefined> {
    const followed = this.#follow(query.date);
    if (followed === undefined) return undefined;
    const { day, dates } = followed;
    const [from, to] = [await this.places.get(query.from), await this.places.get(query.to)];
    const rooms = await this.rooms();
    const lines = from.place.lines.filter((line) => to.known.some(({ served }) => served.has(line)));
    if (from.known.length === 0 || to.known.length === 0 || !(await this.#mirror.isCurrent(lines, dates)))
      return undefined;
    const rides: Ride[] = [];
    const cancelled: CancelledTrain[] = [];
    for (const line of lines)
      for (const runs of this.#runsOf(line)) {
        for (const origin of from.known)
          for (const destination of to.known)
            if (origin.served.has(line) && destination.served.has(line))
              runs.findRides(origin.station.code, destination.station.code, day, rides);
        for (const live of runs.cancelled) cancelled.push(...cancelledRide(live, from, to, day));
      }
    let freshMs = Infinity;
    for (const line of lines)
      for (const group of this.#mirror.groupsOf(line)) freshMs = Math.min(freshMs, group.freshMs);
    const offers = await this.#priced(rides, rooms);
    if (offers === undefined) return undefined;
    this.hits += 1;
    return {
      offers: closestMatches(offers.sort(byDeparture), from.known, to.known),
      cancelled: cancelled.sort(byCancelledDeparture),
      places: { from: from.place, to: to.place },
      unanswered: [],
      pricesMissing: false,
      ageMs: Math.max(0, Math.ceil(this.gateway.clock.monotonicMs() - freshMs)),
    };
  }

  async itineraries(query: ItineraryQuery): Promise<ItineraryList | undefined> {
    if (this.#follow(query.date) === undefined || !this.#fares.hasCurrentRules) return undefined;
    const nowMs = this.gateway.clock.wallMs();
    const { date, changes = CHANGES_MAX, passengers = 1, direct = true, afterMs = Math.ceil(nowMs) } = query;
    const ends = planEnds((await this.places.get(query.from)).known, (await this.places.get(query.to)).known);
    if (ends.fromStations.length === 0 || ends.toStations.length === 0) return undefined;
    try {
      const check = new LegCheck(this.#legs(await this.rooms()), { ends, passengers, direct, nowMs });
      const { itineraries, ...page } = await check.search(async (obstacles) => {
        const plan = await this.#planner.plan({ ...ends, date, changes, afterMs, obstacles });
        if (plan.unread.length > 0) throw new NotInMemory();
        return plan;
      });
      this.hits += 1;
      return {
        itineraries: itineraries.map((each) => Object.assign(each, priceOf(each.legs, passengers))),
        unanswered: [],
        ...page,
      };
    } catch (error) {
      if (error instanceof NotInMemory) return undefined;
      throw error;
    }
  }

  /** Returns a station of the timetable that the latest search used. */
  station(code: string): Station | undefined {
    return this.#calendar?.stations.get(code);
  }

  seatsLeft({ run, from, to }: Trip, className: string): number | undefined {
    const seats = this.#find(run)?.state.classes.find((each) => each.class === className);
    return seats?.seatsLeft[pairAt(from.stop, to.stop)];
  }

  forgetFares(run: RunKey): void {
    const live = this.#find(run);
    if (live !== undefined) live.fares = undefined;
  }

  #legs(rooms: readonly Room[]): LegSource<PricedOffer> {
    const require = async (
      lines: Iterable<string>,
      dates: readonly FollowedDate[] | undefined,
    ): Promise<void> => {
      if (dates === undefined || !(await this.#mirror.isCurrent(lines, dates))) throw new NotInMemory();
    };
    const priced = async (rides: readonly Ride[]): Promise<PricedOffer[]> => {
      const offers = await this.#priced(rides, rooms);
      if (offers === undefined) throw new NotInMemory();
      return offers;
    };
    return {
      offers: async (legs) => {
        const dates = this.#mirror.follow([...new Set(legs.map(({ run }) => run.date))]);
        await require(new Set(legs.map(({ run }) => run.line)), dates);
        const rides = legs.map((leg) => this.#rideOf(leg));
        const offers = (await priced(rides.filter((each) => each !== undefined))).values();
        return rides.map((ride) => ride && offers.next().value);
      },
      neighbours: async ({ run, fromStation, toStation, date }) => {
        await require([run.line], this.#follow(date)?.dates);
        const rides: Ride[] = [];
        for (const runs of this.#runsOf(run.line))
          runs.findRides(fromStation, toStation, this.#day(date), rides);
        return await priced(rides);
      },
    };
  }

  /** The plan's timetable may be older than the run, so the stops are checked again. */
  #rideOf(leg: PlannedLeg): Ride | undefined {
    const live = this.#find(leg.run);
    const rides: Ride[] = [];
    if (live !== undefined)
      findRidesOf(live.pattern, leg.fromStation, leg.toStation, this.#day(leg.date), rides);
    return rides.find((each) => each.live === live && each.from === leg.fromStop && each.to === leg.toStop);
  }

  async #priced(rides: readonly Ride[], rooms: readonly Room[]): Promise<PricedOffer[] | undefined> {
    const runs = rides.map(({ live }) => live);
    if (!runs.every(hasTables)) return undefined;
    await this.#fares.load(runs);
    // A run may have been amended while its fares were loading.
    if (runs.some((live) => live.fares === undefined || live.pattern.runs.get(live.run.date) !== live))
      return undefined;
    const { clock } = this.gateway;
    const present = { wallMs: clock.wallMs(), monotonicMs: clock.monotonicMs(), rooms };
    return rides.map((ride) => liveOffer(ride, ride.live.fares!.table[pairAt(ride.from, ride.to)]!, present));
  }

  /** Follows the dates on which the trains of a travel date can start. Dates far from the timetable's are not worth following. */
  #follow(date: string): { day: TravelDate; dates: FollowedDate[] } | undefined {
    const timetable = this.#timetables.peek();
    if (timetable === undefined) return undefined;
    if (!this.#days.has(date) && !(date.startsWith('2') && isCalendarDate(date))) return undefined;
    if (this.#calendar?.timetable !== timetable) this.#calendar = calendarOf(timetable);
    const [calendar, day] = [this.#calendar, this.#day(date)];
    const origins = calendar.offsets.map((days) => day.plus(days));
    if (!origins.some((each) => calendar.dates.has(each))) return undefined;
    this.#fares.check();
    const dates = this.#mirror.follow(origins);
    return dates && { day, dates };
  }

  #day(date: string): TravelDate {
    if (!this.#days.has(date)) this.#days.set(date, new TravelDate(date));
    return this.#days.get(date)!;
  }

  #runsOf(line: string): LineRuns[] {
    return this.#mirror
      .groupsOf(line)
      .map(({ lines }) => lines.get(line))
      .filter((runs) => runs !== undefined);
  }

  #find({ line, train, date }: RunKey): LiveRun | undefined {
    for (const runs of this.#runsOf(line)) {
      const live = runs.run(train, date);
      if (live !== undefined) return live;
    }
    return undefined;
  }
}

function calendarOf(timetable: Timetable): Calendar {
  const [dates, offsets] = [new Set<string>(), new Set([0, ...ORIGIN_DAYS])];
  for (const schedule of timetable.schedules) {
    for (const date of schedule.dates) dates.add(date);
    for (const stop of schedule.stops) for (const days of daysAround(stop)) offsets.add(-days);
  }
  return {
    timetable,
    dates,
    offsets: [...offsets],
    stations: new Map(timetable.stations.map((each) => [each.code, each])),
  };
}

function cancelledRide(
  { run, pattern, state }: LiveRun,
  from: NamedPlace,
  to: NamedPlace,
  day: TravelDate,
): CancelledTrain[] {
  if (!ORIGIN_DAYS.some((days) => day.plus(days) === run.date)) return [];
  const { stops, timezone } = pattern.schedule;
  const described = { run, stops, timezone, dayStartMs: state.dayStartMs, reason: state.cancelled ?? '' };
  return cancelledTrip(described, from.matched, to.matched, day.date);
}
