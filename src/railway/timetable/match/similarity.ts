/** Measures how much two trains resemble each other. Ids play no part in it, because GTFS does not promise that they are stable. */
import { numbersOf } from '../../../rules/trains/train-names.js';

/** A train whose times have moved by at most this much on average is recognised even if its number and ids have changed. */
export const NEAR_S = 15 * 60;

/** A train that leaves within this time of an unmatched run with its number may be that run, whatever its service date and stations. */
export const MOVED_MS_MAX = 6 * 3_600_000;

export const departureOf = (plan: { readonly dayStartMs: number; readonly stops: readonly Call[] }): number =>
  plan.dayStartMs + 1_000 * (plan.stops[0]?.departureS ?? 0);

/** A call of a train. The times are in seconds since the start of the service day. */
export interface Call {
  readonly station: string;
  readonly arrivalS: number;
  readonly departureS: number;
}

export interface Similarity {
  /** The number of stations at which both trains call in the same order. */
  readonly shared: number;
  /** The number of calls that only one of the trains has. */
  readonly differing: number;
  /** The mean difference of the times at the shared stations, in seconds. */
  readonly shiftS: number;
}

export function similarityOf(one: readonly Call[], other: readonly Call[]): Similarity {
  // This finds the longest common subsequence, and among several the one with the smallest shift.
  const NONE = { shared: 0, sumS: 0 };
  type Best = typeof NONE;
  const better = (a: Best, b: Best): Best =>
    a.shared > b.shared || (a.shared === b.shared && a.sumS <= b.sumS) ? a : b;
  let above: Best[] = [];
  for (const call of one) {
    const row: Best[] = [];
    for (const [at, same] of other.entries()) {
      const best = better(above[at] ?? NONE, row[at - 1] ?? NONE);
      const { shared, sumS } = above[at - 1] ?? NONE;
      row.push(
        call.station === same.station
          ? better(best, { shared: shared + 1, sumS: sumS + shiftOf(call, same) })
          : best,
      );
    }
    above = row;
  }
  const { shared, sumS } = above.at(-1) ?? NONE;
  return { shared, differing: one.length + other.length - 2 * shared, shiftS: sumS / Math.max(1, shared) };
}

/** The smaller of the differences in arrival and departure, because a terminus has only one meaningful time. */
export const shiftOf = (a: Call, b: Call): number =>
  Math.min(Math.abs(a.arrivalS - b.arrivalS), Math.abs(a.departureS - b.departureS));

/** Returns the numbers in the name of a published train. Older versions published 12.0, as spreadsheets write it, for 12. */
export const publishedNumbers = (train: string): readonly string[] =>
  numbersOf(train).map((number) => number.replace(/^(\d+)\.0$/, '$1'));
