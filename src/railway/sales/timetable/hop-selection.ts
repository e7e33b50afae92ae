/**
 * Selects the hops that a round of the connection scan can use. Most runs neither start at a station that the passenger can reach, nor lead
 * to one from which the journey continues. Sets of stations are flags by station number. `open` is `OpenRides.ofRun`.
 */
import { CLOSED, type DayIndex } from './day-index.js';
import { NONE } from './open-rides.js';

const has = (stations: Uint8Array, station: number): boolean => station !== CLOSED && stations[station] === 1;

/** Returns the stations, and those at which a passenger can board after one ride from them, whatever the times. */
export function afterOneRide(index: DayIndex, open: Uint8Array, stations: Uint8Array): Uint8Array {
  const { starts, from, to } = index.byRun;
  const reached = new Uint8Array(stations.length);
  for (const run of runsAt(index, open, stations))
    for (let at = starts[run]!, isAboard = false; at < starts[run + 1]!; at += 1) {
      isAboard ||= has(stations, from[at]!);
      if (isAboard && to[at] !== CLOSED) reached[to[at]!] = 1;
    }
  const onward = stations.slice();
  for (let station = 0; station < reached.length; station += 1)
    if (reached[station] === 1)
      for (const transfer of index.network.transfers[station]!) onward[transfer.to] = 1;
  return onward;
}

/** Returns the hops that begin or end a ride from one set of stations to the other, in the index's order. Rides after `untilS` are left out. */
export function hopsBetween(
  index: DayIndex,
  open: Uint8Array,
  boards: Uint8Array,
  alights: Uint8Array,
  untilS: number,
): number[] {
  const { starts, from, to, hops } = index.byRun;
  const bits = new Int32Array((hops.length + 31) >>> 5);
  for (const run of runsAt(
    index,
    open,
    callsAt(index, boards) < callsAt(index, alights) ? boards : alights,
  )) {
    let first = starts[run]!;
    let last = starts[run + 1]! - 1;
    if (first > last || index.departureS[hops[first]!]! > untilS) continue;
    while (first <= last && !has(boards, from[first]!)) first += 1;
    while (first <= last && !has(alights, to[last]!)) last -= 1;
    for (let at = first; at <= last; at += 1)
      if (has(boards, from[at]!) || has(alights, to[at]!)) bits[hops[at]! >>> 5]! |= 1 << hops[at]!;
  }
  const selected: number[] = [];
  for (let word = 0; word < bits.length; word += 1)
    for (let rest = bits[word]!; rest !== 0; rest &= rest - 1)
      selected.push(32 * word + 31 - Math.clz32(rest & -rest));
  return selected;
}

function callsAt({ calling }: DayIndex, stations: Uint8Array): number {
  let calls = 0;
  for (let station = 0; station < stations.length; station += 1)
    calls += stations[station]! * calling[station]!.length;
  return calls;
}

function runsAt({ runs, calling }: DayIndex, open: Uint8Array, stations: Uint8Array): number[] {
  const isCalling = new Uint8Array(runs.length);
  for (let station = 0; station < stations.length; station += 1) {
    const here = calling[station]!;
    if (stations[station] === 1) for (let at = 0; at < here.length; at += 1) isCalling[here[at]!] = 1;
  }
  const found: number[] = [];
  for (let run = 0; run < isCalling.length; run += 1)
    if (isCalling[run] === 1 && open[run] !== NONE) found.push(run);
  return found;
}
