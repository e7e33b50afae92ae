/** The public reads of the gateway, with their caches: stations, offers with prices, seat maps and waiting rooms. */

import {
  type Offer,
  RailkvError,
  type ReadCallOptions,
  type Room,
  type RunDetail,
  type SearchRequest,
  type SearchResult,
  type SeatMap,
  type Station,
  type Trip,
  type TripFares,
} from '../../../client/index.js';
import { dateIn } from '../../../text/time-zones.js';
import { offerIdOf, tripOfOfferId } from '../../sales/ids.js';
import type { CancelledTrain } from '../../sales/search/cancelled-trains.js';
import type { LineDates, NoTrains } from '../../sales/search/no-trains.js';
import type { Place } from '../../sales/search/places.js';
import {
  explained,
  explainNoConnections,
  listOffers,
  pricedOffer,
  priceOffers,
  type SearchSources,
} from '../../sales/search/search.js';
import type { Gateway } from '../gateway.js';
import { type CacheCounters, LoadCache } from '../search/load-cache.js';
import { MemorySearch } from '../search/memory-search.js';
import { AGE_MS_MAX, OFFERS_MS } from '../search/seat-mirror.js';
import { FareCache } from './fare-cache.js';
import type {
  ItineraryList,
  ItineraryQuery,
  JourneyStop,
  OfferDetail,
  OfferList,
  OfferQuery,
  StationMatches,
} from './types.js';

export const STATIONS_MS = 60_000;
/** Finding cancelled trains and other dates reads the run lists of whole lines, so it is repeated less often than a search. */
const CANCELLED_MS = 30_000;
const CANCELLED_TIMEOUT_MS = 1_000;
const ITINERARIES_TIMEOUT_MS = 4_000;
const ROOMS_TIMEOUT_MS = 2_000;

const MIB = 1_024 * 1_024;
/** Estimated sizes in memory, for the caches' limits. They include the encoded JSON that the API keeps with each cached value. */
const OFFER_BYTES = 3_072;
const STOP_BYTES = 512;
const SEAT_BYTES = 48;

const STALE = { read: 'stale' } as const;
const CURRENT = { read: 'linearizable', timeoutMs: 1_000 } as const;

/** A result of the nodes, with the monotonic time at which its read began. */
type Dated<List> = List & { readonly readMs: number };

export class Catalogue {
  readonly #fares: FareCache;
  readonly #searches: LoadCache<Dated<OfferList>>;
  readonly #itineraries: LoadCache<Dated<ItineraryList>>;
  readonly #offers: LoadCache<OfferDetail>;
  readonly #seats: LoadCache<SeatMap>;
  readonly #stations: LoadCache<StationMatches>;
  readonly #memory: MemorySearch;
  readonly #sources: SearchSources;
  /** Its only entry is the list of all rooms. */
  readonly #rooms: LoadCache<readonly Room[]>;

  constructor(private readonly gateway: Gateway) {
    const { railkv, clock } = gateway;
    const cache = <Value>(ttlMs: number, mib: number, bytesOf: (value: Value) => number): LoadCache<Value> =>
      new LoadCache(clock, { ttlMs, bytesMax: mib * MIB, bytesOf });
    this.#fares = new FareCache(railkv.orders, clock);
    this.#searches = cache(OFFERS_MS, 32, ({ offers }) => offers.length * OFFER_BYTES);
    this.#itineraries = cache(
      OFFERS_MS,
      16,
      ({ itineraries }) => itineraries.flatMap(({ legs }) => legs).length * OFFER_BYTES,
    );
    this.#offers = cache(OFFERS_MS, 4, ({ stops }) => OFFER_BYTES + stops.length * STOP_BYTES);
    this.#seats = cache(OFFERS_MS, 4, ({ coaches }) =>
      coaches.reduce((bytes, { free }) => bytes + STOP_BYTES + free.length * SEAT_BYTES, 0),
    );
    this.#stations = cache(STATIONS_MS, 4, ({ stations }) => stations.length * STOP_BYTES);
    this.#memory = new MemorySearch(gateway, () => this.#orElse(this.#allRooms(), []));
    this.#sources = {
      railkv,
      fares: (offers) => this.#faresOf(offers),
      rooms: () => this.#allRooms(),
      call: { timeoutMs: CANCELLED_TIMEOUT_MS },
      caches: {
        cancelled: cache<readonly CancelledTrain[]>(CANCELLED_MS, 4, (trains) => trains.length * STOP_BYTES),
        noTrains: cache<NoTrains>(CANCELLED_MS, 1, () => STOP_BYTES),
        lineDates: cache<LineDates>(CANCELLED_MS, 1, ({ dates }) => dates.length * SEAT_BYTES),
      },
    };
    this.#rooms = cache(OFFERS_MS, 1, (rooms) => rooms.length * OFFER_BYTES);
  }

  stations(text: string): Promise<StationMatches> {
    return this.#stations.get(text, async () => {
      const stations = await this.gateway.railkv.tickets.suggestStations(text);
      const exact = stations.some(({ code, name, also = [] }) => [code, name, ...also].includes(text));
      return { exact, stations };
    });
  }

  async station(code: string): Promise<Station | undefined> {
    return (
      this.#memory.station(code) ?? (await this.stations(code)).stations.find((each) => each.code === code)
    );
  }

  async locate(text: string): Promise<Place> {
    return (await this.#memory.places.get(text)).place;
  }

  async search({ from, to, date }: OfferQuery): Promise<OfferList> {
    const query = { from, to, date };
    const found = await this.#memory.offers(query);
    if (found !== undefined) return await explained(this.#sources, query, found, this.gateway.clock.wallMs());
    return await this.#fromNodes(this.#searches, query, () => this.#search(query));
  }

  async itineraries(query: ItineraryQuery): Promise<ItineraryList> {
    return (
      (await this.#memory.itineraries(query)) ??
      (await this.#fromNodes(this.#itineraries, query, () => this.#connections(query)))
    );
  }

  noConnections(query: ItineraryQuery, { places }: OfferList): Promise<NoTrains> {
    return explainNoConnections(
      this.#sources,
      query,
      places,
      (other) => this.itineraries(other),
      this.gateway.clock.wallMs(),
    );
  }

  /** Equal searches share one read for a second, which counts towards the result's age. */
  async #fromNodes<List extends { readonly ageMs: number }>(
    cache: LoadCache<Dated<List>>,
    query: object,
    read: () => Promise<List>,
  ): Promise<List> {
    const { clock } = this.gateway;
    const list = await cache.get(JSON.stringify(query), async () => ({
      readMs: clock.monotonicMs(),
      ...(await read()),
    }));
    return { ...list, ageMs: list.ageMs + Math.ceil(clock.monotonicMs() - list.readMs) };
  }

  async #connections(query: ItineraryQuery): Promise<ItineraryList> {
    const { railkv, clock } = this.gateway;
    const [found, rooms] = await Promise.all([
      railkv.itineraries.search({ ...query, wider: true, timeoutMs: ITINERARIES_TIMEOUT_MS }),
      this.#orElse(this.#allRooms(), []),
    ]);
    const itineraries = found.itineraries.map((each) => ({
      ...each,
      legs: each.legs.map((leg) => pricedOffer(leg, leg.fares, rooms, clock.wallMs())),
    }));
    return { ...found, itineraries };
  }

  offer(id: string): Promise<OfferDetail> {
    return this.#offers.get(id, () => this.#offer(id));
  }

  seats(offerId: string): Promise<SeatMap> {
    return this.#seats.get(offerId, async () => {
      const offer = await this.offer(offerId);
      const read = (options: ReadCallOptions) => this.gateway.railkv.tickets.seats(offer, options);
      const stale = await read(STALE);
      return stale.asOf.ageMs <= AGE_MS_MAX ? stale : await this.#orElse(read(CURRENT), stale);
    });
  }

  async room(id: string): Promise<Room> {
    const room = (await this.#allRooms()).find((each) => each.id === id);
    if (room !== undefined) return room;
    throw new RailkvError('ROOM_NOT_FOUND', 'no waiting room has this id, or the room has ended');
  }

  counters(): CacheCounters {
    const all = [
      this.#searches,
      this.#itineraries,
      this.#offers,
      this.#seats,
      this.#stations,
      this.#rooms,
    ].map(({ counters }) => counters);
    const total = (name: keyof CacheCounters): number => all.reduce((sum, each) => sum + each[name], 0);
    return {
      hits: total('hits') + this.#memory.hits,
      loads: total('loads'),
      bytes: total('bytes') + this.#memory.bytes,
    };
  }

  /** Drops the cached prices of one offer and its run. Other runs keep theirs, because any buyer can cause this call by sending a wrong price. */
  async reloadPrices(offerId: string): Promise<void> {
    this.#memory.forgetFares(tripOfOfferId(offerId).run);
    this.#fares.delete(offerId);
    this.#offers.delete(offerId);
  }

  /** True if the view has too few seats for the order. It only chooses the order's class of admission, because the view may be out of date. */
  looksSoldOut(offerId: string, className: string, passengers: number): boolean {
    try {
      return (this.#memory.seatsLeft(tripOfOfferId(offerId), className) ?? Infinity) < passengers;
    } catch (error) {
      if (error instanceof RailkvError) return false;
      throw error;
    }
  }

  forgetSeats(offerId: string): void {
    this.#seats.delete(offerId);
  }

  async #search({ from, to, date }: OfferQuery): Promise<OfferList> {
    const found = await this.#findOffers({ from, to, date, wider: true });
    return await listOffers(this.#sources, { from, to, date }, found, this.gateway.clock.wallMs());
  }

  async #offer(id: string): Promise<OfferDetail> {
    const trip = tripOfOfferId(id);
    const run = await this.gateway.railkv.tickets.run(trip.run, STALE);
    const amended = run.amendments?.at(-1)?.reason;
    if (run.cancelled)
      throw new RailkvError('RUN_CANCELLED', `train ${trip.run.train} is cancelled`, {
        metadata: { ...(amended && { why: amended }) },
      });
    const stops = stopsOf(run);
    const origin = stops[trip.from.stop];
    if (origin?.station !== trip.from.station || stops[trip.to.stop]?.station !== trip.to.station)
      throw notServed(trip);
    const { offers, unanswered } = await this.#findOffers({
      from: trip.from.station,
      to: trip.to.station,
      date: dateIn(origin.timezone, origin.departureMs),
      train: trip.run.train,
    });
    const found = offers.find((each) => offerIdOf(each) === id);
    if (found === undefined) {
      const isUnanswered = unanswered.some(({ line }) => line === trip.run.line);
      throw isUnanswered
        ? new RailkvError('UNREACHABLE', "the train's line did not respond")
        : notServed(trip);
    }
    const [priced] = await priceOffers(this.#sources, [found], this.gateway.clock.wallMs());
    return { ...priced!, stops, ...(amended !== undefined && { amended }) };
  }

  /** Searches at any replica, and again at the leaders if a replica is far behind, as it is just after a restart. */
  async #findOffers(request: SearchRequest): Promise<SearchResult> {
    const { tickets } = this.gateway.railkv;
    const stale = await tickets.search({ ...request, ...STALE });
    if (stale.ageMs <= AGE_MS_MAX) return stale;
    const current = await this.#orElse(tickets.search({ ...request, ...CURRENT }), stale);
    return current.unanswered.length > stale.unanswered.length ? stale : current;
  }

  async #faresOf(offers: readonly Offer[]): Promise<(TripFares | undefined)[]> {
    const cached = offers.map((offer) => this.#fares.peek(offer));
    const missing = offers.filter((_, at) => cached[at] === undefined);
    const loaded = await this.#orElse(this.#fares.load(missing), []);
    let next = 0;
    return cached.map((fares) => fares ?? loaded[next++]);
  }

  #allRooms(): Promise<readonly Room[]> {
    return this.#rooms.get('', () => this.gateway.railkv.rooms.list({ timeoutMs: ROOMS_TIMEOUT_MS }));
  }

  /** Returns the result of a read, or `fallback` if the cluster refuses the read or does not respond. */
  async #orElse<Result>(read: Promise<Result>, fallback: Result): Promise<Result> {
    try {
      return await read;
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      this.gateway.log.debug({ reason: error.reason, error: error.message }, 'optional read failed');
      return fallback;
    }
  }
}

function stopsOf({ stops, dayStartMs, timezone, delays }: RunDetail): JourneyStop[] {
  return stops.map(({ arrivalS, departureS, ...stop }, at) => {
    const delay = delays?.stops[at];
    return {
      ...stop,
      stop: at,
      timezone: stop.timezone || timezone,
      arrivalMs: dayStartMs + 1_000 * arrivalS,
      departureMs: dayStartMs + 1_000 * departureS,
      ...(delay && delay.arrivalS + delay.departureS > 0 && { delay }),
    };
  });
}

const notServed = ({ run, from, to }: Trip): RailkvError =>
  new RailkvError(
    'STATION_MISMATCH',
    `train ${run.train} does not serve ${from.station} to ${to.station} at these stops: search again`,
  );
