/**
 * Runs one operation of the order service again and again, and interrupts it after each of its writes with each kind of fault. The
 * buyer then does nothing, repeats the request at a second service, or sends new ones to both. Once the fault has ended, the checker
 * finds the holds by reading the runs.
 *
 * - HoldsAreListed: each hold is in its buyer's list, and the buyer can cancel it.
 * - LimitsHold: a buyer has at most one unpaid booking, and the next order is refused exactly if there is one.
 * - FinishedOrUndone and CorrectionKeepsSeats: the checks in operations.ts.
 */
import type { Order, RailkvClient } from '../../../src/client/index.js';
import { RailkvError } from '../../../src/proto/errors.js';
import { changedFrom } from '../../../src/railway/sales/booking/links.js';
import { payerLink } from '../../../src/rules/orders/order-links.js';
import { BookingOffice, refusalOf, ride } from '../../node/booking-office.js';
import { ALICE } from '../order-services.js';
import { SeededRandom } from '../seeded-random.js';
import type { Failure } from '../simulation.js';
import { PropertyViolation } from '../world.js';
import { OPERATIONS, type Operation, type Prepared } from './operations.js';

const FAULTS = ['deadline', 'cancellation', 'lost response', 'lost quorum'] as const;
const WRITES = {
  kv: ['put', 'delete', 'compareAndSet', 'txn'],
  tickets: ['buy', 'cancel', 'refund', 'settle'],
  ledger: ['hold', 'refund', 'openPayment', 'linked', 'transfer', 'review'],
} as const;
/** The group of the buyers' lists, and those of the two lines. */
const GROUPS = [1, 2, 3];
const TIMEOUT_MS = 500;
/** The outbox delivers a failed task again within this time. */
const REDELIVERY_MS = 130_000;

export async function simulateInterruptions(
  seed: number,
): Promise<{ failure: Failure | undefined; writes: number }> {
  const operation = OPERATIONS[seed % OPERATIONS.length]!;
  const random = new SeededRandom(seed);
  for (let write = 1; ; write += 1)
    for (const fault of FAULTS) {
      const trial = new Trial(operation, write, fault, random);
      try {
        await BookingOffice.run((office) => trial.play(office), 'droppedADay: 1');
      } catch (error) {
        if (!(error instanceof PropertyViolation)) throw error;
        return { failure: { property: error.property, message: error.message, dialogue: [] }, writes: write };
      }
      if (!trial.wasInterrupted) return { failure: undefined, writes: write - 1 };
    }
}

class Trial {
  wasInterrupted = false;
  #story: string;
  readonly #caller = new AbortController();
  #outage: Promise<void> | undefined;

  constructor(
    private readonly operation: Operation,
    private readonly write: number,
    private readonly fault: (typeof FAULTS)[number],
    private readonly random: SeededRandom,
  ) {
    this.#story = `${operation.name}, with a ${fault} after write ${write}`;
  }

  async play(office: BookingOffice): Promise<void> {
    const { random } = this;
    const second = await office.beside();
    const prepared = await this.operation.prepare(office);
    await office.pass(500);
    let writes = 0;
    afterEachWrite(office.services.railkv, async () => {
      writes += 1;
      if (writes === this.write) await this.#interrupt(office);
    });
    // The simulated transport returns only when the service has finished, so the buyer does not wait for it.
    const send = (to: BookingOffice, key: string, signal?: AbortSignal): Promise<unknown> =>
      refusalOf(prepared.run(to, { key, timeoutMs: TIMEOUT_MS, ...(signal && { signal }) }));
    const calls = [send(office, 'first', this.#caller.signal)];
    await office.pass(random.between(200, 1_500));
    const reaction = this.wasInterrupted ? random.pick(['nothing', 'a retry', 'new requests']) : 'nothing';
    this.#story += `, followed by ${reaction}`;
    if (reaction === 'a retry') calls.push(send(second, 'first'));
    if (reaction === 'new requests') calls.push(send(second, 'second'), send(office, 'third'));
    writes = Number.NaN;
    await Promise.all([...calls, this.#outage]);
    await office.pass(this.#outage === undefined ? 3_000 : 8_000);
    // The transfer of the old fare may have timed out during the outage.
    if (this.#outage !== undefined && (await ordersInRuns(second)).some(awaitsTransfer))
      await office.pass(REDELIVERY_MS);
    await this.#check(second, prepared);
  }

  async #interrupt(office: BookingOffice): Promise<void> {
    const { fault, random } = this;
    const { network } = office.services.cluster;
    this.wasInterrupted = true;
    if (fault === 'lost quorum') {
      network.mutedGroup = random.pick(GROUPS);
      this.#story += ` in group ${network.mutedGroup}`;
      this.#outage = office.pass(random.between(2_000, 12_000)).then(() => network.heal());
      return;
    }
    if (fault === 'cancellation') this.#caller.abort();
    await office.pass(TIMEOUT_MS);
    if (fault === 'lost response') throw new RailkvError('UNKNOWN', 'the response was lost');
  }

  async #check(office: BookingOffice, prepared: Prepared): Promise<void> {
    const orders = await ordersInRuns(office);
    const fault = await prepared.check?.(orders);
    if (fault !== undefined) this.#fail(this.operation.property ?? 'FinishedOrUndone', fault);
    // The orders of one booking share their id.
    const unpaid = new Set(orders.filter(({ state }) => state === 'held').map(({ orderId }) => orderId));
    const listed = (await office.orders.list()).orders
      .map(({ order }) => order)
      .filter(({ orderId }) => unpaid.has(orderId));
    for (const id of unpaid)
      if (!listed.some(({ orderId }) => orderId === id))
        this.#fail('HoldsAreListed', `the order ${id} is held, but not listed`);
    if (unpaid.size > 1) this.#fail('LimitsHold', `the orders ${[...unpaid].join(' and ')} are unpaid`);
    const { limit = 'none' } = await refusalOf(
      office.orders.place({ ...ride('G5', 0, 1), passengers: ['next'] }),
    );
    if ((limit === 'unpaid') !== unpaid.size > 0 || (limit === 'dropped' && prepared.dropsNothing))
      this.#fail(
        'LimitsHold',
        `${unpaid.size} bookings are unpaid, and the next order meets the limit "${limit}"`,
      );
    if (listed[0] === undefined) return;
    await office.orders.cancel(listed[0].reference);
    if ((await ordersInRuns(office)).some(({ state }) => state === 'held'))
      this.#fail('HoldsAreListed', 'seats stay held after their buyer has cancelled the order');
  }

  #fail(property: string, fact: string): never {
    throw new PropertyViolation(property, `after ${this.#story}, ${fact}`);
  }
}

const awaitsTransfer = (order: Order): boolean =>
  order.state === 'held' && changedFrom(order) !== undefined && payerLink(order) !== undefined;

/** Runs `after` between each write of the client and its result. */
function afterEachWrite(client: RailkvClient, after: () => Promise<void>): void {
  for (const [name, methods] of Object.entries(WRITES)) {
    const api: object = Reflect.get(client, name);
    for (const method of methods) {
      const write: (...call: unknown[]) => Promise<unknown> = Reflect.get(api, method).bind(api);
      Reflect.set(api, method, (...call: unknown[]) => write(...call).finally(after));
    }
  }
}

async function ordersInRuns({ operator }: BookingOffice): Promise<Order[]> {
  const orders = new Map<string, Order>();
  for await (const { changes } of operator.staff.changes({ follow: false }))
    for (const { order } of changes) if (order.buyer === ALICE.id) orders.set(order.reference, order);
  return [...orders.values()];
}
