/**
 * Finds the section on which two runs of one train would sell the same seats: both have a coach with the same number, and both
 * travel between two stations at the same times. The caller decides whether the runs are one train.
 */
import { numbersOf } from './train-names.js';

/** Two listings of one train may differ by this much at their common stations. */
export const SAME_TIME_S = 120;

export const SEPARATE_COACHES =
  'give each portion its own coach numbers in the layout file, with a rule that has stations: [A STATION OF THAT PORTION], and repeat the import with --amend until it lists none';

interface Call {
  readonly station: string;
  readonly name: string;
  readonly arrivalS: number;
  readonly departureS: number;
  readonly boarding?: string;
  readonly alighting?: string;
}

export interface SeatPlan {
  readonly stops: readonly Call[];
  readonly coaches: readonly { readonly number: number }[];
  readonly dayStartMs: number;
}

/** The indexes of a first and a last stop. It is empty unless `from` is less than `to`. */
export interface Section {
  readonly from: number;
  readonly to: number;
}

/** Returns the numbers in the name of a published train, without the departure time that tells it from a namesake. */
export const trainNumbers = (train: string): readonly string[] =>
  numbersOf(train).filter((number) => !/^\d+:\d\d/.test(number));

/** No train has portions with this many different departures and this many different arrivals. */
const UNRELATED_TRIPS_MIN = 5;

/** Returns the names that many unrelated trips of one date share, such as a category or a line. They identify no train. */
export function genericNames(
  trips: Iterable<{
    readonly numbers: readonly string[];
    readonly departureMs: number;
    readonly arrivalMs: number;
  }>,
): ReadonlySet<string> {
  const named = new Map<string, { departureMs: number; arrivalMs: number }[]>();
  for (const trip of trips) for (const number of trip.numbers) named.getOrInsert(number, []).push(trip);
  const generic = new Set<string>();
  for (const [name, same] of named) {
    const count = (time: 'departureMs' | 'arrivalMs'): number => new Set(same.map((trip) => trip[time])).size;
    if (same.length > 1 && Math.min(count('departureMs'), count('arrivalMs')) >= UNRELATED_TRIPS_MIN)
      generic.add(name);
  }
  return generic;
}

/** An older version may have published a station under a second code. */
export const isSameStation = (a: Call, b: Call): boolean => a.station === b.station || a.name === b.name;

/** Returns the section from the first stop at which passengers may board to the last at which they may alight. */
export const soldSection = ({ stops }: Pick<SeatPlan, 'stops'>): Section => ({
  from: stops.findIndex(({ boarding }, at) => boarding !== 'none' || at === stops.length - 1),
  to: stops.findLastIndex(({ alighting }) => alighting !== 'none'),
});

/** Forbids every journey outside the section. */
export const limitedTo = <Plan extends Pick<SeatPlan, 'stops'>>(plan: Plan, { from, to }: Section): Plan => ({
  ...plan,
  stops: plan.stops.map((stop, at) => ({
    ...stop,
    ...((at < from || at >= to) && (at !== to || to < plan.stops.length - 1) && { boarding: 'none' }),
    ...((at <= from || at > to) && (at !== from || from > 0) && { alighting: 'none' }),
  })),
});

const intersects = (a: Section, b: Section): boolean => Math.max(a.from, b.from) < Math.min(a.to, b.to);

/** Returns the indexes in both plans of their calls at the same station and time, in order of travel. */
export function commonCalls(
  one: SeatPlan,
  other: SeatPlan,
  toleranceS: number,
): (readonly [number, number])[] {
  const offsetS = (one.dayStartMs - other.dayStartMs) / 1_000;
  const calls: (readonly [number, number])[] = [];
  let next = 0;
  for (const [at, call] of one.stops.entries()) {
    const [arrivalS, departureS] = [offsetS + call.arrivalS, offsetS + call.departureS];
    for (let each = next; each < other.stops.length; each += 1) {
      const same = other.stops[each]!;
      // The times are compared first, because that is much cheaper than comparing the names.
      const shiftS = Math.min(Math.abs(arrivalS - same.arrivalS), Math.abs(departureS - same.departureS));
      if (shiftS > toleranceS || !isSameStation(call, same)) continue;
      calls.push([at, each]);
      next = each + 1;
      break;
    }
  }
  return calls;
}

/** Returns the section of `plan` on which both runs sell a coach with the same number, or undefined if there is none. */
export function sharedSection(plan: SeatPlan, other: SeatPlan, toleranceS: number): Section | undefined {
  if (!plan.coaches.some(({ number }) => other.coaches.some((coach) => coach.number === number)))
    return undefined;
  const [own, taken] = [soldSection(plan), soldSection(other)];
  const calls = commonCalls(plan, other, toleranceS);
  const legs = calls.slice(1).flatMap(([to, otherTo], at): Section[] => {
    const [from, otherFrom] = calls[at]!;
    return intersects({ from, to }, own) && intersects({ from: otherFrom, to: otherTo }, taken)
      ? [{ from, to }]
      : [];
  });
  return legs[0] && { from: legs[0].from, to: legs.at(-1)!.to };
}
