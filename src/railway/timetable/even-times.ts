/**
 * Releases before 0.11 divided the time evenly between stops that have none in the feed. A run that was published with such times
 * keeps them until the feed changes its stops, because its tickets show them.
 */
import type { PlannedRun } from './timetable-plan.js';

interface Estimated {
  readonly evenShiftsS?: readonly number[] | undefined;
}

export function withEvenTimes({ evenShiftsS, ...plan }: PlannedRun): PlannedRun {
  const stops = plan.stops.map((stop, at) => {
    const shiftS = evenShiftsS?.[at] ?? 0;
    return { ...stop, arrivalS: stop.arrivalS + shiftS, departureS: stop.departureS + shiftS };
  });
  return { ...plan, stops };
}

/** Returns the plans with which a train may have been published. */
export const variantsOf = (plan: PlannedRun): readonly PlannedRun[] =>
  plan.evenShiftsS === undefined ? [plan] : [plan, withEvenTimes(plan)];

/** Returns the shifts of a train that continues as another. @param junction The index of the last stop of `first`. */
export function joinShifts(first: Estimated, next: Estimated, junction: number, overlap = 1): Estimated {
  if (first.evenShiftsS === undefined && next.evenShiftsS === undefined) return {};
  const before = first.evenShiftsS ?? Array.from({ length: junction + 1 }, () => 0);
  return { evenShiftsS: [...before, ...(next.evenShiftsS?.slice(overlap) ?? [])] };
}
