/** Which orders of a run share which row, in the order in which they were made. When a row is full is up to the log alone and
 *  not to when rows are written, so that replicas have the same ones. */
import { fail } from '../../env/invariant.js';
import { Fields } from '../../proto/fields.js';
import { pb } from '../../proto/index.js';
import type { PutRow, RowKey } from '../bucket.js';
import { toLatin1 } from '../latin1.js';
import { ordersRow, ordersRowNumber, requestRow } from './buckets.js';
import { damage } from './damage.js';
import { OrderIndex } from './order-index.js';
import { isHeld, type RequestRecord, recordOf, requestRowOf } from './request-record.js';

/** Part of the format. A change of one order writes all of them, and each row costs as much as encoding ten orders. */
const ORDERS_A_ROW = 16;
/** OrdersRow.orders, and its tag: bytes with a length. */
const FIELD_ORDERS = 2;
const TAG_ORDERS = 8 * FIELD_ORDERS + 2;

function decodeShared(bytes: Uint8Array): RequestRecord {
  const order = pb.SharedOrder.decode(bytes);
  return recordOf(requestRow(order.caller, order.requestId), order.caller, order.requestId, order);
}

class SharedRow {
  /** Decoded; or at rest while nobody looks at it: where its field begins in `text`; or swept, which moves no other. */
  readonly orders: (RequestRecord | number | undefined)[] = [];
  /** The row as it was last encoded, in latin1. */
  #text = '';

  /** @param given orders that it ever had */
  constructor(
    readonly number: number,
    public given = 0,
  ) {}

  get isEmpty(): boolean {
    return this.orders.every((order) => order === undefined);
  }

  get(place: number): RequestRecord | undefined {
    const order = this.orders[place];
    return typeof order === 'number'
      ? decodeShared(valueAt(Buffer.from(this.#text, 'latin1'), order))
      : order;
  }

  encode(): Uint8Array {
    const writer = pb.OrdersRow.encode({ given: this.given });
    const atRest = Buffer.from(this.#text, 'latin1');
    for (const order of this.orders) {
      if (order === undefined) continue;
      writer.uint32(TAG_ORDERS);
      if (typeof order === 'number') writer.bytes(valueAt(atRest, order));
      else pb.SharedOrder.encode(requestRowOf(order), writer.fork()).ldelim();
    }
    return writer.finish();
  }

  /** Holds stay decoded: they will change. @param value the row as it is */
  putToRest(value: Uint8Array): void {
    const { orders } = this;
    this.#text = toLatin1(value);
    const fields = new Fields(value);
    for (let start = 0, place = 0; fields.next(); start = fields.to) {
      if (fields.number !== FIELD_ORDERS) continue;
      while (place < orders.length && orders[place] === undefined) place += 1;
      const order = orders[place] ?? fail('a row has more orders than it was given');
      if (typeof order === 'number' || !isHeld(order)) orders[place] = start;
      place += 1;
    }
  }
}

function valueAt(message: Buffer, start: number): Buffer {
  const field = new Fields(message, start);
  return field.next() ? message.subarray(field.from, field.to) : fail('an order is not in its row');
}

/** While its run is in memory an order has a number: that of its row, and its place there. */
export class OrderRows {
  readonly #rows = new Map<number, SharedRow>();
  /** By the keys of the requests that made them. */
  readonly #numbers = new OrderIndex<number>();
  /** The only one that may be empty: it says which is the next. */
  #last: SharedRow | undefined;
  readonly #dirty = new Set<SharedRow>();
  /** Those of them that have got their last order since they were encoded. */
  #filled: SharedRow[] = [];
  /** Orders in all of them. */
  count = 0;

  get isDirty(): boolean {
    return this.#dirty.size > 0;
  }

  get(key: RowKey): RequestRecord | undefined {
    const number = this.#numbers.candidate(key);
    const record = number === undefined ? undefined : this.at(number);
    return record?.key === key ? record : undefined;
  }

  at(number: number): RequestRecord | undefined {
    return this.#rowOf(number).get(number % ORDERS_A_ROW);
  }

  *values(): Generator<RequestRecord> {
    for (const row of this.#rows.values())
      for (const place of row.orders.keys()) {
        const record = row.get(place);
        if (record !== undefined) yield record;
      }
  }

  #rowOf(number: number): SharedRow {
    return this.#rows.get(Math.floor(number / ORDERS_A_ROW)) ?? fail('an order has no row');
  }

  /** @returns its number */
  add(record: RequestRecord): number {
    if (this.#last === undefined || this.#last.given === ORDERS_A_ROW) {
      if (this.#last?.isEmpty) this.#dirty.add(this.#last);
      this.#last = new SharedRow((this.#last?.number ?? -1) + 1);
      this.#rows.set(this.#last.number, this.#last);
    }
    this.#last.given += 1;
    this.#dirty.add(this.#last);
    if (this.#last.given === ORDERS_A_ROW) this.#filled.push(this.#last);
    return this.#append(this.#last, record);
  }

  #append(row: SharedRow, record: RequestRecord): number {
    const number = ORDERS_A_ROW * row.number + row.orders.push(record) - 1;
    this.#numbers.add(record.key, number);
    this.count += 1;
    return number;
  }

  /** @param record one of these */
  changed(record: RequestRecord): void {
    this.#set(record.key, record);
  }

  /** @param key of one of these */
  remove(key: RowKey): void {
    this.#set(key, undefined);
    this.#numbers.delete(key);
    this.count -= 1;
  }

  #set(key: RowKey, record: RequestRecord | undefined): void {
    const number = this.#numbers.candidate(key) ?? fail('an order is not in its row');
    const row = this.#rowOf(number);
    row.orders[number % ORDERS_A_ROW] = record;
    this.#dirty.add(row);
  }

  /** A row as it was loaded. @returns its orders by number  @throws StoreError DAMAGED */
  adopt(key: RowKey, value: Uint8Array): readonly (readonly [number, RequestRecord])[] {
    const { given, orders } = pb.OrdersRow.decode(value);
    if (orders.length > given || given > ORDERS_A_ROW) throw damage('a row has more orders than fit in');
    const row = new SharedRow(ordersRowNumber(key), given);
    this.#rows.set(row.number, row);
    const numbered = orders.map(decodeShared).map((record) => {
      if (this.get(record.key) !== undefined) throw damage('a request id has two rows');
      return [this.#append(row, record), record] as const;
    });
    row.putToRest(value);
    if (this.#last === undefined || this.#last.number < row.number) this.#last = row;
    return numbered;
  }

  flushFilled(put: PutRow): void {
    for (const row of this.#filled) this.#flushRow(row, put);
    this.#filled = [];
  }

  flush(put: PutRow): void {
    for (const row of this.#dirty) this.#flushRow(row, put);
    this.#filled = [];
  }

  #flushRow(row: SharedRow, put: PutRow): void {
    const value = row.isEmpty && row !== this.#last ? undefined : row.encode();
    if (value === undefined) this.#rows.delete(row.number);
    else row.putToRest(value);
    put(ordersRow(row.number), value);
    this.#dirty.delete(row);
  }
}
