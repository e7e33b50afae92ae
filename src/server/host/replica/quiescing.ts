/** Reports the liveness and backlog of the other replicas, which an idle leader needs to decide whether its group may quiesce. */
import type { ReplicaLiveness } from '../../../raft/quiescence.js';
import { CAUGHT_UP_ENTRIES } from './caught-up.js';
import type { HostedReplica } from './hosted-replica.js';
import type { ReplicaNode } from './replica-host.js';

/**
 * Tells the Raft core which members are unresponsive, so that it can decide whether the group may quiesce. A member whose node
 * has long been down does not prevent quiescing, because the group wakes when that node returns (waking.ts) or any message
 * arrives. A member on a live node whose replica does not exist yet does prevent it, because that replica is created only when
 * the leader contacts it.
 */
export function livenessOf(
  { members, group }: HostedReplica,
  idleTicks: number,
  { liveness, config }: ReplicaNode,
): ReplicaLiveness {
  return {
    isUnresponsive: (id) => {
      const node = members.get(id)?.node;
      return node === undefined || liveness.isUnavailable(node, group);
    },
    mayLeaveUnresponsiveBehind: idleTicks >= config.limits.quiesceDeadTicks,
  };
}

/**
 * True if a reachable member has a backlog of committed but unapplied entries. The leader must stay awake then, because it would
 * otherwise not learn when the backlog is applied, and so would not know which member can take over.
 */
export function hasReachableBacklog({ backlogs, raft }: HostedReplica, liveness: ReplicaLiveness): boolean {
  for (const [id, unapplied] of backlogs.reported) {
    // The core quiesces only if every reachable member has the whole log.
    const isBehind = unapplied > CAUGHT_UP_ENTRIES || backlogs.isLate({ id, match: raft.lastIndex });
    if (isBehind && !liveness.isUnresponsive(id)) return true;
  }
  return false;
}
