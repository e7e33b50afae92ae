import { describe, expect, it, vi } from 'vitest';
import { runOf } from '../../../../test/sim/split-world.js';
import { headerIdentity } from '../../../../test/web/sim-gateway.js';
import { VirtualClock } from '../../../client/testing/virtual-clock.js';
import { RailkvError } from '../../../proto/errors.js';
import type { Identity } from '../gateway.js';
import { BUSY } from '../http/request-guard.js';
import { ChangeLimits } from '../identity/change-limits.js';
import { localIdentity } from '../identity/local-identity.js';
import { shopApp } from './app.js';
import { refusalPage } from './pages/errors.js';
import {
  ALICE,
  alice,
  bob,
  buy,
  failure,
  newBrowser,
  openForm,
  ordersOfAlice,
  RESERVE,
  reserve,
  sim,
  TRAINS,
  useShop,
  visitor,
} from './testing/shop-fixture.js';
import { Visitor } from './testing/visitor.js';
import { errorText } from './texts/error-texts.js';

useShop();

describe('the link to the payment page', () => {
  it('tells the payment service whether the buyer is on a phone', async () => {
    const order = await reserve('A1234567');
    const pay = vi.spyOn(sim.gateway.railkv.orders, 'pay');
    const iphone = { 'user-agent': 'Mozilla/5.0 (iPhone) Mobile/15E148 Safari/604.1' };
    for (const headers of [{}, { 'sec-ch-ua-mobile': '?1' }, iphone, { ...iphone, 'sec-ch-ua-mobile': '?0' }])
      await visitor(headers).open(`${order}/pay`);
    expect(pay.mock.calls.map(([, options]) => options?.onPhone)).toEqual([false, true, true, false]);
  });

  it('counts as a change, because it calls the provider', async () => {
    const order = await reserve('A1234567');
    const limits = new ChangeLimits({ changesPerBuyer: 0.1, changesPerSeller: 1 }, new VirtualClock());
    const limited = visitor({}, localIdentity('alice', limits));
    expect((await limited.open(`${order}/pay`)).status).not.toBe(429);
    expect((await limited.open(`${order}/pay`)).status).toBe(429);
    expect((await limited.open(order)).status).toBe(200);
  });
});

describe('the first page', () => {
  it("is in the browser's language", async () => {
    expect((await visitor({ 'accept-language': 'de, zh-TW;q=0.8, en;q=0.5' }).open('/')).url).toBe('/zh/');
    expect((await visitor({ 'accept-language': 'de' }).open('/')).url).toBe('/en/');
  });

  it('reaches trains in one click', async () => {
    await (await alice.open('/en/')).follow('VNP To AOH');
    expect(alice.text).toContain('G1 Second class ¥553.00 Available');
  });

  it('suggests no journey that has no fare', async () => {
    sim.services.fares = { ...sim.services.fares, pairs: [] };
    await sim.sleep(2_000);
    await alice.open('/en/');
    expect([alice.status, alice.text]).toEqual([200, expect.not.stringMatching(/VNP|No trains are on sale/)]);
  });

  it('keeps its form when the cluster does not respond', async () => {
    const tickets = Object.create(sim.gateway.railkv.tickets, {
      sampleJourneys: { value: () => Promise.reject(failure('UNREACHABLE')) },
    });
    const gateway = { ...sim.gateway, railkv: { ...sim.gateway.railkv, tickets } };
    const page = await new Visitor(shopApp(gateway, sim.sales, headerIdentity)).open('/en/');
    expect(page.status).toBe(200);
    expect(page.text).not.toContain('No trains are on sale');
  });

  it('shows the previous journeys while their reload waits for a line', async () => {
    const before = (await alice.open('/en/')).text;
    expect(before).toContain('one of these journeys');
    const reload = vi
      .spyOn(sim.gateway.railkv.tickets, 'sampleJourneys')
      .mockReturnValue(new Promise(() => {}));
    await sim.sleep(61_000);
    const opening = alice.open('/en/');
    await sim.sleep(1_000);
    expect((await opening).text).toBe(before);
    expect(reload).toHaveBeenCalledOnce();
  });

  it('starts every link with the path prefix, and links to the same page in the other language', async () => {
    const app = shopApp({ ...sim.gateway, basePath: '/rail' }, sim.sales, headerIdentity);
    const page = await new Visitor(app).open(TRAINS);
    expect(page.markup.match(/ (href|src|action|data-suggest)="(?!\/rail\/|#)[^"]*"/g)).toBeNull();
    expect(page.link('中文')).toBe(`/rail${TRAINS.replace('/en/', '/zh/')}`);
  });
});

it('labels trial fares on every page with prices, in both languages', async () => {
  expect((await alice.open(TRAINS)).text).not.toContain('Trial fares');
  sim.services.fares = { ...sim.services.fares, isTrial: true };
  newBrowser();
  const order = await buy('A1234567');
  for (const page of ['/en/', TRAINS, (await openForm()).url, order, `${order}/refund`, '/en/orders']) {
    expect((await alice.open(page)).text).toContain('Trial fares');
    expect((await alice.open(page.replace('/en/', '/zh/'))).text).toContain('试用票价');
  }
});

describe('the list of trains', () => {
  it.each([
    ['from=&to=AOH&date=2026-12-02', 'Enter a city or station.'],
    ['from=AOH&to=AOH&date=2026-12-02', 'Choose two different stations.'],
    ['from=VNP&to=AOH&date=2026-02-30', 'Enter a date'],
    ['from=VNP&to=AOH&date=tomorrow', 'Enter a date'],
    ['from=VNP&to=%00&date=2026-12-02', 'No station is called'],
  ])('explains the invalid search %s at its field', async (query, error) => {
    await alice.open(`/en/trains?${query}`);
    expect([alice.status, alice.text]).toEqual([400, expect.stringContaining(error)]);
  });

  it('offers similar stations as links', async () => {
    await alice.open('/en/trains?from=VNX&to=AOH&date=2026-12-02');
    expect(alice.text).toContain('No station is called “VNX”. Did you mean: VNP');
    expect(alice.link('VNP')).toBe(TRAINS);
  });

  it('leads to the next day, which may have no trains', async () => {
    await (await alice.open(TRAINS)).follow('3 Dec');
    expect(alice.text).toContain('Last day on sale: 2 Dec');
  });

  it('shows delays and cancellations with their reasons', async () => {
    const stops = Array.from({ length: 4 }, () => ({ arrivalS: 1_500, departureS: 1_500 }));
    await sim.railway.tickets.setDelays(runOf('G1'), { stops, reason: 'Signal failure' });
    await sim.railway.tickets.cancelRun({ run: runOf('G3'), reason: 'Typhoon' });
    await sim.sleep(1_000);
    await alice.open(TRAINS);
    expect(alice.text).toMatch(/18:02 VNP Expected 18:27.* 25 min late Signal failure/);
    expect(alice.text).toContain('G3 Cancelled Typhoon');
  });

  it('links only to classes that can be ordered, and says why the others cannot', async () => {
    await sim.railway.tickets.setSaleTimes(runOf('G1'), {
      opensMs: Date.parse('2026-12-02T08:00+08:00') + 3_600_000,
    });
    await sim.railway.tickets.setSale(runOf('G3'), false);
    await sim.sleep(1_000);
    await alice.open(TRAINS);
    expect(alice.text).toMatch(/On sale from 2 Dec 09:00.*Not on sale yet.*Sale closed/);
    expect(alice.markup).not.toContain('/book/');
  });
});

describe('an order', () => {
  it('can be cancelled before it is paid', async () => {
    await reserve('AAAAA1');
    expect((await alice.follow('Cancel the order')).text).toContain('Cancel this order?');
    expect(await ordersOfAlice()).toMatchObject([{ state: 'held' }]);
    expect((await alice.press('Yes, cancel')).text).toContain('This order is cancelled');
  });

  it('explains that it has expired when the buyer pays too late', async () => {
    await reserve('AAAAA1');
    await sim.cluster.run(31 * 60_000);
    await alice.follow('Pay ¥');
    expect([alice.status, alice.text]).toEqual([409, expect.stringContaining('Please order again')]);
  });

  it('waits for the bank when the buyer returns without having paid', async () => {
    const order = await reserve('AAAAA1');
    const pay = vi.spyOn(sim.sales, 'pay');
    await alice.follow('Pay ¥');
    expect(pay.mock.calls[0]?.[2]?.returnUrl).toBe(`http://localhost${order}?from=bank`);
    expect((await alice.open(`${order}?from=bank`)).text).toMatch(
      /Nothing was charged.*Check again.*Pay ¥553/,
    );
  });

  it('is hidden from every other buyer, on every page', async () => {
    const order = await buy('AAAAA1');
    const refund = (await alice.follow('Refund tickets')).form('Refund now')[1];
    const other = bob();
    const requests = [
      [order],
      [order, new URLSearchParams()],
      [`${order}/pay`],
      [`${order}/refund`],
      [`${order}/refund`, refund],
    ] as const;
    for (const [url, body] of requests) {
      await other.open(url, body);
      expect([other.status, other.text]).toEqual([404, expect.stringContaining('You have no such order')]);
    }
    expect((await other.open('/en/orders')).text).toContain('You have no orders');
    expect(await ordersOfAlice()).toMatchObject([{ state: 'sold' }]);
  });

  it('says why the railway has withdrawn it, and shows no ticket', async () => {
    const order = await buy('AAAAA1');
    await sim.railway.tickets.cancelRun({ run: runOf('G1'), reason: 'Typhoon' });
    await sim.cluster.run(5_000);
    expect((await alice.open(order)).text).toMatch(/Reason: Typhoon.*¥553.00 is on its way back/);
    expect(alice.markup).not.toContain('class="qr"');
  });
});

describe('a refund', () => {
  it('takes the chosen ticket and leaves the other', async () => {
    await buy('AAAAA1', 'BBBBB2');
    await (await alice.follow('Refund tickets')).press('Show the refund');
    expect(alice.text).toContain('Choose at least one ticket');
    await alice.press('Show the refund', { ticket: '1' });
    expect(alice.text).toMatch(/BBB2.*You get back ¥553.*only just paid.*the fee is \d+%/);
    await alice.press('Refund now');
    expect(alice.markup.match(/aria-label="Ticket for [^"]*"/g)).toEqual([
      'aria-label="Ticket for ••••\u00a0AAA1"',
    ]);
  });

  it('asks again if the amount has changed since the quote', async () => {
    await buy('AAAAA1');
    await alice.follow('Refund tickets');
    await sim.cluster.run(31 * 60_000);
    await alice.press('Refund now');
    expect(alice.text).toMatch(/The refund has changed to ¥497.70.*Refund fee \(10%\) ¥55.30/);
    expect((await alice.press('Refund now')).text).toContain('This order is refunded');
  });

  it('refunds nothing if the form names no passenger', async () => {
    await buy('AAAAA1');
    await (await alice.follow('Refund tickets')).press('Refund now', { passenger: [] });
    expect(alice.status).toBe(400);
    expect(await ordersOfAlice()).toMatchObject([{ state: 'sold' }]);
  });
});

describe('with a sign-in', () => {
  const identityOf = (buyer: { name: string; email?: string } | undefined): Identity => ({
    ...headerIdentity,
    buyerOfSession: async () => buyer,
    signInUrl: (returnTo) => `/auth/sign-in?to=${returnTo}`,
    signOutUrl: '/auth/sign-out',
  });

  it('lets anyone search, and leads back to the page that needed a buyer', async () => {
    const stranger = await visitor({}, identityOf(undefined)).open(TRAINS);
    const form = stranger.link('G1 Second class');
    for (const page of [form, '/en/orders', '/en/contact']) {
      expect((await stranger.open(page)).text).toContain('Please sign in');
      expect(stranger.link('Sign in')).toBe(`/auth/sign-in?to=${page}`);
    }
    await stranger.open(...(await openForm()).form(RESERVE, { document: 'AAAAA1' }));
    expect(stranger.text).toContain('Please sign in');
  });

  it('sends e-mail only to the verified address', async () => {
    const member = await visitor({}, identityOf({ ...ALICE, email: 'alice@example.com' })).open(
      '/en/contact',
    );
    expect(member.form('Sign out')[0]).toBe('/auth/sign-out');
    await member.press('Save', { email: 'stranger@example.com' });
    expect((await sim.sales.contact(ALICE)).email).toBeUndefined();
    await member.press('Save', { email: 'alice@example.com', language: 'zh' });
    expect(await sim.sales.contact(ALICE)).toMatchObject({ email: 'alice@example.com', language: 'zh' });
  });
});

describe('the notification settings of a local cluster', () => {
  it('take any valid address', async () => {
    await (await alice.open('/en/contact')).press('Save', { email: 'no address' });
    expect([alice.status, alice.text]).toEqual([400, expect.stringContaining('Enter an address such as')]);
    expect((await alice.press('Save', { email: 'a@example.com' })).text).toContain('Your settings are saved');
  });
});

describe('error pages', () => {
  it('name an outage of the order service, and do not call it a rush', () => {
    const error = new RailkvError('SERVICES_AWAY', 'no services are connected');
    expect(errorText(error, 'en')).toContain('order system is not available');
  });

  it("explain the listener's refusals in both languages", async () => {
    const response = refusalPage(sim.gateway, BUSY);
    expect([response.status, await response.text()]).toEqual([
      503,
      expect.stringMatching(/very busy.*系统繁忙/),
    ]);
  });

  it.each([
    ['/zh/nothing', 404, '页面不存在'],
    ['/fr/', 404, 'This page does not exist'],
    ['/en/book/x?class=second', 404, 'not in the timetable'],
    ['/en/orders/%ff', 404, 'You have no such order'],
    ['/en/orders?cursor=x', 400, 'were not accepted'],
  ])('answer %s with %i', async (url, status, text) => {
    await alice.open(url);
    expect([alice.status, alice.text]).toEqual([status, expect.stringContaining(text)]);
  });

  it.each([
    [failure('NO_LEADER'), 503],
    [failure('UNAUTHENTICATED'), 503],
    [new TypeError('10.0.0.7 is not a function'), 500],
  ])('reveal nothing of %s', async (error, status) => {
    vi.spyOn(sim.catalogue, 'search').mockRejectedValue(error);
    await alice.open(TRAINS);
    expect([alice.status, alice.link('Try again')]).toEqual([status, TRAINS]);
    expect(alice.markup).not.toContain('10.0.0.7');
  });
});

it('keeps the filters of a party closed, names its choices, and says for whom the prices are', async () => {
  const { text, markup } = await alice.open(`${TRAINS}&passengers=3&time=07:00&sort=price`);
  expect(markup).toContain('<details class="disclosure"><summary>3 passengers · From 07:00 · By price<');
  expect(text).toContain('Prices for one adult');
});
