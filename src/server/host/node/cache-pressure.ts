/**
 * Detects a cache that is too small, by measuring the fraction of the last minute spent loading rows while evicting other rows.
 *
 * Neither signal is enough alone. A full LRU cache of any size evicts whenever something new is read, and a node that has just
 * started spends much time loading even if its cache is large enough.
 */
import type { RowCache } from '../../../store/state/row-cache.js';

const WINDOW_MS = 60_000;

export class CachePressure {
  /** The intervals of the last minute in which the cache evicted, oldest first. */
  readonly #intervals: { readonly endMs: number; readonly loadMs: number }[] = [];
  #evictions = 0;
  #loadMs = 0;

  constructor(private readonly cache: Pick<RowCache, 'evictions' | 'loadMs'>) {}

  /** Records the load time since the last call, if the cache evicted rows in that interval. The node calls it once a second. */
  sample(nowMs: number): void {
    const { evictions, loadMs } = this.cache;
    if (evictions > this.#evictions) this.#intervals.push({ endMs: nowMs, loadMs: loadMs - this.#loadMs });
    this.#evictions = evictions;
    this.#loadMs = loadMs;
    while ((this.#intervals[0]?.endMs ?? nowMs) <= nowMs - WINDOW_MS) this.#intervals.shift();
  }

  /** The fraction of the last minute, from 0 to 1, that was spent loading rows while the cache was evicting others. */
  get reloadShare(): number {
    return Math.min(1, this.#intervals.reduce((sum, { loadMs }) => sum + loadMs, 0) / WINDOW_MS);
  }
}
