/** How fast the clocks of a replica's core run, by how slow the other members of its group and its own disk have been. */
import type { Pace } from '../../../raft/tick.js';
import type { HostedReplica } from './hosted-replica.js';
import type { ReplicaNode } from './replica-host.js';

/** Elections go by the slowest voter, whose vote may be needed. Heartbeats go by the quickest member, who misses them first, and still
 *  come twice within the timeout of one who has no patience.
 *  @param diskPatience counts where nobody leads: votes wait for disks, heartbeats do not */
export function paceOf(
  replica: HostedReplica,
  { liveness, config }: ReplicaNode,
  diskPatience: number,
): Pace {
  let slowest = replica.leaderNode === undefined ? diskPatience : 1;
  let quickest: number | undefined;
  for (const { node, learner } of replica.members.values()) {
    const patience = liveness.patienceWith(node);
    if (patience === undefined) continue;
    if (!learner) slowest = Math.max(slowest, patience);
    quickest = Math.min(quickest ?? patience, patience);
  }
  const { electionTicks, heartbeatTicks } = config.limits;
  const least = Math.min(1, (2 * heartbeatTicks) / electionTicks);
  return { election: 1 / slowest, heartbeat: Math.max(least, 1 / (quickest ?? 1)) };
}
