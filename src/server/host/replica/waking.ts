/**
 * Reacts to changes in the liveness of other nodes: it wakes quiesced groups, starts fast failover, and deposes isolated leaders.
 * Election timeouts alone would be too slow, because quiesced groups do not tick and ticks come late on a busy machine.
 */
import type { GroupId } from '../../../raft/ids.js';
import { hasBacklog } from './backlog-time.js';
import { type HostedReplica, hasMemberOn } from './hosted-replica.js';

/**
 * Wakes the quiesced groups that `node` leads, and the groups led here that have a replica on `node`. After a change in that node's
 * liveness, leaders and followers may have outdated information about each other.
 */
export function wakeGroupsOf(replicas: Iterable<HostedReplica>, node: string): void {
  for (const replica of replicas) {
    if (!replica.asleep) continue;
    if (replica.leaderNode === node || (replica.isLeader && hasMemberOn(replica, node))) replica.stir();
  }
}

/** The ticks between the campaigns of successive candidates. This is longer than an election takes. */
const TURN_TICKS = 3;

/**
 * Starts elections in the groups led by a node that has exited, restarted or long been silent, without waiting for their
 * timeouts.
 *
 * The remaining voters campaign one after another, so that they do not split the vote. The order differs for each group, which
 * spreads the new leaders. A replica with many unapplied entries goes last, because it could not sell until it has applied them. If
 * only that replica has the whole log, the election is delayed by the turns of the others.
 */
export function replaceLeadersOn(
  replicas: Iterable<HostedReplica>,
  node: string,
  liveness: { isUnavailable(node: string, group: GroupId): boolean },
): void {
  for (const replica of replicas) {
    const { group, members, raft } = replica;
    if (replica.closed || replica.isLeader || replica.leaderNode !== node) continue;
    const successors = [...raft.configuration.voters]
      .filter((id) => id === replica.id || !liveness.isUnavailable(members.get(id)?.node ?? '', group))
      .sort((a, b) => a - b);
    const at = successors.indexOf(replica.id);
    const place = ((at + group) % successors.length) + (hasBacklog(replica) ? successors.length : 0);
    if (at < 0) raft.forgetLeader();
    else raft.startFastFailover(1 + TURN_TICKS * place);
    replica.stir();
  }
}

/** Wakes a quiesced follower whose leader has halted on a node that is still alive, so that the group elects another leader. */
export function wakeUnder(replica: HostedReplica | undefined, node: string): void {
  if (replica?.asleep === true && replica.leaderNode === node) replica.stir();
}

/**
 * Deposes local leaders that have lost their quorum, by elapsed time instead of ticks. On a busy machine a late turn of the event
 * loop counts as only one tick, so check-quorum could take minutes.
 * @param lost the nodes that have been silent for so long that they have elected another leader if they can
 */
export function deposeWithout(replicas: Iterable<HostedReplica>, lost: ReadonlySet<string>): void {
  if (lost.size === 0) return;
  for (const replica of replicas) {
    if (!replica.isLeader || replica.asleep) continue;
    replica.raft.stepDownUnlessHeard((id) => !lost.has(replica.members.get(id)?.node ?? ''));
    if (replica.raft.hasReady()) replica.stir();
  }
}
