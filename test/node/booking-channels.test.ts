/** Itineraries, ticket changes and the waitlist through the CLI and the HTTP API, with the real services on a simulated cluster. */

import { beforeEach, describe, expect, it, vi } from 'vitest';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import { apiApp } from '../../src/railway/web/api/app.js';
import type { Json } from '../../src/railway/web/api/resources.js';
import { publishLater } from '../sim/sample-commands.js';
import { checkedBody } from '../web/openapi-check.js';
import { FARE, headerIdentity, type SimGateway, simGateway } from '../web/sim-gateway.js';
import { ride, runOf, type Train } from './booking-office.js';

let sim: SimGateway;
/** Adds G5, which has five seats and follows G1 and G3 by two hours. */
beforeEach(async () => {
  sim = await simGateway();
  await sim.cluster.execute(2, publishLater(sim.cluster.time.nowMs, runOf('G5'), 7_200, 1));
});

/** Sells out G5, and returns a function that frees its seats. */
async function fill() {
  const { tickets } = sim.railway;
  const { reference } = await tickets.hold({
    ...ride('G5', 0, 3),
    passengers: [...'vwxyz'],
    holdMs: 3_600_000,
    noPrice: true,
  });
  return () => tickets.cancel(reference);
}

describe('the HTTP API', () => {
  const passengers = [{ id: 'p1' }];
  const leg = (train: Train, from = 0, to = 3) => ({
    offer: offerIdOf(ride(train, from, to).offer),
    class: 'second',
  });

  async function send<Body = Json<'order'>>(path: string, body?: object, key = sim.gateway.newKey()) {
    const method = body ? 'POST' : 'GET';
    const response = await apiApp(sim.gateway, sim.sales, headerIdentity).request(`/v1${path}`, {
      method,
      ...(body && {
        headers: { 'content-type': 'application/json', 'idempotency-key': key },
        body: JSON.stringify(body),
      }),
    });
    return {
      ...((await checkedBody(method, path, response)) as Body),
      location: response.headers.get('location'),
    };
  }

  async function paid({ id }: { id: string }) {
    await sim.payAtBank((await send<Json<'payment'>>(`/orders/${id}/payment`, {})).url);
    return await send(`/orders/${id}`);
  }

  it('sells all legs with one payment, and names a leg that does not connect', async () => {
    const order = (...legs: object[]) => send('/itinerary-orders', { legs, passengers, price: 2 * FARE });
    expect(await order(leg('G5', 0, 1), leg('G1', 1, 3))).toMatchObject({
      reason: 'BAD_CONNECTION',
      leg: 1,
      cause: 'overlap',
    });
    const held = await order(leg('G1', 0, 1), { ...leg('G5', 1, 3) });
    expect(held).toMatchObject({ price: 2 * FARE, location: `http://localhost/v1/orders/${held.id}` });
    expect(await paid(held)).toMatchObject({
      links: [{ relation: 'leg', forwardedAmount: FARE }],
      booking: {
        orders: [
          { train: 'G1', state: 'sold' },
          { train: 'G5', state: 'sold' },
        ],
      },
    });
  });

  it('changes a ticket once, at the quoted amounts', async () => {
    const { id } = await paid(await send('/orders', { ...leg('G1'), passengers, price: FARE }));
    const amounts = { amountDue: 0, refundAmount: 0 };
    expect(await send(`/orders/${id}/change-quote?${new URLSearchParams(leg('G5'))}`)).toMatchObject({
      ...amounts,
      price: FARE,
    });
    const change = (more: object, key?: string) =>
      send(`/orders/${id}/change`, { ...leg('G5'), ...amounts, ...more }, key);
    expect(await change({ refundAmount: 1 })).toMatchObject({ reason: 'PRICE_CHANGED', ...amounts });
    const changed = await change({}, 'change-1');
    expect(changed).toMatchObject({
      state: 'sold',
      train: 'G5',
      links: [{ relation: 'replaces', order: id }],
    });
    expect((await change({}, 'change-1')).id).toBe(changed.id);
    expect(await send(`/orders/${changed.id}/change`, { ...leg('G3'), ...amounts })).toMatchObject({
      reason: 'ALREADY_CHANGED',
    });
  });

  it('keeps a prepaid order waiting until seats are freed', async () => {
    const free = await fill();
    const request = { choices: [leg('G5')], passengers, price: FARE };
    expect(await send('/waitlist-orders', { ...request, waitUntil: '2027-01-01T00:00:00Z' })).toMatchObject({
      reason: 'WAITLIST_CLOSED',
    });
    const waiting = await paid(await send('/waitlist-orders', request));
    expect(waiting).toMatchObject({
      state: 'held',
      paidAmount: FARE,
      waiting: { place: 1 },
      tickets: [{ seat: '' }],
    });
    await free();
    expect((await send(`/orders/${waiting.id}`)).state).toBe('sold');
  });
});

describe('the CLI', () => {
  const PARTY = '--date 2026-12-02 --class second --passenger P1 --from VNP';

  async function railkv(line: string) {
    vi.spyOn(globalThis, 'fetch').mockImplementation(async (url, init) => {
      if (init?.method === 'POST') await sim.payAtBank(String(url));
      return Response.json({ state: 'open', order: '' });
    });
    const { out, err, code } = await sim.cli([...line.split(' '), '--buyer', 'alice']);
    return `${out}${err}exit ${code}`;
  }

  it('buys an itinerary, and shows all legs for the reference of either', async () => {
    const both = /^sold .* G1 [\s\S]*\nsold .* G5 [\s\S]*exit 0/;
    expect(await railkv(`buy --train G1 ${PARTY} --to JNK --leg G5,JNK,AOH --request-id trip`)).toMatch(both);
    expect(await railkv('order jinghu/G5/2026-12-02/trip')).toMatch(both);
  });

  it.each([
    ['--leg G5', 'write TRAIN,FROM,TO'],
    ['--leg G5,JNK,AOH --waitlist', 'cannot be used with'],
    ['--leg G5,JNK,AOH --no-price', 'cannot be used with'],
  ])('refuses %s', async (flags, advice) => {
    expect(await railkv(`buy --train G1 ${PARTY} --to JNK ${flags}`)).toMatch(
      new RegExp(`${advice}[^]*exit 2`),
    );
  });

  it('quotes and changes a ticket, and a retry returns the new order', async () => {
    await railkv(`buy --train G1 ${PARTY} --to AOH --request-id old`);
    const change = 'change jinghu/G1/2026-12-02/old --train G5';
    expect(await railkv(`${change} --dry-run`)).toMatch(/^change: you pay CNY 0.00 .*\nexit 0/);
    for (const _ of [1, 2])
      expect(await railkv(`${change} --request-id new`)).toMatch(
        /^sold .* G5 [\s\S]*changed from: \S+old[\s\S]*exit 0/,
      );
    expect(await railkv(`${change} --request-id other`)).toContain('exit 1');
  });

  it('prepays a place on the waitlist, and shows the choice that was sold', async () => {
    await fill();
    const wait = `buy --train G5 ${PARTY} --to AOH --waitlist`;
    expect(await railkv(wait)).toMatch(/^waiting [\s\S]*waitlist: place 1[\s\S]*exit 0/);
    expect(await railkv(`${wait.replace('P1', 'P2')} --or G3`)).toMatch(/^sold .* G3 [\s\S]*exit 0/m);
  });
});
