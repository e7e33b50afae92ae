/**
 * Builds a trip's calls (the stations where it stops, with times) from its rows in stop_times.txt.
 *
 * Consecutive rows for two platforms of one station become one call, which arrives at the first and departs from the second. A
 * call without times gets an estimate, which assumes a constant speed between the nearest calls that have times.
 */
import { distanceKm } from '../../rules/stations/stations.js';
import { STOPS_MAX } from '../../rules/trains/run-limits.js';
import type { FeedStation } from './stations.js';
import { type StopUses, usesOfEither } from './stop-uses.js';
import type { RefusalReason } from './timetable-plan.js';

/** The reason why a trip is rejected, with the file and line that cause it. */
export interface TripProblem {
  readonly reason: RefusalReason;
  readonly file: string;
  readonly fileLine: number;
  readonly message: string;
}

export interface Call {
  /** The stop_sequence, or -1 for a call that merges several rows. */
  readonly sequence: number;
  readonly station: FeedStation;
  /** Seconds since the start of the service day, or -1 if the feed gives no time. */
  readonly arrival: number;
  readonly departure: number;
  readonly uses: StopUses;
  readonly fileLine: number;
  readonly stopId: string;
  /** The stop_headsign, or an empty string. */
  readonly headsign: string;
  /** The shape_dist_traveled, or NaN. */
  readonly distance: number;
  /** Present if the feed gives no time. */
  readonly estimate?: Estimate;
}

export interface Estimate {
  /** How the time between the neighbouring calls was divided, in words for a warning. */
  readonly basis: string;
  /** The seconds to add to get the time of an even division. */
  readonly evenShiftS: number;
}

const problem = (reason: RefusalReason, fileLine: number, message: string): TripProblem => ({
  reason,
  file: 'stop_times.txt',
  fileLine,
  message,
});

/**
 * @param rows The trip's rows, in any order.
 * @param tripLine The trip's line number in trips.txt.
 * @returns the calls in order, each with its times, or the reason why the trip cannot be sold
 */
export function callsOf(rows: readonly Call[], tripLine: number): readonly Call[] | TripProblem {
  if (rows.length < 2)
    return {
      reason: 'TOO_FEW_STOPS',
      file: 'trips.txt',
      fileLine: tripLine,
      message: `${rows.length} stops: a run has at least 2`,
    };
  const sorted = rows.toSorted((a, b) => a.sequence - b.sequence || a.fileLine - b.fileLine);
  const twice = sorted.find((call, at) => call.sequence === sorted[at - 1]?.sequence);
  if (twice !== undefined)
    return problem('SEQUENCE_TWICE', twice.fileLine, `stop_sequence ${twice.sequence} appears twice`);
  const calls = joinPlatforms(sorted);
  const [first, last] = [calls[0], sorted.at(-1)];
  if (first === undefined || calls.length < 2)
    return problem(
      'SAME_STATION_IN_A_ROW',
      last?.fileLine ?? 0,
      `the trip calls only at ${first?.station.name}`,
    );
  if (calls.length > STOPS_MAX)
    return problem('TOO_MANY_STOPS', first.fileLine, `${calls.length} stops: a run has at most ${STOPS_MAX}`);
  const untimed = [first, calls.at(-1)].find((call) => call?.departure === -1);
  if (untimed !== undefined)
    return problem('TIME_MISSING', untimed.fileLine, 'the first and the last stop need a time');
  const timed = fillTimes(calls);
  return backwards(timed) ?? timed;
}

function joinPlatforms(sorted: readonly Call[]): Call[] {
  const calls: Call[] = [];
  for (const call of sorted) {
    const before = calls.at(-1);
    if (before?.station !== call.station) calls.push(call);
    else
      calls[calls.length - 1] = {
        ...before,
        sequence: -1,
        stopId: call.stopId,
        headsign: call.headsign,
        arrival: before.arrival === -1 ? call.arrival : before.arrival,
        departure: call.departure === -1 ? before.departure : call.departure,
        uses: usesOfEither(before.uses, call.uses),
      };
  }
  return calls;
}

function fillTimes(calls: readonly Call[]): readonly Call[] {
  const timed = [...calls];
  let known = 0;
  for (const [at, call] of calls.entries()) {
    if (call.departure === -1) continue;
    if (at > known + 1) timed.splice(known + 1, at - known - 1, ...estimated(calls.slice(known, at + 1)));
    known = at;
  }
  return timed;
}

/** Returns the inner calls of a section with their estimates. Only its first and its last call have times. */
function estimated(section: readonly Call[]): Call[] {
  const measured = (basis: string, lengthOf: (from: Call, to: Call) => number) => {
    const legs = section.slice(1).map((to, at) => lengthOf(section[at]!, to));
    return { basis, legs, total: legs.reduce((sum, leg) => sum + leg) };
  };
  const { basis, legs, total } =
    [
      // Two stations with one distance are an error of the feed, which would give a journey that takes no time.
      measured('by shape_dist_traveled', (from, to) => to.distance - from.distance || Number.NaN),
      measured('by the coordinates', (from, to) => distanceKm(from.station, to.station)),
    ].find((each) => Number.isFinite(each.total) && each.total > 0 && each.legs.every((leg) => leg >= 0)) ??
    measured('at even intervals', () => 1);
  const startS = section[0]!.departure;
  const durationS = section.at(-1)!.arrival - startS;
  let travelled = 0;
  return section.slice(1, -1).map((call, at) => {
    travelled += legs[at]!;
    const time = startS + Math.round((durationS * travelled) / total);
    const evenShiftS = startS + Math.round((durationS * (at + 1)) / legs.length) - time;
    return { ...call, arrival: time, departure: time, estimate: { basis, evenShiftS } };
  });
}

const HALF_DAY_S = 43_200;
const AFTER_MIDNIGHT = '; if that is on the next day, keep counting the hours: ten past midnight is 24:10:00';

/** True if the times look as if they wrapped around at midnight, instead of continuing past 24:00 as GTFS requires. */
const isPastMidnight = (before: Call, call: Call): boolean =>
  before.departure >= HALF_DAY_S && call.arrival < HALF_DAY_S;

function backwards(calls: readonly Call[]): TripProblem | undefined {
  let before: Call | undefined;
  for (const call of calls) {
    const { name } = call.station;
    if (call.departure < call.arrival)
      return problem('TIMES_BACKWARDS', call.fileLine, `the train leaves ${name} before it arrives`);
    if (before !== undefined && call.arrival < before.departure)
      return problem(
        'TIMES_BACKWARDS',
        call.fileLine,
        `the train reaches ${name} before it leaves ${before.station.name}${isPastMidnight(before, call) ? AFTER_MIDNIGHT : ''}`,
      );
    before = call;
  }
  return undefined;
}
