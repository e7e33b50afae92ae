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

/** An older version may have published a station under a second code. */
export const isSameStation = (a: Call, b: Call): boolean => a.station === b.station || a.name === b.name;

/** Returns the section from the first stop at which passengers may board to the last at which they may alight. */
export const soldSection = ({ stops }: Pick<SeatPlan, 'stops'>): Section => ({
  from: stops.findIndex(({ boarding }, at) => boarding !== 'none' || at === stops.length - 1),
  to: stops.findLastIndex(({ alighting }) => alighting !== 'none'),
});

const intersects = (a: Section, b: Section): boolean => Math.max(a.from, b.from) < Math.min(a.to, b.to);

/** Returns the indexes in both plans of their calls at the same station and time, in order of travel. */
function commonCalls(one: SeatPlan, other: SeatPlan, toleranceS: number): (readonly [number, number])[] {
  const offsetS = (one.dayStartMs - other.dayStartMs) / 1_000;
  const calls: (readonly [number, number])[] = [];
  for (const [at, call] of one.stops.entries()) {
    const after = calls.at(-1)?.[1] ?? -1;
    const index = other.stops.findIndex(
      (same, each) =>
        each > after &&
        isSameStation(call, same) &&
        (Math.abs(offsetS + call.arrivalS - same.arrivalS) <= toleranceS ||
          Math.abs(offsetS + call.departureS - same.departureS) <= toleranceS),
    );
    if (index >= 0) calls.push([at, index]);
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
