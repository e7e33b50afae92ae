/** Which orders of a run share which row, in the order in which they were made. When a row is full is up to the log alone and
 *  not to when rows are written, so that replicas have the same ones. */
import { fail } from '../../env/invariant.js';
import { Fields } from '../../proto/fields.js';
import { pb } from '../../proto/index.js';
import type { RowKey } from '../bucket.js';
import { toLatin1 } from '../latin1.js';
import { ordersRow, ordersRowNumber, requestRow } from './buckets.js';
import { isHeld, type RequestRecord, recordOf, requestRowOf } from './request-record.js';

/** Part of the format. A change of one order writes all of them, and each row costs as much as encoding ten orders. */
const ORDERS_A_ROW = 16;
/** OrdersRow.orders, and its tag: bytes with a length. */
const FIELD_ORDERS = 2;
const TAG_ORDERS = 8 * FIELD_ORDERS + 2;

export class SharedRow {
  /** Of the requests that made the orders. */
  readonly #keys: RowKey[] = [];
  /** Decoded; or at rest while nobody looks at it: its bytes, as a slice of one latin1 string of the whole row. */
  readonly #orders: (RequestRecord | string)[] = [];

  /** @param given orders that it ever had */
  constructor(
    readonly number: number,
    public given = 0,
  ) {}

  get isEmpty(): boolean {
    return this.#keys.length === 0;
  }

  add(record: RequestRecord): void {
    this.#keys.push(record.key);
    this.#orders.push(record);
  }

  get(key: RowKey): RequestRecord {
    const order = this.#orders[this.#placeOf(key)]!;
    if (typeof order !== 'string') return order;
    const decoded = pb.SharedOrder.decode(Buffer.from(order, 'latin1'));
    return recordOf(key, decoded.caller, decoded.requestId, decoded);
  }

  set(record: RequestRecord): void {
    this.#orders[this.#placeOf(record.key)] = record;
  }

  remove(key: RowKey): void {
    const place = this.#placeOf(key);
    this.#keys.splice(place, 1);
    this.#orders.splice(place, 1);
  }

  #placeOf(key: RowKey): number {
    const place = this.#keys.indexOf(key);
    return place >= 0 ? place : fail('an order is not in its row');
  }

  encode(): Uint8Array {
    const writer = pb.OrdersRow.encode({ given: this.given });
    for (const order of this.#orders) {
      writer.uint32(TAG_ORDERS);
      if (typeof order === 'string') writer.bytes(Buffer.from(order, 'latin1'));
      else pb.SharedOrder.encode(requestRowOf(order), writer.fork()).ldelim();
    }
    return writer.finish();
  }

  /** Holds stay decoded: they will change. @param value the row as it is */
  putToRest(value: Uint8Array): void {
    const text = toLatin1(value);
    let place = 0;
    for (const fields = new Fields(value); fields.next(); ) {
      if (fields.number !== FIELD_ORDERS) continue;
      const order = this.#orders[place]!;
      if (typeof order === 'string' || !isHeld(order))
        this.#orders[place] = text.slice(fields.from, fields.to);
      place += 1;
    }
  }
}

export class OrderRows {
  /** The only one that may be empty: it says which is the next. */
  #last: SharedRow | undefined;
  readonly #dirty = new Set<SharedRow>();
  /** Orders in all of them. */
  count = 0;

  get isDirty(): boolean {
    return this.#dirty.size > 0;
  }

  /** @returns the row of one more order */
  add(record: RequestRecord): SharedRow {
    if (this.#last === undefined || this.#last.given === ORDERS_A_ROW) {
      if (this.#last?.isEmpty) this.#dirty.add(this.#last);
      this.#last = new SharedRow((this.#last?.number ?? -1) + 1);
    }
    this.#last.given += 1;
    this.#last.add(record);
    this.count += 1;
    this.#dirty.add(this.#last);
    return this.#last;
  }

  changed(row: SharedRow, record: RequestRecord): void {
    row.set(record);
    this.#dirty.add(row);
  }

  remove(row: SharedRow, order: RowKey): void {
    row.remove(order);
    this.count -= 1;
    this.#dirty.add(row);
  }

  /** A row as it was loaded. @throws StoreError DAMAGED */
  adopt(key: RowKey, value: Uint8Array): { readonly row: SharedRow; readonly records: RequestRecord[] } {
    const { given, orders } = pb.OrdersRow.decode(value);
    const row = new SharedRow(ordersRowNumber(key), given);
    const records = orders.map((bytes) => {
      const order = pb.SharedOrder.decode(bytes);
      return recordOf(requestRow(order.caller, order.requestId), order.caller, order.requestId, order);
    });
    for (const record of records) row.add(record);
    row.putToRest(value);
    if (this.#last === undefined || this.#last.number < row.number) this.#last = row;
    this.count += records.length;
    return { row, records };
  }

  flush(put: (key: RowKey, value: Uint8Array | undefined) => void): void {
    for (const row of this.#dirty) {
      const value = row.isEmpty && row !== this.#last ? undefined : row.encode();
      if (value !== undefined) row.putToRest(value);
      put(ordersRow(row.number), value);
    }
    this.#dirty.clear();
  }
}
