/**
 * Finds the trains of a group that call at a station at about the same time. Thousands of trains can share a number or a block, so
 * comparing every pair of a group would make an import quadratic.
 */
import { partitionPoint } from '../../env/sorted.js';

export type TimedCall = readonly [station: string, timeS: number];
export type CallRange = readonly [station: string, fromS: number, toS: number];

/** A group of up to this size is returned whole, because that is cheaper than an index. */
const SMALL_GROUP = 8;

/** The calls at one station in order of time, each with the position of its train in the group. */
type Calls = (readonly [timeS: number, position: number])[];

export class CallIndex<Train> {
  readonly #indexes = new WeakMap<readonly Train[], Map<string, Calls>>();

  constructor(private readonly callsOf: (train: Train) => Iterable<TimedCall>) {}

  /**
   * @param group It is indexed at its first use, and must not change afterwards.
   * @returns the trains with a call in one of the ranges, and possibly others, in the order of the group
   */
  within(group: readonly Train[] | undefined, ranges: () => Iterable<CallRange>): readonly Train[] {
    if (group === undefined || group.length <= SMALL_GROUP) return group ?? [];
    const index = this.#indexes.getOrInsertComputed(group, () => this.#indexOf(group));
    const positions = new Set<number>();
    for (const [station, fromS, toS] of ranges()) {
      const calls = index.get(station) ?? [];
      const first = partitionPoint(calls, ([timeS]) => timeS < fromS);
      for (let at = first; at < calls.length && calls[at]![0] <= toS; at += 1) positions.add(calls[at]![1]);
    }
    return Array.from(Int32Array.from(positions).sort(), (position) => group[position]!);
  }

  #indexOf(group: readonly Train[]): Map<string, Calls> {
    const index = new Map<string, Calls>();
    for (const [position, train] of group.entries())
      for (const [station, timeS] of this.callsOf(train))
        index.getOrInsert(station, []).push([timeS, position]);
    for (const calls of index.values()) calls.sort(([a], [b]) => a - b);
    return index;
  }
}
