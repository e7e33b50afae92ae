import { expect, it } from 'vitest';
import { Cluster } from '../sim/cluster.js';
import { lineEntry } from '../sim/sample-commands.js';

it('a single node that receives no messages bootstraps its cluster and creates the group of a line', async () => {
  const cluster = await Cluster.start({ seed: 3, nodes: 1, ackQuorum: 1 });
  await cluster.registerLines([lineEntry('line-1')]);
  await cluster.run(3_000);
  expect(
    cluster
      .node('n1')
      .replicas()
      .map(({ isLeader }) => isLeader),
  ).toEqual([true, true, true]);
});

it('a log that is truncated twice, the second time less far, never lowers its commit index', async () => {
  const cluster = await Cluster.start({ seed: 3, nodes: 1, ackQuorum: 1 });
  await cluster.registerLines([lineEntry('line-1')]);
  await cluster.run(3_000);
  const replica = cluster.node('n1').replica(0)!;
  const { index } = replica.applied;
  void replica.checkpoint();
  await cluster.run(100);
  expect(replica.log.hardState.commit).toBeLessThan(index); // the commit index is written with the next append
  replica.compactTo(index);
  replica.compactTo(index - 1);
  await cluster.run(100);
  expect(replica.log.hardState.commit).toBe(index);
  expect(replica.log.firstIndex()).toBe(index + 1);
});
