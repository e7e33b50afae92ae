/** How fast the clocks of a replica's core run, by how slow the other members of its group and its own disk have been. */
import type { Pace } from '../../../raft/tick.js';
import type { HostedReplica } from './hosted-replica.js';
import type { ReplicaNode } from './replica-host.js';

/** Elections go by the slowest, whose vote may be needed; heartbeats by the quickest, who misses them first.
 *  @param diskPatience counts where nobody leads: votes wait for disks, heartbeats do not */
export function paceOf(replica: HostedReplica, { liveness }: ReplicaNode, diskPatience: number): Pace {
  let slowest = replica.leaderNode === undefined ? diskPatience : 1;
  let quickest: number | undefined;
  for (const { node } of replica.members.values()) {
    const patience = liveness.patienceWith(node);
    if (patience === undefined) continue;
    slowest = Math.max(slowest, patience);
    quickest = Math.min(quickest ?? patience, patience);
  }
  return { election: 1 / slowest, heartbeat: 1 / (quickest ?? 1) };
}
