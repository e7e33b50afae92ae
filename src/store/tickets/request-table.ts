/** Request ids and what became of them, under one run or one hash bucket of plain keys. The record of a successful purchase
 *  is the order itself. Records that nobody may ask for any more are swept, oldest first, a few a command. */

import { fail } from '../../env/invariant.js';
import { pb } from '../../proto/index.js';
import type { RowKey } from '../bucket.js';
import { damage } from './damage.js';
import { dueHeap } from './heap.js';
import { ENDED_ORDER_KEPT_MS, NOT_AFTER_AHEAD_MS_MAX } from './limits.js';
import { OrderRows, SharedRow } from './order-rows.js';
import { type RequestRecord, recordOf, requestRowOf } from './request-record.js';

/** What a record, and an order at rest, are taken to weigh in memory. */
const RECORD_BYTES = 600;
const AT_REST_BYTES = 300;

export class RequestTable {
  /** A record that has a row of its own, or the row that an order shares. */
  readonly #records = new Map<RowKey, RequestRecord | SharedRow>();
  readonly #orderRows = new OrderRows();
  readonly #old = dueHeap();
  readonly #dirty = new Set<RowKey>();

  /** @param swept is told of each that is forgotten */
  constructor(private readonly swept: (key: RowKey) => void = () => {}) {}

  /** What is done to the record counts once `changed` is told. */
  get(key: RowKey): RequestRecord | undefined {
    const found = this.#records.get(key);
    return found instanceof SharedRow ? found.get(key) : found;
  }

  *values(): Generator<RequestRecord> {
    for (const key of this.#records.keys()) yield this.get(key) ?? fail('it is there');
  }

  get bytes(): number {
    const { count } = this.#orderRows;
    return (this.#records.size - count) * RECORD_BYTES + count * AT_REST_BYTES;
  }

  get isDirty(): boolean {
    return this.#dirty.size > 0 || this.#orderRows.isDirty;
  }

  /** @param sharesRow it is an order, which goes into a row with others of its run */
  add(record: RequestRecord, sharesRow = false): void {
    if (this.#records.has(record.key)) fail('a request id was recorded twice');
    this.#records.set(record.key, sharesRow ? this.#orderRows.add(record) : record);
    if (!sharesRow) this.#dirty.add(record.key);
    if (record.untilMs > 0) this.#old.push({ atMs: record.untilMs, key: record.key });
  }

  changed(record: RequestRecord): void {
    const found = this.#records.get(record.key);
    if (found instanceof SharedRow) this.#orderRows.changed(found, record);
    else this.#dirty.add(record.key);
  }

  /** An order has changed. @param untilMs how long it stays; 0: for as long as it lives, or owes something */
  keep(record: RequestRecord, untilMs: number): void {
    if (untilMs !== record.untilMs && untilMs > 0) this.#old.push({ atMs: untilMs, key: record.key });
    record.untilMs = untilMs;
    this.changed(record);
  }

  /** A copy of the request may still come until then. No matter for an order that lives.
   *  @param counts whether it matters when the last copy of an ended order may come: `sweep` tells that by its time */
  keepUntil(record: RequestRecord, notAfterMs: number, counts: boolean): void {
    const untilMs = notAfterMs + (counts && record.outcome.kind === 'order' ? ENDED_ORDER_KEPT_BEYOND_MS : 0);
    if (record.untilMs === 0 || untilMs <= record.untilMs) return;
    record.untilMs = untilMs; // its entry in the heap is put right when it comes up
    this.changed(record);
  }

  /** Forgets up to `max` records whose time has passed. Which ones depends only on their times: a heap made anew after a
   *  restart holds other entries for records that were kept longer.
   *  @returns the latest notAfter that a copy of one of them may have; 0: none was swept */
  sweep(nowMs: number, max: number): number {
    let forgottenMs = 0;
    for (let swept = 0; swept < max; ) {
      const top = this.#old.peek();
      if (top === undefined || top.atMs >= nowMs) break;
      this.#old.pop();
      const record = this.get(top.key);
      if (record === undefined || record.untilMs === 0) continue; // it has another entry, or lives or owes again
      if (record.untilMs > top.atMs) {
        this.#old.push({ atMs: record.untilMs, key: top.key });
        continue;
      }
      forgottenMs = Math.max(forgottenMs, lastNotAfterMs(record));
      const found = this.#records.get(top.key);
      this.#records.delete(top.key);
      if (found instanceof SharedRow) this.#orderRows.remove(found, top.key);
      else this.#dirty.add(top.key);
      this.swept(top.key);
      swept += 1;
    }
    return forgottenMs;
  }

  /** A row as it was loaded. @throws StoreError DAMAGED */
  adopt(key: RowKey, value: Uint8Array, caller: string, requestId: string): RequestRecord {
    const record = recordOf(key, caller, requestId, pb.RequestRow.decode(value));
    this.#keep(record, record);
    return record;
  }

  /** A row of several orders. @throws StoreError DAMAGED */
  adoptOrders(rowKey: RowKey, value: Uint8Array): readonly RequestRecord[] {
    const { row, records } = this.#orderRows.adopt(rowKey, value);
    for (const record of records) this.#keep(record, row);
    return records;
  }

  #keep({ key, untilMs }: RequestRecord, as: RequestRecord | SharedRow): void {
    if (this.#records.has(key)) throw damage('a request id has two rows');
    this.#records.set(key, as);
    if (untilMs > 0) this.#old.push({ atMs: untilMs, key });
  }

  flush(put: (key: RowKey, value: Uint8Array | undefined) => void): void {
    for (const key of this.#dirty) {
      const record = this.#records.get(key);
      // An id that was swept may have come again, as an order that shares its row.
      const isGone = record === undefined || record instanceof SharedRow;
      put(key, isGone ? undefined : pb.RequestRow.encode(requestRowOf(record)).finish());
    }
    this.#dirty.clear();
    this.#orderRows.flush(put);
  }
}

/** An order that has ended is kept so much longer than a copy of its purchase may come. */
const ENDED_ORDER_KEPT_BEYOND_MS = ENDED_ORDER_KEPT_MS - NOT_AFTER_AHEAD_MS_MAX;

function lastNotAfterMs({ outcome, notAfterMs, untilMs }: RequestRecord): number {
  if (outcome.kind !== 'order') return untilMs;
  return Math.max(notAfterMs, untilMs - ENDED_ORDER_KEPT_BEYOND_MS);
}
