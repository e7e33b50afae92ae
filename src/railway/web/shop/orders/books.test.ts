/** Compares the amounts on the pages of the shop and the staff site with the bank's ledger, over random changes, refunds and disruptions. */
import { expect, it, onTestFinished } from 'vitest';
import { flatFares } from '../../../../../test/sim/order-services.js';
import { ALICE, rideOn, SimSites, staffPath } from '../../../../../test/web/sim-sites.js';
import { RailkvError } from '../../../../client/index.js';
import { seededRandom } from '../../../../env/seeded-random.js';
import { sum } from '../../../sales/rules/refund-quote.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { Visitor } from '../testing/visitor.js';

const TRAINS = ['G1', 'G3', 'G5', 'G7', 'G9'];
const STEPS = 7;

/** The amount after a label, in fen, or 0 if the page lacks the label. */
const amountOf = (text: string, label: string): number =>
  Number(new RegExp(`${label} −?¥([\\d,.]+\\d)`).exec(text)?.[1]?.replace(/\D/g, '') ?? 0);

it.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])('the pages agree with the bank in history %i', async (seed) => {
  const sites = await SimSites.start();
  onTestFinished(() => sites.stop());
  const { sim } = sites;
  const random = seededRandom(seed);
  const pick = <Each>(all: readonly Each[]): Each => all[Math.floor(random.next() * all.length)]!;
  const shop = new Visitor(sites.shop);
  const clerk = await (await new Visitor(sites.staff).open('/')).press('Sign in', { token: 'clerk' });
  const orders = async (): Promise<readonly BuyerOrder[]> => (await sim.sales.orders(ALICE)).orders;

  async function refund(who: Visitor, path: string, label: string, button: string): Promise<void> {
    const promised = amountOf((await who.open(path)).text, label);
    const before = sites.bankBalance();
    await who.press(button, { reason: 'Goodwill' });
    await sites.settle();
    expect(before - sites.bankBalance(), `${button} at ${path}`).toBe(promised);
  }

  async function change(placed: BuyerOrder, tickets: number[]): Promise<void> {
    sim.services.fares = flatFares(pick([20_001, 41_235, 55_300, 70_010]));
    const ids = tickets.map((at) => placed.tickets[at]!.passengerId);
    const changed = await sites.change(placed, rideOn(pick(TRAINS)), ids).catch((error: unknown) => {
      // The rules refuse a second change, a cancelled train and the ticket's own train.
      if (!(error instanceof RailkvError) || error.retry !== 'never') throw error;
    });
    if (changed?.can.pay && random.next() < 0.8) await sites.pay(changed);
  }

  async function delay({ order }: BuyerOrder): Promise<void> {
    const stops = Array.from({ length: 4 }, () => ({ arrivalS: 9_000, departureS: 9_000 }));
    await sim.railway.tickets.setDelays(order.run, { stops });
  }

  const byBuyer = ({ id }: BuyerOrder, tickets: number[]): Promise<void> =>
    refund(
      shop,
      `/en/orders/${id}/refund?${tickets.map((at) => `ticket=${at}`).join('&')}`,
      'You get back',
      'Refund now',
    );
  const byClerk = (placed: BuyerOrder, tickets: number[]): Promise<void> =>
    refund(clerk, staffPath(placed, ...tickets), 'Fee ¥[\\d,.]+ Refund ¥[\\d,.]+ Refund', 'Refund ¥');
  const inFull = (placed: BuyerOrder, tickets: number[]): Promise<void> =>
    refund(clerk, staffPath(placed, ...tickets), 'the buyer cannot\\. Refund', 'in full');
  const whileLate =
    (step: typeof byBuyer): typeof byBuyer =>
    async (placed, tickets) => {
      await delay(placed);
      await step(placed, tickets);
    };
  const cancel = ({ order }: BuyerOrder): Promise<void> => sites.cancelTrain(order.run.train);
  const steps = [
    change,
    change,
    byBuyer,
    byClerk,
    inFull,
    cancel,
    ...[change, byBuyer, byClerk].map(whileLate),
  ];

  async function checkOrders(): Promise<void> {
    const paid = (await orders()).filter(({ order }) => order.money?.state === 'paid');
    const valid = paid.flatMap(({ tickets }) => tickets.filter(({ state }) => state === 'sold'));
    const kept = sites.bankBalance();
    const fees = kept - sum(valid.map(({ fare }) => fare));
    const fares = sum(paid.flatMap(({ tickets }) => tickets.map(({ fare }) => fare)));
    for (const placed of paid) {
      const { text } = await shop.open(`/en/orders/${placed.id}`);
      const of = (label: string): number => amountOf(text, label);
      expect([of('Total(?: after refunds)?'), of('total includes')], text).toEqual([kept, fees]);
      expect(fares - of('the earlier fares'), text).toBe(kept + of('Refunded(?= −)'));
      if (text.includes('Total after refunds')) expect(of('Paid') - of('Refunded(?= −)'), text).toBe(kept);
      const staff = (await clerk.open(staffPath(placed))).text;
      expect([amountOf(staff, 'Refund paid'), amountOf(staff, 'Fees kept')], staff).toEqual([
        of('Refunded(?= −)'),
        fees,
      ]);
    }
  }

  await sites.buy(5);
  for (let step = 0; step < STEPS; step += 1) {
    const sold = (await orders()).filter(({ order }) => order.state === 'sold');
    if (sold.length === 0) break;
    const placed = pick(sold);
    const valid = placed.tickets.flatMap(({ state }, at) => (state === 'sold' ? at : []));
    const tickets = [...new Set([pick(valid), pick(valid), pick(valid)].slice(step === 0 ? 0 : 1))];
    await (step === 0 ? change : pick(steps))(placed, tickets);
    await checkOrders();
  }
});
