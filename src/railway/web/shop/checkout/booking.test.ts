/** Tests the checkout as a browser without script uses it, on a simulated cluster. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { flatFares } from '../../../../../test/sim/order-services.js';
import { runOf } from '../../../../../test/sim/split-world.js';
import { FARE, headerIdentity, JOURNEY } from '../../../../../test/web/sim-gateway.js';
import { pb } from '../../../../proto/index.js';
import { readRules } from '../../../sales/rules/rules.js';
import { FORMAT_IN } from '../../../sales/texts/format.js';
import { apiApp } from '../../api/app.js';
import {
  alice,
  bob,
  buy,
  failure,
  openForm,
  ordersOfAlice,
  RESERVE,
  reserve,
  signedIn,
  sim,
  TRAINS,
  typedIn,
  useShop,
  visitor,
} from '../testing/shop-fixture.js';
import type { Visitor } from '../testing/visitor.js';
import { placeDelayMs } from './wait-status.js';

useShop();

const keyOf = (who: Visitor, button = RESERVE) => who.form(button)[1]?.get('key');

describe('the passenger form', () => {
  it('keeps its input while passengers are added and removed, up to five', async () => {
    await openForm();
    await alice.press('Add a passenger', { document: 'AAAAA1', preference: 'window', seat: '1-2A' });
    await alice.press('Add a passenger', { document: ['AAAAA1', 'BBBBB2'], fare: [`:${FARE}`, 'child:1'] });
    await alice.press('Remove Passenger 3');
    const fields = alice.form(RESERVE)[1];
    expect(['document', 'fare', 'preference', 'seat'].map((name) => fields?.getAll(name))).toEqual([
      ['AAAAA1', 'BBBBB2'],
      [`:${FARE}`, `child:${FARE / 2}`],
      ['window', ''],
      ['1-2A'],
    ]);
    expect(alice.text).toContain('Total ¥829.50');
    for (const _ of [3, 4, 5]) await alice.press('Add a passenger');
    expect(alice.text).not.toContain('Add a passenger');
  });

  it('marks invalid and repeated numbers and a wrong number of seats, and orders nothing', async () => {
    await openForm();
    await alice.press(RESERVE, { document: ['e1234-5678', 'E12345678', 'x'], seat: '1-1A' });
    expect(alice.status).toBe(400);
    expect(alice.text).toMatch(
      /Passenger 2.*same number.*Passenger 3.*5 to 32 letters.*Choose exactly 3 seats, or none/,
    );
    expect(await ordersOfAlice()).toEqual([]);
  });

  it('orders the chosen seats and fares once, however often it is submitted', async () => {
    const values = {
      document: ['AAAAA1', 'BBBBB2'],
      fare: [`:${FARE}`, `child:${FARE / 2}`],
      seat: ['1-3D', '1-3F'],
    };
    const request = (await openForm()).form(RESERVE, values);
    await Promise.all([alice.open(...request), visitor().open(...request)]);
    expect(alice.text).toMatch(/AAA1 Adult.*seat 3D.*BBB2 Child.*seat 3F.*Pay by \d\d:\d\d.*Pay ¥829.50/);
    expect(await ordersOfAlice()).toHaveLength(1);
  });

  it('gives a free passenger a seat only beside a paying one, also after a refund', async () => {
    await (await openForm()).press(RESERVE, { document: 'AAAAA1', fare: 'infant:0' });
    expect([alice.status, alice.text]).toEqual([400, expect.stringContaining('needs a paying passenger')]);
    await alice.press(RESERVE, { fare: 'infant:1' });
    expect(await ordersOfAlice()).toEqual([]);
    const order = (
      await alice.press(RESERVE, { document: ['AAAAA1', 'BBBBB2'], fare: ['infant:0', `:${FARE}`] })
    ).url;
    await sim.payAtBank((await alice.follow('Pay ¥')).url);
    expect((await alice.open(`${order}/refund?ticket=1`)).text).toContain('needs a paying passenger');
    const passenger = (await ordersOfAlice())[0]!.tickets[1]!.passengerId;
    await alice.open(`${order}/refund`, new URLSearchParams({ back: String(FARE), passenger }));
    expect(await ordersOfAlice()).toMatchObject([{ tickets: [{ state: 'sold' }, { state: 'sold' }] }]);
  });

  it('starts with the number of passengers of the search', async () => {
    const { url } = await openForm();
    for (const [asked, rows] of [
      ['3', 3],
      ['99', 5],
      ['-1', 1],
      ['x', 1],
    ] as const)
      expect(typedIn(await alice.open(`${url}&passengers=${asked}`))).toHaveLength(rows);
  });

  it('keeps each seat with its passenger, and lists who sits where', async () => {
    await (await openForm()).press('Add a passenger', { document: 'AAAAA1', seat: '1-5F' });
    await alice.press('Add a passenger', { document: ['AAAAA1', 'BBBBB2'], seat: ['1-1A', '1-5F'] });
    await alice.press('Update the summary', {
      document: ['AAAAA1', 'BBBBB2', 'CCCCC3'],
      seat: ['1-1A', '1-2B', '1-5F'],
    });
    expect(alice.text).toMatch(
      /Passenger 1 Coach 1, seat 5F.*Passenger 2 Coach 1, seat 1A.*Passenger 3 Coach 1, seat 2B/,
    );
    expect(alice.markup).toContain('data-passenger="2">1A');
    await alice.press('Remove Passenger 2');
    await alice.press(RESERVE, { seat: ['1-2B', '1-3A', '1-5F'] });
    expect(alice.text).toContain('Choose exactly 2 seats');
    expect((await alice.press(RESERVE)).text).toMatch(/AAA1.*seat 5F.*CCC3.*seat 2B/);
  });

  it('states the refund fees and the conditions of reduced fares, as the payment page does', async () => {
    const fees =
      'refundFee: [{ before: 30d, percent: 0 }, { before: 2h, percent: 5 }, { before: 0m, percent: 20 }]';
    sim.services.rules = readRules(
      `${fees}\nreducedFares: { child: 50% }\nfareConditions: { child: { en: Under 14, zh: 未满十四 } }`,
      'rules',
    );
    const terms =
      /Refund terms Until 2 Dec 16:02 5% fee Until departure 20% fee After departure No refund.*Child Under 14/;
    expect((await openForm()).text).toMatch(terms);
    expect((await alice.press(RESERVE, { document: 'AAAAA1', fare: `child:${FARE / 2}` })).text).toMatch(
      terms,
    );
    expect((await alice.open(alice.link('中文'))).text).toContain('未满十四');
  });

  it('takes a new key after a refusal, so that a corrected order succeeds', async () => {
    const refused = keyOf(await openForm());
    await (await openForm(bob())).press(RESERVE, { document: 'BBBBB2', seat: '1-1A' });
    await alice.press(RESERVE, { document: 'AAAAA1', seat: '1-1A' });
    expect([alice.status, alice.text]).toEqual([
      409,
      expect.stringContaining('Seat 1-1A has just been taken'),
    ]);
    expect(alice.markup).not.toContain('value="1-1A"');
    expect(keyOf(alice)).not.toBe(refused);
    expect((await alice.press(RESERVE, { seat: '1-1B' })).text).toContain('Your seats are reserved');
  });

  it('asks again if the price has changed', async () => {
    await openForm();
    sim.services.fares = flatFares(60_000);
    await alice.press(RESERVE, { document: 'AAAAA1' });
    expect(alice.text).toMatch(/The price has changed to ¥600.*Total ¥600/);
    expect((await alice.press(RESERVE)).text).toContain('Pay ¥600');
  });

  it('gives a document one seat on a train, across the shop, the API and the SDK', async () => {
    await buy('e1234-5678');
    const offer = (await sim.catalogue.search(JOURNEY)).offers[0]!;
    const order = { class: 'second', price: FARE };
    const response = await apiApp(sim.gateway, sim.sales, headerIdentity).request('/v1/orders', {
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        'idempotency-key': 'bobs-key',
        'x-railkv-caller': 'bob',
      },
      body: JSON.stringify({ ...order, offer: offer.id, passengers: [{ document: 'E 12345678' }] }),
    });
    expect(await response.json()).toMatchObject({ status: 409, reason: 'PASSENGER_HOLDS_TRAIN' });
    const { orders } = sim.gateway.railkv;
    const passengers = (await orders.passengerIds(['E12345678'])).map((id) => ({ id }));
    await expect(orders.place({ ...order, offer, passengers, buyer: 'carol' })).rejects.toMatchObject({
      reason: 'PASSENGER_HOLDS_TRAIN',
    });
    const other = await (await openForm(bob())).press(RESERVE, { document: 'E12345678' });
    expect(other.text).toContain('5678 already has a seat on this train');
  });

  it('links to the unpaid order that blocks another one', async () => {
    const unpaid = await reserve('AAAAA1');
    await (await (await alice.open(TRAINS)).follow('G3 Second class')).press(RESERVE, { document: 'BBBBB2' });
    expect(alice.text).toContain('You have an unpaid order');
    expect(alice.link('View the order')).toBe(unpaid);
  });

  it('keeps the input and the key while the cluster is unavailable', async () => {
    const key = keyOf(await openForm());
    vi.spyOn(sim.sales, 'place').mockRejectedValue(failure('NO_LEADER'));
    vi.spyOn(sim.catalogue, 'offer').mockRejectedValue(failure('NO_LEADER'));
    await alice.press(RESERVE, { document: 'AAAAA1' });
    expect([alice.status, keyOf(alice, 'Try again')]).toEqual([503, key]);
    vi.restoreAllMocks();
    expect((await alice.press('Try again')).text).toMatch(/Your seats are reserved.*AAA1/);
  });

  it('sends the same key until an unknown outcome is settled', async () => {
    const key = keyOf(await openForm());
    const place = sim.sales.place.bind(sim.sales);
    vi.spyOn(sim.sales, 'place')
      .mockImplementationOnce((...request) =>
        place(...request).then(() => Promise.reject(failure('UNKNOWN'))),
      )
      .mockRejectedValueOnce(failure('UNREACHABLE'))
      .mockRejectedValueOnce(failure('PERMISSION_DENIED'));
    await alice.press(RESERVE, { document: 'AAAAA1', seat: '1-4C' });
    for (const _ of [1, 2, 3]) {
      expect(alice.text).toContain('We are checking your order');
      expect(keyOf(alice, 'Check again')).toBe(key);
      await alice.press('Check again');
    }
    expect(alice.text).toContain('seat 4C');
    expect(await ordersOfAlice()).toHaveLength(1);
  });
});

describe('a waiting room', () => {
  const QUEUE = 'You are in the queue';
  beforeEach(async () => {
    await sim.railway.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID });
    const opensMs = sim.gateway.clock.wallMs() + 20_000;
    await sim.railway.rooms.create({ id: 'spring', date: JOURNEY.date, opensMs, endsMs: opensMs + 600_000 });
    sim.services.rooms.start();
    await sim.cluster.run(3_000);
  });
  /** Returns what the page's script would fetch. */
  async function poll(who: Visitor): Promise<string> {
    const script = visitor();
    for (const cookie of who.cookies) script.cookies.set(...cookie);
    return (await script.open(/data-queue="([^"]*)"/.exec(who.markup)![1]!.replaceAll('&amp;', '&'))).markup;
  }

  it('gives a pass when the form opens, and keeps the order and its key until the turn', async () => {
    const logError = vi.spyOn(sim.gateway.log, 'error').mockClear();
    const key = keyOf(await openForm());
    const pass = alice.cookies.get('railkv-pass-spring');
    expect(pass).toMatch(/^spring\./);
    await alice.press(RESERVE, { document: 'AAAAA1', seat: '1-4C' });
    expect(alice.text).toMatch(/The sale opens.*Time left.*Seats left 25.*by lot.*Coach 1, seat 4C/);
    expect(await poll(alice)).not.toContain('data-submit');
    expect((await alice.press('Check again')).text).toContain(QUEUE);
    await sim.cluster.run(25_000);
    expect(await poll(alice)).toContain('data-submit');
    expect([keyOf(alice, 'Check again'), alice.cookies.get('railkv-pass-spring')]).toEqual([key, pass]);
    expect((await alice.press('Check again')).text).toContain('seat 4C');
    expect(logError, 'waiting is no fault').not.toHaveBeenCalled();
  });

  it.each([
    ['before', 0, /we keep trying.*by lot/s],
    ['after', 25_000, /we keep trying.*Your place/s],
  ])('warns and sends no order if the services fail %s the lottery', async (_, afterMs, shown) => {
    await (await openForm()).press(RESERVE, { document: 'AAAAA1' });
    await sim.railway.rooms.pause('spring');
    await sim.cluster.run(afterMs);
    expect(await poll(alice)).not.toContain('we keep trying');
    vi.spyOn(sim.gateway.railkv.rooms, 'list').mockRejectedValue(failure('UNREACHABLE'));
    await sim.cluster.run(25_000);
    const markup = await poll(alice);
    expect(markup).not.toContain('data-submit');
    expect(markup).toMatch(shown);
  });

  it('fails the poll at a gateway that has never read the room, so that the page backs off and sends no order', async () => {
    await (await openForm()).press(RESERVE, { document: 'AAAAA1' });
    vi.spyOn(sim.sales.rooms, 'standing').mockRejectedValue(failure('UNREACHABLE'));
    expect(await poll(alice)).not.toContain('data-poll-ms');
    expect((await alice.press('Check again')).markup).toMatch(/data-poll-ms="5000" >/);
  });

  it('is named in the list of trains, with its opening until it has opened', async () => {
    const { opensMs } = await sim.sales.rooms.get('spring');
    const opening = `Sold through a queue from ${FORMAT_IN.en.moment('Asia/Shanghai', opensMs)}`;
    expect((await alice.open(TRAINS)).text).toContain(opening);
    await sim.cluster.run(25_000);
    expect((await alice.open(TRAINS)).text).toContain('Sold through a queue');
    expect(alice.text).not.toContain(opening);
  });

  describe('in which an earlier place has taken the chosen seat', () => {
    const OTHER_SEATS = /so we have reserved other seats.*Your seats are reserved/;
    beforeEach(async () => {
      const first = await (await openForm(bob())).press(RESERVE, { document: 'BBBBB2', seat: '1-4C' });
      await (await openForm()).press(RESERVE, { document: 'AAAAA1', seat: '1-4C', preference: 'aisle' });
      await sim.cluster.run(25_000);
      expect((await first.press('Check again')).text).toContain('seat 4C');
      expect(first.text).not.toMatch(OTHER_SEATS);
    });

    it('orders another seat that meets the preference, and says so until the order is paid', async () => {
      expect(alice.text).toContain('we reserve other seats');
      const { url, text } = await alice.press('Check again');
      expect(text).toMatch(OTHER_SEATS);
      expect(text).toMatch(/AAA1 Adult · Coach 1, seat \d[CD]/);
      await sim.payAtBank((await alice.follow('Pay ¥')).url);
      expect((await alice.open(url)).text).not.toContain('other seats');
    });

    it('makes one order if the response is lost, even if the chosen seat is free again', async () => {
      const [request, cookies] = [alice.form('Check again'), [...alice.cookies]];
      const { url } = await alice.open(...request);
      await sim.sales.cancel({ name: 'bob' }, (await sim.sales.orders({ name: 'bob' })).orders[0]!.id);
      for (const cookie of cookies) alice.cookies.set(...cookie);
      expect((await alice.open(...request)).url).toBe(url);
      expect(alice.text).toMatch(OTHER_SEATS);
      expect(await ordersOfAlice()).toHaveLength(1);
    });

    it('makes one order if the outcome of the fallback is unknown', async () => {
      const place = sim.sales.place.bind(sim.sales);
      vi.spyOn(sim.sales, 'place')
        .mockImplementationOnce(place)
        .mockImplementationOnce((...request) =>
          place(...request).then(() => Promise.reject(failure('UNKNOWN'))),
        );
      expect((await alice.press('Check again')).text).toContain(QUEUE);
      expect((await alice.press('Check again')).text).toMatch(OTHER_SEATS);
      expect(await ordersOfAlice()).toHaveLength(1);
    });

    it('asks a buyer who submits the form itself to choose again', async () => {
      await (await alice.follow('Change passengers')).press(RESERVE, { seat: '1-4C' });
      expect(alice.text).toContain('Seat 1-4C has just been taken');
      expect(await ordersOfAlice()).toEqual([]);
    });
  });

  it('shows the place of a late buyer, and lets the order through when the room ends', async () => {
    await sim.railway.rooms.pause('spring');
    await sim.cluster.run(25_000);
    await openForm(bob());
    await reserve('AAAAA1');
    expect(alice.text).toMatch(/Your place 2.*The queue is paused/);
    await sim.railway.rooms.end('spring');
    await sim.cluster.run(3_000);
    expect(await poll(alice)).toContain('data-submit');
    expect((await alice.press('Check again')).text).toContain('Your seats are reserved');
  });

  async function openSaleIn(ms: number): Promise<void> {
    await sim.railway.tickets.setSaleTimes(runOf('G1'), {
      opensMs: Math.round(sim.gateway.clock.wallMs()) + ms,
    });
    await sim.cluster.run(2_000);
  }

  it("waits for the station's later opening, and then sends in the order of the queue", async () => {
    await openSaleIn(90_000);
    await reserve('AAAAA1');
    expect(alice.text).toMatch(/Places are drawn by lot on.*Tickets from VNP go on sale/);
    const key = keyOf(alice, 'Check again');
    await sim.cluster.run(25_000);
    const late = await (await openForm(bob())).press(RESERVE, { document: 'BBBBB2' });
    expect(await poll(alice)).not.toContain('data-submit');
    expect((await alice.press('Check again')).text).toContain(QUEUE);
    expect(keyOf(alice, 'Check again')).not.toBe(key);
    await sim.cluster.run(58_000);
    const delayOf = async (who: Visitor) =>
      Number(/data-poll-ms="(\d+)" data-submit/.exec(await poll(who))?.[1]);
    const delayMs = await delayOf(alice);
    expect(await delayOf(late)).toBeGreaterThan(delayMs);
    await sim.cluster.run(delayMs);
    expect((await alice.press('Check again')).text).toContain('Your seats are reserved');
  });

  it.each(['Check again', RESERVE])('does not let "%s" skip the delay of a place', async (button) => {
    const { clock } = sim.gateway;
    const opensMs = clock.wallMs() + 90_000;
    await openSaleIn(90_000);
    await sim.cluster.run(25_000);
    for (let count = 0; count < 40; count += 1) await sim.sales.rooms.join({ name: `b${count}` }, 'spring');
    await reserve('AAAAA1');
    if (button === RESERVE) await alice.follow('Change passengers');
    await sim.cluster.run(opensMs + 500 - clock.wallMs());
    await alice.press(button);
    expect(await ordersOfAlice()).toEqual([]);
    await sim.cluster.run(Number(/data-poll-ms="(\d+)" data-submit/.exec(alice.markup)![1]));
    expect((await alice.press('Check again')).text).toContain('Your seats are reserved');
  });

  it('spreads any queue over at most 30 s after a later opening', () => {
    expect([1, 50_001, 100_000].map((place) => Math.round(placeDelayMs(place, 100_000)))).toEqual([
      0, 15_000, 30_000,
    ]);
  });

  it('says that the room ends before the opening, and still orders then', async () => {
    await openSaleIn(700_000);
    await reserve('AAAAA1');
    expect(alice.text).toContain('no priority');
    await sim.railway.rooms.end('spring');
    await sim.cluster.run(3_000);
    expect((await alice.press('Check again')).text).toContain('no priority');
    expect(await poll(alice)).not.toContain('data-submit');
    await openSaleIn(1_000);
    expect(await poll(alice)).toContain('data-submit');
    expect((await alice.press('Check again')).text).toContain('Your seats are reserved');
  });

  it.each(['closed', 'suspended'])('waits while the sale is %s', async (state) => {
    const [{ tickets }, run] = [sim.railway, runOf('G1')];
    await reserve('AAAAA1');
    await (state === 'closed' ? tickets.setSale(run, false) : tickets.suspendRun({ run, reason: 'Storm' }));
    await sim.cluster.run(25_000);
    expect((await alice.press('Check again')).text).toContain('waits until the sale resumes');
    expect(await poll(alice)).not.toContain('data-submit');
    await (state === 'closed' ? tickets.setSale(run, true) : tickets.resumeRun(run));
    await sim.cluster.run(3_000);
    expect(await poll(alice)).toContain('data-submit');
    expect((await alice.press('Check again')).text).toContain('Your seats are reserved');
  });

  it('reports a changed and a cancelled train, and keeps the pass and passengers for another', async () => {
    const [{ tickets }, run] = [sim.railway, runOf('G1')];
    const page = await reserve('AAAAA1');
    const pass = alice.cookies.get('railkv-pass-spring');
    const stops = (await tickets.run(run)).stops.map((stop) => ({
      ...stop,
      arrivalS: stop.arrivalS + 420,
      departureS: stop.departureS + 420,
    }));
    await tickets.amend({ run, baseVersion: 1, reason: 'Works', stops });
    await sim.cluster.run(3_000);
    expect(await poll(alice)).toMatch(/changed your train.*Works.*data-trains.*\d:\d7/s);
    await tickets.cancelRun({ run, reason: 'Typhoon' });
    await sim.cluster.run(25_000);
    expect(await poll(alice)).toContain(`data-leave="${page}"`);
    expect((await alice.open(page)).text).toMatch(/cannot place your order.*cancelled. Reason: Typhoon/);
    await (await alice.follow('G3 Second class')).press(RESERVE);
    expect(alice.text).toMatch(/Your seats are reserved.*AAA1/);
    expect(alice.cookies.get('railkv-pass-spring')).toBe(pass);
  });

  it('says on the form that only the waiting page orders, and lets an older tab follow a newer one', async () => {
    await reserve('AAAAA1');
    const { markup } = alice;
    expect((await alice.follow('Change passengers')).text).toContain('only while its waiting page is open');
    await alice.press('Update the summary', { document: 'BBBBB2' });
    alice.markup = markup;
    expect((await alice.press('Check again')).text).toContain('changed in another tab');
    await alice.press(RESERVE);
    await sim.cluster.run(25_000);
    alice.markup = markup;
    expect(await poll(alice)).toContain('data-leave');
    await alice.press('Check again');
    expect(await ordersOfAlice()).toEqual([]);
    expect((await alice.press('Check again')).text).toMatch(/Your seats are reserved.*BBB2/);
  });

  it('joins a room again that was ended and created again, and says so', async () => {
    const page = await reserve('AAAAA1');
    await sim.railway.rooms.create((await sim.railway.rooms.end('spring'))!);
    await sim.cluster.run(3_000);
    expect((await alice.open(page)).markup).toMatch(/data-submit.*The queue has restarted/s);
    expect((await alice.press('Check again')).text).toContain('by lot');
  });

  it('keeps a waiting draft until a postponed opening', async () => {
    const page = await reserve('AAAAA1');
    const { clock } = sim.gateway;
    const opensMs = Math.round(clock.wallMs()) + 3 * 86_400_000;
    await sim.railway.rooms.postpone('spring', opensMs);
    await sim.cluster.run(25_000);
    expect((await alice.open(page)).markup).not.toContain('data-submit');
    vi.spyOn(clock, 'wallMs').mockReturnValue(opensMs);
    expect((await alice.open(page)).url).toBe(page);
  });

  it("replaces another buyer's pass", async () => {
    const pass = (await openForm(bob())).cookies.get('railkv-pass-spring') ?? '';
    alice.cookies.set('railkv-pass-spring', pass);
    await reserve('AAAAA1');
    expect(alice.text).toContain(QUEUE);
    expect(alice.cookies.get('railkv-pass-spring')).not.toBe(pass);
  });

  it('gives the next buyer at the same browser a pass when the form opens', async () => {
    const pass = (await openForm(bob())).cookies.get('railkv-pass-spring') ?? '';
    alice.cookies.set('railkv-pass-spring', pass);
    expect((await openForm()).cookies.get('railkv-pass-spring')).not.toBe(pass);
  });

  it('keeps waiting through a change of language and a failure', async () => {
    await reserve('AAAAA1', 'BBBBB2');
    expect((await alice.open(alice.link('中文'))).text).toContain('正在排队');
    await alice.open(alice.link('English'));
    await sim.cluster.run(25_000);
    vi.spyOn(sim.catalogue, 'offer').mockRejectedValueOnce(failure('NO_LEADER'));
    vi.spyOn(sim.sales, 'place').mockRejectedValueOnce(failure('SERVICES_AWAY'));
    expect((await alice.press('Check again')).markup).toMatch(/data-queue.*data-submit/s);
    expect((await alice.press('Check again')).text).toMatch(/Your seats are reserved.*AAA1.*BBB2/);
  });

  it('places exactly the submitted order after the session has ended, but not after a sign-out', async () => {
    const { browser, session } = signedIn();
    await (await openForm(browser)).press(RESERVE, { document: 'AAAAA1' });
    const request = browser.form('Check again', { document: 'FORGED9' });
    await sim.cluster.run(25_000);
    session.buyer = undefined;
    const cookie = browser.cookies.get('railkv-draft')!;
    browser.cookies.delete('railkv-draft');
    await browser.open(...request);
    expect([await ordersOfAlice(), browser.cookies.has('railkv-draft')]).toEqual([[], false]);
    browser.cookies.set('railkv-draft', cookie);
    await browser.open(...request);
    expect(await ordersOfAlice()).toMatchObject([
      { tickets: [{ passengerId: expect.stringMatching(/^AAA1/) }] },
    ]);
  });

  it('leads a buyer whose class has sold out to the prepaid waitlist, and promises no other place', async () => {
    await openForm();
    await sim.cluster.run(25_000);
    const others = await Promise.all(
      [1, 2, 3, 4, 5].map((n) => openForm(visitor({ 'x-railkv-caller': `b${n}` }))),
    );
    await sim.cluster.run(3_000);
    for (const [n, other] of others.entries()) {
      const document = [1, 2, 3, 4, 5].map((at) => `OTHER${n}${at}`);
      await other.press(RESERVE, { document, fare: document.map(() => `:${FARE}`) });
    }
    await alice.press(RESERVE, { document: 'AAAAA1' });
    expect(alice.text).not.toContain('Your place');
    await (await alice.follow('Join the waitlist')).press('Join the waitlist');
    await (await others[0]!.follow('Cancel the order')).press('Yes, cancel');
    expect((await alice.open(alice.url)).text).toMatch(/Your seats are reserved.*AAA1/);
  });

  it('keeps only the newest eight passes', async () => {
    for (let room = 0; room < 9; room++) alice.cookies.set(`railkv-pass-${room}`, 'pass');
    const kept = [...(await openForm()).cookies].filter(([name, value]) => name.includes('pass') && value);
    expect(kept.map(([name]) => name.slice('railkv-pass-'.length))).toEqual([...'2345678', 'spring']);
  });

  it("leads a buyer who returns to a sold-out class to the prepaid waitlist, ahead of the room's own", async () => {
    const { url } = await openForm();
    await sim.cluster.run(25_000);
    const [late, ...others] = await Promise.all(
      [0, 1, 2, 3, 4, 5].map((n) => openForm(visitor({ 'x-railkv-caller': `b${n}` }))),
    );
    await sim.cluster.run(3_000);
    for (const [n, other] of [...others, late!].entries()) {
      const document = [1, 2, 3, 4, 5].map((at) => `OTHER${n}${at}`);
      await other.press(RESERVE, { document, fare: document.map(() => `:${FARE}`) });
    }
    await sim.cluster.run(1_500);
    await (await alice.open(url)).press('Join the waitlist', { document: 'AAAAA1' });
    await (await others[0]!.follow('Cancel the order')).press('Yes, cancel');
    expect((await sim.sales.orders({ name: 'b0' })).orders).toEqual([]);
    expect((await alice.open(alice.url)).text).toContain('Your seats are reserved');
  });
});
