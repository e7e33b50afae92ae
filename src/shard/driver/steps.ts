/**
 * Builds the operator steps that add, remove or move a replica, and decides which replicas can become leader. All functions are
 * pure.
 */

import { compareText } from '../../env/sorted.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { OperatorStep } from '../../proto/operator-steps.js';
import { capabilitiesOf } from '../../rules/cluster/node-faults.js';
import { commitQuorumOf } from '../../rules/quorums.js';
import { whyTooFewStore } from '../faulty-members.js';
import {
  canElect,
  canSurelyElect,
  isLive,
  type LiveVoters,
  lacksLinks,
  liveVoters,
  RANK,
  type Rank,
  rankOf,
} from '../replica-ranking.js';
import type { SchedulerView, ViewGroup, ViewMember } from './scheduler-view.js';

/**
 * Returns the steps that add a replica on `to` and remove the one on `from`. The new replica is a learner until it has caught up,
 * and then replaces the old one in a single joint configuration change.
 * @param from '' to add a replica without removing one
 * @param also `begun` is true if the learner already exists. `leader` is the node that takes over before `from` is removed.
 */
export function moveSteps(
  to: string,
  from: string,
  also: { readonly begun?: boolean; readonly leader?: string } = {},
): OperatorStep[] {
  const steps: OperatorStep[] = also.begun === true ? [] : [{ kind: 'addLearner', node: to }];
  steps.push({ kind: 'catchUp', node: to });
  if (also.leader !== undefined) steps.push({ kind: 'transferLeader', node: also.leader });
  steps.push({ kind: 'joint', add: to, remove: from });
  return steps;
}

/**
 * Returns the steps that move a voter to another node. If the voter is the current leader or the preferred leader, leadership is
 * transferred first where possible.
 *
 * A preferred leader that is not the current leader may move without a transfer. Otherwise, if both the current and the preferred
 * leader had to move, each would wait for the other.
 * @returns undefined while the voter is the leader and no other replica can take over
 */
export function relocation(
  cluster: SchedulerView,
  group: ViewGroup,
  from: string,
  to: string,
): OperatorStep[] | undefined {
  const begun = group.members.some(({ node }) => node === to);
  if (!leads(group, from) || votersOf(group).length === 1) return moveSteps(to, from, { begun });
  const leader = successor(cluster, group, from);
  if (leader !== undefined) return moveSteps(to, from, { begun, leader });
  return ledElsewhere(group, from) ? moveSteps(to, from, { begun }) : undefined;
}

/**
 * Returns the steps that remove a voter without a replacement, or undefined while it is the leader and no other replica can take
 * over.
 */
export function leavingSteps(
  cluster: SchedulerView,
  group: ViewGroup,
  node: string,
): OperatorStep[] | undefined {
  const leave: OperatorStep = { kind: 'joint', add: '', remove: node };
  if (!leads(group, node)) return [leave];
  const next = successor(cluster, group, node);
  if (next !== undefined) return [{ kind: 'transferLeader', node: next }, leave];
  return ledElsewhere(group, node) ? [leave] : undefined;
}

/** Whether the node is the group's actual or preferred leader. */
export const leads = (group: ViewGroup, node: string): boolean =>
  group.leader === node || group.preferred === node;

/** Whether the group is known to have its leader on a node other than `node`. */
export const ledElsewhere = (group: ViewGroup, node: string): boolean =>
  group.leader !== '' && group.leader !== node;

/**
 * Chooses the node to take over leadership from `leaving`: the caught-up voter with the best rank, in the preferred zone if
 * possible, that leads the fewest groups. A voter that is not healthy is chosen only if `leaving` is worse.
 */
export function successor(cluster: SchedulerView, group: ViewGroup, leaving: string): string | undefined {
  if (!couldElect(cluster, group)) return undefined;
  const rank = (member: ViewMember): Rank => memberRank(cluster, member);
  const weight = ({ node }: ViewMember): number => cluster.node(node)?.leads.size ?? 0;
  const outside = ({ node }: ViewMember): number => Number(!cluster.inLeaderZone(group, node));
  const cut = ({ node }: ViewMember): number => Number(lacksLinksIn(cluster, group, node));
  // If the group already has another leader, keeping it avoids an election that the stop of a drained node could break.
  const isRisky = !couldSurelyElect(cluster, group);
  const risk = ({ node }: ViewMember): number => Number(isRisky && node !== group.leader);
  const own = group.members.find(({ node }) => node === leaving);
  const worst = own !== undefined && rank(own) > RANK.lowOnDisk ? RANK.lowOnDisk : RANK.healthy;
  const [best] = votersOf(group)
    .filter((member) => member !== own && member.caughtUp && rank(member) <= worst)
    .sort(
      (a, b) =>
        cut(a) - cut(b) ||
        rank(a) - rank(b) ||
        risk(a) - risk(b) ||
        outside(a) - outside(b) ||
        weight(a) - weight(b) ||
        compareText(a.node, b.node),
    );
  return best?.node;
}

export const couldLead = (cluster: SchedulerView, group: ViewGroup, node: string): boolean =>
  votersOf(group).some((member) => member.node === node && memberRank(cluster, member) === RANK.healthy) &&
  !lacksLinksIn(cluster, group, node);

function lacksLinksIn(cluster: SchedulerView, group: ViewGroup, candidate: string): boolean {
  const linked = votersOf(group).map((member) => ({
    node: member.node,
    rank: memberRank(cluster, member),
    unreachable: cluster.node(member.node)?.node.condition?.unreachable ?? [],
  }));
  return lacksLinks(candidate, linked, group.ackQuorum);
}

export const couldSurelyElect = (cluster: SchedulerView, group: ViewGroup): boolean =>
  canSurelyElect(
    votersOf(group).map((member) => memberRank(cluster, member)),
    group.ackQuorum,
  );

export const couldElect = (cluster: SchedulerView, group: ViewGroup): boolean =>
  canElect(liveVotersOf(cluster, group));

export const votersOf = ({ members }: ViewGroup): ViewMember[] => members.filter(({ learner }) => !learner);

export const liveVotersOf = (cluster: SchedulerView, group: ViewGroup): LiveVoters =>
  liveVoters(
    votersOf(group).map((member) => memberRank(cluster, member)),
    group.ackQuorum,
  );

/** Whether the replica responds, and its node still appends entries. */
export const acknowledges = (cluster: SchedulerView, member: ViewMember): boolean =>
  isLive(memberRank(cluster, member)) &&
  capabilitiesOf(cluster.node(member.node)?.node.condition).acknowledges !== 'nothing';

/** Returns why faults keep the voters from storing a change of the members, or '' if they do not. */
export function whyCannotStore(cluster: SchedulerView, group: ViewGroup): string {
  const voters = votersOf(group).map(({ node }) => ({
    node,
    condition: cluster.node(node)?.node.condition,
    ignoresSpace: node === group.leader || group.group === PLACEMENT_GROUP,
  }));
  return whyTooFewStore(voters, commitQuorumOf(voters.length, group.ackQuorum));
}

/** Ranks a replica by the facts that the placement driver has (see ../replica-ranking.ts). */
export function memberRank(cluster: SchedulerView, member: ViewMember): Rank {
  const node = cluster.node(member.node)?.node;
  if (node === undefined) return RANK.lost;
  return rankOf({
    state: node.state,
    lost: member.damaged || node.lost || node.health === 'down',
    unreachable: member.unreachable || node.health === 'disconnected',
    can: capabilitiesOf(node.condition),
    lowOnDisk: node.lowOnDisk,
    behind: !member.caughtUp,
  });
}
