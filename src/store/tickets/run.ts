/** One run, decoded: its plan, the inventory of each class, its request ids and orders. Made from its rows and written back
 *  to them at `flush`. What is derived (who holds a seat, which holds wait) is rebuilt from the orders and must agree with the
 *  inventory rows. */

import { fail } from '../../env/invariant.js';
import { pb } from '../../proto/index.js';
import { decodeKey } from '../../proto/keys.js';
import type { BucketId, PutRow, RowKey, Rows } from '../bucket.js';
import { inventoryRow, ROW_RUN, rowComponents } from './buckets.js';
import { damage } from './damage.js';
import { dueHeap } from './heap.js';
import { Inventory } from './inventory.js';
import { decodeTaken, encodeTaken } from './inventory-row.js';
import { ENDED_ORDER_KEPT_MS, GIVEN_UP_KEPT_MS, SENT_BACK_KEPT_MS } from './limits.js';
import {
  beginAnew,
  HELD,
  heldUntilMs,
  isLive,
  moveTicket,
  type Order,
  SOLD,
  type TicketStatus,
} from './order.js';
import { OrderIndex, type OrderPlace } from './order-index.js';
import { OWES, owesOf, RunOwes } from './owed-orders.js';
import type { RequestRecord } from './request-record.js';
import { RequestTable } from './request-table.js';
import { RunPlan } from './run-plan.js';

export type OrderRecord = RequestRecord & {
  readonly outcome: { readonly kind: 'order'; readonly order: Order };
};

export function isOrder(record: RequestRecord | undefined): record is OrderRecord {
  return record?.outcome.kind === 'order';
}

/** What a hold, which stays decoded, is taken to weigh beyond an order at rest. */
const HOLD_BYTES = 400;

export class Run {
  readonly line: string;
  readonly train: string;
  readonly date: string;
  plan: RunPlan | undefined;
  closed = false;
  readonly classes = new Map<string, Inventory>();
  readonly requests = new RequestTable((swept) => this.owes.forget(swept));
  readonly owes: RunOwes;
  /** Who has a live ticket, and in which order. */
  readonly #passengers = new OrderIndex();
  readonly #holds = dueHeap();
  /** No hold was made later than this. */
  #lastHeldMs = 0;
  readonly #dirtyClasses = new Set<string>();
  #dirtyPlan = false;
  /** For `trim`: when it was last wanted, by a counter. */
  lastUsed = 0;

  constructor(readonly bucket: BucketId) {
    const [line, train, date] = decodeKey(Buffer.from(bucket, 'latin1')).components;
    this.line = line ?? '';
    this.train = train ?? '';
    this.date = date ?? '';
    this.owes = new RunOwes(bucket);
  }

  get isDirty(): boolean {
    return this.#dirtyPlan || this.#dirtyClasses.size > 0 || this.requests.isDirty;
  }

  get bytes(): number {
    let bytes = 2048 + this.requests.bytes + HOLD_BYTES * this.#holds.size;
    for (const { published, segments, taken, gaps } of this.classes.values())
      bytes += (8 + 4 * taken.width) * published + 8 * (segments + 1) ** 2 + gaps.bytes;
    return bytes;
  }

  publish(plan: pb.Publish.$Properties): void {
    if (this.plan !== undefined) fail('a run was published twice');
    this.#usePlan(new RunPlan(plan));
    this.#dirtyPlan = true;
    for (const name of this.classes.keys()) this.#dirtyClasses.add(name);
  }

  setSale(open: boolean): void {
    this.closed = !open;
    this.#dirtyPlan = true;
  }

  #usePlan(plan: RunPlan): void {
    this.plan = plan;
    for (const [name, layout] of plan.layouts) this.classes.set(name, new Inventory(layout, plan.segments));
  }

  classOf(order: Order): Inventory {
    return this.classes.get(order.className) ?? fail('an order of a class the run does not have');
  }

  // --- orders ---

  /** Takes the seats of a new order and records it under its request id. @param sharesRow with other orders of the run */
  place(record: OrderRecord, sharesRow: boolean): void {
    this.#occupy(record, this.requests.add(record, sharesRow));
    this.#dirtyClasses.add(record.outcome.order.className);
  }

  #occupy(record: OrderRecord, place: OrderPlace): void {
    const { order } = record.outcome;
    const inventory = this.classOf(order);
    let held = false;
    for (const [at, state] of order.states.entries()) {
      if (!isLive(state)) continue;
      inventory.take(order.seats[at]!, order.fromStop, order.toStop, state === HELD ? 'held' : 'sold');
      held ||= state === HELD;
      const passenger = order.passengers[at]!;
      // This very order may be found, by somebody of its party with the same hash.
      const { key } = this.liveOrderOf(passenger) ?? record;
      if (key !== record.key || order.passengers.indexOf(passenger) < at)
        fail('a passenger has two live tickets of one run');
      this.#passengers.add(passenger, place);
    }
    if (held) this.noteHold(record);
    this.#noteOwes(record);
  }

  /** The order in which somebody has a live ticket. */
  liveOrderOf(passenger: string): OrderRecord | undefined {
    const place = this.#passengers.candidate(passenger);
    const record = place === undefined ? undefined : this.requests.at(place);
    if (!isOrder(record)) return undefined;
    const { passengers, states } = record.outcome.order;
    const state = states[passengers.indexOf(passenger)];
    return state !== undefined && isLive(state) ? record : undefined;
  }

  /** A new one, or one that ends at another time than before. */
  noteHold({ key, outcome: { order } }: OrderRecord): void {
    this.#lastHeldMs = Math.max(this.#lastHeldMs, order.createdMs, order.money?.lateMs ?? 0);
    this.#holds.push({ atMs: heldUntilMs(order), key });
  }

  #noteOwes({ key, outcome: { order } }: OrderRecord): void {
    if (order.money !== undefined || order.news !== undefined) this.owes.changed(key, order);
  }

  /** Holds made later than now, since the group's time was set back: each begins anew, and lasts as long as it was given.
   *  @returns whether there were any */
  bringBackHolds(nowMs: number): boolean {
    if (this.#lastHeldMs <= nowMs) return false;
    this.#lastHeldMs = nowMs;
    let found = false;
    for (const record of this.requests.values()) {
      if (!isOrder(record) || record.outcome.order.states[0] !== HELD) continue;
      if (!beginAnew(record.outcome.order, nowMs)) continue;
      this.noteHold(record);
      this.#noteOwes(record);
      this.requests.changed(record);
      found = true;
    }
    return found;
  }

  confirm(record: OrderRecord): void {
    const { order } = record.outcome;
    for (const at of order.states.keys()) {
      moveTicket(order, at, SOLD);
      this.classOf(order).confirm(order.fromStop, order.toStop);
    }
  }

  /** Ends some tickets and frees their seats. */
  end(record: OrderRecord, tickets: Iterable<number>, as: TicketStatus): void {
    const { order } = record.outcome;
    const inventory = this.classOf(order);
    for (const at of tickets) {
      const was = order.states[at] === HELD ? 'held' : 'sold';
      const passenger = order.passengers[at]!;
      if (this.liveOrderOf(passenger)?.key !== record.key)
        fail('the ticket that ends is not the live one of its passenger');
      moveTicket(order, at, as);
      inventory.release(order.seats[at]!, order.fromStop, order.toStop, was);
      this.#passengers.delete(passenger);
    }
    this.#dirtyClasses.add(order.className);
  }

  /** After every change of an order: it stays while a ticket lives or money is open or owed, and some time longer. */
  changed(record: OrderRecord, nowMs: number): void {
    const { order } = record.outcome;
    this.#noteOwes(record);
    const owes = owesOf(order);
    const lives = order.states.some(isLive) || (owes & OWES.money) !== 0;
    const settledMs = order.money?.debts.length ? SENT_BACK_KEPT_MS : ENDED_ORDER_KEPT_MS;
    const keptMs = owes === 0 ? settledMs : GIVEN_UP_KEPT_MS;
    this.requests.keep(record, lives ? 0 : Math.max(record.notAfterMs, nowMs + keptMs));
  }

  /** The live hold that falls due first, by (deadline, id). */
  firstHold(): OrderRecord | undefined {
    const due = this.#holds.firstTrue(({ key, atMs }) => {
      const held = this.#heldOrder(key);
      return held !== undefined && heldUntilMs(held.outcome.order) === atMs;
    });
    return due === undefined ? undefined : this.#heldOrder(due.key);
  }

  #heldOrder(key: RowKey): OrderRecord | undefined {
    const record = this.requests.get(key);
    return isOrder(record) && record.outcome.order.states[0] === HELD ? record : undefined;
  }

  // --- rows ---

  /** A row a step. */
  static *adopt(bucket: BucketId, rows: Rows): Generator<number, Run> {
    const run = new Run(bucket);
    const planRow = rows.get(ROW_RUN);
    if (planRow !== undefined) {
      const { plan, closed } = pb.RunRow.decode(planRow);
      if (!plan) throw damage('a run row without a plan');
      run.#usePlan(new RunPlan(plan));
      run.closed = closed ?? false;
    }
    for (const [key, value] of rows) {
      if (key.startsWith('r')) {
        const [caller, requestId] = rowComponents(key);
        const record = run.requests.adopt(key, value, caller ?? '', requestId ?? '');
        if (isOrder(record)) run.#occupy(record, key);
      } else if (key.startsWith('o')) {
        for (const [place, record] of run.requests.adoptOrders(key, value))
          if (isOrder(record)) run.#occupy(record, place);
      } else continue;
      yield value.length;
    }
    run.#checkInventory(rows);
    return run;
  }

  /** Each seat and segment has the one owner that its orders name, and the inventory rows say the same. */
  #checkInventory(rows: Rows): void {
    for (const [name, inventory] of this.classes) {
      const row = rows.get(inventoryRow(name));
      if (row === undefined)
        throw damage(`run ${this.train} ${this.date} has no inventory row of class ${name}`);
      const taken = decodeTaken(row, inventory.published, inventory.segments);
      if (Buffer.compare(bytesOf(taken.words), bytesOf(inventory.taken.words)) !== 0)
        throw damage(`run ${this.train} ${this.date}: the orders of class ${name} are not its inventory`);
    }
  }

  flush(put: PutRow): void {
    if (this.#dirtyPlan) {
      const { publish } = this.plan ?? fail('a run without a plan was changed');
      put(ROW_RUN, pb.RunRow.encode({ plan: publish, closed: this.closed, planVersion: 1 }).finish());
    }
    for (const name of this.#dirtyClasses) {
      const inventory = this.classes.get(name) ?? fail('a class that is not was changed');
      put(inventoryRow(name), encodeTaken(inventory.taken, inventory.published, inventory.segments));
    }
    this.requests.flush(put);
    this.#dirtyPlan = false;
    this.#dirtyClasses.clear();
  }
}

function bytesOf(words: Uint32Array): Uint8Array {
  return new Uint8Array(words.buffer, words.byteOffset, words.byteLength);
}
