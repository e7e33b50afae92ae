import { expect, test } from 'vitest';
import { ClusterWatch } from '../../../client/admin/cluster-watch.js';
import type { NodeProbe } from '../../../client/index.js';
import { addressOf, NODES } from '../../../client/testing/fake-cluster.js';
import { testClient } from '../../../client/testing/test-client.js';
import { type Clock, silentLogger } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import { PLACEMENT } from '../../../proto/services.js';
import { Readiness } from './readiness.js';

async function watched() {
  const client = await testClient();
  const watch = new ClusterWatch(client.railkv.cluster, { clock: client.clock, log: silentLogger });
  watch.start();
  return { ...client, readiness: new Readiness(watch, undefined) };
}

test('a process reports each node that it has lost, and is ready while it reaches one', async () => {
  const { cluster, clock, readiness } = await watched();
  cluster.down.add(addressOf('n1')).add(addressOf('n2'));
  await clock.advance(3_000);
  expect(readiness.faults()).toEqual([]);
  await clock.advance(5_000);
  expect(readiness.faults()).toMatchObject(['n1', 'n2'].map((node) => ({ kind: 'node-unreachable', node })));
  expect(readiness.notReady()).toBeUndefined();
  cluster.down.add(addressOf('n3'));
  await clock.advance(8_000);
  expect(readiness.notReady()).toContain('no node can be used');
  expect(readiness.refusal('nodes')).toMatchObject({ reason: 'SERVER_BUSY' });
  cluster.down.clear();
  await clock.advance(1_000);
  expect([readiness.notReady(), readiness.refusal('nodes'), readiness.faults()]).toEqual([
    undefined,
    undefined,
    [],
  ]);
});

test.each([
  ['DEADLINE_EXCEEDED', 1_500, [true, false]],
  ['DEADLINE_EXCEEDED', 0, [false, false]],
  ['UNREACHABLE', 1_500, [false, false]],
] as const)(
  'after 20 s and 40 s of %s with timers %i ms late, readiness is %j',
  async (reason, lateMs, expected) => {
    const { clock } = await testClient();
    const error = new RailkvError(reason, 'no response');
    const probe = () =>
      new Promise<NodeProbe[]>((resolve) =>
        clock.after(2_000, () => resolve([{ nodeId: 'n1', address: addressOf('n1'), error }])),
      );
    const after: Clock['after'] = (delayMs, callback) => clock.after(delayMs + lateMs, callback);
    const lagging = Object.assign(Object.create(clock), { after, monotonicMs: () => clock.monotonicMs() });
    const watch = new ClusterWatch({ probe }, { clock: lagging, log: silentLogger });
    watch.start();
    for (const isReady of expected) {
      await clock.advance(20_000);
      expect(watch.notReady === undefined).toBe(isReady);
    }
  },
);

test('a node that was removed or is only busy is no fault', async () => {
  const { cluster, clock, readiness } = await watched();
  cluster.down.add(addressOf('n3'));
  const nodes = NODES.slice(0, 2).map((nodeId) => ({ nodeId, clientAddress: addressOf(nodeId) }));
  cluster.answer(PLACEMENT.getCluster, (_, address) => {
    if (address === addressOf('n2')) throw new RailkvError('SERVER_BUSY', 'too many requests');
    return { clusterId: 'test', revision: 2, nodes };
  });
  await clock.advance(10_000);
  expect(readiness.faults()).toEqual([]);
});

test('a process that meets another cluster is not ready, and names that cluster', async () => {
  const { cluster, clock, readiness } = await watched();
  cluster.answer(PLACEMENT.getCluster, () => {
    throw new RailkvError('WRONG_CLUSTER', 'this server belongs to another cluster', {
      metadata: { cluster: 'restored-1' },
    });
  });
  await clock.advance(3_000);
  expect(readiness.notReady()).toContain(`another cluster, restored-1, responds at ${addressOf('n1')}`);
});
