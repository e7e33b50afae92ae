/** Tests that a buyer can notice and correct a mistake in an order, and that each page names its cause. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { JOURNEY } from '../../../../../test/web/sim-gateway.js';
import { ALICE, rideOn, SimSites } from '../../../../../test/web/sim-sites.js';
import { documentEnding } from '../../../../client/index.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { Visitor } from '../testing/visitor.js';

const RESERVE = 'Reserve and continue';
const SAVE = 'Save and continue';
const CORRECT = 'Change passengers or seats';
const PAID = 'This order is already paid, and was not changed';
const formOn = (train: string): string => `/en/book/${rideOn(train).offer}?class=second`;
const CONNECTION = `/en/book/${rideOn('G1', 0, 1).offer}?onward=${rideOn('G5', 1, 3).offer}`;
const THREE = { document: ['E11111111', 'E22222222', 'E33333333'] };

let sites: SimSites;
let shop: Visitor;
beforeEach(async () => {
  sites = await SimSites.start();
  shop = new Visitor(sites.shop);
});
afterEach(() => sites.stop());

const orders = async (): Promise<readonly BuyerOrder[]> => (await sites.sim.sales.orders(ALICE)).orders;
const newest = async (): Promise<BuyerOrder> => (await orders())[0]!;
const saved = async (): Promise<string[]> =>
  (await sites.sim.sales.savedPassengers(ALICE)).map(({ id, label }) => `${label} ${documentEnding(id)}`);
const queryOf = (link: string): Record<string, string> =>
  Object.fromEntries(new URL(link, 'http://shop').searchParams);

async function cancel(): Promise<void> {
  await (await shop.follow('Cancel the order')).press('Yes, cancel');
}

describe('a saved passenger with a mistyped number', () => {
  const MISTYPED = { document: 'E11111119', label: 'Mum' };

  it('is replaced by the correction, after a question', async () => {
    await (await (await shop.open(formOn('G1'))).press(RESERVE, MISTYPED)).follow(CORRECT);
    expect((await shop.press(SAVE, { document: 'E11111111' })).text).toMatch(
      /would replace your saved passenger .?Mum.? •••• 1119/,
    );
    expect((await shop.press(SAVE)).text).toContain('Your seats are reserved');
    await sites.pay(await newest());
    expect(await saved()).toEqual(['Mum 1111']);
    expect((await shop.open(formOn('G3'))).text.match(/Add .?Mum/g)).toHaveLength(1);
  });

  it('is replaced too in a journey with a change, which says how to correct it', async () => {
    expect((await (await shop.open(CONNECTION)).press(RESERVE, MISTYPED)).text).toContain(
      'To correct a passenger, cancel this order',
    );
    await cancel();
    await (await shop.follow('Order again')).press(RESERVE, { document: 'E11111111' });
    expect((await shop.press(RESERVE)).text).toContain('Your seats are reserved');
    expect(await saved()).toEqual(['Mum 1111']);
  });
});

describe('the correction of an order', () => {
  beforeEach(async () => {
    await (await shop.open(formOn('G1'))).press(RESERVE, { document: 'E11111119' });
  });

  it('says that the order is paid if the payment has arrived first', async () => {
    await shop.follow(CORRECT);
    const { id } = await sites.pay(await newest());
    const { text, status } = await shop.press(SAVE, { document: 'E11111111' });
    expect([status, text]).toEqual([409, expect.stringContaining(PAID)]);
    expect(text).not.toMatch(/Reserve|travels free/);
    expect(shop.link('View the order')).toBe(`/en/orders/${id}`);
    expect((await shop.open(formOn('G1'))).text).toMatch(/already paid.*begins a new purchase/);
  });

  it('buys nothing from a corrected form that is opened or submitted after the payment', async () => {
    const { url } = await shop.follow(CORRECT);
    const [action, fields] = shop.form(SAVE, { document: 'E33333333', key: 'another-key' });
    await shop.press(SAVE, { document: 'E11111111' });
    const { id } = await sites.pay(await newest());
    expect((await shop.open(url)).text).toContain(PAID);
    expect(shop.link('View the order')).toBe(`/en/orders/${id}`);
    expect((await shop.open(action, fields)).text).toContain(PAID);
    expect(await orders()).toHaveLength(2);
  });

  it("says on the new order's page that a payment for the first one is returned", async () => {
    const { sim } = sites;
    const first = await newest();
    await sim.payAtBank((await sim.sales.pay(ALICE, first.id)).payment, 'slow');
    const { url, text } = await (await shop.follow(CORRECT)).press(SAVE, { document: 'E11111111' });
    expect(text).toMatch(
      /That payment does not pay for this order. If it arrives, it is returned in full.*Pay ¥553/,
    );
    await sim.services.bank.bank.forward(10 * 60_000);
    await sim.drive(sim.services.payments.payments.look(first.order.reference, ALICE.name));
    await sites.pay(await newest());
    expect((await shop.open(url)).text).toMatch(
      /before your correction: ¥553.00 was returned.*bought no ticket ¥553.00 Paid ¥1,106.00/,
    );
    expect((await shop.open('/en/orders')).text.match(/View the order/g)).toHaveLength(1);
  });
});

describe('the search after an order has ended', () => {
  const WHOLE = { ...JOURNEY, passengers: '3' };
  beforeEach(async () => {
    await shop.open(`${CONNECTION}&passengers=3`);
    expect(queryOf(shop.link('Choose another train'))).toEqual(WHOLE);
    await shop.press(RESERVE, THREE);
  });

  it('is for the whole journey and party after a cancellation', async () => {
    await cancel();
    expect(queryOf(shop.link('Find trains'))).toEqual(WHOLE);
  });

  it('is so after the time to pay', async () => {
    await sites.sim.cluster.run(35 * 60_000);
    expect(queryOf((await shop.open(shop.url)).link('Find trains'))).toEqual(WHOLE);
  });

  it('is so on the page of each leg if the railway has cancelled the second train', async () => {
    await sites.cancelTrain('G5');
    for (const { id } of await orders()) {
      await shop.open(`/en/orders/${id}`);
      expect(queryOf(shop.link('Find trains'))).toEqual(WHOLE);
      expect(queryOf(shop.link('Find another train from VNP to AOH'))).toMatchObject(WHOLE);
    }
  });
});

it('shows the number to check on a row of its own', async () => {
  const { markup } = await (await shop.open(formOn('G1'))).press(RESERVE, { document: '110101199003071234' });
  expect(markup).toContain('these 18 characters:</dt><dd class="reference nowrap">110101199003071234</dd>');
});

it('marks the row whose number is that of a saved passenger in another row', async () => {
  await sites.sim.sales.updateSavedPassengers(ALICE, { save: [{ document: 'E11111111', label: 'Ann' }] });
  await (await (await shop.open(formOn('G1'))).press('Ann')).press('Add a passenger');
  const { markup, text, status } = await shop.press(RESERVE, { document: ['', 'e1111 1111'] });
  expect(markup).toMatch(/id="document-1-error">Another passenger of this order has the same number/);
  expect([status, text]).toEqual([400, expect.not.stringContaining('were not accepted')]);
});

it('links to no outward day after the return', async () => {
  const { markup } = await shop.open(
    `/en/trains?${new URLSearchParams({ ...JOURNEY, return: '2026-12-03' })}`,
  );
  expect(shop.link('3 Dec')).toContain('date=2026-12-03');
  expect(markup).not.toMatch(/date=2026-12-0[45]/);
});
