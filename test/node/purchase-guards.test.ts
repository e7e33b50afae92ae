/** Tests the checks around a purchase on three whole nodes: idempotency keys, passenger ids, and sales without a price. */
import { beforeEach, describe, expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import type { CallerRole } from '../../src/proto/principal.js';
import { DEFAULT_RULES } from '../../src/railway/sales/rules/rules.js';
import type { Cluster } from '../sim/cluster.js';
import { ALICE, OrderServices } from '../sim/order-services.js';
import { purchase, RUN } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const RUNS = ['G1', 'G2'].map((train) => ({ line: 'jinghu', train, date: '2026-12-02' }));
const SEATS = 25;

let cluster: Cluster;
let group: number;
let shop: OrderServices;
beforeEach(async () => {
  ({ cluster, group } = await trainOnSale({}, SEATS / 5, RUNS));
  shop = await OrderServices.start(cluster);
});

/** The number of seats that are held or sold on each train. */
async function taken(): Promise<number[]> {
  const query = { from: 'VNP', to: 'AOH', date: '2026-12-02', read: 'linearizable' } as const;
  const { offers } = await cluster.finish(shop.railkv.tickets.search(query));
  return offers.map(({ classes }) => SEATS - (classes[0]?.seatsLeft ?? 0));
}

const reasonsOf = async (calls: readonly Promise<unknown>[]): Promise<string[]> =>
  (await cluster.finish(Promise.allSettled(calls))).map((each) =>
    each.status === 'fulfilled' ? 'done' : (each.reason as { reason: string }).reason,
  );

describe('one key that is sent for two trains at once', () => {
  it.each([1, 2])('makes one order with %i service processes, also when it is sent again', async (count) => {
    const shops = [shop, count === 1 ? shop : await OrderServices.start(cluster, shop)];
    for (const each of shops) each.rules = { ...DEFAULT_RULES, unpaidOrders: 10 };
    const both = () => reasonsOf(shops.map((each, at) => each.place('k1', { run: RUNS[at] ?? RUN })));
    const reasons = await both();
    expect(reasons.toSorted()).toEqual(['REQUEST_ID_REUSED', 'done']);
    expect(await both()).toEqual(reasons);
    expect(await taken()).toEqual(reasons.map((reason) => (reason === 'done' ? 1 : 0)));
    expect(
      (await cluster.finish(shop.orders.list(ALICE, new pb.ListPlacedRequest(), shop.byMs))).orders,
    ).toHaveLength(1);
  });
});

it('concurrent orders of one buyer stop exactly at the limit, and all of them are listed', async () => {
  shop.rules = { ...DEFAULT_RULES, unpaidOrders: 15 };
  const reasons = await reasonsOf(Array.from({ length: 40 }, (_, at) => shop.place(`k${at}`)));
  expect(new Set(reasons)).toEqual(new Set(['done', 'ORDER_LIMIT']));
  expect(await taken()).toEqual([15, 0]);
  expect(
    (await cluster.finish(shop.orders.list(ALICE, new pb.ListPlacedRequest(), shop.byMs))).orders,
  ).toHaveLength(15);
});

describe('a spoiled passenger id', () => {
  const passenger = 'P1\u200B';
  const trip = { train: 'G1', date: '2026-12-02', from: 'VNP', to: 'AOH', class: 'second' };

  it('is refused on every path, and leaves its request id unused', async () => {
    const { tickets } = shop.railkv;
    const request = { ...trip, passengers: ['P2', passenger] };
    const reasons = await reasonsOf([
      tickets.buy(request),
      tickets.buy({ ...request, requestId: 'r1' }),
      tickets.hold({ ...request, requestId: 'r2', holdMs: 60_000 }),
      shop.place('k1', { passengers: [{ passengerId: passenger }] }),
    ]);
    expect(reasons).toEqual(Array(4).fill('INVALID_REQUEST'));
    const { failure } = await cluster.execute(group, purchase(cluster.time.nowMs, 'r3', { passenger }));
    expect(failure?.message).toContain('"P1<U+200B>"');
    expect(await taken()).toEqual([0, 0]);
    await cluster.finish(tickets.buy({ ...trip, passengers: ['P1'], requestId: 'r1' }));
    expect(await taken()).toEqual([1, 0]);
  });

  it('that an earlier version stored can still be retried and refunded', async () => {
    const command = purchase(cluster.time.nowMs, 'old', { passenger });
    const { core } = (await cluster.waitForLeader(group)).running;
    // Without the `spoiled` callback, the leader proposes the purchase unchecked, as earlier versions do.
    await cluster.finish(
      new Promise((reply) =>
        core.registry.tickets(group)?.submit({
          caller: 'orders',
          seller: '',
          role: 'operator',
          commands: [new pb.SequencedCommand({ command: pb.Command.encode(command).finish() })],
          deadlineMs: Number.POSITIVE_INFINITY,
          reply,
        }),
      ),
    );
    const { answer } = await cluster.execute(group, command, { caller: 'orders', maybeDone: true });
    expect(answer).toMatchObject({ repeated: true, order: { tickets: [{ passengerId: passenger }] } });
    expect(await taken()).toEqual([1, 0]);
    await cluster.finish(
      shop.railkv.tickets.refund(answer?.order?.reference ?? '', { passengers: [passenger] }),
    );
    expect(await taken()).toEqual([0, 0]);
  });
});

it('only staff may declare a sale without a price, which then works in the sales mode paid too', async () => {
  const { operations, tickets } = shop.railkv;
  await cluster.finish(operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID }));
  await cluster.run(1_000);
  const { services } = await cluster.waitForLeader(group);
  const sell = async (role: CallerRole): Promise<string> => {
    const command = pb.Command.encode(purchase(cluster.time.nowMs, role)).finish();
    const request = new pb.ExecuteRequest({ routed: { group, noPrice: true }, command });
    const { failure } = await cluster.finish(
      services.tickets.execute({ id: role, role }, request, shop.byMs),
    );
    return failure?.reason ?? 'done';
  };
  expect([await sell('buyer'), await sell('seller')]).toEqual(['PERMISSION_DENIED', 'done']);
  const request = {
    train: 'G2',
    date: '2026-12-02',
    from: 'VNP',
    to: 'AOH',
    class: 'second',
    passengers: ['P'],
  };
  expect(await reasonsOf([tickets.buy(request), tickets.buy({ ...request, noPrice: true })])).toEqual([
    'PAYMENT_REQUIRED',
    'done',
  ]);
  expect(await taken()).toEqual([1, 1]);
});
