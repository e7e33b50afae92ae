/**
 * How late a run is at each stop, according to the latest report. A delay is an estimate that can shrink again, so it is not part of the
 * plan: the sale still ends at the timetabled departure, and no order ends because of a delay.
 */

import type { pb } from '../../proto/index.js';
import type { TimedRun } from '../../rules/trains/expected-times.js';
import { DELAY_S_MAX } from '../../rules/trains/run-limits.js';
import { mayAlight, mayBoard, type RunPlan } from './run-plan.js';

/** A buyer is notified when the delay of the journey reaches each of these, in seconds. */
export const DELAY_STEPS_S = [15 * 60, 30 * 60, 60 * 60, 120 * 60];

/** A report is never modified, so a reader can detect a new one by comparing references. */
export interface Delays {
  readonly asOfMs: number;
  /** The delay at each stop. Both lists are empty if the train is on time everywhere. */
  readonly arrivalS: number[];
  readonly departureS: number[];
  readonly reason: string;
}

export function delaysOf({ asOfMs, arrivalS, departureS, reason }: pb.Delays): Delays {
  const delays = { asOfMs, arrivalS, departureS };
  const hasDelay = [...delays.arrivalS, ...delays.departureS].some((delayS) => delayS > 0);
  return hasDelay ? { ...delays, reason } : onTime(delays.asOfMs);
}

/** The time of the report is kept, so that an older report cannot bring the delay back. */
const onTime = (asOfMs: number): Delays => ({ asOfMs, arrivalS: [], departureS: [], reason: '' });

/** How many seconds after its timetabled arrival a run ends. Every stop counts, because a report may have no estimate for the last one. */
export function arrivalDelayOf({ stops }: RunPlan, delays: Delays | undefined): number {
  const expectedS = stops.map(({ arrivalS, departureS }, at) =>
    Math.max(
      arrivalS + (delays?.arrivalS[at] ?? 0),
      at < stops.length - 1 ? departureS + (delays?.departureS[at] ?? 0) : 0,
    ),
  );
  return Math.max(...expectedS) - stops.at(-1)!.arrivalS;
}

/** A plan with its delays, in the form that `expected-times.ts` takes. */
export const timedRun = (
  { dayStartMs, stops }: RunPlan,
  delays: Pick<Delays, 'arrivalS' | 'departureS'> | null | undefined,
): TimedRun => ({
  dayStartMs,
  stops,
  delays: {
    stops: (delays?.arrivalS ?? []).map((arrivalS, at) => ({
      arrivalS,
      departureS: delays?.departureS?.[at] ?? 0,
    })),
  },
});

/** How many of the notification thresholds a delay has reached. */
export const delayStep = (delayS: number): number => DELAY_STEPS_S.filter((stepS) => delayS >= stepS).length;

/** Whether any arrival or departure has reached a higher notification threshold than in the previous report. */
export function reachesNewStep(previous: Delays | undefined, next: Delays): boolean {
  return (['arrivalS', 'departureS'] as const).some((times) =>
    next[times].some((delayS, stop) => delayStep(delayS) > delayStep(previous?.[times][stop] ?? 0)),
  );
}

/** Whether any arrival or departure has reached the first notification threshold. */
export const isLate = (delays: Delays | undefined): boolean =>
  delays !== undefined && reachesNewStep(undefined, delays);

/** Whether any arrival or departure is less late than in the previous report. */
export const shrinks = (previous: Delays | undefined, next: Delays): boolean =>
  (['arrivalS', 'departureS'] as const).some((times) =>
    previous?.[times].some((delayS, stop) => delayS > (next[times][stop] ?? 0)),
  );

/** Whether any arrival falls into a later minute of delay than in the previous report. */
export const arrivesLater = (previous: Delays | undefined, next: Delays): boolean =>
  next.arrivalS.some(
    (delayS, stop) => Math.ceil(delayS / 60) > Math.ceil((previous?.arrivalS[stop] ?? 0) / 60),
  );

/** Whether any departure falls into an earlier minute of delay than in the previous report. */
export const departsEarlier = (previous: Delays | undefined, next: Delays): boolean =>
  previous?.departureS.some(
    (delayS, stop) => Math.floor(delayS / 60) > Math.floor((next.departureS[stop] ?? 0) / 60),
  ) === true;

/** The delay of a journey between two stops, or undefined if it is on time at both ends. */
export function journeyDelay(
  delays: Delays,
  from: number,
  to: number,
): { departureS: number; arrivalS: number; asOfMs: number; reason: string } | undefined {
  const [departureS, arrivalS] = [delays.departureS[from] ?? 0, delays.arrivalS[to] ?? 0];
  if (departureS + arrivalS === 0) return undefined;
  return { departureS, arrivalS, asOfMs: delays.asOfMs, reason: delays.reason };
}

/**
 * Carries a delay report over to an amended plan. Each late arrival and departure keeps its expected time, so its delay shrinks by
 * as much as its time moves later. An undated amendment (see `train-progress.ts`) instead clears all delays if it changes a time.
 */
export function delaysFor(delays: Delays, before: RunPlan, after: RunPlan): Delays {
  if (after.cancelled || !after.continues(before)) return onTime(delays.asOfMs);
  if (after.isDated) {
    const indexes = after.indexesIn(before);
    const delayAt = (at: number, time: 'arrivalS' | 'departureS'): number => {
      const was = indexes[at] ?? -1;
      // An added stop gets the delay with which the train leaves the stop before it.
      if (was < 0) return at > 0 ? delayAt(at - 1, 'departureS') : 0;
      const delayS = delays[time][was] ?? 0;
      const movedS = after.stops[at]![time] - before.stops[was]![time];
      return delayS === 0 ? 0 : Math.min(DELAY_S_MAX, Math.max(0, delayS - movedS));
    };
    const carried = (time: 'arrivalS' | 'departureS'): number[] => indexes.map((_, at) => delayAt(at, time));
    return delaysOf({ ...delays, arrivalS: carried('arrivalS'), departureS: carried('departureS') });
  }
  const keepsTimes = after.stops.every(
    (stop, at) =>
      (!mayBoard(stop) || after.departureMs(at) === before.departureMs(at)) &&
      (!mayAlight(stop) || after.arrivalMs(at) === before.arrivalMs(at)),
  );
  return keepsTimes ? delays : onTime(delays.asOfMs);
}
