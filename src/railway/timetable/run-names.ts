/**
 * Chooses the name under which each train of a date is published. A run is identified by line, train name and date. If several
 * trains of a line share a number on one date, each gets its trip_id as a suffix (`SN Express/t2`) and can be found by either
 * part.
 *
 * A trip is left out if another trip of the same train covers it, even on another line, because publishing both would sell each seat
 * twice. Trips that overlap without covering each other are portions of one train, which match/portions.ts separates.
 */

import { NAME_LENGTH_MAX } from '../../rules/trains/run-limits.js';
import { numbersOf } from '../../rules/trains/train-names.js';
import { CallIndex, type CallRange } from './call-index.js';
import { groupBy } from './group-by.js';
import type { SeatLayout } from './layout/seat-layouts.js';
import type { FeedTrip } from './trips.js';

interface OfTrip {
  readonly trip: FeedTrip;
  readonly layout: SeatLayout;
}

export interface RunNames<T extends OfTrip> {
  readonly named: readonly (T & { readonly train: string })[];
  /** The duplicate trips, each with the trip (`as`) that has all its rides. */
  readonly twice: readonly { readonly trip: FeedTrip; readonly as: FeedTrip }[];
}

/** @param planned The runs of one date, in the order of trips.txt. */
export function nameRuns<T extends OfTrip>(planned: readonly T[]): RunNames<T> {
  const related = groupBy(planned, ({ trip }) => identitiesOf(trip));
  const covered = new Map<T, T>();
  const calls = new CallIndex<T>(({ trip: { stations, times } }) =>
    Array.from(times, (timeS, at) => [stations[at >> 1]!.code, timeS]),
  );
  for (const each of planned) {
    const { stations, times } = each.trip;
    // A trip that covers this one has its first call.
    const firstCall = (): CallRange[] => [0, 1].map((at) => [stations[0]!.code, times[at]!, times[at]!]);
    const as = identitiesOf(each.trip)
      .flatMap((identity) => calls.within(related.get(identity), firstCall))
      .find((other) => other !== each && replaces(other, each));
    if (as !== undefined) covered.set(each, as);
  }
  const twice = [...covered].map(([{ trip }, as]) => ({ trip, as: as.trip }));
  const kept = planned.filter((each) => !covered.has(each));
  const onLine = groupBy(kept, ({ trip }) => keysOf(trip));
  const taken = new Set<string>();
  const named = kept.map((each) => {
    const { trip } = each;
    const isAlone = keysOf(trip).some((key) => onLine.get(key)?.length === 1);
    const train = isAlone ? trip.train : disambiguatedName(trip, taken);
    taken.add(`${trip.route.line}\n${train}`);
    return { ...each, train };
  });
  return { named, twice };
}

/** Trips without a number are known to be one train only if they are alike in all their stations and times. */
const identitiesOf = ({ train, number, stations, times }: FeedTrip): readonly string[] =>
  number === '' ? [`${stations.map(({ code }) => code).join('\n')}\n${times.join()}`] : numbersOf(train);

/** Whether one trip makes another of its train needless. Of two equal trips, the first in trips.txt is kept. */
function replaces(one: OfTrip, other: OfTrip): boolean {
  if (!covers(one.trip, other.trip)) return false;
  const [own, others] = [one.layout.coaches, other.layout.coaches];
  // Through coaches are listed as a trip of their own, and keep their own run if the layout file numbers them apart.
  if (own.length > 0 && !own.some(({ number }) => others.some((coach) => coach.number === number)))
    return false;
  return one.trip.fileLine < other.trip.fileLine || !covers(other.trip, one.trip);
}

/** Whether a trip has every call of another at the same time, and allows boarding and alighting wherever the other does. */
function covers(long: FeedTrip, short: FeedTrip): boolean {
  if (long.times[0]! > short.times[1]! || long.times.at(-1)! < short.times.at(-2)!) return false;
  let last = -1;
  return short.stations.every(({ code }, at) => {
    last = long.stations.findIndex(
      (station, each) =>
        each > last &&
        station.code === code &&
        (long.times[2 * each] === short.times[2 * at] ||
          long.times[2 * each + 1] === short.times[2 * at + 1]),
    );
    const allows = (use: 'boarding' | 'alighting'): boolean =>
      long.uses[last]?.[use] !== 'none' || short.uses[at]?.[use] === 'none';
    return (
      last >= 0 &&
      (at === short.stations.length - 1 || allows('boarding')) &&
      (at === 0 || allows('alighting'))
    );
  });
}

const keysOf = ({ train, route }: FeedTrip): string[] =>
  numbersOf(train).map((number) => `${route.line}\n${number}`);

/**
 * Appends a suffix that makes the train's name unique. It prefers the trip_id, and falls back to the departure time if the id
 * contains a slash, is too long, or is shared by the trains that frequencies.txt generates.
 */
function disambiguatedName(
  { train, id, repeated, times, stations, route }: FeedTrip,
  taken: ReadonlySet<string>,
): string {
  const time = timeOf(times[1] ?? 0);
  const marks = [...(repeated || id.includes('/') ? [] : [id]), time, `${time} ${stations[0]?.code}`];
  const names = marks.map((mark) => `${train}/${mark}`);
  const free = names.find(
    (name) => [...name].length <= NAME_LENGTH_MAX && !taken.has(`${route.line}\n${name}`),
  );
  return free ?? `${train}/${time}`;
}

/** Formats seconds since the start of the service day, such as 08:05 or 25:10:30. */
export function timeOf(seconds: number): string {
  const parts = [Math.floor(seconds / 3_600), Math.floor(seconds / 60) % 60, seconds % 60];
  const text = parts.map((part) => String(part).padStart(2, '0'));
  return (parts[2] === 0 ? text.slice(0, 2) : text).join(':');
}
