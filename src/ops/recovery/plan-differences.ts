/** Checks that a cluster is still as it was when a recovery plan was made. */
import type { PlannedGroup, PlannedReplica, RecoveryPlan } from './plan-types.js';
import { runs, type Survey } from './survey.js';

/** Lists how the cluster differs from the plan, one sentence each. If the list is empty, the plan may be applied or reapplied. */
export function differences(plan: RecoveryPlan, survey: Survey): string[] {
  const found: string[] = [];
  const nodes = new Map(survey.nodes.map((node) => [node.nodeId, node]));
  for (const { clusterId } of survey.nodes)
    if (clusterId !== plan.clusterId)
      found.push(`the plan is for cluster ${plan.clusterId}, but this cluster is ${clusterId}`);
  for (const node of plan.lostNodes)
    if (nodes.has(node)) found.push(`node ${node}, which the plan declares lost, answers`);
  for (const node of plan.nodes) {
    const now = nodes.get(node);
    if (now === undefined) found.push(`node ${node}, which takes part in the plan, does not answer`);
    else if (now.recoveryEpoch > plan.recoveryEpoch)
      found.push(`node ${node} took part in a newer recovery, of epoch ${now.recoveryEpoch}`);
  }
  for (const node of nodes.keys())
    if (!plan.nodes.includes(node) && !plan.lostNodes.includes(node))
      found.push(`node ${node} answers now, and the plan does not know it`);
  for (const group of plan.groups)
    for (const replica of [group.survivor, ...group.others])
      found.push(...moved(group, replica, plan, nodes.get(replica.node)));
  return found;
}

/** Reports a replica whose id or log end differs from the plan, unless applying this plan caused the difference. */
function moved(
  { group, survivor, successor, isPending }: PlannedGroup,
  replica: PlannedReplica,
  plan: RecoveryPlan,
  node: Survey['nodes'][number] | undefined,
): string[] {
  if (node === undefined) return [];
  const where = `group ${group} on node ${replica.node}`;
  const now = node.groups.find((each) => each.group === group);
  const applied = node.recoveryEpoch === plan.recoveryEpoch;
  if (applied && replica === survivor && now?.replicaId === successor) return [];
  if (applied && replica !== survivor && (now === undefined || !runs(now) || now.replicaId > successor))
    return [];
  if (now === undefined && isPending) return [];
  if (now === undefined || !(runs(now) || (now.discarded && replica.isDiscarded)))
    return [`${where} is no longer running`];
  if (now.replicaId !== replica.replicaId)
    return [`${where} is replica ${now.replicaId}, the plan says ${replica.replicaId}`];
  if (now.lastTerm === replica.lastTerm && now.lastIndex === replica.lastIndex) return [];
  return [
    `the log of ${where} ends at term ${now.lastTerm}, index ${now.lastIndex}, the plan says term ${replica.lastTerm}, index ${replica.lastIndex}`,
  ];
}
