/**
 * Recovers from lost quorum as an administrator does: it surveys the reachable nodes, makes a plan, and applies its steps in
 * order.
 */

import { nodeStatusFrom } from '../../src/client/routing/cluster-results.js';
import { ordersOf } from '../../src/ops/recovery/carry-out.js';
import { planRecovery, type RecoveryPlan } from '../../src/ops/recovery/plan.js';
import type { Survey } from '../../src/ops/recovery/survey.js';
import { pb } from '../../src/proto/index.js';
import type { Cluster } from './cluster.js';
import { OPERATOR } from './operators.js';

export async function survey(cluster: Cluster): Promise<Survey> {
  const nodes: Survey['nodes'][number][] = [];
  for (const node of cluster.live()) {
    const status = await node.running.status(true);
    nodes.push(nodeStatusFrom(pb.NodeStatusResponse.decode(pb.NodeStatusResponse.encode(status).finish())));
  }
  const views = cluster.live().map((node) => node.running.core.view);
  const newest = views.reduce((a, b) => (b.revision > a.revision ? b : a));
  const placed = newest.groups().map(({ group, epoch, replicas }) => ({
    group,
    epoch,
    replicas: replicas.map(({ replica, node, learner }) => ({ replicaId: replica, nodeId: node, learner })),
  }));
  return { nodes, placed };
}

/**
 * Makes a recovery plan.
 * @throws Error with all the reasons if no plan is possible
 */
export async function planned(cluster: Cluster, lost: readonly string[]): Promise<RecoveryPlan> {
  const plan = planRecovery(await survey(cluster), lost, cluster.random);
  if ('refused' in plan) throw new Error(plan.refused.join('; '));
  return plan;
}

/**
 * Applies a recovery plan.
 * @returns how many replicas it changed
 * @throws RailkvError if a node rejects a step
 */
export async function apply(cluster: Cluster, plan: RecoveryPlan): Promise<number> {
  let changed = 0;
  const { giveUp, takeOver } = ordersOf(plan);
  for (const { node, request } of [...giveUp, ...takeOver]) {
    const response = await cluster.finish(
      cluster.node(node).services.admin.recover(OPERATOR, request, Number.POSITIVE_INFINITY),
    );
    changed += response.changed ?? 0;
  }
  return changed;
}
