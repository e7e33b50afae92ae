/** Decides whether two trips are one train. A false portion loses rides, and a missed one sells a seat number twice. */
import { commonCalls, SAME_TIME_S, type SeatPlan } from '../../../rules/trains/shared-seats.js';
import type { PlannedRun } from '../timetable-plan.js';
import { departureOf } from './similarity.js';

/** Two trains can follow each other within the same minute for a while, but not for this long. */
const TOGETHER_S_MIN = 30 * 60;
/** Two trains can leave a terminus on parallel tracks, and reach the next station in the same minute. */
const TOGETHER_CALLS_MIN = 3;

export interface Identity {
  /** All numbers and names of the train. Empty if it has none. */
  readonly names: readonly string[];
  /** The names that are not generic. */
  readonly numbers: readonly string[];
  readonly vehicles: readonly string[];
  /** The train as its timetable has it, or as it is published if the feed does not have it. */
  readonly plan: PlannedRun;
}

type Key = 'names' | 'numbers' | 'vehicles';

const haveInCommon = (one: Identity, other: Identity, key: Key): boolean =>
  one[key].some((each) => other[key].includes(each));

const bothHave = (one: Identity, other: Identity, key: Key): boolean =>
  one[key].length > 0 && other[key].length > 0;

/** Whether the feed lacks the names and the blocks that could tell the trips apart. */
const mayBeOne = (one: Identity, other: Identity): boolean =>
  !bothHave(one, other, 'names') && !bothHave(one, other, 'vehicles');

/** Whether the feed itself says that the trips belong together. */
export const areTied = (one: Identity, other: Identity): boolean =>
  haveInCommon(one, other, 'numbers') || haveInCommon(one, other, 'vehicles');

/** @returns how much the times of the two may differ if they are one train, or undefined if they are two trains */
export function toleranceOf(one: Identity, other: Identity): number | undefined {
  if (areTied(one, other)) return SAME_TIME_S;
  if (mayBeOne(one, other) && isListedTwice(one.plan, other.plan)) return 0;
  // Metros, trams and buses follow each other too closely for their times to prove anything.
  if (one.plan.mode !== undefined || other.plan.mode !== undefined) return undefined;
  if (bothHave(one, other, 'vehicles') && one.numbers.length + other.numbers.length === 0) return undefined;
  if (leaveTogether(one.plan, other.plan)) return SAME_TIME_S;
  return travelTogether(one.plan, other.plan) ? 0 : undefined;
}

/**
 * Like `toleranceOf`, by the rule of release 0.10, which trusted every name and any two equal calls of a train without a number. A run
 * that this rule has shortened stays so, because reopening it would be a change that its timetable has not made.
 */
export function formerToleranceOf(one: Identity, other: Identity): number | undefined {
  if (haveInCommon(one, other, 'names') || haveInCommon(one, other, 'vehicles')) return SAME_TIME_S;
  return mayBeOne(one, other) ? 0 : undefined;
}

/** Whether one train has every call of the other at the same time, so that no ride is lost without the other. */
const isListedTwice = (one: SeatPlan, other: SeatPlan): boolean =>
  commonCalls(one, other, 0).length === Math.min(one.stops.length, other.stops.length);

/** Whether the trains leave their origin at the same time, and stay close for long. Two listings of one train often differ a little. */
function leaveTogether(one: SeatPlan, other: SeatPlan): boolean {
  if (departureOf(one) !== departureOf(other)) return false;
  const calls = commonCalls(one, other, SAME_TIME_S);
  return (
    calls.length >= TOGETHER_CALLS_MIN &&
    calls[0]!.every((at) => at === 0) &&
    one.stops[calls.at(-1)![0]]!.arrivalS - one.stops[0]!.departureS >= TOGETHER_S_MIN
  );
}

/** Whether the trains have consecutive calls at equal times for long, or from their common origin, or to their common destination. */
function travelTogether(one: SeatPlan, other: SeatPlan): boolean {
  const calls = commonCalls(one, other, 0);
  let first = 0;
  return calls.some(([at, otherAt], index) => {
    const before = calls[index - 1];
    if (before?.[0] !== at - 1 || before[1] !== otherAt - 1) first = index;
    const [from, otherFrom] = calls[first]!;
    const hasCommonEnd =
      from + otherFrom === 0 || (at === one.stops.length - 1 && otherAt === other.stops.length - 1);
    return (
      (hasCommonEnd && at - from + 1 >= TOGETHER_CALLS_MIN) ||
      one.stops[at]!.arrivalS - one.stops[from]!.departureS >= TOGETHER_S_MIN
    );
  });
}
