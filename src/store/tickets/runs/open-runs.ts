/**
 * The runs of one group that are in memory. A run can be evicted between any two entries, even if it has changed, and reopened
 * immediately.
 */
import { fail } from '../../../env/invariant.js';
import type { BucketId, Rows } from '../../state/bucket.js';
import { sameBucketDigest } from '../../state/bucket-digest.js';
import { PagedBucket } from '../../state/paged-bucket.js';
import { ROW_RUN } from '../buckets.js';
import { damage } from '../damage.js';
import type { Run } from './run.js';
import {
  openRun,
  openTable,
  type RunDepth,
  type RunParts,
  rebuildRun,
  storesNoOrder,
} from './run-loading.js';
import { decodeRunRow } from './run-row.js';
import { type SaleTimes, saleTimesOf } from './sale-times.js';

export interface OpenRunsParts extends RunParts {
  /** Whether the bucket must stay in memory, because a log entry needs it and is still waiting for other buckets to load. */
  isPinned(bucket: BucketId): boolean;
  /** Brings the outbox counts of the run in its line's index up to date. */
  noteTasks(run: Run): void;
  /** Brings the run's revision in its line's index, and the group's removal mark, up to date. */
  noteRevision(run: Run): void;
}

/** The most runs of a group with unflushed changes. It bounds how long a flush or a checkpoint blocks the thread. */
export const TOUCHED_RUNS_MAX = 1_000;
/**
 * A run with at most this many changed rows of records and index pages waits for the checkpoint. Flushing it earlier would cost as
 * much as several sales and save nothing, because its next sale changes the same rows again.
 */
const WAITING_ROWS_MAX = 3;
/** This many changed rows of a group's busy runs may wait too, because their orders will be paid and notified soon. */
export const UNSETTLED_ROWS_MAX = 128;

const fingerprintOf = ({ rows }: Pick<Run, 'rows'>): number => rows.digest.digest.low | 0;

export class OpenRuns {
  readonly #runs = new Map<BucketId, Run>();
  /** Runs that may have changed since they were flushed, in the order of their first change. */
  readonly #touched = new Set<Run>();
  /** The touched runs that may have changed since `updateOutboxCounts`, and since `updateLineIndexes`. */
  readonly #staleCounts = new Set<Run>();
  readonly #staleRevisions = new Set<Run>();
  /** A run that is known to be in all three sets. It saves adding it again, which a command would do several times. */
  #lastTouched: Run | undefined;
  /** Runs in which orders were placed since their full rows were written. */
  readonly #selling = new Set<Run>();
  /**
   * For each changed run that was evicted, the low 32 bits of its digest at that time. They are checked when the run is reopened,
   * to detect a lost checkpoint. If LevelDB lost a whole checkpoint, the run's digest row, index and rows would all be outdated
   * and still agree with each other. At startup the group's digest reveals such a loss, but while the node is running only this
   * map does.
   */
  readonly #evicted = new Map<BucketId, number>();
  /** Runs whose last rows the current entry has deleted. */
  #emptied: Run[] = [];

  constructor(private readonly parts: OpenRunsParts) {}

  /** The run if it is in memory. This does not count as a use. */
  peek(bucket: BucketId): Run | undefined {
    return this.#runs.get(bucket);
  }

  /** Reads a run's sale times without opening it. Use them only as a hint, because the row is not checked against the run's digest. */
  saleTimesOf(bucket: BucketId): SaleTimes | undefined {
    const known = this.#runs.get(bucket);
    if (known !== undefined) return known.sale;
    const row = this.parts.store.read(bucket, ROW_RUN);
    return row && saleTimesOf(decodeRunRow(row).sale);
  }

  /** Whether it is certain that a run has no orders. It does not open the run, and any doubt is left to the checks of `open`. */
  isEmpty(bucket: BucketId): boolean {
    const table = this.#runs.get(bucket)?.table;
    if (table !== undefined) return !table.hasOrders();
    const rows = new PagedBucket(this.parts.store, bucket);
    const found = fingerprintOf({ rows });
    return (this.#evicted.get(bucket) ?? found) === found && storesNoOrder(this.parts, rows);
  }

  /** A run that `open` has returned since the cache was last trimmed. */
  get(bucket: BucketId): Run {
    return this.#runs.get(bucket) ?? fail('a run was not opened before use');
  }

  /** @returns undefined if the run has no valid index. The caller then loads all its rows and passes them to `adopt`. */
  open(bucket: BucketId, depth: RunDepth): Run | undefined {
    const { parts } = this;
    const known = this.#runs.get(bucket);
    if (depth !== 'scan') known?.cached?.use();
    if (known !== undefined && (depth !== 'orders' || known.table !== undefined)) {
      parts.cache.hit();
      return known;
    }
    if (depth === 'orders') parts.cache.ordersLoaded(bucket);
    return parts.cache.miss(() => {
      if (known !== undefined) known.adoptTable(openTable(parts, known));
      const run = known ?? this.#keep(openRun(parts, bucket, depth));
      if (depth === 'scan') run?.cached?.demote();
      return depth !== 'orders' || run?.table !== undefined ? run : undefined;
    }, depth !== 'orders');
  }

  *adopt(bucket: BucketId, rows: Rows): Generator<number, void> {
    const run = yield* rebuildRun(this.parts, bucket, rows);
    // The rows were loaded asynchronously. Discard them if the run has been opened or changed in the meantime.
    const known = this.#runs.get(bucket);
    if (known?.table !== undefined || !sameBucketDigest(run.rows.digest, this.parts.store.digestOf(bucket)))
      return;
    known?.cached?.remove();
    this.#keep(run);
    if (rows.size > 0) this.touch(run);
  }

  #keep(run: Run | undefined): Run | undefined {
    if (run === undefined) return undefined;
    const expected = this.#evicted.get(run.bucket);
    if (expected !== undefined && expected !== fingerprintOf(run))
      throw damage(`run ${run.train} ${run.date} does not have the rows that it had when it was evicted`);
    this.#runs.set(run.bucket, run);
    run.adoptCacheEntry(this.parts.cache.add({ weigh: () => run.shrink(), evict: () => this.#evict(run) }));
    return run;
  }

  #evict(run: Run): boolean {
    if (this.parts.isPinned(run.bucket)) return false;
    if (this.#touched.has(run)) this.#flush(run);
    if (run.table !== undefined && run.rows.digest.rows > 0)
      this.#evicted.set(run.bucket, fingerprintOf(run));
    else if (run.table !== undefined) this.#evicted.delete(run.bucket);
    if (run.table !== undefined) this.parts.cache.ordersEvicted(run.bucket);
    this.#runs.delete(run.bucket);
    return true;
  }

  touch(run: Run): void {
    if (run === this.#lastTouched) return;
    this.#lastTouched = run;
    this.#touched.add(run);
    this.#staleCounts.add(run);
    this.#staleRevisions.add(run);
  }

  emptied(run: Run): void {
    this.#emptied.push(run);
  }

  /** Evicts the runs that have no rows left. Call it after an entry, because its commands may still use them. */
  evictEmptied(): void {
    if (this.#emptied.length === 0) return;
    for (const run of this.#emptied) if (this.#evict(run)) run.cached?.remove();
    this.#emptied = [];
  }

  orderPlaced(run: Run): void {
    this.#selling.add(run);
  }

  /** Brings the outbox counts of all runs up to date without writing the runs. */
  updateOutboxCounts(): void {
    for (const run of this.#staleCounts) this.#updateCounts(run);
  }

  #updateCounts(run: Run): void {
    this.#lastTouched = undefined;
    this.parts.noteTasks(run);
    this.#staleCounts.delete(run);
  }

  /** Brings the revisions of all runs and the removal mark up to date. A purchase leaves that for later, because it costs two lookups. */
  updateLineIndexes(): void {
    for (const run of this.#staleRevisions) this.#updateRevision(run);
  }

  #updateRevision(run: Run): void {
    this.#lastTouched = undefined;
    this.parts.noteRevision(run);
    this.#staleRevisions.delete(run);
  }

  /** Writes the rows of orders that have become full, while their objects are still in the processor's cache. */
  flushFilled(): void {
    for (const run of this.#selling) run.requests.flushFilled();
    this.#selling.clear();
  }

  /** Flushes the runs that changed first, until at most `TOUCHED_RUNS_MAX` are left. */
  flushExcess(): void {
    for (const run of this.#touched) {
      if (this.#touched.size <= TOUCHED_RUNS_MAX) return;
      this.#flush(run);
    }
  }

  flushBusy(): void {
    let left = UNSETTLED_ROWS_MAX;
    for (const run of this.#touched) {
      if (run.requests.dirtyRows <= WAITING_ROWS_MAX) continue;
      run.requests.flushSettled();
      if (run.requests.dirtyRows > left) this.#flush(run);
      else left -= run.requests.dirtyRows;
    }
  }

  flush(): void {
    for (const run of this.#touched) this.#flush(run);
  }

  #flush(run: Run): void {
    run.flush(this.parts.store);
    this.#updateCounts(run);
    this.#updateRevision(run);
    this.#touched.delete(run);
    this.#selling.delete(run);
  }
}
