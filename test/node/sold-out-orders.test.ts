/**
 * Tests the order service on three whole nodes: the cost of an order and of a sold-out answer, and that a retry never gets
 * SOLD_OUT for an order that its buyer holds, whatever happened to the first attempt.
 */
import { beforeEach, describe, expect, it } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import type { Cluster } from '../sim/cluster.js';
import { OrderServices } from '../sim/order-services.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const { KEY_USE_NEW: NEW, KEY_USE_SETTLED: SETTLED, KEY_USE_OPEN: OPEN } = pb.KeyUse;
const RUN = { line: 'jinghu', train: 'G1', date: '2026-12-02' };

let cluster: Cluster;
let group: number;
let shop: OrderServices;
/** The calls that `shop` has made to the nodes. */
let calls: string[];

/** One seat of five is left. */
beforeEach(async () => {
  ({ cluster, group } = await trainOnSale({}, 1));
  calls = [];
  shop = await OrderServices.start(cluster, undefined, (railkv) => ({
    ...railkv,
    tickets: recorded(railkv.tickets),
    ledger: recorded(railkv.ledger),
    kv: recorded(railkv.kv),
  }));
  for (const buyer of ['b1', 'b2', 'b3', 'b4']) await outcome(place(shop, buyer, NEW));
  calls = [];
});

function recorded<T extends object>(api: T): T {
  return new Proxy(api, {
    get:
      (target, name) =>
      (...given: unknown[]): unknown => {
        calls.push(String(name));
        return Reflect.apply(Reflect.get(target, name) as () => unknown, target, given);
      },
  });
}

/** Places the buyer's order. Each buyer always uses the same idempotency key. */
const place = (at: OrderServices, buyer: string, keyUse: pb.KeyUse) =>
  at.place(`key-${buyer}`, { caller: { id: buyer, role: 'buyer' }, keyUse });

/** The state of the order, or the reason of the refusal. */
const outcome = (placing: Promise<pb.PlacedOrder.$Properties>): Promise<string | null | undefined> =>
  cluster.finish(
    placing.then(
      ({ order }) => order?.state,
      ({ reason }: { readonly reason: string }) => reason,
    ),
  );

const referenceOf = (buyer: string): string => `jinghu/G1/2026-12-02/key-${buyer}`;
const cancel = (buyer: string) => cluster.finish(shop.railkv.tickets.cancel(referenceOf(buyer), { buyer }));
const look = (buyer: string) => outcome(shop.get(referenceOf(buyer), { id: buyer, role: 'buyer' }));

async function logIndex(): Promise<number> {
  const { asOf } = await cluster.finish(shop.railkv.tickets.run(RUN, { read: 'linearizable' }));
  return asOf.index;
}

/** Takes the last seat, and lets `shop` see that the train is sold out. */
async function sellOut(): Promise<void> {
  expect(await outcome(place(shop, 'last', NEW))).toBe('held');
  expect(await outcome(place(shop, 'late', NEW))).toBe('SOLD_OUT');
  calls = [];
}

/** Starts another order service, in which alice's first attempt is suspended just before it sends its hold. */
async function stalledAttempt(keyUse: pb.KeyUse): Promise<{ resume(): ReturnType<typeof outcome> }> {
  let resume: (() => void) | undefined;
  const stalling = ({ ledger }: RailkvClient): RailkvClient['ledger'] =>
    Object.assign(Object.create(ledger), {
      hold: async (request: Parameters<typeof ledger.hold>[0]) => {
        await new Promise<void>((resolve) => (resume = resolve));
        return await ledger.hold(request);
      },
    });
  const other = await OrderServices.start(cluster, shop, (railkv) => ({
    ...railkv,
    ledger: stalling(railkv),
  }));
  const placing = place(other, 'alice', keyUse);
  await cluster.until(() => resume !== undefined, 'the first attempt stalls');
  return {
    resume: () => {
      resume?.();
      return outcome(placing);
    },
  };
}

it.each([NEW, SETTLED, OPEN])('an order with key use %i costs one read and two commands', async (keyUse) => {
  expect(await outcome(place(shop, 'alice', keyUse))).toBe('held');
  expect(calls).toEqual(['get', 'hold', 'compareAndSet']);
});

describe('a sold-out answer', () => {
  it.each([NEW, SETTLED])('costs no log entry with key use %i, the first time or later', async (keyUse) => {
    await outcome(place(shop, 'last', NEW));
    const before = await logIndex();
    for (const buyer of ['alice', 'bob']) expect(await outcome(place(shop, buyer, keyUse))).toBe('SOLD_OUT');
    expect(await logIndex()).toBe(before);
  });

  it('costs a crowd two reads of the run in all, and nothing in the plain keys', async () => {
    await sellOut();
    const crowd = await cluster.finish(
      Promise.allSettled(Array.from({ length: 50 }, (_, at) => place(shop, `c${at}`, NEW))),
    );
    expect(crowd).toMatchObject(crowd.map(() => ({ reason: { reason: 'SOLD_OUT' } })));
    expect(calls).toEqual(['run', 'run']);
  });

  it('costs one read and one command for a key that is still open', async () => {
    await sellOut();
    expect(await outcome(place(shop, 'alice', OPEN))).toBe('SOLD_OUT');
    expect(calls).toEqual(['get', 'hold']);
  });

  it('is not given once a seat was freed, however recently', async () => {
    await sellOut();
    await cancel('last');
    expect(await outcome(place(shop, 'alice', NEW))).toBe('held');
  });

  it('gives way to SALE_CLOSED', async () => {
    await sellOut();
    const notAfterMs = shop.clock.wallMs() + 60_000;
    await cluster.execute(group, { requestId: 'close', notAfterMs, setSale: { run: RUN, open: false } });
    expect(await outcome(place(shop, 'alice', OPEN))).toBe('SALE_CLOSED');
    await cancel('last');
    expect(await outcome(place(shop, 'bob', NEW))).toBe('SALE_CLOSED');
  });
});

describe('a retry', () => {
  it.each([SETTLED, OPEN])('with key use %i finds the order that took the last seat', async (keyUse) => {
    await sellOut();
    expect(await outcome(place(shop, 'last', keyUse))).toBe('held');
  });

  it('finds an order whose process died before it was listed, and lists it', async () => {
    const dying = await OrderServices.start(cluster, shop, (railkv) => ({
      ...railkv,
      kv: Object.assign(Object.create(railkv.kv), {
        get: railkv.kv.get.bind(railkv.kv),
        compareAndSet: () => Promise.reject(new Error('the process died')),
      }),
    }));
    await outcome(place(dying, 'alice', NEW));
    expect(await outcome(place(shop, 'late', NEW))).toBe('SOLD_OUT');
    expect(await outcome(place(shop, 'alice', SETTLED))).toBe('held');
    const { orders } = await cluster.finish(
      shop.orders.list({ id: 'alice', role: 'buyer' }, new pb.ListPlacedRequest(), shop.byMs),
    );
    expect(orders).toHaveLength(1);
  });

  it('shows a paid order as it is now, not as the kept answer has it', async () => {
    await cluster.finish(shop.place('k1', { keyUse: NEW }));
    await cluster.finish(shop.railkv.kv.delete('railkv/orders/alice/0'));
    await cluster.finish(shop.pay('jinghu/G1/2026-12-02/k1'));
    expect(await outcome(shop.place('k1', { keyUse: OPEN }))).toBe('sold');
  });

  it('that gets SOLD_OUT keeps a first attempt in another process from taking a seat later', async () => {
    const first = await stalledAttempt(NEW);
    await sellOut();
    expect(await outcome(place(shop, 'alice', OPEN))).toBe('SOLD_OUT');
    await cancel('last');
    expect(await first.resume()).toBe('SOLD_OUT');
    expect(await look('alice')).toBe('ORDER_NOT_FOUND');
  });

  it('that takes the last seat gives the same order to a first attempt in another process', async () => {
    const first = await stalledAttempt(NEW);
    expect(await outcome(place(shop, 'alice', OPEN))).toBe('held');
    expect(await first.resume()).toBe('held');
  });
});
