/** Joins a machine through the SDK, as `railkv serve --join` does. */

import type { RailkvClient } from '../../../src/client/index.js';
import type { Cluster, SimNode } from '../cluster.js';
import { joinRequest } from '../cluster.js';

/**
 * @returns the machine with its new directory, before its first start
 * @throws RailkvError if the placement driver does not admit it
 */
export async function admit(cluster: Cluster, client: RailkvClient, nodeId: string): Promise<SimNode> {
  const asked = joinRequest(nodeId);
  const { nodes } = await cluster.finish(client.operations.join('sim', asked, { timeoutMs: 20_000 }));
  const node = cluster.machine(asked, nodes);
  cluster.nodes.push(node);
  await cluster.finish(node.init());
  return node;
}
