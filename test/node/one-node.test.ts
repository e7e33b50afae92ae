import { expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../sim/cluster.js';
import { lineEntry } from '../sim/sample-commands.js';

it('a node by itself, which no message ever stirs, begins its cluster and makes the group of a line', async () => {
  const cluster = await Cluster.start({ seed: 3, nodes: 1, ackQuorum: 1 });
  onTestFinished(() => cluster.shutDown());
  await cluster.registerLines([lineEntry('line-1')]);
  await cluster.run(3_000);
  expect(
    cluster
      .node('n1')
      .replicas()
      .map(({ isLeader }) => isLeader),
  ).toEqual([true, true, true]);
});
