/**
 * Sells priced orders on a separate train, and acts as the buyers' bank. It sends the commands of a payment service, including
 * duplicate and late ones and those that follow a cancellation. In the end no payment may be open and no refund pending, and each
 * order must record its payments to the cent.
 */

import type { RailkvClient } from '../../../src/client/api.js';
import type { Order } from '../../../src/client/types/ticket-types.js';
import { Actor } from './actor.js';
import { CLASS, LINES, planOf, SEGMENTS, stationOf } from './timetable.js';
import { pause, untilCertain, untilDone } from './until-done.js';

export const CASHIER = 'cashier';
const FARE = 100;
const TIMEOUT_MS = 5_000;
const OPTIONS = { timeoutMs: TIMEOUT_MS };
interface Sold {
  readonly reference: string;
  /** The amount that the bank has charged, by payment id. */
  readonly received: Map<string, number>;
  /** Whether the buyer completes the payment that is opened for the order. */
  readonly pays: boolean;
  /** The order as the cluster last returned it. */
  order: Order;
}

function owes({ money }: Order): boolean {
  return (
    money?.state === 'open' ||
    money?.state === 'closing' ||
    (money?.debts ?? []).some(({ state }) => state === 'owed')
  );
}

export class Cashier extends Actor {
  readonly #sold: Sold[] = [];

  protected async run(): Promise<void> {
    const client = await this.world.connect(CASHIER);
    const run = { line: LINES[0] ?? '', train: 'P1', date: '2026-12-20' };
    const plan = planOf(run, 3);
    await untilDone(this.world, () => client.tickets.publish(plan, { timeoutMs: TIMEOUT_MS }));
    for (let n = 1; !this.winding; n += 1) {
      await pause(this.world, this.random.between(0, 1_500));
      const sold = await this.#hold(client, run, n);
      if (sold !== undefined) await this.#live(client, sold);
    }
    for (const sold of this.#sold) await this.#settle(client, sold);
    this.done = true;
  }

  /** Places a hold. Returns undefined if the hold is not acknowledged, and the buyer is then never charged. */
  async #hold(
    client: RailkvClient,
    run: { readonly line: string; readonly train: string; readonly date: string },
    n: number,
  ): Promise<Sold | undefined> {
    const { random } = this;
    const passengers = Array.from({ length: random.between(1, 2) }, (_, at) => `payer-${n}-${at}`);
    const end = (stop: number) => ({ station: stationOf(stop), stop });
    try {
      const order = await client.ledger.hold({
        offer: { run, from: end(0), to: end(random.between(1, SEGMENTS)) },
        class: CLASS,
        passengers,
        fares: passengers.map(() => FARE),
        currency: 'CNY',
        holdMs: random.between(500, 6_000),
        timeoutMs: TIMEOUT_MS,
      });
      const { reference } = order;
      const sold = { reference, received: new Map<string, number>(), pays: random.chance(0.7), order };
      this.#sold.push(sold);
      return sold;
    } catch {
      return undefined;
    }
  }

  /** Performs the steps that follow a hold immediately. The others are left to the end, which may be a day later if clocks jump. */
  async #live(client: RailkvClient, sold: Sold): Promise<void> {
    const { random } = this;
    const { reference, pays } = sold;
    const { ledger, tickets } = client;
    const order = await this.#say(sold, () => ledger.openPayment(reference, 'p1', OPTIONS));
    if (order === undefined) return;
    if (random.chance(0.3)) await pause(this.world, random.between(0, 8_000));
    if (random.chance(0.2)) await this.#say(sold, () => tickets.cancel(reference, OPTIONS));
    if (pays && random.chance(0.7)) await this.#pay(client, sold, 'p1');
    if (random.chance(0.2)) await this.#pay(client, sold, 'p2');
    if (random.chance(0.3))
      await this.#say(sold, () => ledger.refund(reference, { owed: FARE / 2 }, OPTIONS));
  }

  async #pay({ ledger }: RailkvClient, sold: Sold, payment: string): Promise<void> {
    const amount = FARE * sold.order.tickets.length;
    const paid = { payment, amount, currency: 'CNY' };
    const times = this.random.chance(0.3) ? 2 : 1;
    const heard = await Promise.all(
      Array.from({ length: times }, () => this.#say(sold, () => ledger.paid(sold.reference, paid, OPTIONS))),
    );
    if (heard.some((order) => order !== undefined)) sold.received.set(payment, amount);
  }

  /** Continues until the order has no open payment and no pending refund. */
  async #settle(client: RailkvClient, sold: Sold): Promise<void> {
    const { reference } = sold;
    const { ledger, tickets } = client;
    const look = () =>
      this.#say(sold, () => tickets.order(reference, { timeoutMs: TIMEOUT_MS, read: 'linearizable' }));
    let order = await look();
    while (order !== undefined && owes(order)) {
      const debt = order.money?.debts.find(({ state }) => state === 'owed');
      if (debt !== undefined) {
        const back = { debt: debt.number, refund: `r${debt.number}` };
        await this.#say(sold, () => ledger.recordRefund(reference, back, OPTIONS));
      } else if (sold.pays) await this.#pay(client, sold, 'p1');
      else await this.#say(sold, () => ledger.unpaid(reference, 'p1', OPTIONS));
      order = await look();
    }
    if (order === undefined) {
      // The order was deleted, which happens a day after it ends.
      if (owes(sold.order))
        this.world.fail('PaidIsKept', `${reference} is gone, and its money was open or owed`);
      return;
    }
    const took = [...sold.received.values()].reduce((sum, amount) => sum + amount, 0);
    const paid = order.money?.paid;
    if (paid !== took)
      this.world.fail('PaidIsKept', `the bank took ${took} for ${reference}, which says ${paid}`);
  }

  /**
   * Retries the call until its outcome is certain.
   * @returns the order, or undefined if the call was rejected
   */
  async #say(sold: Sold, call: () => Promise<Order>): Promise<Order | undefined> {
    const order = await untilCertain(this.world, call);
    sold.order = order ?? sold.order;
    return order;
  }
}
