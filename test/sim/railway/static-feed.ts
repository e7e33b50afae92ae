/** Writes the railway's GTFS feed. Each version describes the same physical trains, but may name and arrange them differently. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SeededRandom } from '../seeded-random.js';
import {
  arrivesAfter,
  dateOf,
  departsAfter,
  fareOf,
  type Journey,
  type Station,
  type Train,
} from './trains.js';

/** The ways in which a feed lists a train: the stops of each of its trips. */
const SHAPES = {
  whole: [[0, 1, 2, 3]],
  adjoining: [
    [0, 1],
    [1, 2, 3],
  ],
  overlapping: [
    [0, 1, 2],
    [1, 2, 3],
  ],
} as const;

export interface FeedTrip {
  readonly id: string;
  /** Indexes of the train's stops. The `stop_sequence` of each is its position here plus one. */
  readonly stops: readonly number[];
}

/** The ids of one kind of thing, such as stops. */
class Ids {
  #ids: string[];
  #generation = 0;

  constructor(
    private readonly prefix: string,
    count: number,
  ) {
    this.#ids = Array.from({ length: count }, (_, at) => `${prefix}${at}`);
  }

  of(index: number): string {
    return this.#ids[index]!;
  }

  /** Gives every thing a new id, or deals the present ids out again, so that old ids return for other things. */
  change(how: 'new' | 'shuffled', random: SeededRandom): void {
    this.#generation += 1;
    const ids = this.#ids.map((id, at) => (how === 'new' ? `${this.prefix}${this.#generation}x${at}` : id));
    this.#ids = random.shuffled(ids);
  }
}

const clockTime = (minute: number): string => new Date(minute * 60_000).toISOString().slice(11, 19);

export class StaticFeed {
  readonly hasNumbers: boolean;
  readonly #hasStopCodes: boolean;
  readonly ids: Readonly<Record<'trip' | 'route' | 'stop', Ids>>;
  hasParents = false;
  readonly #shapes = new Map<Train, keyof typeof SHAPES>();

  constructor(
    readonly path: string,
    private readonly stations: readonly Station[],
    private readonly trains: readonly Train[],
    private readonly random: SeededRandom,
  ) {
    this.hasNumbers = random.chance(0.6);
    this.#hasStopCodes = random.chance(0.4);
    this.ids = {
      trip: new Ids('t', 2 * trains.length),
      route: new Ids('r', 2),
      stop: new Ids('s', stations.length),
    };
  }

  /** Lists a train as one trip or as two. Only a train number can show that overlapping trips are one train. */
  reshape(train: Train): string {
    const shapes = ['whole', 'adjoining', ...(this.hasNumbers ? (['overlapping'] as const) : [])] as const;
    const shape = this.random.pick(shapes.filter((each) => each !== (this.#shapes.get(train) ?? 'whole')));
    this.#shapes.set(train, shape);
    return shape;
  }

  tripsOf(train: Train): FeedTrip[] {
    return SHAPES[this.#shapes.get(train) ?? 'whole'].map((stops, part) => ({
      id: this.ids.trip.of(2 * this.trains.indexOf(train) + part),
      stops,
    }));
  }

  stopId(station: Station): string {
    return this.ids.stop.of(station.index);
  }

  write(journeys: readonly Journey[]): void {
    const { stations, trains, ids } = this;
    const pairs = stations.flatMap((from) => stations.flatMap((to) => (from === to ? [] : [{ from, to }])));
    const fareId = ({ from, to }: (typeof pairs)[number]): string => `f${from.index}-${to.index}`;
    const adjoining = trains.filter((train) => this.#shapes.get(train) === 'adjoining');
    const tables = {
      agency: ['agency_id,agency_name,agency_url,agency_timezone', 'a,Railway,https://railway.example,UTC'],
      stops: [
        'stop_id,stop_code,stop_name,stop_lat,stop_lon,zone_id,location_type,parent_station',
        ...stations.flatMap((station) => this.#stopRows(station)),
      ],
      routes: [
        'route_id,agency_id,route_long_name,route_type',
        ...['Coast', 'Hills'].map((name, route) => `${ids.route.of(route)},a,${name},2`),
      ],
      calendar_dates: [
        'service_id,date,exception_type',
        ...journeys
          .filter(({ isWithdrawn }) => !isWithdrawn)
          .map(({ train, day }) => `${this.#serviceId(train)},${dateOf(day).replaceAll('-', '')},1`),
      ],
      trips: [
        'route_id,service_id,trip_id,trip_short_name,block_id',
        ...trains.flatMap((train) =>
          this.tripsOf(train).map(({ id }) => [
            ids.route.of(train.route),
            this.#serviceId(train),
            id,
            this.hasNumbers ? train.number : '',
            adjoining.includes(train) ? `b${this.#serviceId(train)}` : '',
          ]),
        ),
      ],
      stop_times: [
        'trip_id,arrival_time,departure_time,stop_id,stop_sequence',
        ...trains.flatMap((train) => this.tripsOf(train).flatMap((trip) => this.#stopTimeRows(train, trip))),
      ],
      transfers: [
        'from_trip_id,to_trip_id,transfer_type',
        ...adjoining.map((train) => [...this.tripsOf(train).map(({ id }) => id), 4]),
      ],
      fare_attributes: [
        'fare_id,price,currency_type,payment_method,transfers',
        ...pairs.map((pair) => `${fareId(pair)},${(fareOf(pair.from, pair.to) / 100).toFixed(2)},EUR,1,0`),
      ],
      fare_rules: [
        'fare_id,origin_id,destination_id',
        ...pairs.map((pair) => `${fareId(pair)},z${pair.from.index},z${pair.to.index}`),
      ],
    };
    mkdirSync(this.path, { recursive: true });
    for (const [name, rows] of Object.entries(tables))
      writeFileSync(join(this.path, `${name}.txt`), `${rows.join('\n')}\n`);
  }

  #serviceId(train: Train): string {
    return `d${this.tripsOf(train)[0]?.id}`;
  }

  #stopRows(station: Station): string[] {
    const { index, name } = station;
    const id = this.stopId(station);
    const place = `${this.#hasStopCodes ? `C${index}` : ''},${name},5${index}.0,8.0`;
    if (!this.hasParents) return [`${id},${place},z${index},0,`];
    return [`${id},${place},z${index},0,place_${id}`, `place_${id},${place},,1,`];
  }

  #stopTimeRows(train: Train, { id, stops }: FeedTrip): string[] {
    const startMinute = train.startMinute + train.retimedMinutes;
    return stops.map((stop, at) => {
      const arrival = startMinute + (at === 0 ? departsAfter(stop) : arrivesAfter(stop));
      const departure = startMinute + (at === stops.length - 1 ? arrivesAfter(stop) : departsAfter(stop));
      return `${id},${clockTime(arrival)},${clockTime(departure)},${this.stopId(train.stations[stop]!)},${at + 1}`;
    });
  }
}
