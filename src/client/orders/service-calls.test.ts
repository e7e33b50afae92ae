import { describe, expect, it } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { notReadyError } from '../../proto/not-ready.js';
import { CALLS, NOTIFICATIONS, ORDERS, PAYMENTS, PLACEMENT } from '../../proto/services.js';
import { addressOf, NODES } from '../testing/fake-cluster.js';
import { PURCHASE, testClient } from '../testing/test-client.js';
import { AVOID_MS_MAX, SERVICES_REFRESH_MS, UNSUPPORTED_MS } from './service-directory.js';

const MESSAGE = { id: 'jinghu/G1/2026-12-01/o1#1', state: 'told', kind: 'sold', revision: 1 };

/** A cluster that services follow at these addresses. */
async function withServices(...services: string[]) {
  const client = await testClient();
  client.cluster.answer(PLACEMENT.getCluster, () => ({
    clusterId: 'test',
    revision: 1,
    nodes: NODES.map((nodeId) => ({ nodeId, clientAddress: addressOf(nodeId), placement: true })),
    services,
  }));
  client.cluster.answer(NOTIFICATIONS.listMessages, (_, address) => {
    if (address === 'payments.test:1') throw new RailkvError('NOT_IMPLEMENTED', 'only payments are here');
    return { messages: [MESSAGE] };
  });
  const asked = () =>
    client.cluster.calls
      .filter(({ path }) => path === NOTIFICATIONS.listMessages.path)
      .map(({ address }) => address);
  return { ...client, asked, services };
}

describe('a call of a service', () => {
  it('goes to an address that the nodes report', async () => {
    const { railkv, run, asked } = await withServices('a.test:1');
    expect(await run(railkv.messages.list())).toMatchObject([{ id: MESSAGE.id, state: 'told' }]);
    expect(asked()).toEqual(['a.test:1']);
  });

  it('fails over if a process does not respond or lacks the service', async () => {
    const { railkv, run, cluster, asked } = await withServices('payments.test:1', 'gone.test:1', 'a.test:1');
    cluster.down.add('gone.test:1');
    expect(await run(railkv.messages.list())).toHaveLength(1);
    expect(asked().at(-1)).toBe('a.test:1');
  });

  it('fails immediately if no process runs the service', async () => {
    for (const services of [[], ['payments.test:1']]) {
      const { railkv, run, clock } = await withServices(...services);
      const beganMs = clock.wallMs();
      await expect(run(railkv.messages.list())).rejects.toMatchObject({ reason: 'SERVICES_AWAY' });
      expect(clock.wallMs() - beganMs).toBeLessThan(1_000);
    }
  });
});

describe('a sick process', () => {
  const REFERENCE = 'jinghu/G1/2026-12-01/o1';

  it('does not use up the call, which tells the next process that the order may exist', async () => {
    const { railkv, run, cluster } = await withServices('a.test:1', 'b.test:1');
    const keyUses: pb.KeyUse[] = [];
    cluster.answer(ORDERS.place, ({ keyUse }) =>
      keyUses.push(keyUse) === 1 ? ('silence' as never) : { order: { state: 'held' } },
    );
    expect(await run(railkv.orders.place(PURCHASE))).toMatchObject({ order: { state: 'held' } });
    expect(keyUses).toEqual([pb.KeyUse.KEY_USE_NEW, pb.KeyUse.KEY_USE_OPEN]);
  });

  /** The first process that is called completes the request after 4 s. The other process refuses it immediately. */
  async function withSlowProcess(refusal: RailkvError) {
    const client = await withServices('a.test:1', 'b.test:1');
    const { cluster, clock } = client;
    const unary = cluster.unary.bind(cluster);
    const called: string[] = [];
    for (const method of [ORDERS.place, ORDERS.refund, ORDERS.setContact] as const)
      cluster.answer<unknown, unknown, object, object>(method, (_, address) => {
        if (address !== called[0]) throw refusal;
        return { order: { state: 'held' } };
      });
    cluster.unary = async (address, method, request, attempt) => {
      if (method.path !== PLACEMENT.getCluster.path && called.push(address) === 1)
        await new Promise<void>((resolve) => clock.after(4_000, resolve));
      return await unary(address, method, request, attempt);
    };
    return { ...client, called };
  }

  it.each(['place', 'refund'] as const)(
    'completes a slow %s although the next process refuses it',
    async (method) => {
      const { railkv, run, called } = await withSlowProcess(new RailkvError('PRICE_CHANGED', 'a new price'));
      const { orders } = railkv;
      const changed = method === 'place' ? orders.place(PURCHASE) : orders.refund(REFERENCE, { back: 1 });
      expect(await run(changed)).toHaveProperty('order');
      expect(called).toHaveLength(2);
    },
  );

  it('does not delay SOLD_OUT, which the next process has stored under the key', async () => {
    const { railkv, run } = await withSlowProcess(new RailkvError('SOLD_OUT', 'no seat is left'));
    await expect(run(railkv.orders.place(PURCHASE))).rejects.toMatchObject({ reason: 'SOLD_OUT' });
  });

  it('is not left with a contact that could overwrite a later one', async () => {
    const { railkv, run, called } = await withSlowProcess(new RailkvError('INVALID_REQUEST', 'not expected'));
    await run(railkv.orders.setContact({ email: 'ann@example.com' }));
    expect(called).toHaveLength(1);
  });

  it('is avoided for longer after each failure, and gets its share again when it has recovered', async () => {
    const { railkv, run, cluster, clock, asked } = await withServices('a.test:1', 'sick.test:1');
    let isSick = true;
    cluster.answer(NOTIFICATIONS.listMessages, (_, address) => {
      if (isSick && address === 'sick.test:1') throw notReadyError('nodes', 'no node can be used');
      return { messages: [] };
    });
    const callsToIt = async (seconds: number): Promise<number> => {
      const before = asked().length;
      for (let call = 0; call < 10 * seconds; call += 1) {
        await run(railkv.messages.list({ timeoutMs: 50 }));
        await clock.advance(100);
      }
      return asked()
        .slice(before)
        .filter((address) => address === 'sick.test:1').length;
    };
    expect(await callsToIt(20)).toBe(5); // After 0, 1, 3, 7 and 15 seconds.
    isSick = false;
    await clock.advance(AVOID_MS_MAX);
    expect(await callsToIt(1)).toBe(5);
  });

  it('returns the stored order if no process reaches the provider', async () => {
    const { railkv, run, cluster } = await withServices('a.test:1', 'b.test:1');
    const needs: boolean[] = [];
    cluster.answer(ORDERS.get, ({ needsProvider }) => {
      needs.push(needsProvider);
      if (needsProvider) throw notReadyError('provider', 'the payment provider does not respond');
      return { order: { state: 'held' } };
    });
    expect(await run(railkv.orders.get(REFERENCE))).toMatchObject({ order: { state: 'held' } });
    expect(needs).toEqual([true, false]);
  });
});

describe('the payments API', () => {
  it('retries failed refunds', async () => {
    const { railkv, run, cluster } = await withServices('a.test:1');
    const reference = 'jinghu/G1/2026-12-01/o1';
    cluster.answer(PAYMENTS.payBackAgain, () => ({ order: { reference, state: 'refunded' } }));
    expect(await run(railkv.payments.retryRefunds(reference, { buyer: 'bob' }))).toMatchObject({ reference });
    expect(cluster.calls.at(-1)?.request).toMatchObject({ reference, buyer: 'bob' });
  });

  it.each([
    [{}, false],
    [{ dryRun: true }, true],
  ])('reconciles with the options %j as a dry run: %s', async (options, expected) => {
    const { railkv, run, cluster } = await withServices('a.test:1');
    const dryRuns: boolean[] = [];
    cluster.answer(PAYMENTS.reconcile, ({ onlyLook }) => {
      dryRuns.push(onlyLook);
      return { compared: 1, done: true };
    });
    await run(railkv.payments.reconcile(options)[Symbol.asyncIterator]().next());
    expect(dryRuns).toEqual([expected]);
  });

  it.each(['onlyLook', 'dry_run'])('refuses the option %s instead of issuing refunds', async (name) => {
    const { railkv, run } = await withServices('a.test:1');
    const progress = railkv.payments.reconcile({ [name]: true })[Symbol.asyncIterator]();
    await expect(run(progress.next())).rejects.toThrow(`has no option ${name}: pass dryRun`);
  });
});

describe('the list of services', () => {
  it('gains a process that was started later, which then takes its share of the calls', async () => {
    const { railkv, run, clock, asked, services } = await withServices('a.test:1');
    await run(railkv.messages.list());
    services.push('b.test:1');
    await clock.advance(SERVICES_REFRESH_MS);
    await run(railkv.messages.list());
    await clock.advance(10);
    for (let call = 0; call < 4; call += 1) {
      await run(railkv.messages.list());
      await run(railkv.cluster.describe()); // calls to nodes must not shift the turn
    }
    expect(asked().slice(2).sort()).toEqual(['a.test:1', 'a.test:1', 'b.test:1', 'b.test:1']);
  });

  it('comes from the other nodes if one node is cut off from the services', async () => {
    const { railkv, run, cluster } = await withServices();
    const lists = [[], [], ['a.test:1']];
    cluster.answer(PLACEMENT.getCluster, () => ({
      clusterId: 'test',
      revision: 1,
      services: lists.shift() ?? [],
    }));
    expect(await run(railkv.messages.list())).toHaveLength(1);
  });

  it('is empty once its last process has stopped', async () => {
    const { railkv, run, cluster, services } = await withServices('a.test:1');
    await run(railkv.messages.list());
    cluster.down.add(services.pop()!);
    await expect(run(railkv.messages.list())).rejects.toMatchObject({ reason: 'SERVICES_AWAY' });
  });

  it('keeps a process that answers while a restarted node lists none', async () => {
    const { railkv, run, clock, services } = await withServices('a.test:1');
    await run(railkv.messages.list());
    services.pop();
    for (let call = 0; call < 3; call += 1) {
      await clock.advance(SERVICES_REFRESH_MS);
      expect(await run(railkv.messages.list())).toHaveLength(1);
    }
  });
});

it('a process without the stream gets unary calls, and is offered the stream again later', async () => {
  const { railkv, run, clock, cluster } = await withServices('a.test:1');
  cluster.answer(ORDERS.get, () => ({ order: { state: 'held' }, price: 7 }));
  const get = async () => (await run(railkv.orders.get('jinghu/G1/2026-12-01/o1'))).price;
  expect([await get(), await get()]).toEqual([7, 7]);
  await clock.advance(UNSUPPORTED_MS);
  await get();
  const [stream, unary] = [CALLS.stream.path, ORDERS.get.path];
  const paths = cluster.calls.filter(({ address }) => address === 'a.test:1').map(({ path }) => path);
  expect(paths).toEqual([stream, unary, unary, stream, unary]);
});
