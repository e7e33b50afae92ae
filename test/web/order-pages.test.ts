/** Tests in Chromium that the pages state an order's money and tickets as the store has them, and that every failure leads on. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { RailkvError } from '../../src/client/index.js';
import { orderIdOf } from '../../src/railway/sales/ids.js';
import { assetsApp } from '../../src/railway/web/http/assets.js';
import { readAssets } from '../../src/railway/web/main/asset-files.js';
import type { BuyerOrder } from '../../src/railway/web/sales/sales.js';
import { DAY_MS } from '../../src/rules/dates.js';
import { flatFares } from '../sim/order-services.js';
import { lacksBrowser, launchBrowser, type Visit, visit } from './browser.js';
import { FARE, JOURNEY, publishSample, type SimGateway } from './sim-gateway.js';
import { ALICE, rideOn, SimSites, staffPath } from './sim-sites.js';

const RESERVE = 'Reserve and continue';
const FORM = `/en/book/${rideOn('G1').offer}?class=second`;

let browser: Browser;
let sites: SimSites;
let sim: SimGateway;
let tab: Visit;
let page: Page;

const assets = assetsApp(readAssets());
const servers = (['shop', 'staff'] as const).map((site) => {
  const respond = (request: Request) =>
    (request.url.includes('/assets/') ? assets : sites[site]).fetch(request);
  const handle = getRequestListener(respond, { overrideGlobalObjects: false });
  return createServer((request, response) => void handle(request, response));
});
const originOf = (at: number): string => `http://127.0.0.1:${(servers[at]!.address() as AddressInfo).port}`;

/** The visible text of the current page, without the marks that isolate names. */
const text = async (): Promise<string> =>
  (await page.locator('main').innerText()).replace(/[\u2066-\u2069]/g, '').replace(/\s+/g, ' ');

async function open(path: string, origin = originOf(0)): Promise<string> {
  await page.goto(origin + path);
  return await text();
}

const openOrder = ({ id }: Pick<BuyerOrder, 'id'>, rest = ''): Promise<string> =>
  open(`/en/orders/${id}${rest}`);

/** Clicks a button or a link, and returns the text of the next page. */
async function press(name: string, role: 'button' | 'link' = 'button', within = 'main'): Promise<string> {
  const control = page.locator(within).getByRole(role, { name }).first();
  await Promise.all([page.waitForEvent('load'), control.click()]);
  return await text();
}

async function openAsClerk(path: string): Promise<string> {
  await open(path, originOf(1));
  await page.locator('[name=token]').fill('clerk');
  return await press('Sign in');
}

/** Fills in the first passenger, and submits the form. */
async function submit(document: string, label?: string, button = RESERVE): Promise<string> {
  await page.locator('#document-0').fill(document);
  if (label !== undefined) {
    if (await page.locator('#label-0').isHidden()) await page.getByText('save for next time').click();
    await page.locator('#label-0').fill(label);
  }
  return await press(button);
}

const idsOf = ({ tickets }: BuyerOrder): string[] => tickets.map(({ passengerId }) => passengerId);
const savedLabels = async (): Promise<string[]> =>
  (await sim.sales.savedPassengers(ALICE)).map(({ label }) => label);

describe.skipIf(lacksBrowser)('in Chromium', () => {
  beforeAll(async () => {
    await Promise.all(servers.map((server) => once(server.listen(0, '127.0.0.1'), 'listening')));
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await browser.close();
    for (const server of servers) server.close();
  });
  beforeEach(async () => {
    sites = await SimSites.start();
    ({ sim } = sites);
    tab = await visit(browser, { width: 390 });
    ({ page } = tab);
  });
  afterEach(async () => {
    await tab.close();
    await sites.stop();
  });

  describe('the money of an order', () => {
    const changed = async (): Promise<BuyerOrder> =>
      await sites.pay(await sites.change(await sites.buy(), rideOn('G5')));

    it("includes the fee for an earlier change on a clerk's button, and on the order afterwards", async () => {
      const order = await changed();
      const before = sites.bankBalance();
      expect(await openAsClerk(staffPath(order, 0))).toContain('Refund ¥608.30 in full');
      await page.locator('[name=reason]').fill('Broken seat');
      await press('in full');
      await sites.settle();
      expect(before - sites.bankBalance()).toBe(60_830);
      expect(await open(staffPath(order), originOf(1))).toMatch(/Paid ¥1,106.00 Refund paid ¥1,106.00/);
      expect(await openOrder(order)).toContain('Refunded −¥1,106.00 Total after refunds ¥0.00');
    });

    it('includes that fee when the new train is cancelled', async () => {
      const order = await changed();
      await sites.cancelTrain('G5');
      expect(await openOrder(order)).toMatch(/Change fee: ¥55.30 was returned.*Refunded −¥1,106.00/);
      expect(await tab.faults()).toEqual([]);
    });

    it('announces that a refund ends an unpaid change, whose open bank page then buys nothing', async () => {
      const old = await sites.buy();
      const change = await sites.change(old, rideOn('G5'));
      const { payment } = await sim.sales.pay(ALICE, change.id);
      expect(await openOrder(old, '/refund')).toContain('This refund also cancels your unpaid change to G5');
      await press('Refund now');
      await sim.payAtBank(payment);
      await sites.settle();
      const shown = await openOrder(change);
      expect(shown).toMatch(/This order is cancelled.*This change was not completed/);
      expect(shown).not.toMatch(/stay valid|Pay ¥/);
      expect(sites.bankBalance()).toBe(FARE / 10);
    });

    it('offers no payment for a change whose old ticket has ended in another way', async () => {
      const old = await sites.buy();
      const change = await sites.change(old, rideOn('G5'));
      await sim.drive(
        sim.services.railkv.ledger.refund(old.order.reference, { owed: FARE }, { buyer: ALICE.name }),
      );
      const shown = await openOrder(change);
      expect(shown).toMatch(/This change can no longer be made.*Cancel the order/);
      expect(shown).not.toMatch(/stay valid|Pay ¥/);
    });

    it('marks a refund that the bank could not pay, and does not count it as refunded', async () => {
      const order = await sites.pay(await sites.reserve(2), 'unreturnable');
      await sites.refund(order, idsOf(order).slice(1));
      await sim.services.bank.bank.forward(4 * DAY_MS);
      await sites.settle();
      await sim.drive(sim.services.payments.payments.look(order.order.reference, ALICE.name));
      expect(await open('/en/orders')).toMatch(/Refund failed: contact the railway.*¥497.70 not returned/);
      const shown = await openOrder(order);
      expect(shown).toContain('Paid ¥1,106.00 Refund failed, still owed to you −¥497.70');
      expect(shown).not.toContain('Refunded −');
    });

    it('shows the fee that a refund has kept', async () => {
      const order = await sites.buy(2);
      await openAsClerk(staffPath(order, 0));
      expect(await press('Refund ¥497.70')).toContain('Fees kept ¥55.30');
      expect(await openOrder(order)).toContain('This total includes ¥55.30 in fees');
    });

    it('says after a change to a cheaper train what is returned', async () => {
      const { id } = await sites.buy();
      sim.services.fares = flatFares(30_000);
      expect(await open(`/en/book/${rideOn('G5').offer}?class=second&order=${id}`)).toContain(
        'You get back ¥177.93',
      );
      expect(await press('Change now')).toMatch(/¥177.93 (is on its way back|was returned)/);
    });
  });

  describe('the state of a ticket', () => {
    it('is marked on another train, although the order of the page has that state too', async () => {
      const out = await sites.buy(2, rideOn('G1', 0, 1), rideOn('G7', 1, 3));
      const back = await sim.sales.order(ALICE, orderIdOf(out.booking!.orders[1]!.reference));
      for (const leg of [out, back]) await sites.refund(leg, idsOf(out).slice(1));
      await sites.cancelTrain('G1');
      expect(await openOrder(out)).toMatch(
        /G7 · JNK to AOH Second class · •••• 1111 Confirmed · •••• 2222 Refunded/,
      );
      expect(await open('/en/orders')).not.toContain('2 passengers');
    });

    it('stays refunded in the list when the train is cancelled later', async () => {
      const order = await sites.buy(3);
      await sites.refund(order, idsOf(order).slice(1));
      await sites.cancelTrain('G1');
      expect(await open('/en/orders')).toContain('1 passenger · 2 refunded');
    });

    it('is never withheld silently because a read is slow', async () => {
      const order = await sites.buy();
      const slow = new RailkvError('DEADLINE_EXCEEDED', 'no response');
      vi.spyOn(sim.sales, 'savedPassengers').mockRejectedValueOnce(slow);
      expect(await openOrder(order)).toContain('We could not load the names of your saved passengers');
      expect(await tab.faults()).toEqual([]);
      await sites.cancelTrain('G1');
      vi.spyOn(sim.sales, 'orders')
        .mockRejectedValueOnce(slow)
        .mockResolvedValueOnce({ orders: [], unanswered: [order.id] });
      for (const _ of ['the list', 'one order'])
        expect(await open('/en/')).toContain('We could not check whether your trains are cancelled or late');
      expect(await open('/en/')).toMatch(/^Train cancelled/);
    });
  });

  describe('the checkout', () => {
    const formOn = (train: string): string => `/en/book/${rideOn(train).offer}?class=second`;

    it('keeps two saved passengers of one name, and tells them apart', async () => {
      await open(FORM);
      await submit('E11111111', 'Ann');
      await open(formOn('G3'));
      await submit('E22222222', 'Ann');
      expect(await savedLabels()).toEqual(['Ann', 'Ann']);
      expect(await open(formOn('G5'))).toMatch(/Ann •••• 1111 .*Ann •••• 2222/);
    });

    it.each([
      ['another name for its document', 'E11111111', 'Anne'],
      ['a namesake whose number ends alike', 'E99991111', 'Ann'],
    ])('asks before it replaces a saved passenger with %s', async (_, document, label) => {
      const saved = await sim.sales.updateSavedPassengers(ALICE, {
        save: [{ document: 'E11111111', label: 'Ann' }],
      });
      await open(FORM);
      expect(await submit(document, label)).toContain(
        'This would replace your saved passenger Ann •••• 1111',
      );
      expect(await sim.sales.savedPassengers(ALICE)).toEqual(saved);
      expect(await press(RESERVE)).toContain('Your seats are reserved');
      expect(await savedLabels()).toEqual([label]);
      expect(await sim.sales.savedPassengers(ALICE)).not.toEqual(saved);
    });

    it('still corrects a reservation after the form was cleared', async () => {
      await open(FORM);
      await submit('E11111111');
      await press('Change passengers or seats', 'link');
      expect(await press('Clear the form')).toContain('You are changing your reservation');
      expect(await submit('E11111111', undefined, 'Save and continue')).toContain('Your seats are reserved');
    });

    it("leads to the buyer's own order if that has the passenger's seat", async () => {
      const { id } = await sites.reserve(1, rideOn('G1', 0, 2));
      await open(FORM);
      expect(await submit('E11111111')).toContain('in your unpaid order');
      await press('View the order', 'link');
      expect(page.url()).toContain(id);
    });

    it('has a row for each passenger of the search, also on a train with a reservation', async () => {
      await open(FORM);
      await submit('E11111111');
      await open(`/en/trains?${new URLSearchParams({ ...JOURNEY, passengers: '3' })}`);
      await press('G1 Second class', 'link');
      expect(await page.locator('.traveller').count()).toBe(3);
    });

    it('has a row for each passenger of a cancelled train', async () => {
      const order = await sites.buy(2);
      await sites.cancelTrain('G1');
      await openOrder(order);
      await press('Second class', 'link', '.order >> nth=0');
      expect(await page.locator('.traveller').count()).toBe(2);
    });

    it('shows the whole document number before the payment, and only then', async () => {
      await open(FORM);
      expect(await submit('11010119900307123')).toContain('these 17 characters: 11010119900307123');
      expect(await tab.faults()).toEqual([]);
      expect(await page.evaluate("document.querySelector('dd.reference').offsetHeight < 30")).toBe(true);
      const [order] = (await sim.sales.orders(ALICE)).orders;
      await press('Change passengers or seats', 'link');
      await page.locator('#document-0').fill('99010119900307123');
      await press('Add a passenger');
      expect(await openOrder(order!)).not.toContain('19900307');
      expect(await openOrder(await sites.pay(order!))).not.toContain('19900307');
    });
  });

  describe('a payment that buys nothing', () => {
    it('is told apart from one in progress, also after the time to pay', async () => {
      const declined = await sites.pay(await sites.reserve(), 'declined');
      expect(await openOrder(declined, '?from=bank')).toMatch(/Nothing was charged.*Pay ¥553.00/);
      const slow = await sites.reserve(1, rideOn('G3'));
      await sim.payAtBank((await sim.sales.pay(ALICE, slow.id)).payment, 'slow');
      expect(await openOrder(slow, '?from=bank')).not.toContain('Nothing was charged');
      await page.goto('about:blank');
      await sim.cluster.run(35 * 60_000);
      expect(await openOrder(declined)).toMatch(/The time to pay has run out.*Nothing was charged/);
    });

    it.each([
      ['short', '¥552.99'],
      ['foreign', 'XTS'],
    ])('names the wrong amount of the card %s', async (card, amount) => {
      const shown = await openOrder(await sites.pay(await sites.reserve(), card));
      expect(shown).toMatch(
        new RegExp(`The amount paid was wrong.*${amount}.* instead of ¥553.00.*was returned`),
      );
      expect(shown + (await open('/en/orders'))).not.toMatch(/run out|in time|Expired|Nothing was charged/);
    });
  });

  describe('an empty search', () => {
    const SAMPLE = { from: 'Beijing', to: 'Shanghai', date: '2026-12-05' };
    const search = async (query: Record<string, string>): Promise<string> => {
      await publishSample(sim, SAMPLE.date);
      return await open(`/en/trains?${new URLSearchParams({ ...SAMPLE, ...query })}`);
    };

    it('says that two names mean the same place', async () => {
      expect(await search({ to: '北京' })).toContain('Choose two different stations');
    });

    it('refuses a return on a day that is not on sale, and names the last one that is', async () => {
      expect(await search({ return: '2027-03-01' })).toMatch(
        /This day is not on sale yet.*Last day on sale: . ?\w* ?Dec/,
      );
      expect(await open(`/en/trains?${new URLSearchParams({ ...SAMPLE, return: SAMPLE.date })}`)).toContain(
        'Choose your outward journey',
      );
    });

    it('says why no train is offered for a change', async () => {
      const order = await sites.buy();
      expect(await openOrder(order, '/change?ticket=0&date=2026-11-01')).toContain('This day has passed');
      expect(await openOrder(order, '/change?ticket=0&date=2027-03-01')).toContain(
        'This day is not on sale yet',
      );
      expect(await openOrder(order, `/change?ticket=0&date=${JOURNEY.date}&to=vnp`)).toContain(
        'Choose two different stations',
      );
    });
  });

  describe('a refund from a stale page', () => {
    it.each([
      ['one train', undefined],
      ['one of two trains', rideOn('G7', 1, 3)],
    ])('refunds nothing, and says why, if the ticket for %s was changed', async (_, back) => {
      const order = await sites.buy(1, rideOn('G1', 0, 1), back);
      await openOrder(order, '/refund');
      await sites.pay(await sites.change(order, rideOn('G3', 0, 1)));
      const before = sites.bankBalance();
      expect(await press('Refund now')).toMatch(
        /Nothing was refunded, because a ticket was changed.*Show the new tickets/,
      );
      await sites.settle();
      expect(sites.bankBalance()).toBe(before);
    });

    it('tells a clerk the same', async () => {
      const order = await sites.buy();
      await openAsClerk(staffPath(order, 0));
      await sites.pay(await sites.change(order, rideOn('G5')));
      expect(await press('Refund ¥497.70')).toContain(
        'Nothing was refunded, because a selected ticket was changed',
      );
    });
  });
});
