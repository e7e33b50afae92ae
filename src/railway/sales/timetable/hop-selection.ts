/**
 * Selects the boardings and alightings that a round of the connection scan needs. Most rides cannot improve the result, because the
 * passenger cannot reach them in time, or because a known itinerary arrives first.
 *
 * The *bound* of a boarding is the latest useful arrival at the destination. If a known itinerary leaves at 9:00 and arrives at 11:00,
 * the bound is 11:00 for every boarding that a passenger can only reach by leaving the origin at 9:00 or earlier.
 */
import { CLOSED, type DayIndex } from './day-index.js';
import { NONE } from './open-rides.js';

/** A departure from the origin. */
export interface Start {
  /** The position in `DayIndex.byRun`. */
  readonly at: number;
  readonly run: number;
  readonly boundS: number;
}

/** The boardings of a run must be added in the order of falling bounds, so that each of its hops is examined only once. */
export class HopSelection {
  /** One bit for each value of `events`. */
  readonly #bits: Int32Array;
  /** By run, counted from its last hop: the number of examined hops, and the number of hops from the last selected alighting, or 0. */
  readonly #examined: Uint16Array;
  readonly #lastAlighting: Uint16Array;

  /**
   * @param open See `OpenRides.ofRun`.
   * @param leastS The least time from an arrival at each station to the destination.
   */
  constructor(
    private readonly index: DayIndex,
    private readonly open: Uint8Array,
    private readonly leastS: Int32Array,
  ) {
    this.#bits = new Int32Array((index.run.length + 15) >>> 4);
    this.#examined = new Uint16Array(index.runs.length);
    this.#lastAlighting = new Uint16Array(index.runs.length);
  }

  /** The selection in the index's order: `2 * hop` for alighting after a hop, and `2 * hop + 1` for boarding before it. */
  get events(): number[] {
    const bits = this.#bits;
    const events: number[] = [];
    for (let word = 0; word < bits.length; word += 1)
      for (let rest = bits[word]!; rest !== 0; rest &= rest - 1)
        events.push(32 * word + 31 - Math.clz32(rest & -rest));
    return events;
  }

  /** Selects first rides. @param starts Latest first. */
  addStarts(starts: readonly Start[]): void {
    for (const { at, run, boundS } of starts) this.#add(at, run, boundS);
  }

  /** Selects the rides to which a passenger can change after a first ride. @param starts Latest first. */
  addChanges(starts: readonly Start[]): void {
    const { byRun, byStation, network } = this.index;
    // A station's departures before its cursor have been added for a later start, whose bound is at least as late.
    const cursors = byStation.starts.slice();
    for (const { at: first, run, boundS } of starts)
      for (let at = first; at < byRun.starts[run + 1]! && byRun.arrivalS[at]! <= boundS; at += 1) {
        if (byRun.to[at] === CLOSED) continue;
        for (const { to, neededS } of network.transfers[byRun.to[at]!]!) {
          const readyS = byRun.arrivalS[at]! + neededS;
          const end = byStation.starts[to + 1]!;
          let next = firstUntil(byStation.departureS, cursors[to]!, end, boundS);
          for (; next < end && byStation.departureS[next]! >= readyS; next += 1)
            this.#add(byStation.at[next]!, byStation.run[next]!, boundS);
          cursors[to] = next;
        }
      }
  }

  /** Selects rides from any station, because two rides reach nearly every station. */
  addAll(boundS: number): void {
    const { byRun, calling } = this.index;
    for (let station = 0; station < calling.length; station += 1)
      if (this.leastS[station]! <= boundS)
        for (const run of calling[station]!)
          for (let at = byRun.starts[run]!; at < byRun.starts[run + 1]!; at += 1)
            if (byRun.from[at] !== CLOSED) this.#add(at, run, boundS);
  }

  /** Selects the alightings after a boarding that may meet its bound, and the boarding if there are any. */
  #add(first: number, run: number, boundS: number): void {
    if (this.open[run] === NONE) return;
    const { starts, to, arrivalS, hops } = this.index.byRun;
    const end = starts[run + 1]!;
    const examinedFrom = end - this.#examined[run]!;
    let last = this.#lastAlighting[run]!;
    for (let at = first; at < examinedFrom && arrivalS[at]! <= boundS; at += 1)
      if (to[at] !== CLOSED && arrivalS[at]! + this.leastS[to[at]!]! <= boundS) {
        this.#select(2 * hops[at]!);
        if (last === 0 || end - at < last) last = end - at;
      }
    if (first < examinedFrom) this.#examined[run] = end - first;
    this.#lastAlighting[run] = last;
    if (last > 0 && last <= end - first) this.#select(2 * hops[first]! + 1);
  }

  #select(event: number): void {
    this.#bits[event >>> 5]! |= 1 << event;
  }
}

/** Returns the first position in a range of falling times whose time is at most `untilS`, or the end of the range. */
function firstUntil(timesS: Int32Array, start: number, end: number, untilS: number): number {
  if (start === end || timesS[start]! <= untilS) return start;
  let [low, high] = [start + 1, end];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (timesS[middle]! > untilS) low = middle + 1;
    else high = middle;
  }
  return low;
}
