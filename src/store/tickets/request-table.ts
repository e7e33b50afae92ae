/** Request ids and what became of them, under one run or one hash bucket of plain keys. The record of a successful purchase
 *  is the order itself. Records that nobody may ask for any more are swept, oldest first, a few a command. */

import { fail } from '../../env/invariant.js';
import { pb } from '../../proto/index.js';
import type { PutRow, RowKey } from '../bucket.js';
import { damage } from './damage.js';
import { dueHeap } from './heap.js';
import { ENDED_ORDER_KEPT_MS, NOT_AFTER_AHEAD_MS_MAX } from './limits.js';
import type { OrderPlace } from './order-index.js';
import { OrderRows } from './order-rows.js';
import { type RequestRecord, recordOf, requestRowOf } from './request-record.js';

/** What a record, and an order at rest, are taken to weigh in memory. */
const RECORD_BYTES = 600;
const AT_REST_BYTES = 300;

export class RequestTable {
  /** Those that have a row of their own. */
  readonly #records = new Map<RowKey, RequestRecord>();
  readonly #orderRows = new OrderRows();
  readonly #old = dueHeap();
  readonly #dirty = new Set<RowKey>();

  /** @param swept is told of each that is forgotten */
  constructor(private readonly swept: (key: RowKey) => void = () => {}) {}

  /** What is done to the record counts once `changed` is told. */
  get(key: RowKey): RequestRecord | undefined {
    return this.#records.get(key) ?? this.#orderRows.get(key);
  }

  at(place: OrderPlace): RequestRecord | undefined {
    return typeof place === 'number' ? this.#orderRows.at(place) : this.#records.get(place);
  }

  *values(): Generator<RequestRecord> {
    yield* this.#records.values();
    yield* this.#orderRows.values();
  }

  get bytes(): number {
    return this.#records.size * RECORD_BYTES + this.#orderRows.count * AT_REST_BYTES;
  }

  get isDirty(): boolean {
    return this.#dirty.size > 0 || this.#orderRows.isDirty;
  }

  /** @param sharesRow it is an order, which goes into a row with others of its run */
  add(record: RequestRecord, sharesRow = false): OrderPlace {
    if (this.get(record.key) !== undefined) fail('a request id was recorded twice');
    this.#sweepLater(record);
    if (sharesRow) return this.#orderRows.add(record);
    this.#records.set(record.key, record);
    this.#dirty.add(record.key);
    return record.key;
  }

  changed(record: RequestRecord): void {
    if (this.#records.has(record.key)) this.#dirty.add(record.key);
    else this.#orderRows.changed(record);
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
      if (this.#records.delete(top.key)) this.#dirty.add(top.key);
      else this.#orderRows.remove(top.key);
      this.swept(top.key);
      swept += 1;
    }
    return forgottenMs;
  }

  /** A row as it was loaded. @throws StoreError DAMAGED */
  adopt(key: RowKey, value: Uint8Array, caller: string, requestId: string): RequestRecord {
    const record = recordOf(key, caller, requestId, pb.RequestRow.decode(value));
    if (this.get(key) !== undefined) throw damage('a request id has two rows');
    this.#records.set(key, record);
    this.#sweepLater(record);
    return record;
  }

  /** A row of several orders. @throws StoreError DAMAGED */
  adoptOrders(rowKey: RowKey, value: Uint8Array): readonly (readonly [OrderPlace, RequestRecord])[] {
    const placed = this.#orderRows.adopt(rowKey, value);
    for (const [, record] of placed) {
      if (this.#records.has(record.key)) throw damage('a request id has two rows');
      this.#sweepLater(record);
    }
    return placed;
  }

  #sweepLater({ key, untilMs }: RequestRecord): void {
    if (untilMs > 0) this.#old.push({ atMs: untilMs, key });
  }

  /** Only the rows of orders that have become full. */
  flushFilled(put: PutRow): void {
    this.#orderRows.flushFilled(put);
  }

  flush(put: PutRow): void {
    for (const key of this.#dirty) {
      const record = this.#records.get(key);
      put(key, record && pb.RequestRow.encode(requestRowOf(record)).finish());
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
