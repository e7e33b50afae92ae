/**
 * Chooses the name under which each train of a date is published. A run is identified by line, train name and date. If several
 * trains of a line share a number on one date, each gets its trip_id as a suffix (`SN Express/t2`) and can be found by either
 * part.
 *
 * Two trips count as one train listed twice if they have the same number, and have the same times at two or more stations. This
 * applies even if they are on different lines. Trips without a number must be alike in all their stations and times.
 * Only the first trip is kept, because publishing both would sell each seat twice. Trips that take different branches are two trains.
 */

import { append } from '../../env/lists.js';
import { NAME_LENGTH_MAX } from '../../rules/trains/run-limits.js';
import { numbersOf } from '../../rules/trains/train-names.js';
import { diverge, sharedCalls } from './shared-sections.js';
import type { FeedTrip } from './trips.js';

interface OfTrip {
  readonly trip: FeedTrip;
}

export interface RunNames<T extends OfTrip> {
  readonly named: readonly (T & { readonly train: string })[];
  /** The duplicate trips, each with the earlier trip (`as`) that it repeats. */
  readonly twice: readonly { readonly trip: FeedTrip; readonly as: FeedTrip }[];
}

/** @param planned The runs of one date, in the order of trips.txt. */
export function nameRuns<T extends OfTrip>(planned: readonly T[]): RunNames<T> {
  const byNumber = new Map<string, FeedTrip[]>();
  const onLine = new Map<string, number>();
  const twice: { trip: FeedTrip; as: FeedTrip }[] = [];
  const branches = new Set<FeedTrip>();
  const kept = planned.filter(({ trip }) => {
    const numbers = [...numbersOf(trip.train), ...(trip.number === '' ? [callsOf(trip)] : [])];
    const together = numbers
      .flatMap((number) => byNumber.get(number) ?? [])
      .filter((other) => sharedCalls(trip, other).length > 0);
    // Older versions dropped the branches. A trip that overlaps only those is kept, because it may already be on sale.
    if (together.some((other) => !branches.has(other))) branches.add(trip);
    const as = branches.has(trip) ? together.find((other) => !diverge(trip, other)) : undefined;
    if (as !== undefined) {
      twice.push({ trip, as });
      return false;
    }
    for (const number of numbers) append(byNumber, number, trip);
    for (const key of keysOf(trip)) onLine.set(key, 1 + (onLine.get(key) ?? 0));
    return true;
  });
  const taken = new Set<string>();
  const named = kept.map((each) => {
    const { trip } = each;
    const isAlone = keysOf(trip).some((key) => onLine.get(key) === 1);
    const train = isAlone ? trip.train : disambiguatedName(trip, taken);
    taken.add(`${trip.route.line}\n${train}`);
    return { ...each, train };
  });
  return { named, twice };
}

const callsOf = ({ stations, times }: FeedTrip): string =>
  `${stations.map(({ code }) => code).join('\n')}\n${times.join()}`;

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
