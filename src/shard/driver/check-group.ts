/**
 * Runs the checkers on one group. A checker is one placement rule, such as "replace lost replicas". The most urgent checker that can
 * act decides, so a rule that only waits does not hide the ones after it. All functions are pure.
 */

import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { OperatorStep } from '../../proto/operator-steps.js';
import type { OperatorKind } from '../../proto/placement-names.js';
import { majorityOf } from '../../rules/quorums.js';
import { targets } from '../operator.js';
import type { PlacementSettings } from '../placement-settings.js';
import { isLive } from '../replica-ranking.js';
import { checkAckQuorum } from './check-ack-quorum.js';
import { checkDrain } from './check-drain.js';
import { checkIsolation } from './check-isolation.js';
import { checkLeaderZone } from './check-leader-zone.js';
import { checkRepair, whyUnchangeable } from './check-repair.js';
import { checkSpace } from './check-space.js';
import { whyCannotStart } from './could-move.js';
import type { SchedulerView, ViewGroup, ViewOperator } from './scheduler-view.js';
import { acknowledges, memberRank, votersOf } from './steps.js';
import { newVoterOf, whyNoVoter } from './target.js';
import { fine, type PlacementVerdict, type Proposal, queued, waits } from './verdict.js';

export interface CheckResult {
  readonly checker: 'joint' | 'ack-quorum' | 'repair' | 'drain' | 'space' | 'isolation' | 'leader-zone';
  readonly outcome: PlacementVerdict;
}

/** The checkers, most urgent first. */
const CHECKERS = [
  { checker: 'ack-quorum', check: checkAckQuorum },
  { checker: 'repair', check: checkRepair },
  { checker: 'drain', check: checkDrain },
  { checker: 'space', check: checkSpace },
  { checker: 'isolation', check: checkIsolation },
  { checker: 'leader-zone', check: checkLeaderZone },
] as const;

/** Whether the checker only improves a placement that works. */
export const isOptional = (checker: CheckResult['checker']): boolean =>
  checker === 'isolation' || checker === 'leader-zone';

function checkJoint(cluster: SchedulerView, group: ViewGroup): PlacementVerdict {
  const { operator, joint } = group;
  const away = votersOf(group).find((member) => !isLive(memberRank(cluster, member)))?.node;
  const next = `: start ${away}, or if its disk is permanently lost, run railkv node decommission ${away} --lost`;
  if (joint)
    return waits(
      `the group is in a joint configuration until enough of the new voters have stored the change${away === undefined ? '' : next}`,
    );
  if (operator === undefined) return fine('no change is in progress');
  return queued(
    `${operator.id === 0 ? 'an operator is starting' : `operator ${operator.id} is in progress`}: ${operator.doing}`,
  );
}

/**
 * Returns the most urgent verdict that can act. If none can, it returns the verdict that matters most to an administrator, or
 * undefined if the group needs nothing.
 */
export function decidingVerdict(
  cluster: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): CheckResult | undefined {
  const { operator } = group;
  const inProgress: CheckResult = { checker: 'joint', outcome: checkJoint(cluster, group) };
  // An operator that has only been proposed has no id yet. An outdated descriptor may show a half-done move as a surplus voter.
  if (group.joint || operator?.id === 0 || (operator !== undefined && !group.current)) return inProgress;
  const waiting: CheckResult[] = [];
  for (const { checker, check } of CHECKERS) {
    if (operator !== undefined && isOptional(checker)) break;
    const outcome = withinLimits(cluster, check(cluster, group, settings), settings);
    if (outcome.verdict === 'fine') continue;
    if (outcome.verdict !== 'wants') waiting.push({ checker, outcome });
    else if (!mayPass(cluster, group, outcome.proposal, waiting)) continue;
    else if (operator === undefined) return { checker, outcome };
    else if (supersedes(cluster, group, outcome.proposal, operator))
      return { checker, outcome: { ...outcome, proposal: { ...outcome.proposal, replaces: operator.id } } };
  }
  if (operator !== undefined) return inProgress;
  const isOpen = ({ outcome }: CheckResult): boolean => outcome.verdict !== 'waits' || !outcome.limited;
  return (
    waiting.find((each) => !isOptional(each.checker) && isOpen(each)) ??
    waiting.find(({ checker, outcome }) => !isOptional(checker) || outcome.verdict === 'waits') ??
    waiting[0]
  );
}

/**
 * Whether a proposal may start although more urgent checkers wait. A leadership transfer may, because it changes no replica. A
 * drain may if the group can commit it. Other moves wait, because they could take the node that a repair needs.
 */
function mayPass(
  cluster: SchedulerView,
  group: ViewGroup,
  { kind, steps }: Proposal,
  waiting: readonly CheckResult[],
): boolean {
  if (steps.every((step) => step.kind === 'transferLeader')) return true;
  if (kind === 'drain') return whyUnchangeable(cluster, group) === '';
  return waiting.every(({ checker, outcome }) => isOptional(checker) && outcome.verdict === 'blocked');
}

const URGENCY: Partial<Record<OperatorKind, number>> = { admin: 3, repair: 2, drain: 1 };

/**
 * A repair or a drain supersedes a less urgent operator, and any operator that waits for a node that is not up or is faulty. If its
 * new voter restores the ack quorum, it also supersedes an operator that cannot finish without that quorum.
 */
function supersedes(
  cluster: SchedulerView,
  group: ViewGroup,
  proposal: Proposal,
  running: ViewOperator,
): boolean {
  const isStalled = ({ steps }: Pick<Proposal, 'steps'>): boolean =>
    targets(steps).some((node) => cluster.node(node)?.node.health !== 'up') ||
    whyNoVoter(cluster, newVoterOf(group, steps) ?? '') !== '';
  const lacksVoters = ({ steps }: Pick<Proposal, 'steps'>): boolean =>
    steps.some((step) => leavesTooFew(cluster, group, step));
  if ((URGENCY[proposal.kind] ?? 0) > (URGENCY[running.kind] ?? 0)) return true;
  if (isStalled(proposal)) return false;
  const restoresQuorum = newVoterOf(group, proposal.steps) !== undefined && !lacksVoters(proposal);
  return isStalled(running) || (lacksVoters(running) && restoresQuorum);
}

/**
 * Whether the step has yet to remove a voter or to raise the ack quorum, and the voters that would then work are no ack quorum. For
 * example, a corrupt replica of five with an ack quorum of 4 is to be rebuilt on its node, and another node dies first. The leader
 * refuses the removal, and only a move to a sixth node lets the group sell again.
 */
function leavesTooFew(cluster: SchedulerView, group: ViewGroup, step: OperatorStep): boolean {
  if (step.kind !== 'joint' && step.kind !== 'setAckQuorum') return false;
  const { add, remove } = step.kind === 'joint' ? step : { add: '', remove: '' };
  const voters = votersOf(group);
  const others = voters.filter(({ node }) => node !== remove);
  if (others.length === voters.length && (step.ackQuorum ?? 0) <= group.ackQuorum) return false;
  const added = Number(add !== '');
  // The ack quorum of group 0 is always a majority, so it changes with the voters.
  const majority = majorityOf(others.length + added);
  const needed = group.group === PLACEMENT_GROUP ? majority : (step.ackQuorum ?? group.ackQuorum);
  return others.filter((member) => acknowledges(cluster, member)).length + added < needed;
}

/** Returns the verdict of every checker, to explain a group to an administrator. */
export function allVerdicts(
  cluster: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): readonly CheckResult[] {
  return [
    { checker: 'joint', outcome: checkJoint(cluster, group) },
    ...CHECKERS.map(({ checker, check }) => ({
      checker,
      outcome: withinLimits(cluster, check(cluster, group, settings), settings),
    })),
  ];
}

function withinLimits(
  cluster: SchedulerView,
  outcome: PlacementVerdict,
  settings: PlacementSettings,
): PlacementVerdict {
  if (outcome.verdict !== 'wants') return outcome;
  const why = whyCannotStart(cluster, outcome.proposal, settings);
  if (why === '') return outcome;
  return (settings.maintenance.on ? waits : queued)(`${outcome.text}; ${why}`);
}
