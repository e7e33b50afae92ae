/** Counts the voters that could store a new entry now, so that a leader proposes nothing that would only wait in its log. */

import type { ReplicaId } from '../../../raft/ids.js';
import { commitQuorumOf } from '../../../rules/quorums.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from './hosted-replica.js';

type Leader = Pick<HostedReplica, 'group' | 'members' | 'raft'>;

export function respondingVoters(
  liveness: NodeView['liveness'],
  { group, members, raft }: Leader,
  voters: readonly ReplicaId[] = raft.configuration.voters,
): number {
  let responding = 0;
  for (const voter of voters) {
    const node = members.get(voter)?.node ?? '';
    if (liveness.responds(node, group) && liveness.conditionOf(node).can.votes) responding += 1;
  }
  return responding;
}

/**
 * Whether enough voters respond to commit an entry. With half of its voters, such as one of two, a leader stays but commits nothing.
 * It must not lengthen its log then, because a recovery plan names the log's end, and would be stale before it had been read.
 */
export function canCommit(liveness: NodeView['liveness'], leader: Leader): boolean {
  const { voters, ackQuorum, votersOutgoing, ackQuorumOutgoing } = leader.raft.configuration;
  const commits = (half: readonly ReplicaId[], acks: number): boolean =>
    respondingVoters(liveness, leader, half) >= commitQuorumOf(half.length, acks);
  return (
    commits(voters, ackQuorum) && (votersOutgoing.length === 0 || commits(votersOutgoing, ackQuorumOutgoing))
  );
}
