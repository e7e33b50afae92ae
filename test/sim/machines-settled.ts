/**
 * Checks membership after the faults have ended. A node that joined serves and hosts its share of replicas, and a removed node
 * has exited and is refused.
 */
import { PLACEMENT_GROUP } from '../../src/proto/keys.js';
import type { Cluster } from './cluster.js';
import type { Keeper } from './keeper.js';
import type { Machines } from './machines.js';
import type { RequestRecord } from './request-record.js';
import type { SimNode } from './sim-node.js';

/** @returns a description of the first condition that is not met yet, or undefined if all are met */
export function unsettled(cluster: Cluster, machines: Machines, keeper: Keeper): string | undefined {
  for (const node of cluster.nodes) {
    const missing = node.leaving ? stillThere(cluster, node, keeper) : undefined;
    if (missing !== undefined) return missing;
  }
  for (const node of machines.joined) {
    const missing = node.leaving || node.lost ? undefined : notServing(cluster, node, machines.record);
    if (missing !== undefined) return missing;
  }
  return undefined;
}

function stillThere(cluster: Cluster, node: SimNode, keeper: Keeper): string | undefined {
  const state = cluster.leaderOf(0)?.running.core.view.node(node.id)?.state;
  if (state === 'removed')
    return keeper.isRefused(node) ? undefined : `node ${node.id} was removed, and has not ended for good`;
  // If a disk is permanently lost, a replica may have no node to move to until that machine is declared down.
  if (node.lost || cluster.nodes.some(({ lost }) => lost)) return undefined;
  return `node ${node.id} is decommissioned, and still ${state}`;
}

function notServing(cluster: Cluster, node: SimNode, record: RequestRecord): string | undefined {
  if (node.transport?.live !== true) return `node ${node.id} joined, and does not run`;
  const reason = node.running.notReady();
  if (reason !== undefined) return `node ${node.id} joined, and does not serve: ${reason}`;
  for (const other of cluster.live())
    if (
      !other.lost &&
      other.transport?.live === true &&
      other.running.core.view.node(node.id)?.state !== 'active'
    )
      return `node ${other.id} does not know of node ${node.id}, which joined`;
  return hasLittle(cluster, node, record);
}

/**
 * Checks that the node hosts its share of voters. If every node could host any group, the counts may differ by at most one. Three
 * kinds of group cannot be moved to the node: the placement group (group 0) and a group with one voter, which are never rebalanced, and a group whose
 * replicas or leader an administrator has chosen, which is not rebalanced for an hour.
 */
function hasLittle(cluster: Cluster, node: SimNode, record: RequestRecord): string | undefined {
  if (cluster.nodes.some(({ lost }) => lost)) return undefined;
  const view = cluster.leaderOf(0)?.running.core.view;
  if (view === undefined) return 'nobody leads group 0';
  const groupsOn = (id: string, learners: boolean): number[] =>
    view
      .groups()
      .filter(({ replicas }) => replicas.some((copy) => copy.node === id && (learners || !copy.learner)))
      .map(({ group }) => group);
  const votes = groupsOn(node.id, false).length;
  const carried = new Set([PLACEMENT_GROUP, ...groupsOn(node.id, true)]);
  const single = view
    .groups()
    .filter(({ replicas }) => replicas.filter(({ learner }) => !learner).length === 1);
  const canMove = (group: number): boolean =>
    !single.some((each) => each.group === group) && !carried.has(group) && !record.hasChoice(group);
  for (const { node: id, state } of view.nodes()) {
    const groups = groupsOn(id, false);
    if (state === 'active' && groups.length > votes + 1 && groups.some(canMove))
      return `node ${node.id} joined and votes in ${votes} groups, ${id} in ${groups.length}`;
  }
  return undefined;
}
