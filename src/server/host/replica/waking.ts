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
    if (replica.leaderNode === node || (replica.isLeader && hasMemberOn(replica, node))) replica.activate();
  }
}

interface Availability {
  isUnavailable(node: string, group: GroupId): boolean;
}

/** The ticks between the campaigns of successive candidates. This is longer than an election takes. */
const TURN_TICKS = 3;

/**
 * Starts elections in the groups led by a node that has exited, restarted or long been silent, without waiting for their
 * timeouts.
 *
 * The remaining voters campaign one after another, so that they do not split the vote. The order differs for each group, which
 * spreads the new leaders over the nodes. A replica with many unapplied entries campaigns last, because as leader it could not
 * sell until it has applied them. The drawback is a slower election if only that replica has the whole log, because the others
 * try and fail first.
 */
export function replaceLeadersOn(
  replicas: Iterable<HostedReplica>,
  node: string,
  liveness: Availability,
): void {
  for (const replica of replicas) {
    if (replica.closed || replica.isLeader || replica.leaderNode !== node) continue;
    replaceLeader(replica, liveness);
  }
}

/** Starts the election of `replaceLeadersOn` in one group, whose leader is known to be gone. */
export function replaceLeader(replica: HostedReplica, liveness: Availability): void {
  const { group, members, raft } = replica;
  const successors = [...raft.configuration.voters]
    .filter((id) => id === replica.id || !liveness.isUnavailable(members.get(id)?.node ?? '', group))
    .sort((a, b) => a - b);
  const at = successors.indexOf(replica.id);
  const place = ((at + group) % successors.length) + (hasBacklog(replica) ? successors.length : 0);
  if (at < 0) raft.forgetLeader();
  else raft.startFastFailover(1 + TURN_TICKS * place);
  replica.activate();
}

/** Wakes a quiesced follower whose leader has halted on a node that is still alive, so that the group elects another leader. */
export function wakeUnder(replica: HostedReplica | undefined, node: string): void {
  if (replica?.asleep === true && replica.leaderNode === node) replica.activate();
}

/**
 * Makes local leaders step down if they have lost their quorum. Unlike Raft's CheckQuorum, it measures elapsed time instead of
 * counting ticks. An overloaded node skips ticks, so CheckQuorum alone could take minutes there.
 * @param lost the nodes that have been silent for so long that they may already have elected another leader
 */
export function deposeWithout(replicas: Iterable<HostedReplica>, lost: ReadonlySet<string>): void {
  if (lost.size === 0) return;
  for (const replica of replicas) {
    if (!replica.isLeader || replica.asleep) continue;
    replica.raft.stepDownUnlessHeard((id) => !lost.has(replica.members.get(id)?.node ?? ''));
    if (replica.raft.hasReady()) replica.activate();
  }
}
