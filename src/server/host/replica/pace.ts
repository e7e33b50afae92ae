/** How fast the clocks of a replica's core run, by how slow the other members of its group and its own disk have been. */
import { quorumSizes } from '../../../raft/quorum-sizes.js';
import type { Pace } from '../../../raft/tick.js';
import type { HostedReplica } from './hosted-replica.js';
import type { ReplicaNode } from './replica-host.js';

/** Elections go by the leader, and by the slowest voter whose vote is needed. Heartbeats go by the quickest voter, who misses them first,
 *  and still come twice within the timeout of one who has no patience.
 *  @param diskPatience counts where nobody leads: votes wait for disks, heartbeats do not */
export function paceOf(
  replica: HostedReplica,
  { liveness, config }: ReplicaNode,
  diskPatience: number,
): Pace {
  const { members, leaderNode, raft } = replica;
  const { voters, ackQuorum } = raft.configuration;
  const others: number[] = [];
  for (const voter of voters) {
    const patience = liveness.patienceWith(members.get(voter)?.node ?? '');
    if (patience !== undefined) others.push(patience);
  }
  others.sort((a, b) => a - b);
  const votes = others.length === 0 ? 0 : quorumSizes(voters.length, ackQuorum).elect - 1;
  const needed = others[votes - 1] ?? others.at(-1) ?? 1;
  const awaited = leaderNode === undefined ? diskPatience : (liveness.patienceWith(leaderNode) ?? 1);
  const { electionTicks, heartbeatTicks } = config.limits;
  const least = Math.min(1, (2 * heartbeatTicks) / electionTicks);
  return { election: 1 / Math.max(needed, awaited), heartbeat: Math.max(least, 1 / (others[0] ?? 1)) };
}
