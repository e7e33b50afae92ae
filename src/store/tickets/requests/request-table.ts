/**
 * The request ids of one run and their outcomes. The record of a successful purchase is the order itself.
 *
 * Only the index is always in memory. A row is read when the index points to it, and is verified against the hash that the index has
 * for it. A record that a caller holds stays valid until the end of the current entry, because rows are dropped only between entries.
 */
import { fail } from '../../../env/invariant.js';
import { compareText } from '../../../env/sorted.js';
import type { pb } from '../../../proto/index.js';
import type { RowKey } from '../../state/bucket.js';
import { sameDigest } from '../../state/digest.js';
import type { PagedBucket } from '../../state/paged-bucket.js';
import type { CacheOwner } from '../../state/row-cache.js';
import { isOrdersRow, ordersRow, ordersRowNumber } from '../buckets.js';
import { COMMAND_SWEEPS_MAX } from '../limits.js';
import { isLive } from '../orders/order.js';
import type { Tally } from '../orders/outbox.js';
import { DeadlineQueue } from './deadline-queue.js';
import { holdMsOf, ORDERS_PER_ROW, RecordRow, textsOf } from './record-row.js';
import { isOrder, type OrderRecord, type RequestLog, type RequestRecord } from './request-record.js';
import { sweepExpired } from './request-sweep.js';
import type { IndexHead, RunIndex } from './run-index.js';
import { type IndexedRow, NO_SUMMARY, type Summary } from './run-index-page.js';

/** The estimated memory use of a decoded record and of an entry in a deadline queue. */
const RECORD_BYTES = 700;
const DEADLINE_BYTES = 120;

/** The most unchanged rows of one run that stay decoded in memory. That is about 2,000 orders, such as those that await payment. */
const CLEAN_ROWS_MAX = 128;

const NO_ORDERS: readonly OrderRecord[] = [];

interface Found {
  readonly record: RequestRecord;
  readonly row: RecordRow;
}

export type TableHead = IndexHead & Pick<pb.RunIndexHead, 'orderRows' | 'lastPage'>;

export class RequestTable implements RequestLog {
  /** The rows that are decoded in memory, in the order in which they were read. */
  readonly #decoded = new Map<IndexedRow, RecordRow>();
  readonly #dirty = new Set<RecordRow>();
  /** Shared order rows that have become full and are not written yet. */
  #filled: RecordRow[] = [];
  /** The newest row of orders. It is kept even when it is empty, because it gives the number of the next one. */
  #last: IndexedRow | undefined;
  /** True if the row `#last` is known to be full, so that the next order does not have to read it again. */
  #isLastFull = false;
  /** The last results of `get` and `firstHold`. They save searching the index twice more for each change of an order. */
  #lastFound: Found | undefined;
  #lastHold: Found | undefined;
  readonly #expiring: DeadlineQueue;
  readonly #holds: DeadlineQueue;
  /** The highest revision of the orders that were removed since the table was opened. */
  removedRevision = 0;

  constructor(
    private readonly bucket: PagedBucket,
    private readonly cache: CacheOwner,
    private readonly index: RunIndex,
    { orderRows, lastPage }: Pick<TableHead, 'orderRows' | 'lastPage'>,
  ) {
    if (orderRows > 0)
      this.#last =
        index.rowOn(lastPage, ordersRow(orderRows - 1)) ?? fail('the index lacks the last row of orders');
    const recordsOf = (row: IndexedRow): readonly RequestRecord[] => this.#open(row).records;
    this.#expiring = new DeadlineQueue({
      index,
      field: 'sweepMs',
      deadlineOf: ({ untilMs }) => untilMs,
      recordsOf,
    });
    this.#holds = new DeadlineQueue({ index, field: 'holdMs', deadlineOf: holdMsOf, recordsOf });
  }

  // --- reads: each may throw StoreError DAMAGED ---

  /** After changing the record, call `changed`. */
  get(key: RowKey): RequestRecord | undefined {
    const found = this.#find(key);
    if (found !== undefined) this.#lastFound = found;
    return found?.record;
  }

  #find(key: RowKey): Found | undefined {
    let found: Found | undefined;
    this.index.visitCandidates(key, (indexed) => {
      const row = this.#open(indexed);
      const record = row.find(key);
      found = record && { record, row };
      return found !== undefined;
    });
    return found;
  }

  /** Returns an earlier result if it is about this key and still valid, and otherwise searches the index. */
  #findAgain(last: Found | undefined, key: RowKey): Found | undefined {
    if (last?.record.key !== key) return this.#find(key);
    const { record, row } = last;
    return this.#decoded.get(row.indexed) === row && row.records.includes(record) ? last : this.#find(key);
  }

  /**
   * The orders in which the passenger has a live ticket. There are several only if one replaces another. They are sorted by key, because
   * the order of the index differs between replicas.
   */
  liveOrdersOf(passenger: string): readonly OrderRecord[] {
    let found = NO_ORDERS;
    this.index.visitCandidates(passenger, (row) => {
      for (const record of this.#open(row).records) {
        if (!isOrder(record)) continue;
        const { passengers, states } = record.outcome.order;
        const state = states[passengers.indexOf(passenger)];
        if (state !== undefined && isLive(state) && !found.includes(record))
          found = [...found, record].sort((a, b) => compareText(a.key, b.key));
      }
      return false;
    });
    return found;
  }

  /** The live hold that ends first, by deadline and then by key. */
  firstHold(): OrderRecord | undefined {
    for (let due = this.#holds.peek(); due !== undefined; due = this.#holds.peek()) {
      this.#lastHold = this.#findAgain(this.#lastHold, due.key);
      const record = this.#lastHold?.record;
      if (isOrder(record) && holdMsOf(record) === due.atMs) return record;
      this.#holds.pop();
    }
    return undefined;
  }

  /** The rows whose summary (earliest deadlines and task counts) passes `test`. Unflushed changes are taken into account. */
  rowsWith(test: (summary: Summary) => boolean): IndexedRow[] {
    this.#summariseDirty();
    return [...this.index.rowsWith(test)];
  }

  ordersOf(row: IndexedRow): OrderRecord[] {
    return this.#open(row).records.filter(isOrder);
  }

  /**
   * Yields the rows that may hold live orders and whose key is after `cursor`, in key order. Only keys can serve as a cursor, because the
   * order of the index differs between replicas. Empty rows are skipped, because replicas delete them at different times.
   */
  *orderRowsAfter(cursor: RowKey): Generator<{ readonly key: RowKey; readonly orders: OrderRecord[] }> {
    // A record that has its own row is a live order only if it never expires. This test skips stored refusals without reading them.
    const rows = this.rowsWith(() => true)
      .filter(({ key, summary }) => key > cursor && (isOrdersRow(key) || summary.sweepMs === 0))
      .sort((a, b) => compareText(a.key, b.key));
    for (const row of rows) {
      const orders = this.ordersOf(row);
      if (orders.length > 0) yield { key: row.key, orders };
    }
  }

  /** The rows that may have an order with a higher revision, in key order. If `after` is 0, those are all rows. */
  rowsChangedAfter(after: number): IndexedRow[] {
    for (const row of this.#dirty) row.indexed.revision = row.revision;
    return [...this.index.rowsWith(() => true)]
      .filter(({ revision }) => after === 0 || revision > after)
      .sort((a, b) => compareText(a.key, b.key));
  }

  /** Whether the run has any order, even one that has ended. */
  hasOrders(): boolean {
    return this.rowsWith(() => true).some((row) => this.ordersOf(row).length > 0);
  }

  /** Counts the pending outbox tasks of all orders, including unflushed changes. */
  tally(): Tally {
    this.#summariseDirty();
    return this.index.summary.tasks;
  }

  #summariseDirty(): void {
    for (const row of this.#dirty) this.index.setSummary(row.indexed, row.summarise());
  }

  #open(indexed: IndexedRow): RecordRow {
    return this.#decoded.get(indexed) ?? this.#keep(this.cache.miss(() => this.#read(indexed)));
  }

  #read(indexed: IndexedRow): RecordRow {
    const { bucket } = this;
    const value = bucket.read(indexed.key);
    if (!sameDigest(bucket.hashOf(indexed.key, value), indexed.hash ?? fail('an unwritten row was dropped')))
      throw bucket.corrupt(indexed.key, 'does not have the hash that the index of its run has for it');
    return RecordRow.decode(indexed, value);
  }

  #keep(row: RecordRow): RecordRow {
    this.#decoded.set(row.indexed, row);
    return row;
  }

  // --- changes ---

  /** @param record its key must be new  @param sharesRow it is an order that goes into a row with others */
  add(record: RequestRecord, sharesRow = false): void {
    const row = sharesRow
      ? this.#rowForNextOrder()
      : this.#keep(new RecordRow(this.index.addRow(record.key)));
    row.records.push(record);
    this.#dirty.add(row);
    for (const text of textsOf(record)) this.index.addText(row.indexed, text);
    if (record.untilMs > 0) this.#expiring.push({ atMs: record.untilMs, key: record.key });
  }

  /**
   * Returns the shared row for a new order. Whether a row is full depends only on the log, and never on when the replica flushes,
   * so that all replicas have the same rows.
   */
  #rowForNextOrder(): RecordRow {
    const last = this.#last;
    let row = last === undefined || this.#isLastFull ? undefined : this.#open(last);
    if (row === undefined || row.given === ORDERS_PER_ROW) {
      // An empty row (one without index terms) was kept only because it was the newest. Mark it dirty, so that a flush deletes it.
      if (last?.terms.length === 0) this.#dirty.add(this.#open(last));
      this.#last = this.index.addRow(ordersRow(last === undefined ? 0 : ordersRowNumber(last.key) + 1));
      row = this.#keep(new RecordRow(this.#last));
    }
    row.given += 1;
    this.#isLastFull = row.given === ORDERS_PER_ROW;
    if (this.#isLastFull) this.#filled.push(row);
    return row;
  }

  changed(record: RequestRecord): void {
    this.#changeRowOf(record);
  }

  remove(record: RequestRecord): void {
    const { records } = this.#changeRowOf(record);
    records.splice(records.indexOf(record), 1);
    if (isOrder(record)) this.removedRevision = Math.max(this.removedRevision, record.outcome.order.revision);
  }

  #changeRowOf(record: RequestRecord): RecordRow {
    const found = this.#findAgain(this.#lastFound, record.key);
    if (found?.record !== record) fail('a record was changed after its row had been dropped');
    const { row } = found;
    row.hasOutdatedTerms = true;
    this.#dirty.add(row);
    return row;
  }

  /**
   * Records that an order has changed.
   * @param untilMs the time after which the order may be deleted, or 0 while it is live or has outbox tasks
   */
  keep(record: RequestRecord, untilMs: number): void {
    if (untilMs !== record.untilMs && untilMs > 0) this.#expiring.push({ atMs: untilMs, key: record.key });
    record.untilMs = untilMs;
    this.changed(record);
  }

  /** Queues the deadline of a hold. Call it when a hold is created or its deadline changes. */
  noteHold(record: OrderRecord): void {
    this.#holds.push({ atMs: holdMsOf(record), key: record.key });
  }

  sweep(nowMs: number): number {
    return this.sweepUpTo(nowMs, COMMAND_SWEEPS_MAX);
  }

  sweepUpTo(nowMs: number, max: number): number {
    return sweepExpired(this, this.#expiring, nowMs, max);
  }

  /**
   * Deletes the first `max` rows in key order without reading them. The table must not be used for lookups afterwards.
   * @returns how many rows it deleted, and how many are left
   */
  deleteRows(max: number): { readonly deleted: number; readonly left: number } {
    this.flush(); // replicas have the same rows only after a flush, which deletes the empty ones
    const rows = this.rowsWith(() => true).sort((a, b) => compareText(a.key, b.key));
    const doomed = rows.slice(0, max);
    for (const row of doomed) {
      this.index.rowWritten(row, this.bucket.replace(row.key, row.hash, undefined));
      this.#decoded.delete(row);
      if (row === this.#last) this.#last = undefined;
    }
    return { deleted: doomed.length, left: rows.length - doomed.length };
  }

  // --- rows ---

  /** The rows and index pages that have changed since they were written. */
  get dirtyRows(): number {
    return this.#dirty.size + this.index.dirtyPages;
  }

  /**
   * Writes the rows that have become full and drops them from memory, so that their objects are garbage-collected while they are still
   * in the young generation. A row with deadlines or tasks waits for the next flush, because it will change again.
   */
  flushFilled(): void {
    if (this.#filled.length === 0) return;
    for (const row of this.#filled) this.#dropIfSettled(row);
    this.#filled = [];
  }

  /** Does the same for the full rows whose last hold or task has ended since. Never call it while an entry is being applied. */
  flushSettled(): void {
    this.flushFilled();
    for (const row of this.#dirty) if (row.given === ORDERS_PER_ROW) this.#dropIfSettled(row);
  }

  #dropIfSettled(row: RecordRow): void {
    if (!row.isSettled) return;
    this.#write(row, NO_SUMMARY);
    this.#decoded.delete(row.indexed);
    // Deleting is not enough. When V8 resizes a Map or Set, the old hash table keeps its entries and points to the new one. Once
    // a hash table is in the old generation, all its successors therefore keep their rows alive until the next full collection.
    row.records.length = 0;
  }

  /** Writes all changed rows and index pages. @returns the table's fields for the stored header of the run's index */
  flush(): TableHead {
    this.flushFilled();
    for (const row of this.#dirty) this.#write(row);
    const last = this.#last;
    const orderRows = last === undefined ? 0 : ordersRowNumber(last.key) + 1;
    return { ...this.index.flush(), orderRows, lastPage: last?.page.number ?? 0 };
  }

  #write(row: RecordRow, summary = row.summarise()): void {
    const { index, bucket } = this;
    const { indexed, records } = row;
    const isGone = records.length === 0 && indexed !== this.#last;
    // A change only ever removes texts, so the same number of them means that none has gone.
    if (row.hasOutdatedTerms && row.textCount !== indexed.terms.length)
      indexed.terms = records.flatMap(textsOf).map((text) => index.termOf(text));
    row.hasOutdatedTerms = false;
    index.setSummary(indexed, summary);
    indexed.revision = row.revision;
    index.rowWritten(indexed, bucket.replace(indexed.key, indexed.hash, isGone ? undefined : row.encode()));
    this.#dirty.delete(row);
    if (isGone) this.#decoded.delete(indexed);
  }

  /**
   * Evicts the oldest unchanged rows from memory until at most `CLEAN_ROWS_MAX` are left. Never call it while an entry is being applied.
   * @returns the estimated memory that the table still uses, in bytes
   */
  shrink(): number {
    for (const [indexed, row] of this.#decoded) {
      if (this.#decoded.size - this.#dirty.size <= CLEAN_ROWS_MAX) break;
      if (!this.#dirty.has(row)) this.#decoded.delete(indexed);
    }
    let bytes = this.index.weigh() + DEADLINE_BYTES * (this.#expiring.size + this.#holds.size);
    for (const row of this.#decoded.values()) bytes += RECORD_BYTES * row.records.length;
    return bytes;
  }
}
