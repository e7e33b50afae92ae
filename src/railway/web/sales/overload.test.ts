/** Floods the gateway and the order service of a simulated cluster with orders. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  FARE,
  headerIdentity,
  JOURNEY,
  type SimGateway,
  simGateway,
} from '../../../../test/web/sim-gateway.js';
import { RailkvError } from '../../../client/index.js';
import { pb } from '../../../proto/index.js';
import { offerIdOf, tripOfOfferId } from '../../sales/ids.js';
import { apiApp, refusalProblem } from '../api/app.js';
import { distantTurnOfApiPoll, refusesOrderEarly } from '../api/early-refusal.js';
import { pollShed } from '../http/request-guard.js';
import { shopApp } from '../shop/app.js';
import { distantTurnOfPagePoll } from '../shop/checkout/waiting-room.js';
import { Visitor } from '../shop/testing/visitor.js';
import { Catalogue } from './catalogue.js';
import type { BuyerOrder } from './sales.js';

let sim: SimGateway;
let offer: string;
beforeEach(async () => {
  sim = await simGateway();
  offer = (await sim.catalogue.search(JOURNEY)).offers[0]!.id;
});
afterEach(() => {
  vi.restoreAllMocks();
  return sim.cluster.shutDown();
});

const orderOf = (name: string) => ({ offer, class: 'second', passengers: [{ id: name }], price: FARE });
const place = (name: string, pass?: string): Promise<BuyerOrder> =>
  sim.sales.place({ name }, { ...orderOf(name), key: `key-of-${name}`, pass });
const isRefused = (order: object) =>
  refusesOrderEarly(sim.sales, '/v1/orders', Buffer.from(JSON.stringify(order)));

/** Sends the orders of many buyers together, and counts their outcomes. */
async function crowd(
  length: number,
  order: (name: string) => Promise<unknown>,
): Promise<Record<string, number>> {
  const outcomes = Array.from({ length }, (_, n) =>
    order(`crowd-${n}`).then(
      () => 'OK',
      ({ reason }: RailkvError) => reason,
    ),
  );
  const counts: Record<string, number> = {};
  for (const outcome of await Promise.all(outcomes)) counts[outcome] = (counts[outcome] ?? 0) + 1;
  return counts;
}

/** The store takes five seconds to refuse each order of the crowd. */
function stallCrowd(): void {
  const { ledger } = sim.services.railkv;
  const hold = ledger.hold.bind(ledger);
  vi.spyOn(ledger, 'hold').mockImplementation(async (request) => {
    if (!request.buyer?.startsWith('crowd')) return await hold(request);
    await sim.sleep(5_000);
    throw new RailkvError('SOLD_OUT', 'sold out');
  });
}

it('takes a payment while new orders are refused, and accepts a refused order afterwards', async () => {
  const { id } = await place('bob');
  stallCrowd();
  const flood = crowd(100, place);
  await sim.payAtBank((await sim.sales.pay({ name: 'bob' }, id)).url);
  expect((await sim.sales.order({ name: 'bob' }, id)).order.state).toBe('sold');
  const post = () =>
    apiApp(sim.gateway, sim.sales, headerIdentity).request('/v1/orders', {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': 'key-of-alice' },
      body: JSON.stringify(orderOf('alice')),
    });
  const refused = await post();
  expect([refused.status, refused.headers.get('retry-after')]).toEqual([503, '1']);
  expect(await flood).toEqual({ SOLD_OUT: 16, SERVER_BUSY: 84 });
  expect((await sim.catalogue.search(JOURNEY)).offers[0]?.classes[0]?.seatsLeft).toBe(24);
  expect((await post()).status).toBe(201);
});

it('keeps the typed passengers and the key of an order that the shop refused', async () => {
  const alice = new Visitor(shopApp(sim.gateway, sim.sales, headerIdentity));
  await (await alice.open(`/en/trains?${new URLSearchParams(JOURNEY)}`)).follow('G1 Second class');
  const [url, form] = alice.form('Reserve and continue', { document: 'E12345678' });
  stallCrowd();
  const flood = crowd(64, place);
  await alice.open(url, form);
  expect([alice.status, alice.text]).toEqual([503, expect.stringContaining('in a few seconds')]);
  expect(alice.form('Try again')[1]?.get('key')).toBe(form?.get('key'));
  await flood;
  expect((await alice.press('Try again')).text).toContain('5678');
  expect(alice.url).toContain('/orders/');
});

it('keeps orders that look sold out apart from the others, and lets the leader decide them', async () => {
  const looksSoldOut = vi.spyOn(Catalogue.prototype, 'looksSoldOut').mockReturnValue(true);
  expect((await place('alice')).order.state).toBe('held');
  stallCrowd();
  const flood = crowd(100, place);
  looksSoldOut.mockReturnValue(false);
  expect((await place('bob')).order.state).toBe('held');
  expect(await flood).toEqual({ SOLD_OUT: 32, SERVER_BUSY: 68 });
});

it('refuses the excess of a flood from its body alone, but no order for another line and no invalid one', async () => {
  const trip = tripOfOfferId(offer);
  const elsewhere = { ...orderOf('bob'), offer: offerIdOf({ ...trip, run: { ...trip.run, line: 'other' } }) };
  stallCrowd();
  const flood = crowd(600, place);
  await sim.sleep(200);
  expect([orderOf('bob'), elsewhere, { offer: 1 }].map(isRefused)).toEqual([true, false, false]);
  await flood;
  expect(isRefused(orderOf('bob'))).toBe(false);
});

it('limits the orders that bypass the gateway, and still takes their payments', async () => {
  const { services } = sim;
  const { order } = await services.finish(services.place('first'));
  stallCrowd();
  const flood = crowd(150, (id) => services.place(id, { caller: { id, role: 'buyer' } }));
  await sim.sleep(500);
  expect((await services.pay(order?.reference ?? '')).order?.money?.state).toBe('paid');
  expect(await flood).toEqual({ SOLD_OUT: 128, SERVER_BUSY: 22 });
  expect(services.orders.metrics()).toMatchObject([{ labels: { class: 'order' }, value: 22 }, { value: 0 }]);
});

it('refuses nothing because the bank is slow', async () => {
  const { id, order } = await place('alice');
  const link = await sim.services.finish(
    sim.services.payments.begin(
      { id: 'alice', role: 'buyer' },
      new pb.GetPlacedRequest({ reference: order.reference }),
    ),
  );
  vi.spyOn(sim.services.payments, 'begin').mockImplementation(() => sim.sleep(2_000).then(() => link));
  const payments = crowd(300, () => sim.sales.pay({ name: 'alice' }, id));
  expect(await crowd(20, place)).toEqual({ OK: 20 });
  expect(await payments).toEqual({ OK: 300 });
});

describe('in a waiting room', () => {
  const join = async (name: string) => (await sim.sales.rooms.join({ name }, 'spring')).pass;
  let passes: Map<string, string>;
  beforeEach(async () => {
    await sim.railway.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID });
    const opensMs = sim.gateway.clock.wallMs() + 2_000;
    await sim.railway.rooms.create({ id: 'spring', date: JOURNEY.date, opensMs, endsMs: opensMs + 600_000 });
    sim.services.rooms.start();
    await sim.sleep(3_000);
    passes = new Map();
    await crowd(150, async (name) => passes.set(name, await join(name)));
    await sim.sleep(15_000);
  });

  it('takes as many orders of admitted buyers as the order service takes from scripts', async () => {
    stallCrowd();
    expect(await crowd(150, (name) => place(name, passes.get(name)))).toEqual({
      SOLD_OUT: 128,
      SERVER_BUSY: 22,
    });
  });

  it('gives a poll a low priority only if its turn cannot come within 30 s', async () => {
    const own = await join('bob');
    const { serving } = await sim.sales.rooms.get('spring');
    const [near, far] = [serving + 1_000, serving + 3_000].map((at) =>
      own.split('.').with(2, `${at}`).join('.'),
    );
    const ofOtherRoom = far!.split('.').with(1, '999').join('.');
    const kinds = (pass = '') => [
      distantTurnOfApiPoll(sim.sales, `/v1/rooms/spring/standing?pass=${pass}`),
      distantTurnOfPagePoll(
        sim,
        `/en/book/${offer}/queue?class=second&room=spring`,
        `a=b; railkv-pass-spring=${pass}`,
      ),
    ];
    expect(kinds(far).map((ms = 0) => Math.round(ms / 10_000))).toEqual([4, 4]);
    expect([own, near, ofOtherRoom, 'malformed', ''].flatMap(kinds).filter(Boolean)).toEqual([]);
    vi.spyOn(sim.gateway.railkv.rooms, 'list').mockRejectedValue(new RailkvError('UNREACHABLE', 'down'));
    await sim.sleep(20_000);
    expect(kinds(far), 'the queue may have advanced').toEqual([undefined, undefined]);
    const delays = [30_000, 59_999, 60_000, 120_000, 999_000].map((turnMs) =>
      refusalProblem(sim.gateway, pollShed(turnMs)).headers.get('retry-after'),
    );
    expect(delays).toEqual(['25', '25', '55', '115', '115']);
  });

  it('slows the admission only while a gateway with waiting buyers is late repeatedly', async () => {
    const { clock, log } = sim.gateway;
    const warn = vi.spyOn(log, 'warn');
    const { rooms } = sim.services;
    await crowd(900, (name) => join(`more-${name}`));
    const rateAfter = async (ms: number) => {
      await sim.sleep(ms);
      return (await sim.sales.rooms.get('spring')).rate;
    };
    await rooms.list({ id: 'bob', role: 'buyer' }, new pb.ListRoomsRequest({ overloaded: true }));
    expect(await rateAfter(2_000)).toBeGreaterThan(25);
    const after = clock.after.bind(clock);
    const late: typeof after = (ms, run) => after(ms === 500 ? 800 : ms, run);
    const lag = vi.spyOn(clock, 'after').mockImplementation(late);
    expect(distantTurnOfApiPoll(sim.sales, '/v1/rooms/ended/standing?pass=x')).toBeUndefined();
    expect(await rateAfter(3_000), 'no buyer has polled').toBeGreaterThan(25);
    let reads = 0;
    lag.mockImplementation((ms, run) => (ms === 500 && reads++ % 2 ? late : after)(ms, run));
    await sim.sleep(2_000);
    await sim.sales.rooms.standing('spring', passes.get('crowd-0')!);
    expect(await rateAfter(4_000), 'single delays').toBeGreaterThan(25);
    lag.mockImplementation(late);
    expect(await rateAfter(25_000)).toBeLessThan(7);
    expect(rooms.faults()).toMatchObject([
      { kind: 'room-stalled', next: expect.stringMatching(/add a gateway/) },
    ]);
    expect(warn.mock.calls.filter(([, message]) => message.includes('gateway overloaded'))).toHaveLength(1);
    lag.mockRestore();
    expect(await rateAfter(20_000)).toBeGreaterThan(12);
    expect(rooms.faults()).toEqual([]);
  });

  it('reads the room even if each response is late', async () => {
    const { rooms } = sim.gateway.railkv;
    const list = rooms.list.bind(rooms);
    vi.spyOn(rooms, 'list').mockImplementation(async ({ timeoutMs = 0 } = {}) => {
      await sim.sleep(Math.min(timeoutMs, 5_000));
      if (timeoutMs < 5_000) throw new RailkvError('DEADLINE_EXCEEDED', 'too late');
      return await list();
    });
    await sim.sleep(20_000);
    for (const _ of [1, 2, 3, 4, 5]) {
      await sim.sleep(3_000);
      const ageMs = sim.catalogue.lastKnownRoom('spring')?.ageMs;
      expect(ageMs).toBeGreaterThanOrEqual(5_000);
      expect(ageMs).toBeLessThan(12_000);
    }
  });

  it('keeps the intervals of polls while the services do not respond, until the room ends', async () => {
    const far = (await join('bob')).split('.').with(2, '99999').join('.');
    const standingOf = async (pass: string) => (await sim.sales.rooms.standing('spring', pass)).standing;
    vi.spyOn(sim.gateway.railkv.rooms, 'list').mockRejectedValue(new RailkvError('UNREACHABLE', 'down'));
    await sim.sleep(15_000);
    expect(await standingOf(far)).toMatchObject({ state: 'waiting', place: 99_999, pollMs: 30_000 });
    expect(await standingOf(passes.get('crowd-0')!)).toMatchObject({ state: 'admitted' });
    const { clock } = sim.gateway;
    vi.spyOn(clock, 'wallMs').mockReturnValue(clock.wallMs() + 600_000);
    await expect(standingOf(far)).rejects.toMatchObject({ reason: 'UNREACHABLE' });
  });

  it("lets the SDK's failed polls back off to their last interval", async () => {
    const { railkv, clock } = sim.gateway;
    const far = (await join('bob')).split('.').with(2, '99999').join('.');
    // The turn can come in 10 s at the earliest.
    const room = { ...(await railkv.rooms.get('spring')), rate: 400, rateMax: 400, serving: 95_999 };
    const timesMs: number[] = [];
    vi.spyOn(railkv.rooms, 'get').mockImplementation(async () => {
      if (timesMs.push(clock.monotonicMs()) === 1) return room;
      throw new RailkvError(timesMs.length < 7 ? 'UNREACHABLE' : 'ROOM_NOT_FOUND', 'no room');
    });
    await railkv.rooms.waitForTurn(far);
    const pauses = timesMs.slice(1).map((ms, at) => Math.round((ms - timesMs[at]!) / 1_000));
    expect(pauses).toEqual([10, 2, 4, 8, 10, 10]);
  });

  it('serves an admitted buyer through a flood of orders with a copy of the pass', async () => {
    const pass = await join('bob');
    await sim.sleep(3_000);
    const { rooms } = sim.services;
    const admit = rooms.admit.bind(rooms);
    vi.spyOn(rooms, 'admit').mockImplementation(async (...call) => {
      if (call[1] !== 'bob') await sim.sleep(2_500);
      return await admit(...call);
    });
    const flood = crowd(600, (name) => place(name, pass));
    await sim.sleep(200);
    const trip = tripOfOfferId(offer);
    const otherDay = offerIdOf({ ...trip, run: { ...trip.run, date: '2026-12-03' } });
    const waiting = pass.split('.').with(2, '99999').join('.');
    const changes = [{ pass }, {}, { pass: waiting }, { pass, offer: otherDay }];
    expect(changes.map((each) => isRefused({ ...orderOf('bob'), ...each }))).toEqual([
      false,
      true,
      true,
      true,
    ]);
    expect((await place('bob', pass)).order.state).toBe('held');
    expect(await flood).toEqual({ PASS_REQUIRED: 16, SERVER_BUSY: 584 });
  });
});
