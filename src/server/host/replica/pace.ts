/** Applies the adaptive timeouts to a replica: its Raft timers run slower if its peers or its own disk have recently been slow. */
import type { ReplicaId } from '../../../raft/ids.js';
import { quorumSizes } from '../../../raft/quorum-sizes.js';
import type { Pace } from '../../../raft/tick.js';
import type { HostedReplica } from './hosted-replica.js';
import type { ReplicaNode } from './replica-host.js';

/**
 * Returns the fraction of a tick by which the election timer and the heartbeat timer advance. Each peer has a timeout factor
 * by which its timeouts are stretched.
 * - The election timer is slowed by the larger of two factors: that of the leader, and that of the slowest voter whose vote is
 *   needed.
 * - The heartbeat timer is slowed by the smallest factor of any voter, because that voter times out first. However slow the peers
 *   are, at least two heartbeats are sent per configured election timeout.
 * @param diskFactor the local disk's factor. It replaces the leader's factor while there is no leader, because votes wait for
 *   the disk and heartbeats do not.
 */
export function paceOf(replica: HostedReplica, { liveness, config }: ReplicaNode, diskFactor: number): Pace {
  const { members, leaderNode, raft } = replica;
  const { voters, ackQuorum } = raft.configuration;
  const others: number[] = [];
  let quickest: number | undefined;
  let slowest = 1;
  for (const voter of voters) {
    const node = members.get(voter)?.node ?? '';
    // A vote waits for the voter's disk, which the round trip of a heartbeat does not show.
    const factor = leaderNode === undefined ? liveness.voteTimeoutFactor(node) : liveness.timeoutFactor(node);
    if (factor === undefined) continue;
    // A voter that only sends looks quick, but it confirms no leader, so CheckQuorum must wait for the others.
    if (replica.isLeader && liveness.voteTimeoutFactor(node) === undefined) continue;
    quickest = Math.min(quickest ?? factor, factor);
    slowest = Math.max(slowest, factor);
    // Nor may it count on a voter that does not replicate, because a replica is closed while it installs a snapshot.
    if (replica.isLeader && !replicates(replica, voter)) continue;
    // This is an insertion sort, because it runs for every group at every tick, and `sort` is slow for so few numbers.
    let at = others.length;
    for (; at > 0 && (others[at - 1] ?? 0) > factor; at -= 1) others[at] = others[at - 1] ?? 0;
    others[at] = factor;
  }
  const votes = others.length === 0 ? 0 : quorumSizes(voters.length, ackQuorum).elect - 1;
  const needed = others[votes - 1] ?? slowest;
  const awaited = leaderNode === undefined ? diskFactor : (liveness.timeoutFactor(leaderNode) ?? 1);
  const { electionTicks, heartbeatTicks } = config.limits;
  const least = Math.min(1, (2 * heartbeatTicks) / electionTicks);
  return { election: 1 / Math.max(needed, awaited), heartbeat: Math.max(least, 1 / (quickest ?? 1)) };
}

function replicates({ raft }: HostedReplica, voter: ReplicaId): boolean {
  for (const { id, state } of raft.progress) if (id === voter) return state === 'replicate';
  return false;
}
