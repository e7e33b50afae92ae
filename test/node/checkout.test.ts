/** Tests the steps of a paid order on three whole nodes, and that an order which is passed along never overrules the store. */

import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Queries } from '../../src/client/delivery/queries.js';
import { RailkvError } from '../../src/client/index.js';
import { sleep } from '../../src/env/sleep.js';
import { pb } from '../../src/proto/index.js';
import { NEW_ORDER_MS, NEW_ORDERS_MAX } from '../../src/railway/services/new-orders.js';
import { signedWebhook } from '../../src/railway/services/payments/sandbox/signature.js';
import { SECRET } from '../../src/railway/services/payments/testing/bank-in-memory.js';
import type { Cluster } from '../sim/cluster.js';
import { ALICE, OrderServices } from '../sim/order-services.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const reference = 'jinghu/G1/2026-12-02/k1';

let cluster: Cluster;
let shop: OrderServices;
let other: OrderServices;
beforeEach(async () => {
  ({ cluster } = await trainOnSale());
  shop = await OrderServices.start(cluster);
  other = await OrderServices.start(cluster, shop);
  await done(shop.payments.checkSalesOpen());
});

const done = <T>(call: Promise<T>): Promise<T> => shop.finish(call);
const checkout = (at = shop): Promise<pb.PlacedOrder.$Properties> => done(at.place('k1', { pay: {} }));
const begin = (at = shop): Promise<pb.PaymentWay.$Properties> =>
  done(at.payments.begin(ALICE, new pb.GetPlacedRequest({ reference })));
const listed = async (): Promise<number | undefined> =>
  (await done(shop.orders.list(ALICE, new pb.ListPlacedRequest({}), shop.byMs))).orders?.length;
const wait = (ms: number): Promise<void> => done(sleep(shop.clock, ms));

/** Records the calls of `shop` to the store and the provider from now on. */
function recordSteps(): string[] {
  const steps: string[] = [];
  const { kv, tickets, ledger } = shop.railkv;
  for (const [label, api, methods] of [
    ['kv', kv, ['get', 'compareAndSet']],
    ['tickets', tickets, ['order']],
    ['ledger', ledger, ['hold', 'openPayment', 'paid']],
    ['provider', shop.bank.provider, ['create', 'get']],
  ] as const)
    for (const method of methods) {
      const send = Reflect.get(api, method) as (...call: unknown[]) => unknown;
      Reflect.set(api, method, (...call: unknown[]): unknown => {
        steps.push(`${label}.${method}`);
        return send.apply(api, call);
      });
    }
  return steps;
}

describe('the steps of a paid order', () => {
  const UNTIL_THE_LINK = [
    'kv.get',
    'ledger.hold',
    'kv.compareAndSet',
    'provider.create',
    'ledger.openPayment',
  ];

  it('are one read and three commands until the link, in one call', async () => {
    const steps = recordSteps();
    expect((await checkout()).payment).toMatchObject({ state: 'open', amount: 55_300 });
    expect(steps).toEqual(UNTIL_THE_LINK);
  });

  it('are the same in two calls', async () => {
    const steps = recordSteps();
    await done(shop.place('k1'));
    await begin();
    expect(steps).toEqual(UNTIL_THE_LINK);
  });

  it('include one read of the order when the buyer returns before the webhook', async () => {
    await done(shop.bank.pay((await checkout()).payment?.payment ?? ''));
    const steps = recordSteps();
    expect((await done(shop.get(reference))).order?.state).toBe('sold');
    expect(steps).toEqual(['tickets.order', 'provider.get', 'ledger.paid']);
  });

  it('include one Paid command when the buyer returns during the webhook', async () => {
    const payment = (await checkout()).payment?.payment ?? '';
    await done(shop.bank.pay(payment));
    const { ledger } = shop.railkv;
    const paid = ledger.paid.bind(ledger);
    ledger.paid = (...call) => new Promise((resolve) => shop.clock.after(500, () => resolve(paid(...call))));
    const steps = recordSteps();
    const { headers, body } = signedWebhook(SECRET, 'evt_1', shop.clock.wallMs(), payment);
    const webhook = shop.payments.takeWebhook({ provider: 'sandbox', headers, body: Buffer.from(body) });
    const [{ order }] = await done(Promise.all([shop.get(reference), webhook]));
    expect(order?.state).toBe('sold');
    expect(steps.sort()).toEqual(['ledger.paid', 'provider.get', 'tickets.order']);
  });
});

describe('an order that is placed with its payment', () => {
  it('has the same payment when the call is repeated at any process, and none once it has ended', async () => {
    const { payment } = await checkout();
    for (const at of [shop, other]) expect((await checkout(at)).payment).toEqual(payment);
    await done(shop.orders.cancel(ALICE, new pb.GetPlacedRequest({ reference }), shop.byMs));
    const ended = await checkout();
    expect([ended.order?.state, ended.payByMs, ended.payment]).toEqual(['cancelled', 0, undefined]);
  });

  it.each([
    ['fails', () => Promise.reject(new RailkvError('SERVER_BUSY', 'the bank is down'))],
    ['hangs', () => new Promise<never>(() => {})],
  ])('is returned without a link if the provider %s, and can be paid later', async (_, create) => {
    vi.spyOn(shop.bank.provider, 'create').mockImplementationOnce(create);
    const { order, payment } = await checkout();
    expect([order?.state, payment?.url]).toEqual(['held', undefined]);
    expect((await done(shop.pay(reference))).order?.state).toBe('sold');
  });

  it('gets no link until it is listed', async () => {
    const write = vi
      .spyOn(shop.railkv.kv, 'compareAndSet')
      .mockRejectedValue(new RailkvError('NO_LEADER', 'no leader'));
    expect((await checkout()).payment).toBeUndefined();
    write.mockRestore();
    await begin();
    expect(await listed()).toBe(1);
  });

  it('holds no seats if its return address is refused', async () => {
    const placing = shop.place('k1', { pay: { returnUrl: 'https://shop.example/' } });
    await expect(done(placing)).rejects.toMatchObject({ reason: 'PERMISSION_DENIED' });
    await expect(done(shop.get(reference))).rejects.toMatchObject({ reason: 'ORDER_NOT_FOUND' });
  });
});

describe('a new order that its process remembers', () => {
  beforeEach(async () => {
    await done(shop.place('k1'));
  });

  it('gets no link after another process has cancelled it', async () => {
    await done(other.orders.cancel(ALICE, new pb.GetPlacedRequest({ reference }), other.byMs));
    await expect(begin()).rejects.toMatchObject({ reason: 'ALREADY_CANCELLED' });
  });

  it('keeps the payment that another process has begun', async () => {
    const first = await begin(other);
    const { provider } = shop.bank;
    const create = provider.create.bind(provider);
    provider.create = (terms) => create(terms, 'another key');
    expect(await begin()).toEqual(first);
  });

  it('is reported as paid although the provider replays its first response', async () => {
    const create = vi.spyOn(shop.bank.provider, 'create');
    await done(other.pay(reference));
    create.mockReturnValue(create.mock.results[0]?.value);
    expect((await begin()).state).toBe('paid');
  });

  it('cannot be paid by another buyer', async () => {
    const begun = shop.payments.begin({ id: 'bob', role: 'buyer' }, new pb.GetPlacedRequest({ reference }));
    await expect(done(begun)).rejects.toMatchObject({ reason: 'ORDER_NOT_FOUND' });
    expect(shop.bank.ledger).toBe('');
  });

  it('is forgotten after a while', async () => {
    for (let part = 0; part < 3; part += 1) await wait(NEW_ORDER_MS / 3);
    expect(shop.payments.newOrders.take(reference, 'alice')).toBeUndefined();
  });

  it('makes way for newer orders', () => {
    const { newOrders } = shop.payments;
    const order = newOrders.take(reference, 'alice')!;
    for (let buyer = 0; buyer <= NEW_ORDERS_MAX; buyer += 1) newOrders.add(order, `b${buyer}`);
    expect([newOrders.take(reference, 'b0'), newOrders.take(reference, 'b1')]).toEqual([undefined, order]);
  });
});

it("the reads of a payment and a refund claim the nodes' reserve, and a buyer's other reads do not", async () => {
  const ask = vi.spyOn(Queries.prototype, 'ask');
  onTestFinished(() => ask.mockRestore());
  const claims = async (call: () => Promise<unknown>): Promise<boolean[]> => {
    ask.mockClear();
    await done(Promise.allSettled([call()]));
    const reads = ask.mock.calls.flatMap(([, , request]) => (request as pb.GetOrderRequest).read ?? []);
    return [...new Set(reads.map(({ settles }) => settles === true))];
  };
  expect(await claims(() => shop.place('k1'))).toEqual([false]);
  expect(await claims(() => other.payments.begin(ALICE, new pb.GetPlacedRequest({ reference })))).toEqual([
    true,
  ]);
  expect(await claims(() => other.payments.look(ALICE, new pb.GetPlacedRequest({ reference })))).toEqual([
    false,
  ]);
  expect(await claims(() => shop.get(reference))).toEqual([false]);
  expect(
    await claims(() => shop.orders.quoteRefund(ALICE, new pb.QuoteRefundRequest({ reference }), shop.byMs)),
  ).toEqual([false]);
  expect(
    await claims(() => shop.orders.refund(ALICE, new pb.RefundPlacedRequest({ reference }), shop.byMs)),
  ).toEqual([true]);
});
