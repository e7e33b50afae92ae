/** Joins a machine through the SDK, as `railkv serve --join` does. */
import type { RailkvClient } from '../../../src/client/index.js';
import { VERSIONS } from '../../../src/proto/versions.js';
import type { Cluster, SimNode } from '../cluster.js';

/**
 * @returns the machine with its new directory, before its first start
 * @throws RailkvError if the placement driver does not admit it
 */
export async function admit(cluster: Cluster, client: RailkvClient, nodeId: string): Promise<SimNode> {
  const own = {
    nodeId,
    peerAddress: `${nodeId}:7100`,
    clientAddress: `${nodeId}:7200`,
    labels: { zone: `zone-${nodeId}` },
  };
  const asked = { ...own, version: 'sim', level: VERSIONS.level, joinId: `join-${nodeId}` };
  const { nodes } = await cluster.finish(client.operations.join('sim', asked, { timeoutMs: 20_000 }));
  const others = nodes
    .filter((each) => each.nodeId !== nodeId)
    .map((each) => ({
      nodeId: each.nodeId ?? '',
      peerAddress: each.peerAddress ?? '',
      clientAddress: each.clientAddress ?? '',
      labels: { ...each.labels },
      placement: each.placement ?? false,
    }));
  const node = cluster.machine({ ...own, placement: false }, others);
  cluster.nodes.push(node);
  await cluster.finish(node.init());
  return node;
}
