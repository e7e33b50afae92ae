/**
 * The stops that a run is reported to skip. Feeds often take that back, so it is not part of the plan: it only stops the sale to and from
 * those stops, until an amendment drops them.
 */
import { type Result, refuseWith } from '../refusals.js';
import { mayAlight, mayBoard, type RunPlan } from '../run-plan.js';

/** Both lists have indexes of stops in rising order, and no index is in both. */
export interface Skips {
  /** The stops that are off sale. */
  readonly stops: number[];
  /** The stops that a person has put on sale again. They stay so until the report omits them. */
  readonly lifted: number[];
}

/** Keeps the stops that the plan serves. @returns undefined if there are none */
export function skipsOf(
  plan: RunPlan,
  isReported: (stop: number) => boolean,
  isLifted: (stop: number) => boolean,
): Skips | undefined {
  const reported = plan.stops.flatMap((stop, at) =>
    isReported(at) && (mayBoard(stop) || mayAlight(stop)) ? at : [],
  );
  if (reported.length === 0) return undefined;
  return { stops: reported.filter((at) => !isLifted(at)), lifted: reported.filter(isLifted) };
}

/** Carries the skipped stops over to an amended plan. */
export function skipsFor({ stops, lifted }: Skips, before: RunPlan, after: RunPlan): Skips | undefined {
  const indexes = after.matchesIn(before);
  const isLifted = (at: number): boolean => lifted.includes(indexes[at]!);
  return skipsOf(after, (at) => stops.includes(indexes[at]!) || isLifted(at), isLifted);
}

/** Returns the end of a journey that is off sale, if there is one. */
export const skippedEnd = (skips: Skips | undefined, from: number, to: number): number | undefined =>
  skips?.stops.find((stop) => stop === from || stop === to);

export function refuseSkipped(
  skips: Skips | undefined,
  plan: RunPlan,
  { fromStop, toStop }: { readonly fromStop: number; readonly toStop: number },
): Result | undefined {
  const end = skippedEnd(skips, fromStop, toStop);
  if (end === undefined) return undefined;
  const { station, name } = plan.stops[end]!;
  const message = `the sale is paused, because this train is reported not to call at ${name || station}`;
  return refuseWith('SALE_CLOSED', message, { skipped: station });
}

/** Whether an amendment changes nothing but the use of stops that are off sale. */
export function changesOnlySkipped(skips: Skips | undefined, before: RunPlan, after: RunPlan): boolean {
  if (skips === undefined || after.cancelled) return false;
  const otherwise = ({ stops, coaches }: RunPlan): string =>
    JSON.stringify([
      stops.map((stop, at) =>
        skips.stops.includes(at) ? [stop.station, stop.arrivalS, stop.departureS] : stop,
      ),
      coaches,
    ]);
  return otherwise(before) === otherwise(after);
}
