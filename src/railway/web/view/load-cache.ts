/**
 * A cache for public reads, in which concurrent requests for one key share one load. A failed load is cached too, so that a crowd that
 * repeats a failing request costs the cluster no more than a crowd that repeats a good one.
 */

import { LRUCache } from 'lru-cache';
import { RailkvError } from '../../../client/index.js';
import type { Clock } from '../../../env/env.js';
import { SingleFlight } from '../../../env/single-flight.js';

/** A failure is cached no longer than this, so that the end of an outage is noticed quickly. */
const FAILURE_MS = 1_000;
/** The estimated size of an entry without its key and value. */
const ENTRY_BYTES = 1_024;
/** The most loads that one cache runs concurrently. */
export const LOADS_MAX = 256;

export interface LoadCacheOptions<Value> {
  /** How long a value is served after its load has ended. */
  readonly ttlMs: number;
  readonly bytesMax: number;
  /** Estimates the memory that a value occupies. */
  readonly bytesOf: (value: Value) => number;
}

export interface CacheCounters {
  /** The requests that were served from the cache or joined a load in progress. */
  readonly hits: number;
  readonly loads: number;
  /** The estimated size of the cached values. */
  readonly bytes: number;
}

interface Entry<Value> {
  readonly result: Promise<Value>;
  readonly expiresMs: number;
}

export class LoadCache<Value> {
  readonly #loaded: LRUCache<string, Entry<Value>>;
  readonly #loading = new SingleFlight<string, Value>();
  #hits = 0;
  #loads = 0;

  constructor(
    private readonly clock: Clock,
    private readonly options: LoadCacheOptions<Value>,
  ) {
    this.#loaded = new LRUCache({ maxSize: options.bytesMax });
  }

  /** @throws RailkvError SERVER_BUSY if a load is needed while `LOADS_MAX` others are running, or the error of `load`. */
  get(key: string, load: () => Promise<Value>): Promise<Value> {
    const entry = this.#loaded.get(key);
    const isFresh = entry !== undefined && this.clock.monotonicMs() < entry.expiresMs;
    const shared = isFresh ? entry.result : this.#loading.get(key);
    if (shared === undefined) return this.#load(key, load);
    this.#hits += 1;
    return shared;
  }

  get counters(): CacheCounters {
    return { hits: this.#hits, loads: this.#loads, bytes: this.#loaded.calculatedSize };
  }

  delete(key: string): void {
    this.#loaded.delete(key);
  }

  #load(key: string, load: () => Promise<Value>): Promise<Value> {
    if (this.#loading.size >= LOADS_MAX)
      return Promise.reject(
        new RailkvError('SERVER_BUSY', `the gateway is running ${LOADS_MAX} different queries, its maximum`, {
          retryAfterMs: FAILURE_MS,
        }),
      );
    this.#loads += 1;
    return this.#loading.run(key, () => this.#keep(key, load()));
  }

  /** Caches a result once it has settled. */
  #keep(key: string, result: Promise<Value>): Promise<Value> {
    const keep = (ttlMs: number, bytes: number): void => {
      const size = ENTRY_BYTES + 2 * key.length + bytes;
      this.#loaded.set(key, { result, expiresMs: this.clock.monotonicMs() + ttlMs }, { size });
    };
    const { ttlMs, bytesOf } = this.options;
    result.then(
      (value) => keep(ttlMs, bytesOf(value)),
      () => keep(FAILURE_MS, 0),
    );
    return result;
  }
}
