/** The shop and the staff site of a simulated cluster, with the steps of a buyer that set up a test. Days pass there in milliseconds. */

import type { Hono } from 'hono';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import { readRules } from '../../src/railway/sales/rules/rules.js';
import { balanceOf } from '../../src/railway/services/payments/sandbox/book.js';
import { readLedger } from '../../src/railway/services/payments/sandbox/ledger-lines.js';
import type { BuyerOrder, Ride } from '../../src/railway/web/sales/sales.js';
import { shopApp } from '../../src/railway/web/shop/app.js';
import { publishLater } from '../sim/sample-commands.js';
import { runOf } from '../sim/split-world.js';
import { FARE, headerIdentity, JOURNEY, type SimGateway, simGateway, staffSiteOf } from './sim-gateway.js';

export const ALICE = { name: 'alice' };
const STATIONS = ['VNP', 'JNK', 'NKH', 'AOH'];
const RULES = 'reducedFares: { child: 50% }\nchangeFee: 10%\nfreeRefund: { aDay: 0 }\nunpaidOrders: 9';

export const rideOn = (train: string, from = 0, to = 3): Ride => ({
  offer: offerIdOf({
    run: { ...runOf('G1'), train },
    from: { stop: from, station: STATIONS[from]! },
    to: { stop: to, station: STATIONS[to]! },
  }),
  class: 'second',
});

/** The document numbers E11111111, E22222222 and so on. */
const partyOf = (count: number): { document: string }[] =>
  Array.from({ length: count }, (_, at) => ({ document: `E${String(at + 1).repeat(8)}` }));

export class SimSites {
  readonly shop: Pick<Hono, 'request' | 'fetch'>;
  readonly staff: Pick<Hono, 'request' | 'fetch'>;

  private constructor(readonly sim: SimGateway) {
    this.shop = shopApp(sim.gateway, sim.sales, headerIdentity);
    this.staff = staffSiteOf(sim);
  }

  /** G5, G7 and G9 follow G1 and G3 at intervals of two hours. A change costs 10%, and so does a refund. */
  static async start(): Promise<SimSites> {
    const sim = await simGateway();
    sim.services.rules = readRules(RULES, 'rules.yaml');
    for (const [train, hours] of Object.entries({ G5: 2, G7: 4, G9: 6 })) {
      const command = publishLater(sim.cluster.time.nowMs, runOf(train), hours * 3_600, 1);
      await sim.cluster.execute(2, command);
    }
    sim.services.payments.start();
    await sim.sleep(1_000);
    return new SimSites(sim);
  }

  /** Reserves one train, or a return trip on two. */
  reserve(passengers = 1, out = rideOn('G1'), back?: Ride): Promise<BuyerOrder> {
    const { sales, gateway } = this.sim;
    const price = passengers * FARE * (back ? 2 : 1);
    const order = { key: gateway.newKey(), passengers: partyOf(passengers), price };
    return back
      ? sales.placeItinerary(ALICE, { ...order, legs: [out], returnLegs: [back] })
      : sales.place(ALICE, { ...order, ...out });
  }

  async pay({ id }: BuyerOrder, card?: string): Promise<BuyerOrder> {
    await this.sim.payAtBank((await this.sim.sales.pay(ALICE, id)).payment, card);
    await this.settle();
    await this.sim.sales.order(ALICE, id);
    await this.settle();
    return await this.sim.sales.order(ALICE, id);
  }

  async buy(...order: Parameters<SimSites['reserve']>): Promise<BuyerOrder> {
    return await this.pay(await this.reserve(...order));
  }

  /** Returns the new order, which is unpaid if the old fares do not cover it. */
  async change({ id }: BuyerOrder, ride: Ride, passengers?: readonly string[]): Promise<BuyerOrder> {
    const { sales, gateway } = this.sim;
    const quote = await sales.quoteChange(ALICE, id, { ...ride, passengers });
    const changed = await sales.change(ALICE, id, quote, { ...ride, passengers, key: gateway.newKey() });
    await this.settle();
    return changed;
  }

  async refund({ id }: BuyerOrder, passengers?: readonly string[]): Promise<void> {
    const { sales } = this.sim;
    await sales.refund(ALICE, id, (await sales.quoteRefund(ALICE, id, passengers)).back, passengers);
    await this.settle();
  }

  /** Sells out G5, G7 or G9, and returns a function that frees its seats. */
  async fill(train: string): Promise<() => Promise<void>> {
    const { tickets } = this.sim.railway;
    const passengers = [...'vwxyz'];
    const { reference } = await tickets.hold({
      ...JOURNEY,
      train,
      class: 'second',
      passengers,
      holdMs: 3_600_000,
      noPrice: true,
    });
    await this.settle();
    return async () => {
      await tickets.cancel(reference);
      await this.settle();
    };
  }

  /** Joins the waitlist of some trains with one passenger, and prepays. The first train takes the payment. */
  async wait(...trains: string[]): Promise<BuyerOrder> {
    const { sales, gateway } = this.sim;
    const request = { key: gateway.newKey(), passengers: partyOf(1), price: FARE };
    return await this.pay(
      await sales.placeWaiting(ALICE, { ...request, choices: trains.map((train) => rideOn(train)) }),
    );
  }

  async cancelTrain(train: string): Promise<void> {
    await this.sim.railway.tickets.cancelRun({ run: { ...runOf('G1'), train }, reason: 'Storm' });
    await this.settle();
  }

  /** Lets the payment service finish its tasks. */
  settle(): Promise<void> {
    return this.sim.sleep(4_000);
  }

  /** The amount that the bank has received and not returned. */
  bankBalance(): number {
    const { book } = readLedger(Buffer.from(this.sim.services.bank.ledger));
    return [...book.accounts.values()].reduce((total, account) => total + balanceOf(account), 0);
  }

  async stop(): Promise<void> {
    await this.sim.drive(this.sim.services.payments.stop());
    this.sim.cluster.shutDown();
  }
}

/** The path of an order's page on the staff site, or of the refund of some of its tickets. */
export function staffPath({ order }: BuyerOrder, ...refunded: number[]): string {
  const query = new URLSearchParams({ reference: order.reference, buyer: ALICE.name });
  for (const ticket of refunded) query.append('ticket', String(ticket));
  return `/en/orders/${refunded.length > 0 ? 'refund' : 'order'}?${query}`;
}
