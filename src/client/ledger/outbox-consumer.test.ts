import { describe, expect, test } from 'vitest';
import { silentLogger } from '../../env/env.js';
import { seededRandom } from '../../env/seeded-random.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { OWED } from '../../proto/services.js';
import type { OutgoingStream, StreamEvents } from '../client-transport.js';
import { connectOver } from '../connect.js';
import { addressOf, FakeCluster, NODES } from '../testing/fake-cluster.js';
import { VirtualClock } from '../testing/virtual-clock.js';
import type { OutboxTask, SubscribeOptions } from './ledger-api.js';

/** A node's end of one stream. */
interface Followed {
  readonly address: string;
  readonly said: pb.FollowRequest.$Properties[];
  readonly events: StreamEvents<pb.OwedBatch>;
  ended: boolean;
}

/** Nodes that give out whatever the test says. */
class OwingCluster extends FakeCluster {
  readonly followed: Followed[] = [];

  override stream(
    ...[address, method, events, metadata]: Parameters<FakeCluster['stream']>
  ): OutgoingStream<never> {
    if (method.path !== OWED.follow.path) return super.stream(address, method, events, metadata);
    const each: Followed = { address, said: [], events: events, ended: false };
    this.followed.push(each);
    this.clock.soon(() => {
      if (!each.ended) events.opened();
    });
    const end = (): void => {
      each.ended = true;
    };
    return {
      write: (message) => {
        each.said.push(OWED.follow.requestDeserialize(OWED.follow.requestSerialize(message)));
        return true;
      },
      end,
      cancel: end,
    };
  }

  give(at: number, ...numbers: number[]): void {
    const orders = numbers.map((number) => ({
      kind: 2,
      buyer: 'alice',
      number,
      order: { reference: `jinghu/G1/2026-12-01/r${number}`, state: 'sold' },
    }));
    const bytes = OWED.follow.responseSerialize({ orders });
    this.followed[at]?.events.message(OWED.follow.responseDeserialize(bytes));
  }

  room(at: number): number {
    return (this.followed[at]?.said ?? []).reduce((sum, { room }) => sum + (room ?? 0), 0);
  }
}

/** Takes that end when the test says so. */
class Work {
  readonly begun: string[] = [];
  readonly #ends = new Map<string, (error?: Error) => void>();

  readonly take = (owed: OutboxTask): Promise<void> =>
    new Promise((resolve, reject) => {
      const id = owed.order.orderId || (owed.order.reference.split('/').at(-1) ?? '');
      this.begun.push(id);
      this.#ends.set(id, (error) => (error ? reject(error) : resolve()));
    });

  end(id: string, error?: Error): void {
    this.#ends.get(id)?.(error);
  }
}

async function following(options: Partial<SubscribeOptions> = {}) {
  const clock = new VirtualClock();
  const cluster = new OwingCluster(clock);
  const env = { clock, random: seededRandom(1), log: silentLogger };
  const railkv = await clock.run(
    connectOver(cluster, env, { seeds: NODES.map(addressOf), caller: 'messages' }),
  );
  const work = new Work();
  const follower = railkv.ledger.subscribe({ kinds: ['messages'], concurrency: 12, ...options }, work.take);
  await clock.advance(10);
  return { clock, cluster, railkv, work, follower };
}

describe('an outbox consumer', () => {
  test('sends every node the same name, with its kinds and address', async () => {
    const { cluster } = await following({ address: 'orders.example:7300' });
    expect(cluster.followed.map(({ address }) => address)).toEqual(NODES.map(addressOf));
    const [first, ...others] = cluster.followed.map(({ said }) => said[0]);
    expect(first).toMatchObject({ kinds: [2], address: 'orders.example:7300' });
    expect(first?.name).not.toBe('');
    for (const other of others) expect(other?.name).toBe(first?.name);
  });

  test('bounds concurrency, and grants most credit to the node that uses it', async () => {
    const { clock, cluster, work } = await following();
    expect([0, 1, 2].map((at) => cluster.room(at))).toEqual([2, 2, 2]);
    for (let number = 1; number <= cluster.room(0); number += 1) {
      cluster.give(0, number);
      await clock.advance(1);
    }
    expect(work.begun).toHaveLength(8); // the others may still send two each
    work.end('r1');
    await clock.advance(1);
    expect(cluster.followed[0]?.said.at(-1)).toMatchObject({ done: [1], room: 1 });
  });

  test('handles a task once even if two nodes deliver it, and acknowledges it to both', async () => {
    const { clock, cluster, work } = await following();
    cluster.give(0, 7);
    cluster.give(1, 7);
    await clock.advance(1);
    expect(work.begun).toEqual(['r7']);
    work.end('r7', new Error('no answer from the mail server'));
    await clock.advance(1);
    for (const at of [0, 1]) expect(cluster.followed[at]?.said.at(-1)?.done).toEqual([7]);
    cluster.give(1, 8, 7);
    await clock.advance(1);
    expect(work.begun).toEqual(['r7', 'r8', 'r7']);
  });

  test('reconnects to an unavailable node, and reports the error once', async () => {
    const troubles: string[] = [];
    const trouble = (node: string, { reason }: RailkvError): number => troubles.push(`${node} ${reason}`);
    const { clock, cluster } = await following({ onError: trouble });
    const away = new RailkvError('UNREACHABLE', 'no connection');
    for (let time = 0; time < 3; time += 1) {
      cluster.followed
        .filter(({ address }) => address === addressOf('n2'))
        .at(-1)
        ?.events.closed(away);
      await clock.advance(500);
    }
    expect(troubles).toEqual(['n2 UNREACHABLE']);
    const streams = cluster.followed.filter(({ address }) => address === addressOf('n2'));
    expect(streams).toHaveLength(4);
    expect(streams.at(-1)?.said[0]).toMatchObject({ kinds: [2] });
  });

  test('reconnects only rarely to a node that rejects it', async () => {
    const { clock, cluster } = await following();
    cluster.followed[0]?.events.closed(new RailkvError('PERMISSION_DENIED', 'a buyer may not follow'));
    await clock.advance(9_000);
    expect(cluster.followed).toHaveLength(3);
    await clock.advance(2_000);
    expect(cluster.followed).toHaveLength(4);
  });

  test('accepts no more tasks after stop, and closes once its handlers have finished', async () => {
    const { clock, cluster, work, follower } = await following();
    cluster.give(0, 1);
    await clock.advance(1);
    let stopped = false;
    const stopping = follower.stop().then(() => {
      stopped = true;
    });
    cluster.give(0, 2);
    await clock.advance(1_000);
    expect(work.begun).toEqual(['r1']);
    expect(cluster.followed.map(({ said }) => said.at(-1)?.leaving)).toEqual([true, true, true]);
    expect([stopped, cluster.followed.some(({ ended }) => ended)]).toEqual([false, false]);
    work.end('r1');
    await stopping;
    expect(cluster.followed.every(({ ended }) => ended)).toBe(true);
    await clock.advance(60_000);
    expect(cluster.followed).toHaveLength(3);
  });

  test('ends with its client', async () => {
    const { clock, cluster, railkv } = await following();
    await railkv.close();
    expect(cluster.followed.every(({ ended }) => ended)).toBe(true);
    expect(clock.timers).toBe(0);
  });
});

describe('the options of a subscription', () => {
  test('set the address and the credit, and report errors', async () => {
    const { clock, cluster, railkv, work, follower } = await following();
    await follower.stop();
    const errors: string[] = [];
    const onError = (node: string, { reason }: RailkvError): number => errors.push(`${node} ${reason}`);
    railkv.ledger.subscribe(
      { kinds: ['messages'], concurrency: 30, address: 'a.test:1', onError },
      work.take,
    );
    await clock.advance(10);
    expect(cluster.followed[3]?.said[0]).toMatchObject({ kinds: [2], address: 'a.test:1', room: 5 });
    cluster.give(3, 1);
    cluster.followed[4]?.events.closed(new RailkvError('UNREACHABLE', 'no connection'));
    expect(work.begun).toEqual(['r1']);
    expect(errors).toEqual(['n2 UNREACHABLE']);
  });
});

describe('the outbox list', () => {
  test('merges all nodes, and names those that did not respond', async () => {
    const { clock, cluster, railkv } = await following();
    cluster.answer(OWED.listOwed, (_, address) => {
      if (address === addressOf('n2')) throw new RailkvError('UNREACHABLE', 'no connection');
      const sinceMs = address === addressOf('n1') ? 20 : 10;
      const order = { reference: `jinghu/G1/2026-12-01/r${sinceMs}`, state: 'sold' };
      return { orders: [{ kind: 1, order, sinceMs }], waiting: 3, givenUp: 1, oldestMs: sinceMs };
    });
    const owed = await clock.run(railkv.ledger.listOutbox());
    expect(owed).toMatchObject({ waiting: 6, givenUp: 2, oldestMs: 10, unanswered: ['n2'] });
    expect(owed.orders.map(({ sinceMs, kind }) => [sinceMs, kind])).toEqual([
      [10, 'money'],
      [20, 'money'],
    ]);
  });
});
