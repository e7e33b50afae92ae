/** Tests that the pages of an order and the list show its whole booking: the linked orders, the passengers and the money. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { flatFares } from '../../../../../test/sim/order-services.js';
import { publishLater } from '../../../../../test/sim/sample-commands.js';
import { runOf } from '../../../../../test/sim/split-world.js';
import { FARE } from '../../../../../test/web/sim-gateway.js';
import { ALICE, rideOn, SimSites } from '../../../../../test/web/sim-sites.js';
import { orderIdOf } from '../../../sales/ids.js';
import { readRules } from '../../../sales/rules/rules.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { Visitor } from '../testing/visitor.js';

let sites: SimSites;
let shop: Visitor;
beforeEach(async () => {
  sites = await SimSites.start();
  shop = new Visitor(sites.shop);
});
afterEach(() => sites.stop());

const open = async ({ id }: Pick<BuyerOrder, 'id'>, rest = ''): Promise<string> =>
  (await shop.open(`/en/orders/${id}${rest}`)).text;
const list = async (): Promise<string> => (await shop.open('/en/orders')).text;
const buyReturnForTwo = (): Promise<BuyerOrder> => sites.buy(2, rideOn('G1', 0, 1), rideOn('G7', 1, 3));

/** The amounts of the rows in the order's details up to one, in fen. */
function rowsUpTo(label: string): number[] {
  const rows = new RegExp(`Order details(.*? ${label} ¥[\\d,.]+)`).exec(shop.text)?.[1] ?? '';
  return [...rows.matchAll(/(−?)¥([\d,.]+\d)/g)].map(
    ([, sign, amount = '']) => (sign ? -1 : 1) * Number(amount.replace(/\D/g, '')),
  );
}

function expectRowsToAddUp(label: string, total: number): void {
  const rows = rowsUpTo(label);
  expect([rows.pop(), rows.reduce((a, b) => a + b)], shop.text).toEqual([total, total]);
}

describe('a return trip for two, of whom one has changed to a train that is then cancelled', () => {
  let changed: BuyerOrder;
  beforeEach(async () => {
    const out = await buyReturnForTwo();
    changed = await sites.pay(await sites.change(out, rideOn('G3', 0, 1), [out.tickets[1]!.passengerId]));
    await sites.cancelTrain('G3');
  });

  it("names only that passenger on the cancelled order's page", async () => {
    expect((await open(changed)).match(/Journey of .*? Outward/g)).toEqual(['Journey of •••• 2222 Outward']);
  });

  it('changes only that return ticket without a fee', async () => {
    await open(changed);
    await shop.follow('Change without a fee');
    expect(shop.form('Find trains')[0].match(/ticket=\d/g)).toEqual(['ticket=1']);
    await (await shop.press('Find trains')).follow('G5 Second class');
    expect(shop.text).toMatch(/Passengers •••• 2222 Current tickets.*Fee ¥0.00.*There is no fee/);
  });

  it('does not charge that passenger for changing together with the other', async () => {
    await open(changed);
    await (await shop.follow('Change without a fee')).press('Find trains', { ticket: ['0', '1'] });
    expect((await shop.follow('G5 Second class')).text).toContain(
      '•••• 2222 can change without a fee, but the others cannot',
    );
    expect(shop.text).not.toContain('Cost of the change');
    expect((await shop.follow('Begin with')).text).toMatch(/Passengers •••• 2222 Current tickets.*Fee ¥0.00/);
  });

  it('offers only that return ticket for a free refund', async () => {
    await open(changed);
    expect((await shop.follow('Refund without a fee')).text).toMatch(
      /Confirm your refund •••• 2222 G7.*You get back ¥553.00/,
    );
  });

  it("is one row of the list, with each passenger's trains", async () => {
    expect(await list()).toMatch(
      /connection is broken.*G1.*G7.*•••• 1111.*G3.*G7.*•••• 2222.*The whole booking: ¥2,765.00 paid/,
    );
  });
});

describe('a request on the waitlist of two trains', () => {
  let request: BuyerOrder;
  let free: Record<'G5' | 'G7', () => Promise<void>>;
  beforeEach(async () => {
    free = { G5: await sites.fill('G5'), G7: await sites.fill('G7') };
    request = await sites.wait('G5', 'G7');
  });

  it('is listed with its open choice and place after the train that took the payment is cancelled', async () => {
    await sites.cancelTrain('G5');
    expect(await list()).toMatch(/Upcoming trips.*No longer available.*G5.*Place 1 on the waitlist.*G7/);
    await free.G7();
    expect(await list()).toMatch(/Upcoming trips.*Confirmed.*G7.*¥553.00/);
    expect(await open(request)).toContain('You have seats on another train');
  });

  it('says that the train on which it got seats is cancelled and refunded', async () => {
    await free.G7();
    await sites.cancelTrain('G7');
    expect(await open(request)).toMatch(
      /is cancelled.*has cancelled the journey on G7.*¥553.00 was returned/,
    );
    expect(shop.text).not.toMatch(/You have seats|Show the new tickets/);
    expectRowsToAddUp('Paid', FARE);
  });

  it.each(['G5', 'G7'] as const)('says that it got seats on %s just before its buyer left', async (train) => {
    await open(request);
    await shop.follow('Leave the waitlist');
    await free[train]();
    expect((await shop.press('Leave the waitlist')).text).toContain(
      'You got seats before you left the waitlist, so nothing was cancelled',
    );
  });

  it.each(['G5', 'G7'])('is named when its passenger joins the waitlist of %s again', async (train) => {
    await shop.open(`/en/book/${rideOn(train).offer}?class=second&waitlist=1`);
    expect((await shop.press('Join the waitlist', { document: 'E11111111' })).text).toContain(
      '•••• 1111 is already on the waitlist of this train',
    );
    expect((await shop.follow('View the order')).text).toContain('You are on the waitlist');
  });
});

describe('the fees of a change just after the payment', () => {
  it('have a row each with its rate and reason, as the terms have stated', async () => {
    const { sim } = sites;
    sim.services.rules = readRules('changeFee: 10%', 'rules.yaml');
    const reserved = await sites.reserve();
    expect(await open(reserved)).toMatch(
      /A refund has no fee within 30 min.*A change to another train or class costs 10%.*applies to the difference, even just after paying/,
    );
    const { id } = await sites.pay(reserved);
    sim.services.fares = flatFares(30_000);
    const { text } = await shop.open(`/en/book/${rideOn('G5').offer}?class=second&order=${id}`);
    expect(text).toContain(
      'Change fee (10% of the current tickets) ¥55.30 Refund fee (10% of the difference that is returned) ¥19.77',
    );
    expect(text).toContain('you can instead refund these tickets without a fee');
  });
});

describe('the rows of an order', () => {
  it.each([
    ['cheaper', 30_000, 4 * FARE],
    ['dearer', 70_000, 4 * FARE + 70_000],
  ])(
    'add up to what was paid after one ticket of a return trip was changed to a %s one',
    async (_, fare, paid) => {
      const out = await buyReturnForTwo();
      sites.sim.services.fares = flatFares(fare);
      const changed = await sites.change(out, rideOn('G3', 0, 1), [out.tickets[0]!.passengerId]);
      if (changed.can.pay) await sites.pay(changed);
      for (const order of [out, changed, { id: orderIdOf(out.booking!.orders[1]!.reference) }]) {
        await open(order);
        expectRowsToAddUp('Paid', paid);
      }
      expect(await list()).toContain(`¥${(paid / 100).toLocaleString('en')}.00 paid, refund of`);
    },
  );

  it('give the list the price of a return trip', async () => {
    await buyReturnForTwo();
    expect(await list()).toContain('2 passengers · ¥2,212.00');
  });

  it('name a second payment as the reason for its refund', async () => {
    const order = await sites.pay(await sites.reserve(), 'twice');
    await sites.sim.cluster.run(15 * 60_000);
    expect(await open(order)).toContain('You paid twice for this order. Second payment: ¥553.00');
    expectRowsToAddUp('Paid', 2 * FARE);
  });
});

it('asks for a train if a refund has only a passenger', async () => {
  await open(await buyReturnForTwo(), '/refund');
  const { status, text } = await shop.press('Show the refund', { ticket: '0', train: [] });
  expect([status, text]).toEqual([400, expect.stringContaining('Choose at least one train')]);
});

describe("a sold order's page", () => {
  it('leads to its unpaid change', async () => {
    const order = await sites.buy();
    await sites.change(order, rideOn('G5'));
    expect(await open(order)).toMatch(/Your change to G5.* is not paid yet/);
    expect((await shop.follow('Pay or cancel the change')).text).toContain('Pay ¥553.00');
  });

  it('offers no refund after the departure', async () => {
    const { sim } = sites;
    const sold = await sites.buy();
    expect(await open(sold)).toContain('Refund tickets');
    vi.spyOn(sim.gateway.clock, 'wallMs').mockReturnValue(sold.order.departureMs + 60_000);
    expect(await open(sold)).not.toMatch(/Refund tickets|Change tickets/);
  });

  it('has the length of each delay in its history', async () => {
    const sold = await sites.buy();
    for (const delayS of [5_400, 1_200]) {
      const stops = Array.from({ length: 4 }, () => ({ arrivalS: delayS, departureS: delayS }));
      await sites.sim.railway.tickets.setDelays(sold.order.run, { stops });
      await sites.settle();
    }
    expect(await open(sold)).toMatch(/Train delayed · 1 h 30 min late.*Delay reduced · 20 min late/);
  });

  it('says that the times are local if its stations are in two time zones, and so do its file and the CLI', async () => {
    const { sim } = sites;
    const LOCAL = 'each time is local';
    expect(await open(await sites.buy())).not.toContain(LOCAL);
    const command = publishLater(sim.cluster.time.nowMs, { ...runOf('G1'), train: 'G11' }, 0);
    command.publish!.stops!.at(-1)!.timezone = 'Asia/Tokyo';
    await sim.cluster.execute(2, command);
    await sites.settle();
    const sold = await sites.buy(1, rideOn('G11'));
    expect(await open(sold)).toContain(LOCAL);
    expect(await (await sites.shop.request(shop.link('Download'))).text()).toContain(LOCAL);
    expect((await sim.cli(['order', sold.order.reference, '--buyer', ALICE.name])).out).toContain(
      '(local times)',
    );
  });
});
