/** Tests the erasure of a buyer on three whole nodes: the keys, the check for unsettled orders, and the Raft logs. */

import { describe, expect, it, vi } from 'vitest';
import { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import { salesToWire } from '../../src/proto/placement-names.js';
import { VERSIONS, type Versions } from '../../src/proto/versions.js';
import { lossNotices } from '../../src/railway/services/loss-notices.js';
import { pruneBuyerLists } from '../../src/railway/services/orders/buyers/list-pruning.js';
import { DifferenceBook } from '../../src/railway/services/payments/difference-book.js';
import { LOG_KEPT_MS_MAX } from '../../src/rules/retention.js';
import type { Cluster } from '../sim/cluster.js';
import { ALICE, OrderServices } from '../sim/order-services.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const OPERATOR = { id: 'dora', role: 'operator' } as const;
const RUN = { train: 'G1', date: '2026-12-02' };
const JOURNEY = { from: 'VNP', to: 'AOH', date: RUN.date };
const KEYS_GROUP = 1;
const ERASED_PAGE = 'railkv/orders/alice/0';
const HOUR = 3_600_000;

let cluster: Cluster;
let group: number;
let shop: OrderServices;

async function start(versions: Versions = VERSIONS): Promise<void> {
  ({ cluster, group } = await trainOnSale({ versions }));
  shop = await OrderServices.start(cluster);
}

const setContact = (id = 'alice') =>
  shop.finish(shop.orders.setContact({ ...ALICE, id }, new pb.Contact({ email: 'a@example.com' })));
const place = async (key: string, id = 'alice') =>
  (await shop.finish(shop.place(key, { caller: { ...ALICE, id } }))).order?.reference ?? '';
const erase = (request: pb.EraseBuyerRequest.$Properties = {}) =>
  shop.finish(
    shop.orders.eraseBuyer(OPERATOR, new pb.EraseBuyerRequest({ buyer: 'alice', ...request }), shop.byMs),
  );
const causes = async () => (await erase({ dryRun: true })).unsettled?.map(({ cause }) => cause);

async function keys(): Promise<string[]> {
  const all = async (): Promise<string[]> => {
    const found: string[] = [];
    for await (const { key } of shop.railkv.kv.scan({ from: 'railkv/', read: 'linearizable' }))
      found.push(key);
    return found;
  };
  return await shop.finish(all());
}

/** Lets time pass quickly, by pausing every node for all but a few seconds of each hour. */
async function passHours(hours: number): Promise<void> {
  for (let hour = 0; hour < hours; hour += 1) {
    for (const node of cluster.live()) node.clock.runQueue.pause();
    await cluster.run(HOUR - 2_000);
    for (const node of cluster.live()) node.clock.runQueue.resume();
    await cluster.run(2_000);
  }
}

describe('erasing a buyer', () => {
  it('is refused until the orders are settled, and deletes the keys of this buyer only', async () => {
    await start();
    await setContact();
    await setContact('alice/1');
    await place('other', 'alice/1');
    const reference = await place('k1');
    expect(await causes()).toEqual(['payment']);
    await shop.finish(shop.pay(reference));
    const notify = async (): Promise<void> => {
      const { tickets, ledger } = shop.railkv;
      const { changes = [] } = await shop.finish(tickets.order(reference, { buyer: 'alice' }));
      await shop.finish(
        ledger.recordNotification(reference, { revision: changes.length }, { buyer: 'alice' }),
      );
    };
    expect(await causes()).toEqual(['notification']);
    await notify();
    expect(await causes()).toEqual(['journey']);
    await shop.finish(shop.refund(reference, (await shop.finish(shop.quote(reference))).back ?? 0));
    await expect(erase()).rejects.toMatchObject({
      reason: 'BUYER_UNSETTLED',
      metadata: { reference, cause: 'refund' },
    });
    expect(await keys()).toHaveLength(4);

    await shop.finish(
      shop.railkv.ledger.recordRefund(reference, { debt: 1, refund: 'r1' }, { buyer: 'alice' }),
    );
    await notify();
    expect(await erase()).toMatchObject({
      hadContact: true,
      listedOrders: 1,
      lastRunDate: '2026-12-02',
      unsettled: [],
    });
    expect(await keys()).toEqual(['railkv/contact/alice/1', ERASED_PAGE, 'railkv/orders/alice/1/0']);
    expect(await erase()).toMatchObject({ hadContact: false, listedOrders: 0 });
    await expect(erase({ buyer: '' })).rejects.toMatchObject({ reason: 'INVALID_REQUEST' });
  });

  it('finds an undelivered notification of an order that is in no list, and can be forced', async () => {
    await start();
    await shop.finish(shop.railkv.operations.setSettings({ sales: salesToWire('notify') }));
    await cluster.run(2_000);
    await setContact();
    await shop.finish(
      shop.railkv.tickets.buy({
        ...JOURNEY,
        train: RUN.train,
        class: 'second',
        passengers: ['p'],
        buyer: 'alice',
      }),
    );
    await cluster.run(1_000);
    expect(await causes()).toEqual(['notification']);
    expect(await erase({ force: true })).toMatchObject({ hadContact: true, unsettledOrders: 1 });
    expect(await keys()).toEqual([ERASED_PAGE]);
    await passHours(1);
    expect(await keys()).toEqual([]);
  });

  it('is not undone by a delayed duplicate of the first write of the list, and lets the buyer return', async () => {
    await start();
    const { kv } = shop.railkv;
    const listed = async () =>
      (await shop.finish(shop.orders.list(ALICE, new pb.ListPlacedRequest(), shop.byMs))).orders?.map(
        ({ order }) => order?.reference,
      );
    const swaps = vi.spyOn(kv, 'compareAndSet');
    await place('k1');
    const [key, firstWrite] = swaps.mock.calls.find(([each]) => each === ERASED_PAGE)!;
    await erase({ force: true });
    await shop.finish(pruneBuyerLists(shop.railkv, { before: '2026-01-01', nowMs: 0, call: {} }));
    expect(await shop.finish(kv.compareAndSet(key, firstWrite))).toMatchObject({ swapped: false });
    expect(await listed()).toEqual([]);
    const reference = (await shop.finish(shop.place('k2', { passengers: [{ passengerId: 'other' }] }))).order
      ?.reference;
    await passHours(1);
    expect(await listed()).toEqual([reference]);
  });

  it('waits for the refund and the notice of an order that the store has lost, and deletes the notice', async () => {
    await start();
    const lost = { reference: 'jinghu/G1/2026-12-02/lost', buyer: 'alice' };
    const [{ open }, notices] = [new DifferenceBook(shop.railkv.kv), lossNotices(shop.railkv.kv)];
    await shop.finish(open.put('p1', { ...lost, what: ['there is no such order'], sinceMs: 0 }));
    expect(await causes()).toEqual(['refund']);
    await shop.finish(open.delete('p1'));
    const notice = { ...lost, amount: 100, currency: 'CNY', atMs: 0, dueMs: 0 };
    await shop.finish(notices.put('p1', notice));
    await shop.finish(notices.put('p2', { ...notice, buyer: 'bob' }));
    expect(await causes()).toEqual(['notification']);
    await erase({ force: true });
    expect(await keys()).toEqual(['railkv/notices/p2', ERASED_PAGE]);
  });

  it('empties the logs of leaders and followers within the promised time, and a node that was down catches up', async () => {
    await start();
    const down = cluster.live().find((node) => node !== cluster.leaderOf(KEYS_GROUP))!;
    await cluster.finish(down.stop());
    await cluster.run(3_000);
    await setContact();
    await place('k1');
    await erase({ force: true });
    await cluster.run(1_000);
    const written = [KEYS_GROUP, group].map(
      (id) => [id, cluster.leaderOf(id)!.replica(id)!.applied.index] as const,
    );
    const kept = () =>
      cluster
        .live()
        .flatMap((node) => written.map(([id, index]) => node.replica(id)!.log.firstIndex() <= index));
    await passHours(2);
    expect(kept()).toEqual([true, true, true, true]);
    await passHours(LOG_KEPT_MS_MAX / HOUR - 2);
    expect(kept()).toEqual([false, false, false, false]);
    await cluster.finish(down.start());
    await cluster.until(
      () => written.every(([id, index]) => (down.replica(id)?.applied.index ?? 0) >= index),
      'catching up',
    );
    expect(await keys()).toEqual([]);
  });
});

it('an order of a retired run is neither listed nor unanswered, and does not block an erasure', async () => {
  await start();
  await place('k1');
  vi.spyOn(shop.railkv.tickets, 'order').mockRejectedValue(new RailkvError('RUN_RETIRED', 'archived'));
  expect(await shop.finish(shop.orders.list(ALICE, new pb.ListPlacedRequest(), shop.byMs))).toMatchObject({
    orders: [],
    unanswered: [],
  });
  expect(await erase()).toMatchObject({ listedOrders: 1, unsettled: [] });
});

describe('a conditional delete', () => {
  it('deletes a key only if it has the expected value', async () => {
    await start();
    const { kv } = shop.railkv;
    await shop.finish(kv.put('railkv/k', 'new'));
    const stale = await shop.finish(kv.compareAndDelete('railkv/k', 'old'));
    expect([stale.swapped, Buffer.from(stale.value ?? '').toString()]).toEqual([false, 'new']);
    expect(await shop.finish(kv.compareAndDelete('railkv/k', 'new'))).toEqual({
      swapped: true,
      revision: expect.any(Number),
      position: expect.anything(),
    });
    expect(await keys()).toEqual([]);
    expect(await shop.finish(kv.compareAndDelete('railkv/k', ''))).toMatchObject({ swapped: false });
  });
});
