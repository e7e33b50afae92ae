/**
 * Lower bounds on the time between stations: the fastest hop between each two stations, joined without any wait. They let a search
 * ignore the stations that are too far out of its way.
 */
import { LRUCache } from 'lru-cache';
import { NEVER_S } from './profiles.js';

const BYTES_MAX = 8 * 1_024 * 1_024;

export class LeastTimes {
  /** The least seconds to each neighbour, by station. */
  readonly #neighbours: Map<number, number>[];
  readonly #known = new LRUCache<string, Int32Array>({
    maxSize: BYTES_MAX,
    sizeCalculation: (timesS, key) => 256 + key.length + timesS.byteLength,
  });

  constructor(stations: number) {
    this.#neighbours = Array.from({ length: stations }, () => new Map());
  }

  /** Adds a hop or a change. All must be added before the first call of `from`. */
  link(from: number, to: number, seconds: number): void {
    const neighbours = this.#neighbours[from]!;
    if (seconds < (neighbours.get(to) ?? NEVER_S)) neighbours.set(to, seconds);
  }

  /** Returns the least seconds from any of the sources to each station, or NEVER_S. */
  from(sources: ReadonlySet<number>): Int32Array {
    const key = [...sources].join();
    const timesS = this.#known.get(key) ?? this.#compute(sources);
    this.#known.set(key, timesS);
    return timesS;
  }

  /** The Bellman-Ford algorithm with a queue. A set serves as the queue, because its iterator also visits the values that are added. */
  #compute(sources: ReadonlySet<number>): Int32Array {
    const timesS = new Int32Array(this.#neighbours.length).fill(NEVER_S);
    const queue = new Set(sources);
    for (const station of sources) timesS[station] = 0;
    for (const station of queue) {
      queue.delete(station);
      this.#neighbours[station]!.forEach((seconds, to) => {
        if (timesS[station]! + seconds >= timesS[to]!) return;
        timesS[to] = timesS[station]! + seconds;
        queue.add(to);
      });
    }
    return timesS;
  }
}
