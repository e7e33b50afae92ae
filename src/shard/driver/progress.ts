/**
 * Computes the progress of a group's operator, which is a scheduled change in several steps (see ../operator.ts). A step counts
 * as done when the group's state shows its effect. The report of the group's leader mainly adds a description or a refusal.
 * Because progress is derived from the group's state, a new leader of group 0 can continue from the same step.
 */

import type { pb } from '../../proto/index.js';
import { compareKeys } from '../../proto/keys.js';
import { describeStep, type OperatorStep } from '../../proto/operator-steps.js';
import type { OperatorResult } from '../../proto/placement-names.js';
import type { PlacedGroup } from '../descriptor.js';
import { type PlacedOperator, targets } from '../operator.js';
import { whyLost } from './check-repair.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';
import { newVoterOf, whyNoVoter } from './target.js';

export type Progress =
  | { readonly kind: 'on'; readonly step: number; readonly doing: string; readonly waitsFor: string }
  | {
      readonly kind: 'ended';
      readonly result: Exclude<OperatorResult, 'running'>;
      readonly message: string;
    };

export interface ProgressParts {
  readonly cluster: SchedulerView;
  readonly group: ViewGroup | undefined;
  /** Returns the group that currently covers the key. */
  readonly groupForKey: (key: Uint8Array) => PlacedGroup | undefined;
  readonly report: pb.StepReport | null | undefined;
  readonly wallMs: number;
}

export function progressOf(operator: PlacedOperator, parts: ProgressParts): Progress {
  const { group, report, wallMs } = parts;
  if (group === undefined) return ended('obsolete', 'the group no longer exists');
  let at = operator.step;
  // A request may be planned on a configuration that the group has not reported yet, and the older one proves nothing.
  while (group.confVersion >= operator.confVersion) {
    const step = operator.steps[at];
    if (step === undefined) return ended('done', '');
    if (!isDone(step, group, parts, reportFor(operator, at, report)?.done === true)) break;
    at += 1;
  }
  const step = operator.steps[at];
  if (step === undefined) return ended('done', '');
  // Let the group leave a joint configuration first, even if the operator is obsolete or overdue.
  if (!group.joint) {
    const obsolete = whyObsolete(operator, at, parts);
    if (obsolete !== '') return ended('obsolete', obsolete);
    if (operator.deadlineMs !== 0 && wallMs >= operator.deadlineMs)
      return ended('timed-out', `last state: ${operator.waitsFor || operator.doing}`);
  }
  const stepReport = reportFor(operator, at, report);
  if (stepReport !== undefined && stepReport.refused !== '')
    return ended('failed', `${stepReport.refusedReason}: ${stepReport.refused}`);
  const doing = stepReport?.doing || describeStep(step);
  const waitsFor = group.leader === '' ? 'the group has no reachable leader' : whyOversized(operator, parts);
  return { kind: 'on', step: at, doing, waitsFor };
}

const ended = (result: Exclude<OperatorResult, 'running'>, message: string): Progress => ({
  kind: 'ended',
  result,
  message,
});

/** Returns the leader's report if it is about this operator and this step. */
function reportFor(
  operator: PlacedOperator,
  step: number,
  report: pb.StepReport | null | undefined,
): pb.StepReport | undefined {
  return report != null && report.operatorId === operator.id && report.step === step ? report : undefined;
}

function isDone(step: OperatorStep, group: ViewGroup, parts: ProgressParts, saysDone: boolean): boolean {
  const member = (node: string) => group.members.find((each) => each.node === node);
  switch (step.kind) {
    case 'addLearner':
      return member(step.node) !== undefined;
    case 'catchUp': {
      const held = member(step.node);
      return held !== undefined && (!held.learner || held.caughtUp || saysDone);
    }
    case 'joint': {
      const added = step.add === '' || member(step.add)?.learner === false;
      const removed = step.remove === '' || step.remove === step.add || member(step.remove) === undefined;
      return added && removed && (step.ackQuorum ?? group.ackQuorum) === group.ackQuorum && !group.joint;
    }
    case 'transferLeader':
      return group.leader === step.node;
    case 'remove':
      return member(step.node) === undefined;
    case 'split': {
      const holder = parts.groupForKey(step.key);
      return holder !== undefined && compareKeys(holder.range.start, step.key) === 0;
    }
    case 'setAckQuorum':
      return group.ackQuorum === step.ackQuorum && !group.joint;
  }
}

/** Returns '' unless the new voter's node has refused the group's snapshot for lack of space. */
function whyOversized({ steps }: PlacedOperator, { cluster, group }: ProgressParts): string {
  const node = (group && newVoterOf(group, steps)) ?? '';
  const isOversized = group !== undefined && cluster.node(node)?.node.oversized?.includes(group.group);
  return isOversized ? `the replica does not fit on the disk of ${node}` : '';
}

/** Returns the reason why the operator has become obsolete, or '' if it has not. */
function whyObsolete(operator: PlacedOperator, at: number, parts: ProgressParts): string {
  const { cluster, group } = parts;
  const isRebalancing = !['admin', 'repair', 'drain'].includes(operator.kind);
  for (const step of operator.steps.slice(at)) {
    for (const target of targets([step])) {
      const node = cluster.node(target)?.node;
      if (node === undefined || node.state === 'removed') return `${target} was removed`;
      if (node.state === 'decommissioning') return `${target} is being decommissioned`;
      if (node.health === 'down') return `${target} is down`;
      if (node.health === 'disconnected' && isRebalancing) return `${target} does not respond`;
      if (step.kind === 'transferLeader' && node.state !== 'active')
        return `${target} should not lead any more`;
    }
    if (
      operator.kind === 'repair' &&
      step.kind === 'setAckQuorum' &&
      step.ackQuorum !== group?.wantedAckQuorum
    )
      return `an ack quorum of ${step.ackQuorum} is no longer wanted`;
    if (operator.kind !== 'repair' || step.kind !== 'joint' || step.add === '' || step.remove === '')
      continue;
    const replaced = group?.members.find(({ node }) => node === step.remove);
    const wanted = group !== undefined && voterCount(group) <= group.wanted;
    if (replaced !== undefined && wanted && whyLost(cluster, replaced) === '')
      return `${step.remove} is back`;
  }
  if (operator.kind === 'admin' || group === undefined) return '';
  // A repair or a drain keeps its faulty learner, because the fault may pass. It is superseded if another node can take the replica.
  const fault = isRebalancing ? whyNoVoter(cluster, newVoterOf(group, operator.steps) ?? '') : '';
  return fault || whyOversized(operator, parts);
}

const voterCount = (group: ViewGroup): number => group.members.filter(({ learner }) => !learner).length;
