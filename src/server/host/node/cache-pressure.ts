/**
 * Measures the time spent loading rows while evicting other rows. It resizes the cache by that time, and detects a limit that is too low.
 *
 * Neither signal is enough alone. A full LRU cache of any size evicts whenever something new is read, and a node that has just
 * started spends much time loading even if its cache is large enough.
 */
import type { RowCache } from '../../../store/state/row-cache.js';

const WINDOW_MS = 60_000;
/** The cache grows when reloading takes this part of consecutive samples. One sample may only reflect a pause of the process. */
const COSTLY = { share: 0.12, samples: 2 } as const;
/**
 * A sample is also costly at this rate of refaults. Their load time understates them, because each also costs an early flush and
 * garbage in the old generation.
 */
const COSTLY_REFAULTS_PER_SECOND = 50;
/**
 * This lower rate is enough if growing costs little memory: the cache is below `SEARCHED_BYTES_MAX`, or this share of the evicted runs
 * is reloaded, which shows that the runs on sale almost fit. A slow node would otherwise stay just below the higher rate.
 */
const CHEAP_GROWTH = { refaultsPerSecond: 5, refaultShare: 0.8 } as const;
/** Searches alone grow the cache only while it is below this size, because a flood of them reads every run of every date. */
const SEARCHED_BYTES_MAX = 96 * 2 ** 20;
const RESIZE_FACTOR = 1.5;
/** The cache shrinks by one step when it has kept its size this long without costly reloading. */
const SHRINK_AFTER_MS = 600_000;

export class CachePressure {
  /** The intervals of the last minute in which the cache evicted, oldest first. */
  readonly #intervals: { readonly endMs: number; readonly loadMs: number }[] = [];
  #evictions = 0;
  #discards = 0;
  #refaults = 0;
  #loadMs = 0;
  #searchLoadMs = 0;
  #sampledMs = Number.NEGATIVE_INFINITY;
  #costlySamples = 0;
  /** The size of the cache, and the time since which it has been sufficient. */
  #steady = { bytes: -1, sinceMs: 0 };

  constructor(private readonly cache: RowCache) {}

  /** Records the load time since the last call, if the cache evicted rows in that interval. The node calls it once a second. */
  sample(nowMs: number): void {
    const { evictions, discards, refaults, loadMs, searchLoadMs, targetBytes } = this.cache;
    const evicted = evictions - this.#evictions;
    // The loads of a scan or an import are left out in proportion, because a larger cache would not keep their runs either.
    const reloadMs = ((loadMs - this.#loadMs) * evicted) / Math.max(1, evicted + discards - this.#discards);
    if (reloadMs > 0) this.#intervals.push({ endMs: nowMs, loadMs: reloadMs });
    const isSmall = targetBytes < SEARCHED_BYTES_MAX;
    const ignoredMs = isSmall ? 0 : searchLoadMs - this.#searchLoadMs;
    const countedMs = Math.min(reloadMs, loadMs - this.#loadMs - ignoredMs);
    const elapsedMs = nowMs - this.#sampledMs;
    const refaulted = Math.min(evicted, refaults - this.#refaults);
    const isCheap = isSmall || refaulted >= CHEAP_GROWTH.refaultShare * evicted;
    const perSecondMax = isCheap ? CHEAP_GROWTH.refaultsPerSecond : COSTLY_REFAULTS_PER_SECOND;
    const isThrashing = refaulted > (perSecondMax * elapsedMs) / 1_000;
    this.#resize(nowMs, isThrashing || countedMs > COSTLY.share * elapsedMs);
    this.#refaults = refaults;
    this.#sampledMs = nowMs;
    this.#discards = discards;
    this.#evictions = evictions;
    this.#loadMs = loadMs;
    this.#searchLoadMs = searchLoadMs;
    while ((this.#intervals[0]?.endMs ?? nowMs) <= nowMs - WINDOW_MS) this.#intervals.shift();
  }

  #resize(nowMs: number, isCostly: boolean): void {
    const { cache } = this;
    const bytes = cache.targetBytes;
    this.#costlySamples = isCostly ? this.#costlySamples + 1 : 0;
    if (isCostly || bytes !== this.#steady.bytes) this.#steady = { bytes, sinceMs: nowMs };
    if (this.#costlySamples >= COSTLY.samples) cache.resize(bytes * RESIZE_FACTOR);
    else if (nowMs - this.#steady.sinceMs >= SHRINK_AFTER_MS) cache.resize(bytes / RESIZE_FACTOR);
    // A cache that can still grow is not too small.
    if (cache.targetBytes > bytes) this.#intervals.length = 0;
  }

  /** The fraction of the last minute, from 0 to 1, that was spent loading rows while the cache was evicting others. */
  get reloadShare(): number {
    return Math.min(1, this.#intervals.reduce((sum, { loadMs }) => sum + loadMs, 0) / WINDOW_MS);
  }
}
