/** Checks that replicas exist exactly on their group's members, keep up with the leader, and are identical at the same log index. */
import type { NodeStatus } from '../../client/index.js';
import type { GroupView, NodeView, ReplicaView } from '../cluster-view.js';
import { stepForDiverged } from '../groups/diverged.js';
import { describeStep } from '../step.js';
import type { Examination } from './examination.js';
import type { Finding } from './finding.js';

/** A replica is reported as lagging if it is more than this many entries behind the leader's commit index. */
const BEHIND_ENTRIES = 10_000;

export function checkReplicas({ view }: Examination): Finding[] {
  const up = new Map<string, NodeStatus>();
  for (const { node, status } of view.nodes) if (status !== undefined) up.set(node.nodeId, status);
  return view.groups.flatMap((group) => [
    ...differing(group, view.nodes),
    ...orphans(group),
    ...missing(group, up),
    ...behind(group),
  ]);
}

const describe = (group: GroupView): string => `group ${group.group} (${group.holds})`;

/** Compares the digests of replicas at the same index. A replica has a digest only if its last applied index has a checkpoint. */
function differing(group: GroupView, nodes: readonly NodeView[]): Finding[] {
  const byIndex = new Map<number, ReplicaView[]>();
  for (const replica of group.replicas) {
    const { applied, digest, role } = replica.status;
    if (digest === '' || role === 'damaged') continue;
    byIndex.getOrInsert(applied, []).push(replica);
  }
  const findings: Finding[] = [];
  for (const [index, replicas] of [...byIndex].sort(([a], [b]) => a - b)) {
    if (new Set(replicas.map(({ status }) => status.digest)).size <= 1) continue;
    findings.push({
      kind: 'replicas-differ',
      subject: `group ${group.group}`,
      message: `${describe(group)} has different rows at index ${index}: ${replicas.map(({ nodeId, status }) => `${nodeId} ${status.digest}`).join(', ')}`,
      next: `keep all directories; ${describeStep(stepForDiverged(group, nodes))}`,
    });
  }
  return findings;
}

/** Finds replicas that still exist although their group has removed them. */
function orphans(group: GroupView): Finding[] {
  const members = group.leader?.status.replicas;
  if (members === undefined) return [];
  const removed = group.replicas.filter(
    ({ status }) =>
      status.replicaId !== 0 && !members.some(({ replicaId }) => replicaId === status.replicaId),
  );
  return removed.map(({ nodeId, status }) => ({
    kind: 'replica-orphaned',
    subject: `group ${group.group} on ${nodeId}`,
    message: `${nodeId} still keeps replica ${status.replicaId} of ${describe(group)}, which the group has removed`,
    next: 'the node deletes it once a member reports the removal: check again in a few seconds',
  }));
}

/** Finds group members whose node is running but does not have the replica. */
function missing(group: GroupView, up: ReadonlyMap<string, NodeStatus>): Finding[] {
  const members = group.leader?.status.replicas ?? [];
  return members
    .filter(({ nodeId }) => up.has(nodeId) && !group.replicas.some((replica) => replica.nodeId === nodeId))
    .map(({ nodeId, replicaId }) => ({
      kind: 'replica-missing',
      subject: `group ${group.group} on ${nodeId}`,
      message: `${nodeId} is running, but does not have replica ${replicaId} of ${describe(group)}: the group has one replica fewer than configured`,
      next: `it may still be being created; if this persists, replace it: railkv group move-replica ${group.group}`,
    }));
}

function behind(group: GroupView): Finding[] {
  const commit = group.leader?.status.commit;
  if (commit === undefined) return [];
  return group.replicas
    .filter(({ status }) => status.role !== 'damaged' && commit - status.applied > BEHIND_ENTRIES)
    .map(({ nodeId, status }) => ({
      kind: 'replica-behind',
      subject: `group ${group.group} on ${nodeId}`,
      message: `${nodeId} is ${commit - status.applied} entries behind in ${describe(group)}: it serves stale data and adds no redundancy`,
      next: `check whether it catches up (railkv group show ${group.group}); the cause may be a slow disk or network`,
    }));
}
