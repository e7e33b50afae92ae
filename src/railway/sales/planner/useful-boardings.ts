/**
 * Chooses the boardings that a round of the connection scan examines. Most cannot improve the result, because the passenger cannot reach
 * them in time, or because a known itinerary arrives first.
 *
 * The *bound* of a boarding is the latest useful arrival at the destination. If a known itinerary leaves at 9:00 and arrives at 11:00,
 * the bound is 11:00 for every boarding that a passenger can reach only by leaving the origin at 9:00 or earlier.
 */
import { CLOSED, type DayIndex } from './day-index.js';
import { type Boarding, type Departure, firstFrom, insert, NEVER_S, type Profile } from './profiles.js';
import type { ScanRound, StationBoardings } from './scan-round.js';

/** The bound while no itinerary is known. It still excludes the stations from which the destination is never reached. */
const LATEST_S = NEVER_S - 1;

/** Returns the bound after leaving the origin at a time. A departure after the date matters only if it arrives before all others. */
const boundOf = ({ dayEndS }: DayIndex, known: Profile, departureS: number): number =>
  firstFrom(known, Math.min(departureS, dayEndS))?.exit.arrivalS ?? LATEST_S;

/**
 * Returns the boardings at the origin, latest first.
 * @param departures Latest first.
 * @param known The origin's profile so far.
 */
export function firstBoardings(
  index: DayIndex,
  round: ScanRound,
  departures: readonly Departure[],
  known: Profile,
): Boarding[] {
  const found: Boarding[] = [];
  for (const { hop, run, departureS } of departures) {
    const boundS = boundOf(index, known, departureS);
    const boarding = departureS <= boundS ? round.board(hop, run, boundS) : undefined;
    if (boarding !== undefined) found.push(boarding);
  }
  return found;
}

/**
 * Returns the boardings to which a passenger can change after one ride. See `firstBoardings` for the other parameters.
 * @param remainingS A lower bound on the time from each station to the destination.
 */
export function secondBoardings(
  index: DayIndex,
  round: ScanRound,
  departures: readonly Departure[],
  known: Profile,
  remainingS: Int32Array,
): StationBoardings {
  const { starts, to, arrivalS, byStation, network } = index;
  const found = new Map<number, Boarding[]>();
  // A station's departures before its cursor have been examined for a later start, whose bound is at least as late.
  const cursors = byStation.starts.slice();
  for (const { hop: first, run, departureS } of departures) {
    const boundS = boundOf(index, known, departureS);
    if (departureS > boundS) continue;
    for (let hop = first; hop < starts[run + 1]! && arrivalS[hop]! <= boundS; hop += 1) {
      if (to[hop] === CLOSED || arrivalS[hop]! + remainingS[to[hop]!]! > boundS) continue;
      for (const { to: station, neededS } of network.transfers[to[hop]!]!) {
        const readyS = arrivalS[hop]! + neededS;
        const untilS = boundS - remainingS[station]!;
        if (readyS > untilS) continue;
        const end = byStation.starts[station + 1]!;
        let next = firstUntil(byStation.departureS, cursors[station]!, end, untilS);
        for (; next < end && byStation.departureS[next]! >= readyS; next += 1) {
          const onward = byStation.hop[next]!;
          // A train in the wrong direction is usually too far away at its next stop, which saves scanning it.
          if (to[onward] === CLOSED || arrivalS[onward]! + remainingS[to[onward]!]! <= boundS)
            add(found, station, round.board(onward, byStation.run[next]!, boundS));
        }
        cursors[station] = next;
      }
    }
  }
  return found;
}

/**
 * Returns the boardings after any number of rides. They are not followed one by one, because two rides reach nearly every station.
 * @param elapsedS A lower bound on the time from the origin to each station.
 */
export function laterBoardings(
  index: DayIndex,
  round: ScanRound,
  known: Profile,
  elapsedS: Int32Array,
): StationBoardings {
  const { starts, from, to, departureS, arriving } = index;
  const found = new Map<number, Boarding[]>();
  const runs = new Set<number>();
  const lastBoundS = boundOf(index, known, index.dayEndS);
  for (let station = 0; station < arriving.length; station += 1)
    if (round.leastS[station]! <= lastBoundS) for (const run of arriving[station]!) runs.add(run);
  for (const run of runs) {
    const first = starts[run]!;
    if (departureS[first]! > lastBoundS) continue;
    let hop = starts[run + 1]! - 1;
    while (hop >= first && (to[hop] === CLOSED || round.leastS[to[hop]!] === NEVER_S)) hop -= 1;
    for (; hop >= first; hop -= 1) {
      const station = from[hop]!;
      if (station === CLOSED || departureS[hop]! > lastBoundS) continue;
      const leftS = departureS[hop]! - elapsedS[station]!;
      if (leftS < 0) break;
      add(found, station, round.board(hop, run, boundOf(index, known, leftS)));
    }
  }
  return found;
}

function add(found: Map<number, Boarding[]>, station: number, boarding: Boarding | undefined): void {
  if (boarding === undefined) return;
  const boardings = found.get(station);
  if (boardings === undefined) found.set(station, [boarding]);
  else insert(boardings, boarding);
}

/** Returns the first position in a range of falling times whose time is at most `untilS`, or the end of the range. */
function firstUntil(timesS: Int32Array, start: number, end: number, untilS: number): number {
  if (start === end || timesS[start]! <= untilS) return start;
  let low = start + 1;
  for (let high = end; low < high;) {
    const middle = (low + high) >>> 1;
    if (timesS[middle]! > untilS) low = middle + 1;
    else high = middle;
  }
  return low;
}
