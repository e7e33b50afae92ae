/** Tests the abilities behind the checkout, through the HTTP API: corrections, saved passengers, terms and free passengers. */
import { beforeEach, describe, expect, it } from 'vitest';
import { OrderServices } from '../../../../test/sim/order-services.js';
import { runOf } from '../../../../test/sim/split-world.js';
import {
  FARE,
  headerIdentity,
  JOURNEY,
  type SimGateway,
  simGateway,
} from '../../../../test/web/sim-gateway.js';
import type { Order } from '../../../client/index.js';
import { pb } from '../../../proto/index.js';
import { readRules } from '../../sales/rules/rules.js';
import { apiApp } from '../api/app.js';
import type { BuyerOrder, OrderPassenger, OrderRequest } from './sales.js';

/** After this time, the order service begins a buyer's next order. */
const TURN_MS_MAX = 2_000;

const ALICE = { name: 'alice' };

let sim: SimGateway;
let offers: readonly string[];
beforeEach(async () => {
  sim = await simGateway();
  offers = (await sim.catalogue.search(JOURNEY)).offers.map(({ id }) => id);
});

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

/** Buyers may have several unpaid orders, so that only the room limits them to one. */
async function openRoom(): Promise<void> {
  sim.services.rules = { ...sim.services.rules, unpaidOrders: 5 };
  await sim.railway.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID });
  const opensMs = sim.gateway.clock.wallMs() + 2_000;
  await sim.railway.rooms.create({ id: 'spring', date: JOURNEY.date, opensMs, endsMs: opensMs + 600_000 });
  sim.services.rooms.start();
  await sim.cluster.run(5_000);
}

async function orderInRoom(name: string, count: number, replaces?: string): Promise<BuyerOrder> {
  const { pass } = await sim.sales.rooms.join({ name }, 'spring');
  await sim.cluster.run(2_000);
  const passengers = Array.from({ length: count }, () => ({ id: sim.gateway.newKey() }));
  return await place(passengers, { pass, replaces }, { name });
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

  it('keeps the seat if it makes the order free', async () => {
    sim.services.rules = readRules('reducedFares: { infant: free }\nfreeNeedsPaying: false', 'rules.yaml');
    const { id } = await place([{ document: 'AAAAA1', seat: '1-3A' }]);
    const { order } = await place([{ document: 'AAAAA1', kind: 'infant' }], { replaces: id });
    expect([await stateOf(id), order.state, order.tickets[0]?.seat]).toEqual(['cancelled', 'sold', '3A']);
  });

  it('is listed, and not undone, if another order uses up the limit meanwhile', async () => {
    const { services } = sim;
    const { id } = await place([{ document: 'AAAAA1' }]);
    const other = await OrderServices.start(sim.cluster, services);
    other.rules = { ...other.rules, unpaidOrders: 2 };
    const { ledger } = services.railkv;
    const hold = ledger.hold.bind(ledger);
    ledger.hold = async (request) => {
      const order = await hold(request);
      const purchase = { run: order.run, toStop: 3, class: 'second', passengers: [{ passengerId: 'rival' }] };
      await other.orders.place(
        { id: 'alice', role: 'buyer' },
        new pb.PlaceRequest({ key: 'rival', purchase }),
        other.byMs,
      );
      return order;
    };
    await place([{ document: 'BBBBB2' }], { replaces: id });
    expect((await sim.sales.orders(ALICE)).orders.map(({ status }) => status)).toEqual([
      'held',
      'held',
      'cancelled',
    ]);
  });

  it('does not take an order past the limit by overtaking its listing', async () => {
    const { services } = sim;
    const other = await OrderServices.start(sim.cluster, services);
    const { ledger } = services.railkv;
    const hold = ledger.hold.bind(ledger);
    const stalled: Order[] = [];
    ledger.hold = async (request) => {
      const order = await hold(request);
      stalled.push(order);
      await new Promise<void>((resume) => services.clock.after(2 * TURN_MS_MAX, resume));
      return order;
    };
    const order = ({ orders, byMs }: OrderServices, key: string, replaces = '') => {
      const purchase = { run: runOf('G1'), toStop: 3, class: 'second', passengers: [{ passengerId: key }] };
      return orders.place(
        { id: 'alice', role: 'buyer' },
        new pb.PlaceRequest({ key, purchase, replaces }),
        byMs,
      );
    };
    const first = order(services, 'first');
    await sim.cluster.run(TURN_MS_MAX);
    const placed = Promise.allSettled([first, order(services, 'correction', stalled[0]!.reference)]);
    await sim.cluster.run(1_000);
    const second = Promise.allSettled([order(other, 'second')]);
    await sim.cluster.run(3 * TURN_MS_MAX);
    await Promise.all([placed, second]);
    const held = (await sim.sales.orders(ALICE)).orders.filter(({ status }) => status === 'held');
    expect(held.map((each) => each.order.orderId)).toEqual(['correction']);
  });

  it('keeps its seats in a waiting room, and gets no further seat before the waitlist', async () => {
    await openRoom();
    const first = await orderInRoom('alice', 4);
    const single = await orderInRoom('single', 1);
    for (const name of ['b', 'c', 'd', 'e']) await orderInRoom(name, 5);
    const { id } = await orderInRoom('alice', 4, first.id);
    await expect(orderInRoom('alice', 5, id)).rejects.toMatchObject({ metadata: { waitlist: '1' } });
    const smaller = await orderInRoom('e', 4, (await sim.sales.orders({ name: 'e' })).orders[0]!.id);
    await expect(orderInRoom('single', 2, single.id)).rejects.toMatchObject({ metadata: { waitlist: '2' } });
    expect((await orderInRoom('e', 4, smaller.id)).order.state).toBe('held');
    expect((await orderInRoom('alice', 5, id)).order.tickets).toHaveLength(5);
  });

  it('leaves the buyer one order in a waiting room, whether it is refused or not', async () => {
    await openRoom();
    const { id, order } = await orderInRoom('alice', 1);
    const { pass } = await sim.sales.rooms.join(ALICE, 'spring');
    await expect(place([{ id: 'a', seat: '9-9A' }], { pass, replaces: id })).rejects.toMatchObject({
      reason: 'SEAT_NOT_FOUND',
    });
    await expect(orderInRoom('alice', 1)).rejects.toMatchObject({
      metadata: { limit: 'room', reference: order.reference },
    });
    const { reference } = (await orderInRoom('alice', 1, id)).order;
    await expect(orderInRoom('alice', 1)).rejects.toMatchObject({ metadata: { limit: 'room', reference } });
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

  it('can be switched off', async () => {
    sim.services.rules = readRules('reducedFares: { infant: free }\nfreeNeedsPaying: false', 'rules.yaml');
    expect((await place([INFANT])).order.state).toBe('sold');
  });

  it('by default refuses an order, and a refund, that leaves a free passenger alone', async () => {
    sim.services.rules = readRules('reducedFares: { infant: free }', 'rules.yaml');
    await expect(place([INFANT])).rejects.toMatchObject(REFUSAL);
    const { id } = await place([{ id: 'adult' }, INFANT]);
    await sim.payAtBank((await sim.sales.pay(ALICE, id)).url);
    expect(await stateOf(id)).toBe('sold');
    await expect(sim.sales.refund(ALICE, id, FARE, ['adult'])).rejects.toMatchObject(REFUSAL);
    expect((await sim.sales.refund(ALICE, id, FARE)).order.state).toBe('refunded');
  });
});
