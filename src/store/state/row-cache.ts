/**
 * The node's LRU cache of decoded data, shared by all replicas. It covers train runs, nodes of key trees and outbox queues.
 *
 * The cache holds no data itself. It only orders the items that state machines hold, adds up their estimated sizes, and makes the
 * least recently used ones drop their decoded data. Eviction happens only in `trim`, which the node calls between log entries, so
 * an item never disappears in the middle of a state transition. Between two calls the cache may therefore exceed its limit.
 */
import { LRUCache } from 'lru-cache';
import type { Clock } from '../../env/env.js';
import type { BucketId } from './bucket.js';

/** Something that a state machine has decoded and can decode again. */
export interface CacheItem {
  /** The approximate size in memory. The cache calls it again at the first `trim` after each use. */
  weigh(): number;
  /** Encodes pending changes and drops the decoded form. @returns false if the item has to stay for now */
  evict(): boolean;
}

/**
 * Outbox queues (orders with pending payment or notification tasks) are evicted separately from rows, because an evicted queue is
 * rebuilt only after a minute. If rows could push queues out, every busy node with a full cache would deliver its notifications
 * late.
 */
export type CachePool = 'rows' | 'outbox';

/** The part of the limit that outbox queues may take. */
const OUTBOX_FRACTION = 0.25;

/**
 * The limit for items that are unlikely to be used soon, such as runs that were just published or scanned. Without it, an import or the
 * start of a gateway would fill the cache and evict the runs that are selling.
 */
const UNUSED_BYTES_MAX = 4 * 2 ** 20;

/** How many evicted runs the cache remembers. They would fit into about 64 MiB more. */
const RECENTLY_EVICTED_MAX = 2_048;

/** See `RowCache.tick`. */
const QUIET = { ticks: 5, misses: 8, roomBytes: 8 * 2 ** 20 } as const;

/** An item's position in the recency order. */
export class CacheEntry {
  older: CacheEntry | undefined;
  newer: CacheEntry | undefined;
  bytes = 0;
  /** True if the item was used after `bytes` was last measured. */
  isStale = true;
  isRemoved = false;
  #list: RecencyList;

  constructor(
    readonly item: CacheItem,
    readonly owner: CacheOwner,
    private readonly pool: RecencyList,
    private readonly unused: RecencyList,
  ) {
    this.#list = pool;
  }

  /** Makes the item the most recently used one. */
  use(): void {
    this.#moveTo(this.pool);
  }

  /** Makes the item one of the first to be evicted, even from a cache that is not full, unless it is used again. */
  demote(): void {
    this.#moveTo(this.unused);
  }

  #moveTo(list: RecencyList): void {
    if (this.isRemoved) return;
    if (list !== this.#list) {
      this.#list.remove(this);
      this.#list = list;
      list.bytes += this.bytes;
    }
    list.use(this);
  }

  /** Takes the item out of the cache without calling `evict`. */
  remove(): void {
    if (this.isRemoved) return;
    this.isRemoved = true;
    this.#list.remove(this);
  }
}

class RecencyList {
  bytes = 0;
  #oldest: CacheEntry | undefined;
  #newest: CacheEntry | undefined;

  use(entry: CacheEntry): void {
    entry.isStale = true;
    if (entry === this.#newest) return;
    this.#unlink(entry);
    entry.older = this.#newest;
    if (this.#newest === undefined) this.#oldest = entry;
    else this.#newest.newer = entry;
    this.#newest = entry;
  }

  remove(entry: CacheEntry): void {
    this.bytes -= entry.bytes;
    this.#unlink(entry);
  }

  #unlink(entry: CacheEntry): void {
    const { older, newer } = entry;
    if (older !== undefined) older.newer = newer;
    if (newer !== undefined) newer.older = older;
    if (entry === this.#oldest) this.#oldest = newer;
    if (entry === this.#newest) this.#newest = older;
    entry.older = undefined;
    entry.newer = undefined;
  }

  removeAllOf(owner: CacheOwner): void {
    for (let entry = this.#oldest; entry !== undefined;) {
      const next = entry.newer;
      if (entry.owner === owner) entry.remove();
      entry = next;
    }
  }

  /** @returns the number of items evicted */
  trim(bytesMax: number): number {
    // Measure only the items that were used since the last call. They are at the newest end of the list, so an idle node does no
    // work.
    for (let entry = this.#newest; entry?.isStale; entry = entry.older) {
      const bytes = entry.item.weigh();
      this.bytes += bytes - entry.bytes;
      entry.bytes = bytes;
      entry.isStale = false;
    }
    // The newest item stays even if it exceeds the limit by itself, because it would otherwise be loaded again for every log entry.
    const spared = bytesMax > 0 ? this.#newest : undefined;
    let evicted = 0;
    let kept: CacheEntry | undefined;
    while (this.bytes > bytesMax) {
      // An eviction may remove further entries, so the position is looked up again each time.
      const entry = kept === undefined || kept.isRemoved ? this.#oldest : kept.newer;
      if (entry === undefined || entry === spared) break;
      if (entry.owner.evict(entry)) evicted += 1;
      else kept = entry;
    }
    return evicted;
  }
}

/** One state machine's access to the cache. */
export class CacheOwner {
  #isClosed = false;

  /** @param onFault called if one of its items fails to encode its changes */
  constructor(
    private readonly cache: RowCache,
    private readonly onFault: (error: unknown) => void,
  ) {}

  add(item: CacheItem, pool: CachePool = 'rows'): CacheEntry {
    const entry = new CacheEntry(item, this, this.cache.pools[pool], this.cache.pools.unused);
    if (this.#isClosed) entry.isRemoved = true;
    entry.use();
    return entry;
  }

  hit(): void {
    this.cache.hits += 1;
  }

  /** Counts a miss, and the time that `load` takes to read and decode. */
  miss<T>(load: () => T, isSearch = false): T {
    const { cache } = this;
    const startMs = cache.clock.monotonicMs();
    const loaded = load();
    cache.countMiss(cache.clock.monotonicMs() - startMs, isSearch);
    return loaded;
  }

  ordersEvicted(bucket: BucketId): void {
    this.cache.recentlyEvicted.set(bucket, true);
  }

  ordersLoaded(bucket: BucketId): void {
    if (this.cache.recentlyEvicted.delete(bucket)) this.cache.refaults += 1;
  }

  evict(entry: CacheEntry): boolean {
    try {
      if (!entry.item.evict()) return false;
    } catch (error) {
      this.onFault(error);
    }
    entry.remove();
    return true;
  }

  /** Removes all of this state machine's items from the cache without calling their `evict`. */
  close(): void {
    this.#isClosed = true;
    for (const list of Object.values(this.cache.pools)) list.removeAllOf(this);
  }
}

export class RowCache {
  readonly pools: Readonly<Record<CachePool | 'unused', RecencyList>> = {
    rows: new RecencyList(),
    outbox: new RecencyList(),
    unused: new RecencyList(),
  };
  hits = 0;
  misses = 0;
  evictions = 0;
  /** The evictions of demoted items. They are counted apart, because they are no sign that the cache is too small. */
  discards = 0;
  /** The time spent reading and decoding rows on misses. */
  loadMs = 0;
  /** The part of `loadMs` that opened runs without their orders. */
  searchLoadMs = 0;
  /** The loads of a run's orders that a slightly larger cache would have saved, because they were evicted only recently. */
  refaults = 0;
  readonly recentlyEvicted = new LRUCache<BucketId, true>({ max: RECENTLY_EVICTED_MAX });
  #targetBytes = 0;
  #missesAtTick = 0;
  #skippedTicks = 0;

  /** @param bytesMin The size at which the cache starts, and below which `resize` does not take it. */
  constructor(
    readonly bytesMax: number,
    readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly bytesMin: number = bytesMax,
  ) {
    this.resize(bytesMin);
  }

  /** How much the rows may take at present. Outbox queues always have their part of `bytesMax`. */
  get targetBytes(): number {
    return this.#targetBytes;
  }

  resize(targetBytes: number): void {
    this.#targetBytes = Math.min(this.bytesMax, Math.max(this.bytesMin, targetBytes));
  }

  /** The estimated size in memory of all items as of the last `trim`. */
  get bytes(): number {
    return this.pools.rows.bytes + this.pools.outbox.bytes + this.pools.unused.bytes;
  }

  owner(onFault: (error: unknown) => void): CacheOwner {
    return new CacheOwner(this, onFault);
  }

  countMiss(loadMs: number, isSearch = false): void {
    this.misses += 1;
    this.loadMs += loadMs;
    if (isSearch) this.searchLoadMs += loadMs;
  }

  /**
   * Calls `trim`, but only at every fifth call while little is loaded and much room is left. Weighing the items that
   * were used costs about as much as using them, and sales alone cannot fill that room so soon.
   */
  tick(): void {
    const isQuiet =
      this.misses - this.#missesAtTick < QUIET.misses && this.#targetBytes - this.bytes > QUIET.roomBytes;
    this.#skippedTicks = isQuiet ? (this.#skippedTicks + 1) % QUIET.ticks : 0;
    this.#missesAtTick = this.misses;
    if (this.#skippedTicks === 0) this.trim();
  }

  /** Evicts the least recently used items until the rest fit. Never call it while a log entry is being applied. */
  trim(bytesMax = this.bytesMax): void {
    const { rows, outbox, unused } = this.pools;
    this.evictions += outbox.trim(bytesMax * OUTBOX_FRACTION);
    const rowBytesMax = Math.max(bytesMax - outbox.bytes, bytesMax * (1 - OUTBOX_FRACTION));
    this.evictions += rows.trim(Math.min(rowBytesMax, this.#targetBytes));
    this.discards += unused.trim(
      Math.max(0, Math.min(UNUSED_BYTES_MAX, bytesMax - rows.bytes - outbox.bytes)),
    );
  }
}
