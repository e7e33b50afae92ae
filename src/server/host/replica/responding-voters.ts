/** Counts the voters that could store a new entry now, so that a leader proposes nothing that would only wait in its log. */
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from './hosted-replica.js';

export function respondingVoters(
  liveness: NodeView['liveness'],
  { group, members, raft }: Pick<HostedReplica, 'group' | 'members' | 'raft'>,
): number {
  let responding = 0;
  for (const voter of raft.configuration.voters) {
    const node = members.get(voter)?.node ?? '';
    if (liveness.responds(node, group) && liveness.conditionOf(node).can.votes) responding += 1;
  }
  return responding;
}
