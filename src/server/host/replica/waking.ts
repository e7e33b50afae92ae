/** What wakes a sleeping group from outside, or deposes its leader: news of a node that carries a replica of it. */
import type { GroupId } from '../../../raft/ids.js';
import { hasBacklog } from './backlog-time.js';
import { type HostedReplica, hasMemberOn } from './hosted-replica.js';

/** Groups led there, and groups led here with replicas there: what they believe of each other may be old. */
export function wakeGroupsOf(replicas: Iterable<HostedReplica>, node: string): void {
  for (const replica of replicas) {
    if (!replica.asleep) continue;
    if (replica.leaderNode === node || (replica.isLeader && hasMemberOn(replica, node))) replica.stir();
  }
}

/** For how many ticks each of those who could lead leaves the others alone: more than an election takes. */
const TURN_TICKS = 3;

/** The process that led these groups has ended, or has been silent for long: there is nothing more to wait for. Those who are left try one after
 *  the other, in each group in another order, so that nobody takes votes from another and leaders spread. Who has a backlog could not
 *  sell before it is applied, and comes after all others; where it alone has the whole log, that costs their turns. */
export function replaceLeadersOn(
  replicas: Iterable<HostedReplica>,
  node: string,
  liveness: { isAway(node: string, group: GroupId): boolean },
): void {
  for (const replica of replicas) {
    const { group, members, raft } = replica;
    if (replica.closed || replica.isLeader || replica.leaderNode !== node) continue;
    const heirs = [...raft.configuration.voters]
      .filter((id) => id === replica.id || !liveness.isAway(members.get(id)?.node ?? '', group))
      .sort((a, b) => a - b);
    const at = heirs.indexOf(replica.id);
    const place = ((at + group) % heirs.length) + (hasBacklog(replica) ? heirs.length : 0);
    if (at < 0) raft.forgetLeader();
    else raft.succeed(1 + TURN_TICKS * place);
    replica.stir();
  }
}

/** The node lives, but its replica of this group has stopped: who sleeps, believing in it, elects another. */
export function wakeUnder(replica: HostedReplica | undefined, node: string): void {
  if (replica?.asleep === true && replica.leaderNode === node) replica.stir();
}

/** On a busy machine the event loop turns late, and a late turn is one tick: leaders would check their quorum after minutes.
 *  @param lost nodes that have been silent so long, by the clock, that whoever can elect another has done so */
export function deposeWithout(replicas: Iterable<HostedReplica>, lost: ReadonlySet<string>): void {
  if (lost.size === 0) return;
  for (const replica of replicas) {
    if (!replica.isLeader || replica.asleep) continue;
    replica.raft.stepDownUnlessHeard((id) => !lost.has(replica.members.get(id)?.node ?? ''));
    if (replica.raft.hasReady()) replica.stir();
  }
}
