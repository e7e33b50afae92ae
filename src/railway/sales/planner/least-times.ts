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
  /** The same links as alternating stations and seconds, which are several times faster to read. */
  #links: readonly (readonly number[])[] | undefined;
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
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const timesS = this.#compute(sources);
    this.#known.set(key, timesS);
    return timesS;
  }

  /** The Bellman-Ford algorithm with a queue. */
  #compute(sources: ReadonlySet<number>): Int32Array {
    this.#links ??= this.#neighbours.map((each) => [...each].flat());
    const timesS = new Int32Array(this.#links.length).fill(NEVER_S);
    const isQueued = new Uint8Array(timesS.length);
    const queue = [...sources];
    for (const station of sources) timesS[station] = 0;
    for (const station of queue) {
      isQueued[station] = 0;
      const links: readonly number[] = this.#links[station]!;
      for (let at = 0; at < links.length; at += 2) {
        const to = links[at]!;
        const timeS = timesS[station]! + links[at + 1]!;
        if (timeS >= timesS[to]!) continue;
        timesS[to] = timeS;
        if (isQueued[to] === 0) queue.push(to);
        isQueued[to] = 1;
      }
    }
    return timesS;
  }
}
