/**
 * Tests that outbox tasks reach a consumer, whatever happens to nodes, groups and services between an order change and the `Told`
 * command that marks its notification as delivered.
 */
import { describe, expect, it, vi } from 'vitest';
import type { OutboxTask, RailkvClient, SubscribeOptions, Subscription } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import { salesToWire } from '../../src/proto/placement-names.js';
import { changeGroup, move } from '../sim/change-group.js';
import type { Cluster, ClusterOptions } from '../sim/cluster.js';
import { apply, planned } from '../sim/recover.js';
import { purchase } from '../sim/sample-commands.js';
import { at, connect, onSale, runOf } from '../sim/split-world.js';
import { lose } from './answered-sales.js';

let cluster: Cluster;
let group: number;
let buyer: RailkvClient;

async function toldSales(options: Partial<ClusterOptions> = {}): Promise<void> {
  ({ cluster, group } = await onSale(options));
  buyer = await connect(cluster, 'alice');
  await cluster.finish(buyer.operations.setSettings({ sales: salesToWire('notify') }));
  await cluster.until(
    () => cluster.live().every((node) => node.running.core.view.sales === 'notify'),
    'every node hears of it',
  );
}

let bought = 0;

async function buy(count: number, train = 'G1'): Promise<string[]> {
  const references: string[] = [];
  for (let left = count; left > 0; left -= 1) {
    bought += 1;
    const offer = { run: runOf(train), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
    const order = buyer.tickets.buy({ offer, class: 'second', passengers: [`p${bought}`] });
    references.push((await cluster.finish(order)).reference);
  }
  return references;
}

/** A minimal notification service. It consumes outbox tasks, and reports each to the cluster as delivered. */
class Teller {
  /** The references of the orders for which it notified the buyer, including duplicates. */
  readonly told: string[] = [];
  /** The references in `told` that were marked as possible redeliveries. */
  readonly again: string[] = [];
  /** If true, the service accepts tasks but never completes them. */
  silent = false;
  #following: Subscription | undefined;

  private constructor(readonly client: RailkvClient) {}

  static async start(name: string, options: Partial<SubscribeOptions> = {}, silent = false): Promise<Teller> {
    const notifier = new Teller(await connect(cluster, name));
    notifier.silent = silent;
    notifier.#following = notifier.client.ledger.subscribe(
      { kinds: ['messages'], concurrency: 8, ...options },
      (owed) => notifier.#take(owed),
    );
    return notifier;
  }

  async #take({ buyer: whom, order, again }: OutboxTask): Promise<void> {
    if (this.silent) return await new Promise(() => {});
    this.told.push(order.reference);
    if (again === true) this.again.push(order.reference);
    const revision = order.changes?.length ?? 0;
    await this.client.ledger.recordNotification(order.reference, { revision }, { buyer: whom });
  }

  stop(): Promise<void> | undefined {
    return this.#following?.stop();
  }
}

const owedNow = (): number =>
  cluster
    .live()
    .map((node) => node.running.core.stats())
    .reduce((sum, { owedMessages }) => sum + owedMessages, 0);

const allTold = (withinMs?: number): Promise<void> =>
  cluster.until(() => owedNow() === 0, 'nothing is owed', withinMs);

const sorted = (...tellers: Teller[]): string[] => tellers.flatMap(({ told }) => told).sort();

describe('a pending outbox task', () => {
  it('goes to exactly one consumer, and all consumers share a hot train', async () => {
    await toldSales();
    const tellers = [await Teller.start('t1'), await Teller.start('t2')];
    const sold = await buy(24);
    await allTold();
    expect(sorted(...tellers)).toEqual(sold.sort());
    for (const { told } of tellers) expect(told.length).toBeGreaterThan(4);
    const order = await cluster.finish(buyer.tickets.order(sold[0]!));
    expect(order).toMatchObject({ told: 1, changes: [{ kind: 'sold' }] });
  });

  it('goes to another consumer when one dies with tasks in progress', async () => {
    await toldSales();
    const [dying, other] = [await Teller.start('t1', {}, true), await Teller.start('t2')];
    const sold = await buy(12);
    await cluster.run(500);
    expect(other.told.length).toBeLessThan(12);
    await dying.client.close();
    await allTold(5_000);
    expect(sorted(other)).toEqual(sold.sort());
  });

  it('is marked as a possible redelivery only if it was pending when a consumer disappeared', async () => {
    await toldSales();
    const before = await buy(2);
    const dying = await Teller.start('t1', {}, true);
    await cluster.run(1_000);
    await dying.client.close();
    await cluster.run(5_000);
    await buy(2);
    const notifier = await Teller.start('t2');
    await allTold(10_000);
    expect([notifier.told.length, notifier.again.sort()]).toEqual([4, before.sort()]);
  });

  it('goes to another consumer when one never responds, or to the same one again if there is no other', async () => {
    await toldSales();
    const silent = await Teller.start('t1', { concurrency: 100 }, true);
    const sold = await buy(6);
    await cluster.run(30_000);
    expect(owedNow()).toBe(6);
    const other = await Teller.start('t2');
    await allTold(40_000);
    expect(sorted(other)).toEqual(sold.sort());
    expect(silent.told).toEqual([]);
  });

  it('waits for a later consumer, and does not wake a quiesced group', async () => {
    await toldSales();
    await buy(3);
    const asleep = (): boolean => cluster.live().every((node) => node.replica(group)?.asleep === true);
    await cluster.until(asleep, 'the group sleeps', 60_000);
    const silent = await Teller.start('t1', {}, true);
    await cluster.run(90_000);
    expect(asleep()).toBe(true);
    await silent.client.close();
    const notifier = await Teller.start('t2');
    await allTold(10_000);
    expect(notifier.told).toHaveLength(3);
  });

  it('is dispatched by the next leader when the first one dies, and by a node that returns', async () => {
    await toldSales();
    const sold = await buy(5);
    const leader = await cluster.waitForLeader(group);
    leader.kill();
    const notifier = await Teller.start('t1');
    sold.push(...(await buy(5)));
    await allTold();
    expect(new Set(notifier.told)).toEqual(new Set(sold));
    await cluster.finish(leader.start());
    sold.push(...(await buy(1)));
    await allTold();
    expect(notifier.told).toHaveLength(11);
  });

  it('waits for the ack quorum even if its leader has restarted from a checkpoint', async () => {
    await toldSales({ ackQuorum: 3 });
    const leader = await cluster.waitForLeader(group);
    const absent = cluster.nodes.find((node) => node !== leader)!;
    absent.kill();
    const command = pb.Command.encode(purchase(cluster.time.nowMs, 'r', { run: runOf('G1') })).finish();
    const caller = { id: 'alice', role: 'operator' } as const;
    void leader.services.tickets.execute(
      caller,
      new pb.ExecuteRequest({ routed: { group }, command }),
      Number.POSITIVE_INFINITY,
    );
    await cluster.until(() => owedNow() === 1, 'a majority has committed the purchase');
    await cluster.run(1_000);
    for (const node of cluster.live()) {
      await cluster.finish(node.stop());
      await cluster.finish(node.start());
    }
    await cluster.waitForLeader(group);
    const notifier = await Teller.start('t1');
    await cluster.run(10_000);
    expect(notifier.told).toEqual([]);
    await cluster.finish(absent.start());
    await allTold();
    expect(notifier.told).toHaveLength(1);
  });

  it('goes with its run through a split, a move to another node and a snapshot', async () => {
    await toldSales({ nodes: 4, replicas: 3 });
    const sold = [...(await buy(3, 'G1')), ...(await buy(3, 'G5'))];
    const { child } = await changeGroup(cluster, group, { splitGroup: { key: at('G5') } });
    const moved = child?.group ?? 0;
    expect(moved).toBeGreaterThan(group);
    const first = await cluster.waitForLeader(moved);
    const free = cluster.live().find((node) => node.replica(moved) === undefined)!;
    await changeGroup(cluster, moved, move(first.id, free.id));
    await changeGroup(cluster, moved, { transferLeader: { nodeId: free.id } });
    expect(cluster.leaderOf(moved)).toBe(free);
    expect(owedNow()).toBe(6);
    const notifier = await Teller.start('t1');
    await allTold();
    expect(sorted(notifier)).toEqual(sold.sort());
  });

  it('is still pending after a recovery from lost quorum', async () => {
    await toldSales({ ackQuorum: 3 });
    const sold = await buy(4);
    const [survivor, ...others] = cluster.live();
    const lost = lose(...others);
    await cluster.run(5_000);
    await apply(cluster, await planned(cluster, lost));
    await cluster.waitForLeader(group);
    expect(survivor!.running.core.stats().owedMessages).toBe(4);
    const notifier = await Teller.start('t1');
    await allTold(60_000);
    expect(sorted(notifier)).toEqual(sold.sort());
  });

  it('is listed for administrators, oldest first, and counted by nodes', async () => {
    await toldSales();
    const sold = await buy(2);
    await cluster.run(1_000);
    const list = await cluster.finish(buyer.ledger.listOutbox());
    expect(list).toMatchObject({ waiting: 2, givenUp: 0 });
    expect(list.orders.map(({ order, buyer: whom }) => [order.reference, whom])).toEqual(
      sold.map((reference) => [reference, 'alice']),
    );
    await cluster.finish(
      buyer.ledger.recordNotification(sold[0]!, { revision: 1, failure: 'no such mailbox' }),
    );
    const givenUp = await cluster.finish(buyer.ledger.listOutbox({ kinds: ['messages'], givenUp: true }));
    expect(givenUp).toMatchObject({ waiting: 1, givenUp: 1, orders: [{ order: { reference: sold[0] } }] });
  });
});

describe('paid sales', () => {
  it('cannot bypass the order service, with or without roles', async () => {
    await toldSales();
    await cluster.finish(buyer.operations.setSettings({ sales: salesToWire('paid') }));
    await cluster.until(
      () => cluster.live().every((node) => node.running.core.view.sales === 'paid'),
      'heard',
    );
    await Teller.start('t1', { address: 'orders.example:7300' });
    await cluster.run(500);
    const described = await cluster.finish(buyer.cluster.describe());
    expect(described).toMatchObject({ sales: 'paid', services: ['orders.example:7300'] });
    const send = (options: Parameters<Cluster['execute']>[2], over: Parameters<typeof purchase>[2] = {}) => {
      bought += 1;
      const wanted = purchase(cluster.time.nowMs, `order-${bought}`, { run: runOf('G1'), ...over });
      return cluster.execute(group, wanted, options);
    };
    for (const options of [{ role: 'buyer' }, { role: 'operator' }] as const)
      expect((await send(options)).failure).toMatchObject({
        reason: 'PAYMENT_REQUIRED',
        message: expect.stringContaining('orders.example:7300') as string,
      });
    const price = { fare: 55_300, holdMs: 60_000 };
    const held = await send({ role: 'service', buyer: 'bob' }, price);
    expect(held.answer?.order).toMatchObject({ state: 'held' });
    expect((await send({ role: 'seller', buyer: 'bob' })).answer?.order?.state).toBe('sold');
  });
});

it('runs the outbox for an entry at the leader, and not for heartbeats or at followers', async () => {
  await toldSales();
  const notifier = await Teller.start('mail');
  const spies = cluster.live().map((node) => vi.spyOn(node.running.core.outbox, 'moved'));
  await cluster.run(1_000);
  const calls = () =>
    spies.map((spy) => spy.mock.calls.filter(([replica]) => replica.group === group).length);
  for (const spy of spies) spy.mockClear();
  await buy(1);
  await cluster.run(500);
  expect(notifier.told).toHaveLength(1);
  const afterSale = calls();
  expect(afterSale.filter((count) => count > 0)).toHaveLength(1);
  await cluster.run(2_000);
  expect(calls()).toEqual(afterSale);
});
