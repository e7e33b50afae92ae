/**
 * A row of a run that holds request records. Sixteen orders share a row, in the order in which they were placed. Any other record, and
 * an order from an entry below format 7, has a row to itself.
 */
import { pb } from '../../../proto/index.js';
import type { RowKey } from '../../state/bucket.js';
import { isOrdersRow, requestRow, rowComponents } from '../buckets.js';
import { damage } from '../damage.js';
import { heldUntilMs, isLive } from '../orders/order.js';
import { NO_TASKS, pendingTasksOf, tallyOf } from '../orders/outbox.js';
import {
  encodeRecord,
  isHeld,
  isOrder,
  type RequestRecord,
  recordOf,
  requestRowOf,
} from './request-record.js';
import { earlier, type IndexedRow, NO_SUMMARY, type Summary } from './run-index-page.js';

/**
 * Part of the row format. The number is a trade-off: changing one order rewrites its whole row, but the fixed cost of a row is as
 * high as that of encoding ten orders.
 */
export const ORDERS_PER_ROW = 16;

/** The tag of OrdersRow.orders: field 2, length-delimited. */
const TAG_ORDERS = 8 * 2 + 2;

/** When the record's hold ends; 0 if it is not a hold. */
export const holdMsOf = (record: RequestRecord): number =>
  isOrder(record) && isHeld(record) ? heldUntilMs(record.outcome.order) : 0;

/** The texts by which a record is found: its request id, and each of its passengers who has a live ticket. */
export function textsOf(record: RequestRecord): string[] {
  const texts = [record.key];
  if (!isOrder(record)) return texts;
  const { passengers, states } = record.outcome.order;
  for (let at = 0; at < states.length; at += 1) if (isLive(states[at]!)) texts.push(passengers[at]!);
  return texts;
}

/** @throws StoreError DAMAGED */
export function decodeRecords(key: RowKey, value: Uint8Array): { given: number; records: RequestRecord[] } {
  if (!isOrdersRow(key)) {
    const [caller = '', requestId = ''] = rowComponents(key);
    return { given: 0, records: [recordOf(key, caller, requestId, pb.RequestRow.decode(value))] };
  }
  const { given, orders } = pb.OrdersRow.decode(value);
  if (orders.length > given || given > ORDERS_PER_ROW) throw damage('a shared row has too many orders');
  const records = orders.map((bytes) => {
    const order = pb.SharedOrder.decode(bytes);
    return recordOf(requestRow(order.caller, order.requestId), order.caller, order.requestId, order);
  });
  return { given, records };
}

export class RecordRow {
  readonly records: RequestRecord[] = [];
  /** How many orders a shared row has ever had. Deleting an expired order does not make room for another. */
  given = 0;
  /** Whether a record was changed or removed since the row's index terms (hashes of request and passenger ids) were computed. */
  hasOutdatedTerms = false;

  constructor(readonly indexed: IndexedRow) {}

  /** @throws StoreError DAMAGED */
  static decode(indexed: IndexedRow, value: Uint8Array): RecordRow {
    const row = new RecordRow(indexed);
    const { given, records } = decodeRecords(indexed.key, value);
    row.given = given;
    row.records.push(...records);
    return row;
  }

  get key(): RowKey {
    return this.indexed.key;
  }

  find(key: RowKey): RequestRecord | undefined {
    return this.records.findLast((record) => record.key === key);
  }

  get textCount(): number {
    let count = 0;
    for (const record of this.records) count += textsOf(record).length;
    return count;
  }

  encode(): Uint8Array {
    if (!isOrdersRow(this.key)) return encodeRecord(this.records[0]!);
    const writer = pb.OrdersRow.encode({ given: this.given });
    for (const record of this.records)
      pb.SharedOrder.encode(requestRowOf(record), writer.uint32(TAG_ORDERS).fork()).ldelim();
    return writer.finish();
  }

  /** The highest revision of the row's orders. */
  get revision(): number {
    let revision = 0;
    for (const record of this.records)
      if (isOrder(record)) revision = Math.max(revision, record.outcome.order.revision);
    return revision;
  }

  /** Whether no record has a deadline or a task, so that the row's summary is `NO_SUMMARY`. */
  get isSettled(): boolean {
    return this.records.every(
      (record) =>
        record.untilMs === 0 &&
        isOrder(record) &&
        !isHeld(record) &&
        pendingTasksOf(record.outcome.order) === 0,
    );
  }

  summarise(): Summary {
    let sweepMs = 0;
    let holdMs = 0;
    for (const record of this.records) {
      sweepMs = earlier(sweepMs, record.untilMs);
      holdMs = earlier(holdMs, holdMsOf(record));
    }
    const tasks = tallyOf(this.records.filter(isOrder).map(({ outcome }) => outcome.order));
    return sweepMs === 0 && holdMs === 0 && tasks === NO_TASKS ? NO_SUMMARY : { sweepMs, holdMs, tasks };
  }
}
