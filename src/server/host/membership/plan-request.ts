/**
 * Turns an administrator's change into a request for group 0: the steps of its operator, and the state that is wanted from then on.
 * The group's leader does this, because it knows best which voters work at the time of the request. All functions are pure.
 */
import { compareText } from '../../../env/sorted.js';
import { RailkvError } from '../../../proto/errors.js';
import { type OperatorStep, stepToWire } from '../../../proto/operator-steps.js';
import { type GroupRequest, sameWanted, type WantedState } from '../../../shard/intent.js';
import { nodesOf } from '../../../shard/operator.js';
import { REPLICAS_MAX } from '../../../shard/placement-check.js';
import { isLive } from '../../../shard/replica-ranking.js';
import { isPlacement } from '../new-group.js';
import { changeOrdered, type GroupChange } from './group-change.js';
import { isVoter, type LeaderView, memberOn, voterRanks } from './leader-view.js';
import { votesAfter } from './plan-change.js';

export type RequestedChange = Exclude<GroupChange, { kind: 'catchUp' | 'splitGroup' }>;

export interface RequestBase {
  readonly before: WantedState;
  /** The number of voters that the placement driver maintains. For group 0 in a small cluster, it is below `before.voters`. */
  readonly maintained: number;
  /** The number of voters that the administrator has stated, or 0. */
  readonly stated: number;
  /** The node of the preferred leader. */
  readonly preferred: string;
}

export interface RequestPlan extends Pick<GroupRequest, 'kind' | 'steps' | 'wanted' | 'before'> {
  /** False if the change is in effect and already wanted. */
  readonly isNeeded: boolean;
}

/**
 * @param view a view without a joint configuration, on which plan-change.ts does not refuse the change
 * @throws RailkvError ACK_QUORUM_INVALID, INVALID_REQUEST
 */
export function planRequest(view: LeaderView, change: RequestedChange, base: RequestBase): RequestPlan {
  const { before, stated } = base;
  const now = view.configuration;
  const after = votesAfter(view, change);
  const asked = isPlacement(view.group) || change.kind === 'transferLeader' ? 0 : change.ackQuorum;
  const held = isPlacement(view.group) ? 1 : after.ackQuorum;
  if (stated !== 0 && stated < held)
    throw new RailkvError(
      'ACK_QUORUM_INVALID',
      `an ack quorum of ${held} does not fit ${stated} wanted voters: specify a value from 1 to ${stated} (--ack-quorum)`,
    );
  const voters = stated || Math.max(asked, wantedVoters(view, change, base));
  if (voters > Math.max(REPLICAS_MAX, before.voters))
    throw new RailkvError(
      'INVALID_REQUEST',
      `a group can have at most ${REPLICAS_MAX} voters, not ${voters}`,
    );
  // Such a request has no step for its ack quorum, so the placement driver must undo a raise that it has already ordered.
  const cancelsRaise = asked === now.ackQuorum && asked < before.ackQuorum;
  const keepsAckQuorum = asked === 0 || asked === now.ackQuorum;
  const wanted: WantedState = {
    voters,
    ackQuorum: Math.min(voters, asked || before.ackQuorum),
    learners: wantedLearners(before.learners, change),
    mayLower: cancelsRaise || (keepsAckQuorum && before.mayLower),
  };
  const steps = stepsOf(view, change, asked === now.ackQuorum ? 0 : asked, base.preferred);
  const resizes = voters !== before.voters;
  return {
    kind: resizes ? 'resize' : after.voters === now.voters.length ? 'other' : 'repair',
    // An operator needs a step, so a request that changes only the wanted state gets one that is already done.
    steps: steps.length > 0 ? steps : [{ kind: 'setAckQuorum', ackQuorum: now.ackQuorum }],
    wanted,
    before,
    isNeeded: steps.length > 0 || !sameWanted(wanted, before),
  };
}

/**
 * Removing a voter that does not work, or adding one beside it, is a repair and keeps the wanted number. So is a change that brings
 * the group closer to that number. Any other change of the number of voters is a resize.
 */
function wantedVoters(
  view: LeaderView,
  change: RequestedChange,
  { before, maintained }: RequestBase,
): number {
  const now = view.configuration.voters.length;
  const { voters } = votesAfter(view, change);
  const resizes =
    change.kind === 'removeReplica'
      ? voters < now && voters < maintained && isLive(view.rank(change.node))
      : voters > now && voters > maintained && voterRanks(view).every(isLive);
  return resizes ? voters : before.voters;
}

function wantedLearners(before: readonly string[], change: RequestedChange): readonly string[] {
  if (change.kind === 'setAckQuorum' || change.kind === 'transferLeader') return before;
  const node = change.kind === 'moveReplica' ? change.to : change.node;
  const others = before.filter((each) => each !== node);
  return change.kind === 'addReplica' && change.learner ? [...others, node].sort(compareText) : others;
}

/** @param ackQuorum 0 if it does not change */
function stepsOf(
  view: LeaderView,
  change: RequestedChange,
  ackQuorum: number,
  preferred: string,
): OperatorStep[] {
  const setAckQuorum: OperatorStep[] = ackQuorum === 0 ? [] : [{ kind: 'setAckQuorum', ackQuorum }];
  const joint = (add: string, remove: string): OperatorStep => ({
    kind: 'joint',
    add,
    remove,
    ...(ackQuorum !== 0 && { ackQuorum }),
  });
  const addLearner = (node: string): OperatorStep[] =>
    memberOn(view, node) ? [] : [{ kind: 'addLearner', node }];
  const addVoter = (node: string, instead: string): OperatorStep[] =>
    isVoter(view, memberOn(view, node))
      ? setAckQuorum
      : [...addLearner(node), { kind: 'catchUp', node }, joint(node, instead)];
  switch (change.kind) {
    case 'setAckQuorum':
      return setAckQuorum;
    case 'transferLeader': {
      const leads = memberOn(view, change.node)?.replica === view.leader;
      return leads && preferred === change.node ? [] : [change];
    }
    case 'addReplica':
      return change.learner ? [...setAckQuorum, ...addLearner(change.node)] : addVoter(change.node, '');
    case 'moveReplica':
      return addVoter(change.to, change.from);
    case 'removeReplica': {
      const member = memberOn(view, change.node);
      if (isVoter(view, member)) return [joint('', change.node)];
      return member === undefined ? setAckQuorum : [...setAckQuorum, { kind: 'remove', node: change.node }];
    }
  }
}

/** Whether the steps of an unfinished request could undo a change that is in effect now. */
export function mayUndo({ steps }: GroupRequest, change: RequestedChange): boolean {
  const nodes =
    change.kind === 'moveReplica' ? [change.from, change.to] : 'node' in change ? [change.node] : [];
  const asked = 'ackQuorum' in change ? change.ackQuorum : 0;
  return (
    nodesOf(steps).some((node) => nodes.includes(node)) ||
    (asked !== 0 && steps.some((step) => 'ackQuorum' in step && (step.ackQuorum ?? asked) !== asked))
  );
}

/** Returns the change that a recorded request makes. Its last step implies the earlier ones, except for a new ack quorum. */
export function changeRequested({ steps }: GroupRequest): GroupChange | undefined {
  const [first] = steps;
  const last = steps.at(-1);
  const change = last && changeOrdered(stepToWire(last), { requested: true });
  return change && first?.kind === 'setAckQuorum' && 'ackQuorum' in change
    ? { ...change, ackQuorum: first.ackQuorum }
    : change;
}

/**
 * Returns the highest configuration version at which the request's last step can still be outstanding. Adding a learner takes one
 * version, and a joint configuration two.
 */
export const lastOpenVersion = ({ steps, epoch }: GroupRequest): number =>
  steps
    .slice(0, -1)
    .reduce(
      (sum, { kind }) => sum + (kind === 'addLearner' ? 1 : kind === 'setAckQuorum' ? 2 : 0),
      epoch.confVersion,
    );
