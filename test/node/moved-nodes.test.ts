/**
 * Tests a node that restarts at a new address. It announces the address to its peers, and group 0 records it once every node can
 * read that record.
 */
import { afterEach, describe, expect, it } from 'vitest';
import { LEVEL_OF, VERSIONS } from '../../src/proto/versions.js';
import { Cluster } from '../sim/cluster.js';

let cluster: Cluster;

afterEach(() => cluster.shutDown());

async function restart(id: string, client: string): Promise<void> {
  const node = cluster.node(id);
  if (node.up) await cluster.finish(node.stop());
  const nodes = node.config.nodes.map((each) =>
    each.nodeId === id ? { ...each, peerAddress: `${client}:7100`, clientAddress: `${client}:7200` } : each,
  );
  node.config = { ...node.config, nodes };
  await cluster.finish(node.start());
}

const knownAt = (id: string): Set<string | undefined> =>
  new Set(cluster.live().map((each) => each.running.core.view.node(id)?.clientAddress));

describe('a node that moved', () => {
  it('is known to all nodes at its new address, even if it leads group 0', async () => {
    cluster = await Cluster.start({ seed: 3, nodes: 3 });
    const leader = (await cluster.waitForLeader(0)).id;
    for (const id of [leader, 'n2']) await restart(id, `${id}.new`);
    for (const id of [leader, 'n2'])
      await cluster.until(() => [...knownAt(id)].join() === `${id}.new:7200`, `${id} is known where it is`);
  });

  it('keeps its old address in group 0 until the last node is upgraded', async () => {
    const versions = { ...VERSIONS, level: LEVEL_OF.moves - 1 };
    cluster = await Cluster.start({ seed: 4, nodes: 3, versions });
    cluster.node('n2').install(VERSIONS);
    await restart('n2', 'elsewhere');
    await cluster.run(5_000);
    expect([...knownAt('n2')]).toEqual(['n2:7200']);
    for (const id of ['n1', 'n3']) {
      await cluster.finish(cluster.node(id).stop());
      cluster.node(id).install(VERSIONS);
      await cluster.finish(cluster.node(id).start());
    }
    await cluster.until(() => [...knownAt('n2')].join() === 'elsewhere:7200', 'n2 is known where it is');
  });
});
