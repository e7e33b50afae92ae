/** Tests chosen seats and reduced fares through the SDK and the order service, on three whole nodes. */
import { describe, expect, it, vi } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { VERSIONS, type Versions } from '../../src/proto/versions.js';
import { readRules } from '../../src/railway/sales/rules/rules.js';
import type { Cluster } from '../sim/cluster.js';
import { ALICE, OrderServices } from '../sim/order-services.js';
import { servedOtherwise } from '../sim/served-rows.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const RUN = { line: 'jinghu', train: 'G1', date: '2026-12-02' };
const TRIP = { run: RUN, from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
const rules = (child: string) => readRules(`reducedFares: { child: ${child}, infant: free }`, 'r');

let cluster: Cluster;
let shop: OrderServices;

async function start(versions: Versions = VERSIONS): Promise<void> {
  ({ cluster } = await trainOnSale({ versions }, 1));
  shop = await OrderServices.start(cluster);
  shop.rules = rules('50%');
}

function place(key: string, passengers: pb.Passenger.$Properties[], price = 0) {
  const purchaseWithChoices = { run: RUN, toStop: 3, class: 'second', passengers };
  return shop.finish(
    shop.orders.place(ALICE, new pb.PlaceRequest({ key, purchaseWithChoices, price }), shop.byMs),
  );
}

const freeSeats = async () =>
  (await shop.finish(shop.railkv.tickets.seats(TRIP, { read: 'linearizable' }))).coaches.flatMap(
    ({ free }) => free,
  );

describe('an order with choices', () => {
  it('has its seats and the fare of each kind, and its key matches no other choices', async () => {
    await start();
    const [a = '', b = '', c = '', ...rest] = (await freeSeats()).toReversed();
    const adult = { passengerId: 'adult', seat: a };
    const infant = { passengerId: 'infant', seat: c, kind: 'infant' };
    const family = (child: pb.Passenger.$Properties) => [
      adult,
      { passengerId: 'child', seat: b, kind: 'child', ...child },
      infant,
    ];
    const { journeys } = await shop.finish(
      shop.orders.fares(ALICE, new pb.FaresRequest({ journeys: [{ run: RUN, toStop: 3 }] }), shop.byMs),
    );
    expect(journeys?.[0]?.classes?.[0]?.reduced).toEqual([
      { kind: 'child', amount: 27_650 },
      { kind: 'infant', amount: 0 },
    ]);
    await expect(place('k0', family({ kind: 'dog' }))).rejects.toThrow('it has child, infant');
    await expect(place('k0', family({}), 3 * 55_300)).rejects.toMatchObject({ reason: 'PRICE_CHANGED' });
    const { order } = await place('k1', family({}), 82_950);
    expect(order?.money?.fares).toEqual([55_300, 27_650, 0]);
    expect(order?.tickets?.map(({ coach, seat }) => `${coach}-${seat}`)).toEqual([a, b, c]);
    expect(await freeSeats()).toEqual(rest.toReversed());

    shop.rules = rules('90%');
    expect((await place('k1', family({}))).price).toBe(82_950);
    for (const other of [{ kind: '' }, { seat: rest[0] ?? '' }])
      await expect(place('k1', family(other))).rejects.toMatchObject({ reason: 'REQUEST_ID_REUSED' });

    const reference = order?.reference ?? '';
    expect((await shop.finish(shop.pay(reference))).order?.tickets?.[1]).toMatchObject({
      state: 'sold',
      kind: 'child',
    });
    await expect(place('k2', [{ passengerId: 'late', seat: a }])).rejects.toMatchObject({
      reason: 'SEAT_TAKEN',
      metadata: { seat: a },
    });
    const refunded = await shop.finish(shop.refund(reference, 0, ['infant']));
    expect(refunded.order?.money?.debts).toEqual([]);
    await cluster.run(2_000);
    expect(await servedOtherwise(cluster)).toBeUndefined();
  });

  it('is sold immediately if it is free, and never reaches the provider', async () => {
    await start();
    shop.rules = { ...shop.rules, freeNeedsPaying: false };
    const checked = vi.spyOn(shop.payments, 'priceProblem');
    const infant = [{ passengerId: 'infant', kind: 'infant' }];
    const placed = await place('k1', infant);
    const reference = placed.order?.reference ?? '';
    expect(placed).toMatchObject({ price: 0, payByMs: 0, order: { state: 'sold' } });
    expect(await place('k1', infant)).toMatchObject({ order: { reference, state: 'sold' } });
    expect(
      (await shop.finish(shop.orders.list(ALICE, new pb.ListPlacedRequest(), shop.byMs))).orders,
    ).toHaveLength(1);
    await expect(
      shop.finish(shop.payments.begin(ALICE, new pb.GetPlacedRequest({ reference }))),
    ).rejects.toMatchObject({
      reason: 'NO_PRICE',
    });
    expect(checked).not.toHaveBeenCalled();
    expect((await shop.finish(shop.refund(reference, 0))).order?.state).toBe('refunded');
  });
});

describe('a quota', () => {
  it('is sold through the order service on a journey that was sold out before, and ends by itself', async () => {
    await start();
    const { tickets } = shop.railkv;
    const block = { run: RUN, class: 'second', fromStop: 0, toStop: 3 };
    const order = (key: string) => shop.finish(shop.place(key, { keyUse: pb.KeyUse.KEY_USE_NEW }));
    await shop.finish(tickets.block({ ...block, name: 'crew', seats: 5 }));
    await expect(order('k1')).rejects.toMatchObject({ reason: 'SOLD_OUT' });
    await shop.finish(tickets.unblock(RUN, 'crew'));
    await shop.finish(
      tickets.block({ ...block, name: 'q', seats: 5, quota: true, untilMs: shop.clock.wallMs() + 10_000 }),
    );
    expect((await order('k2')).order?.state).toBe('held');
    const read = () => shop.finish(tickets.run(RUN, { read: 'linearizable' }));
    expect(await read()).toMatchObject({
      blocks: [{ name: 'q', sold: 1 }],
      inventory: [{ blocked: [4, 4, 4] }],
    });
    await cluster.run(12_000);
    expect((await read()).inventory).toMatchObject([{ free: [4, 4, 4], held: [1, 1, 1] }]);
    await expect(tickets.block({ ...block, name: 'half', seats: 1.5 })).rejects.toThrow('whole number');
    expect(await servedOtherwise(cluster)).toBeUndefined();
  });
});
