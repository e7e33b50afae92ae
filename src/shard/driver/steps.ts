/**
 * Builds the operator steps that add, remove or move a replica, and decides which replicas can become leader. All functions are
 * pure.
 */

import { compareText } from '../../env/sorted.js';
import type { OperatorStep } from '../../proto/operator-steps.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';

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
  picture: SchedulerView,
  group: ViewGroup,
  from: string,
  to: string,
): OperatorStep[] | undefined {
  const alone = group.members.filter(({ learner }) => !learner).length === 1;
  if (!leads(group, from) || alone) return moveSteps(to, from);
  const leader = successor(picture, group, from);
  if (leader !== undefined) return moveSteps(to, from, { leader });
  return ledElsewhere(group, from) ? moveSteps(to, from) : undefined;
}

/**
 * Returns the steps that remove a voter without a replacement, or undefined while it is the leader and no other replica can take
 * over.
 */
export function leavingSteps(
  picture: SchedulerView,
  group: ViewGroup,
  node: string,
): OperatorStep[] | undefined {
  const leave: OperatorStep = { kind: 'joint', add: '', remove: node };
  if (!leads(group, node)) return [leave];
  const next = successor(picture, group, node);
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
 * Chooses the node to take over leadership from `leaving`: the eligible voter that leads the fewest groups, in the preferred zone
 * if possible.
 */
export function successor(picture: SchedulerView, group: ViewGroup, leaving: string): string | undefined {
  const weight = (node: string): number => picture.node(node)?.leads.size ?? 0;
  const outside = (node: string): number => Number(!picture.inLeaderZone(group, node));
  const [best] = group.members
    .filter(({ node }) => node !== leaving && couldLead(picture, group, node))
    .map(({ node }) => node)
    .sort((a, b) => outside(a) - outside(b) || weight(a) - weight(b) || compareText(a, b));
  return best;
}

export function couldLead(picture: SchedulerView, group: ViewGroup, node: string): boolean {
  const member = group.members.find((each) => each.node === node);
  const entry = picture.node(node);
  if (member === undefined || entry === undefined || member.learner) return false;
  const { state, health, lowOnDisk } = entry.node;
  return member.caughtUp && !member.damaged && state === 'active' && health === 'up' && !lowOnDisk;
}

/**
 * Whether enough voters are reachable to elect a leader. If the ack quorum is below a majority, an election needs more than a
 * majority, so that it includes a replica with every acknowledged entry.
 */
export function couldElect(picture: SchedulerView, group: ViewGroup): boolean {
  const voters = group.members.filter(({ learner }) => !learner);
  const answering = voters.filter(
    ({ node, damaged }) => !damaged && picture.node(node)?.node.health === 'up',
  ).length;
  return answering >= Math.max(Math.floor(voters.length / 2) + 1, voters.length - group.ackQuorum + 1);
}
