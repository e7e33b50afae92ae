/**
 * Finds the trips that are parts of one through train, and joins them. A seat of such a train must be sold from one inventory, and
 * a passenger must be able to buy a journey across the parts.
 *
 * A trip continues another if it starts with the stations at which the other ends, does not return to an earlier station, and the
 * feed says that they are one train. The same block_id alone does not say so, because a vehicle often continues as another service.
 */

import { SAME_TIME_S } from '../../rules/trains/shared-seats.js';
import { numbersOf } from '../../rules/trains/train-names.js';
import { CallIndex, type CallRange } from './call-index.js';
import { joinShifts } from './even-times.js';
import type { FeedSource } from './feed-source.js';
import type { Findings } from './finding.js';
import { groupBy } from './group-by.js';
import { transferRows } from './transfers.js';
import type { FeedTrip } from './trips.js';

/** Without an in-seat transfer, a train that waits longer than this at the end of a trip does not continue. */
const WAIT_S_MAX = 3_600;

export interface LinkableTrip {
  readonly id: string;
  /** The train number, or an empty string. */
  readonly number: string;
  readonly block: string;
  readonly headsign: string;
  readonly stations: readonly { readonly code: string }[];
  /** The arrival (index 2i) and departure (index 2i + 1) at station i, in seconds. */
  readonly times: ArrayLike<number>;
}

export interface Link<Trip> {
  readonly from: Trip;
  readonly to: Trip;
  /** The number of stations at the end of `from` with which `to` starts. It is 1 if the trips adjoin. */
  readonly overlap: number;
  /** True if only the train number links the trips. */
  readonly isByNumber: boolean;
}

/** Whether passengers may stay on board (transfer_type 4) or may not (5), by the two trip ids joined with a newline. */
export type InSeatTransfers = ReadonlyMap<string, boolean>;

export async function readInSeatTransfers(feed: FeedSource, findings: Findings): Promise<InSeatTransfers> {
  const transfers = new Map<string, boolean>();
  for await (const { row, type } of transferRows(feed, findings)) {
    const key = `${row.get('from_trip_id')}\n${row.get('to_trip_id')}`;
    if (type === 4 || type === 5) transfers.set(key, type === 4 && transfers.get(key) !== false);
  }
  return transfers;
}

/** Returns each pair of trips of which the second continues the first, on the dates on which both run. */
export function linksOf<Trip extends LinkableTrip>(
  trips: readonly Trip[],
  transfers: InSeatTransfers,
): Link<Trip>[] {
  const keysAt = ({ block, number }: Trip, station: string): string[] => [
    ...(block === '' ? [] : [`${station}\nblock ${block}`]),
    ...numbersOf(number).map((each) => `${station}\nnumber ${each}`),
  ];
  const starting = groupBy(trips, (trip) => [trip.id, ...keysAt(trip, trip.stations[0]?.code ?? '')]);
  const declared = groupBy(transfers.keys(), (key) => key.split('\n', 1));
  const starts = new CallIndex<Trip>(({ stations, times }) => [[stations[0]?.code ?? '', times[1] ?? 0]]);
  return trips.flatMap((from) => {
    const others = new Set([
      ...(declared.get(from.id) ?? []).flatMap((key) => starting.get(key.slice(from.id.length + 1)) ?? []),
      ...from.stations
        .slice(1)
        .flatMap(({ code }) => keysAt(from, code))
        .flatMap((key) => starts.within(starting.get(key), () => continuingRanges(from))),
    ]);
    return [...others].flatMap((to) => linkOf(from, to, transfers.get(`${from.id}\n${to.id}`)) ?? []);
  });
}

/** Returns where and when a trip starts if it continues this one without an in-seat transfer. */
const continuingRanges = ({ stations, times }: LinkableTrip): CallRange[] =>
  stations.map(({ code }, at) => {
    const [arrivalS = 0, departureS = 0] = [times[2 * at], times[2 * at + 1]];
    return at === stations.length - 1
      ? [code, arrivalS, arrivalS + WAIT_S_MAX]
      : [code, departureS - SAME_TIME_S, departureS + SAME_TIME_S];
  });

function linkOf<Trip extends LinkableTrip>(
  from: Trip,
  to: Trip,
  isInSeat: boolean | undefined,
): Link<Trip> | undefined {
  const waitS = (to.times[1] ?? 0) - (from.times[from.times.length - 2] ?? 0);
  if (isInSeat === false || (isInSeat === undefined && waitS > WAIT_S_MAX)) return undefined;
  const overlap = overlapOf(from, to);
  if (overlap === undefined) return undefined;
  const link = { from, to, overlap, isByNumber: false };
  if (isInSeat === true) return link;
  const hasSameNumber = numbersOf(from.number).some((each) => numbersOf(to.number).includes(each));
  if (from.block === '' || to.block === '') return hasSameNumber ? { ...link, isByNumber: true } : undefined;
  // Trains without numbers are the same service if they show the same destination.
  const hasSameSign = from.number + to.number === '' && from.headsign !== '' && from.headsign === to.headsign;
  const isSame = hasSameNumber || hasSameSign;
  return (overlap > 1 ? isSame || from.block === to.block : isSame && from.block === to.block)
    ? link
    : undefined;
}

/** @returns undefined unless `to` starts with the last calls of `from`, and then leads to new stations only */
function overlapOf(from: LinkableTrip, to: LinkableTrip): number | undefined {
  const codes = from.stations.map(({ code }) => code);
  const start = codes.lastIndexOf(to.stations[0]?.code ?? '');
  const overlap = codes.length - start;
  if (start < 1 || overlap >= to.stations.length) return undefined;
  const continues = to.stations.every(({ code }, at) =>
    at < overlap ? code === codes[start + at] : !codes.includes(code),
  );
  const shiftS = (at: number): number => Math.abs((to.times[at] ?? 0) - (from.times[2 * start + at] ?? 0));
  // Compare from the departure at the first common station to the arrival at the last one.
  for (let at = 1; at < 2 * overlap - 1; at += 1) if (shiftS(at) > SAME_TIME_S) return undefined;
  const leavesLater = (to.times[2 * overlap - 1] ?? 0) >= (from.times[from.times.length - 2] ?? 0);
  return continues && leavesLater ? overlap : undefined;
}

/** Joins the trips of each date. A train that divides, or that two trains merge into, stays in parts. */
export class ThroughTrains {
  readonly #links: readonly Link<FeedTrip>[];
  readonly #overlapping: ReadonlyMap<FeedTrip, readonly Link<FeedTrip>[]>;
  /** The joined trips by the ids of their parts, so that a train is the same object on every date. */
  readonly #joined = new Map<string, FeedTrip>();

  constructor(
    private readonly trips: readonly FeedTrip[],
    private readonly transfers: InSeatTransfers,
  ) {
    this.#links = linksOf(
      trips.filter(({ problem, repeated }) => problem === undefined && !repeated),
      transfers,
    );
    this.#overlapping = groupBy(this.#links, ({ from, to, overlap, isByNumber }) =>
      overlap > 1 && !isByNumber ? [from, to] : [],
    );
  }

  /** Returns a key for each block of the train, and for each link to an overlapping trip that rests on more than a number. Trains with a common key are one vehicle. */
  vehiclesOf(train: FeedTrip): string[] {
    return (train.parts ?? [{ trip: train }]).flatMap(({ trip }) => [
      ...(trip.block === '' ? [] : [`block ${trip.block}`]),
      ...(this.#overlapping.get(trip) ?? []).map(({ from, to }) => `link ${from.id}\n${to.id}`),
    ]);
  }

  /** @param trips The trips of one date. */
  join(trips: readonly FeedTrip[]): readonly FeedTrip[] {
    if (this.#links.length === 0) return trips;
    const links = this.#certainLinks(trips);
    const next = new Map(links.map((link) => [link.from, link]));
    const continuing = new Set(links.map(({ to }) => to));
    return trips
      .filter((trip) => !continuing.has(trip))
      .map((first) => {
        let [train, key] = [first, first.id];
        for (let link = next.get(first); link !== undefined; link = next.get(link.to)) {
          key += `\n${link.to.id}`;
          train = this.#joined.get(key) ?? joinTrips(train, link);
          this.#joined.set(key, train);
        }
        return train;
      });
  }

  /**
   * Warns once of each in-seat transfer that joins no trips.
   * @param dates The trains that are published on each date.
   */
  report(dates: readonly (readonly FeedTrip[])[], findings: Findings): void {
    const divided = new Set<string>();
    const running = new Set<string>();
    for (const trains of dates) {
      const trainOf = new Map(
        trains.flatMap((train) =>
          (train.parts ?? [{ trip: train }]).map(({ trip }) => [trip, train] as const),
        ),
      );
      for (const { id } of trainOf.keys()) running.add(id);
      for (const { from, to } of this.#links) {
        const [one, other] = [trainOf.get(from), trainOf.get(to)];
        if (one !== undefined && other !== undefined && one !== other) divided.add(`${from.id}\n${to.id}`);
      }
    }
    this.#reportLinks(running, divided, findings);
  }

  #reportLinks(running: ReadonlySet<string>, divided: ReadonlySet<string>, findings: Findings): void {
    const linked = new Set(this.#links.map(({ from, to }) => `${from.id}\n${to.id}`));
    const byId = new Map(this.trips.map((trip) => [trip.id, trip]));
    for (const [key, isInSeat] of this.transfers) {
      const [from = '', to = ''] = key.split('\n');
      if (!isInSeat || !running.has(from) || (linked.has(key) && !divided.has(key))) continue;
      const why = divided.has(key)
        ? 'the train divides or merges'
        : whyNotLinked(byId.get(from)!, byId.get(to));
      findings.warn(
        'DROPPED_LINK',
        'transfers.txt',
        0,
        `the in-seat transfer from trip ${from} to trip ${to} is left out, because ${why}`,
      );
    }
  }

  #certainLinks(trips: readonly FeedTrip[]): readonly Link<FeedTrip>[] {
    const running = new Set(trips);
    const possible = this.#links.filter(({ from, to }) => running.has(from) && running.has(to));
    // If three parts overlap, the first may be linked to both others. The link that skips the middle part is redundant.
    const allLeaving = groupBy(possible, ({ from }) => [from]);
    const leadsTo = (from: FeedTrip, to: FeedTrip): boolean =>
      allLeaving.get(from)?.some((link) => link.to === to) === true;
    const links = possible.filter(
      ({ from, to }) => !allLeaving.get(from)?.some((via) => leadsTo(via.to, to)),
    );
    const [leaving, entering] = [groupBy(links, ({ from }) => [from]), groupBy(links, ({ to }) => [to])];
    // A name such as RE1 may be shared by many trains. It identifies one train only if all its trips form one chain.
    const starts = groupBy(trips, (trip) => (entering.has(trip) ? [] : [trip.number]));
    return links.filter(
      ({ from, to, isByNumber }) =>
        leaving.get(from)?.length === 1 &&
        entering.get(to)?.length === 1 &&
        !(isByNumber && (starts.get(from.number)?.length ?? 0) > 1),
    );
  }
}

function whyNotLinked(from: FeedTrip, to: FeedTrip | undefined): string {
  if (to === undefined || to.problem !== undefined) return 'the second trip is not imported on these dates';
  if (from.repeated || to.repeated) return 'frequencies.txt repeats one of the trips';
  if (!from.stations.some(({ code }) => code === to.stations[0]?.code))
    return 'the second trip starts at another station';
  return to.span.toS < from.span.toS
    ? 'the second trip belongs to the next service date'
    : 'the second trip returns to an earlier station, or does not continue from the end of the first';
}

/** The joined train has the line and the seats of its first part, and the numbers of all parts. */
function joinTrips(train: FeedTrip, { to, overlap }: Link<FeedTrip>): FeedTrip {
  const first = train.stations.length - overlap;
  const numbers = numbersOf(`${train.number}/${to.number}`);
  const number = numbers.length > numbersOf(train.number).length ? numbers.join('/') : train.number;
  const uses = to.uses.map((own, at) => {
    const alighting = (at < overlap ? train.uses[first + at] : own)?.alighting;
    return { ...(own.boarding && { boarding: own.boarding }), ...(alighting && { alighting }) };
  });
  return {
    ...train,
    number,
    train: number || train.train,
    stations: [...train.stations, ...to.stations.slice(overlap)],
    times: Int32Array.from([...train.times.slice(0, -1), ...to.times.slice(2 * overlap - 1)]),
    ...joinShifts(train, to, train.stations.length - 1, overlap),
    uses: [...train.uses.slice(0, first), ...uses],
    stopIds: [...train.stopIds.slice(0, first), ...to.stopIds],
    labels: [...train.labels.slice(0, first), ...to.labels],
    parts: [...(train.parts ?? [{ trip: train, first: 0 }]), { trip: to, first }],
  };
}
