/** Tests the abilities behind the checkout, through the HTTP API: corrections, saved passengers, terms and free passengers. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  FARE,
  headerIdentity,
  JOURNEY,
  type SimGateway,
  simGateway,
} from '../../../../test/web/sim-gateway.js';
import { pb } from '../../../proto/index.js';
import { readRules } from '../../sales/rules/rules.js';
import { apiApp } from '../api/app.js';
import type { OrderPassenger, OrderRequest } from './sales.js';

const ALICE = { name: 'alice' };

let sim: SimGateway;
let offers: readonly string[];
beforeEach(async () => {
  sim = await simGateway();
  offers = (await sim.sales.search(JOURNEY)).offers.map(({ id }) => id);
});
afterEach(() => sim.cluster.shutDown());

const place = (passengers: readonly OrderPassenger[], more: Partial<OrderRequest> = {}, buyer = ALICE) =>
  sim.sales.place(buyer, {
    key: sim.gateway.newKey(),
    offer: offers[0]!,
    class: 'second',
    passengers,
    price: FARE * passengers.filter(({ kind }) => kind === undefined).length,
    ...more,
  });
const stateOf = async (id: string) => (await sim.sales.order(ALICE, id)).order.state;

async function api(method: string, path: string, body?: object): Promise<unknown> {
  const response = await apiApp(sim.gateway, sim.sales, headerIdentity).request(`/v1${path}`, {
    method,
    ...(body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
  });
  return await response.json();
}

describe('the correction of an unpaid order', () => {
  it('keeps the seat and the deadline, and never uses up the daily limit', async () => {
    const first = await place([{ document: 'TYPO0', seat: '1-1A' }]);
    let latest = first;
    for (const count of [1, 2, 3, 4, 5]) {
      await sim.cluster.run(60_000);
      latest = await place([{ document: `TYPO${count}`, seat: '1-1A' }], { replaces: latest.id });
    }
    expect([await stateOf(first.id), latest.order.tickets[0]?.seat]).toEqual(['cancelled', '1A']);
    expect(Math.abs(latest.payByMs! - first.payByMs!)).toBeLessThan(2_000);
    await sim.sales.cancel(ALICE, latest.id);
    expect((await place([{ document: 'AAAAA1' }])).order.state).toBe('held');
  });

  it('is idempotent, and returns the old order if nothing changes', async () => {
    const { id } = await place([{ document: 'AAAAA1' }]);
    expect((await place([{ document: 'aaaaa-1' }], { replaces: id })).id).toBe(id);
    const again = () => place([{ document: 'BBBBB2' }], { replaces: id, key: 'the-same-key' });
    expect((await again()).id).toBe((await again()).id);
  });

  it('leaves the old order alone if the request is refused before it needs seats', async () => {
    const { id } = await place([{ document: 'AAAAA1' }]);
    const other = [{ document: 'BBBBB2' }];
    await expect(place(other, { replaces: id, price: 1 })).rejects.toMatchObject({ reason: 'PRICE_CHANGED' });
    await expect(place(other, { replaces: id, offer: offers[1]! })).rejects.toMatchObject({
      reason: 'INVALID_REQUEST',
    });
    await expect(place(other, { replaces: id }, { name: 'bob' })).rejects.toMatchObject({
      reason: 'ORDER_NOT_FOUND',
    });
    expect(await stateOf(id)).toBe('held');
    await sim.payAtBank((await sim.sales.pay(ALICE, id)).url);
    expect(await stateOf(id)).toBe('sold');
    await expect(place(other, { replaces: id })).rejects.toMatchObject({ reason: 'NOT_A_HOLD' });
  });

  it('does not erase a cancellation from the daily limit', async () => {
    let replaces: string | undefined;
    for (const document of ['AAAAA1', 'BBBBB2', 'CCCCC3']) {
      replaces = (await place([{ document }], { replaces })).id;
      await sim.sales.cancel(ALICE, replaces);
    }
    await expect(place([{ document: 'DDDDD4' }], { replaces })).rejects.toMatchObject({
      reason: 'ORDER_LIMIT',
    });
  });

  it('keeps its seats in a waiting room although other buyers are on the waitlist', async () => {
    await sim.railway.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID });
    const opensMs = sim.gateway.clock.wallMs() + 2_000;
    await sim.railway.rooms.create({ id: 'spring', date: JOURNEY.date, opensMs, endsMs: opensMs + 600_000 });
    sim.services.rooms.start();
    await sim.cluster.run(5_000);
    const order = async (name: string, suffix = '', replaces?: string) => {
      const { pass } = await sim.sales.rooms.join({ name }, 'spring');
      await sim.cluster.run(2_000);
      const passengers = [1, 2, 3, 4, 5].map((at) => ({ id: `${name}${at}${suffix}` }));
      return await place(passengers, { pass, replaces }, { name });
    };
    const { id } = await order('alice');
    for (const name of ['b', 'c', 'd', 'e']) await order(name);
    await expect(order('late')).rejects.toMatchObject({ metadata: { waitlist: '1' } });
    expect((await order('alice', 'x', id)).order.state).toBe('held');
  });
});

describe('saved passengers', () => {
  const MEI = { document: 'E1234-5678', label: 'Mei', kind: 'child' };

  it('have the id of their document, whose number is not stored, and belong to one buyer', async () => {
    const [id] = await sim.gateway.railkv.orders.passengerIds(['E12345678']);
    await api('POST', '/passengers', { save: [{ ...MEI, label: 'Typo' }] });
    await api('POST', '/passengers', { save: [MEI] });
    expect(await api('GET', '/passengers')).toEqual({ data: [{ id, label: 'Mei', kind: 'child' }] });
    const stored = await sim.railway.kv.get('railkv/passengers/alice', { read: 'linearizable' });
    expect(Buffer.from(stored!.value).toString()).toMatch(/^(?!.*E1234).*Mei/);
    expect(await sim.sales.savedPassengers({ name: 'bob' })).toEqual([]);
    expect(await api('POST', '/passengers', { remove: [id] })).toEqual({ data: [] });
  });

  it.each([' ', 'x'.repeat(31), 'Mei E1234 5678', 'a\u202eb'])('reject the label %j', async (label) => {
    await expect(sim.sales.updateSavedPassengers(ALICE, { save: [{ ...MEI, label }] })).rejects.toMatchObject(
      {
        metadata: { field: 'label' },
      },
    );
  });

  it('lose no concurrent change, and are limited to 20', async () => {
    const save = (from: number) =>
      sim.sales.updateSavedPassengers(ALICE, {
        save: [0, 1, 2, 3, 4].map((at) => ({ id: `p${from + at}`, label: 'Twin' })),
      });
    await Promise.all([0, 5, 10, 15].map(save));
    await expect(save(16)).rejects.toThrow('can save 20 passengers');
    expect(await sim.sales.savedPassengers(ALICE)).toHaveLength(20);
  });

  it('are erased with their buyer', async () => {
    await sim.sales.updateSavedPassengers(ALICE, { save: [MEI] });
    expect(await sim.gateway.railkv.orders.eraseBuyer('alice')).toMatchObject({ savedPassengers: 1 });
    expect(await sim.railway.kv.get('railkv/passengers/alice', { read: 'linearizable' })).toBeUndefined();
  });
});

describe('the terms of sale', () => {
  it('state the refund fees and the conditions of reduced fares', async () => {
    const rules =
      'reducedFares: { child: 50%, senior: 70% }\nfareConditions: { child: { zh: 儿童 }, senior: Over 65 }';
    sim.services.rules = readRules(rules, 'rules.yaml');
    expect(await api('GET', '/terms')).toMatchObject({
      refundFees: [{ percent: 0 }, { beforeMs: 172_800_000, percent: 5 }, { percent: 10 }, { percent: 20 }],
      freeRefund: { afterPayingMs: 1_800_000, perDay: 1 },
      conditions: [
        { kind: 'child', language: 'zh', text: '儿童' },
        { kind: 'senior', text: 'Over 65' },
      ],
    });
  });

  it('have no condition for an unknown kind of passenger', () => {
    expect(() => readRules('fareConditions: { chlid: Under 14 }', 'rules.yaml')).toThrow(/chlid.*not a kind/);
  });
});

describe('the rule freeNeedsPaying', () => {
  const INFANT = { id: 'infant', kind: 'infant' };
  const REFUSAL = { reason: 'INVALID_REQUEST', metadata: { rule: 'freeNeedsPaying' } };

  it('is off by default', async () => {
    expect((await place([INFANT])).order.state).toBe('sold');
  });

  it('refuses an order, and a refund, that leaves a free passenger alone', async () => {
    sim.services.rules = readRules('reducedFares: { infant: free }\nfreeNeedsPaying: true', 'rules.yaml');
    await expect(place([INFANT])).rejects.toMatchObject(REFUSAL);
    const { id } = await place([{ id: 'adult' }, INFANT]);
    await sim.payAtBank((await sim.sales.pay(ALICE, id)).url);
    expect(await stateOf(id)).toBe('sold');
    await expect(sim.sales.refund(ALICE, id, FARE, ['adult'])).rejects.toMatchObject(REFUSAL);
    expect((await sim.sales.refund(ALICE, id, FARE)).order.state).toBe('refunded');
  });
});
