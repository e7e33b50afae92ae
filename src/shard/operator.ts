/**
 * The in-memory and wire forms of an operator. As in TiKV's Placement Driver (PD), an operator is not a person but a scheduled
 * task: either a change to one group that is carried out step by step, or the drain or decommission of a node.
 */

import { fail } from '../env/invariant.js';
import type { pb } from '../proto/index.js';
import { type OperatorStep, stepFromWire, stepToWire } from '../proto/operator-steps.js';
import {
  OPERATOR_KINDS,
  OPERATOR_RESULTS,
  type OperatorKind,
  type OperatorResult,
} from '../proto/placement-names.js';
import type { GroupId } from '../raft/ids.js';

export interface PlacedOperator {
  readonly id: number;
  /** The group to change. It is meaningful only if `node` is ''. */
  readonly group: GroupId;
  /** The node that is drained or decommissioned, or '' for an operator of a group. */
  readonly node: string;
  readonly kind: OperatorKind;
  readonly steps: readonly OperatorStep[];
  /** The index of the step in progress. It equals `steps.length` when all are done. */
  readonly step: number;
  /** A description of the current activity, for display. */
  readonly doing: string;
  /** The reason why the operator is stalled, or '' while it makes progress. */
  readonly waitsFor: string;
  readonly reason: string;
  /** The caller that requested the operator, or '' if the placement driver started it. */
  readonly caller: string;
  readonly startedMs: number;
  /** 0 if there is no deadline. */
  readonly deadlineMs: number;
  readonly stepSinceMs: number;
  readonly result: OperatorResult;
  readonly message: string;
  readonly endedMs: number;
  /** The operator's sequence number among finished operators (not a time), or 0 while it is running. */
  readonly endedAt: number;
  readonly confVersion: number;
  /** For an operator of a node, the number of leaders or replicas that had to be moved at the start. */
  readonly total: number;
}

/** A proposed operator, which has no id yet. */
export interface Plan {
  readonly group: GroupId;
  /** The group's confVersion on which the plan is based, or 0 to accept any. */
  readonly confVersion: number;
  readonly kind: OperatorKind;
  readonly steps: readonly OperatorStep[];
  readonly reason: string;
  readonly deadlineMs: number;
}

/** The minutes that each kind of step adds to an operator's deadline. They are stored, so a change needs a new PLACEMENT_FORMAT. */
const MINUTES: Readonly<Record<OperatorStep['kind'], number>> = {
  addLearner: 5,
  catchUp: 60,
  joint: 5,
  transferLeader: 2,
  remove: 5,
  split: 10,
  setAckQuorum: 5,
};

export const deadlineOf = (steps: readonly OperatorStep[], startedMs: number): number =>
  steps.reduce((sumMs, { kind }) => sumMs + MINUTES[kind] * 60_000, startedMs);

/** Returns the nodes that must respond for the steps to finish, because they get a replica, a vote or the leadership. */
export const targets = (steps: readonly OperatorStep[]): string[] =>
  steps.flatMap((step) => {
    if (step.kind === 'joint') return step.add === '' ? [] : [step.add];
    return step.kind === 'remove' ? [] : named(step);
  });

/** Returns the nodes on which the steps add a replica. */
export const arrivals = (steps: readonly OperatorStep[]): string[] =>
  steps.flatMap((step) => (step.kind === 'addLearner' ? [step.node] : []));

/** Returns the nodes from which the steps remove a replica. */
export const departures = (steps: readonly OperatorStep[]): string[] =>
  steps.flatMap((step) => {
    if (step.kind === 'remove') return [step.node];
    return step.kind === 'joint' && step.remove !== '' ? [step.remove] : [];
  });

/** Returns every node that the steps refer to. */
export const nodesOf = (steps: readonly OperatorStep[]): string[] => [...new Set(steps.flatMap(named))];

function named(step: OperatorStep): string[] {
  switch (step.kind) {
    case 'addLearner':
    case 'catchUp':
    case 'transferLeader':
    case 'remove':
      return [step.node];
    case 'joint':
      return [step.add, step.remove].filter((node) => node !== '');
    case 'split':
    case 'setAckQuorum':
      return [];
  }
}

export function planToWire(plan: Plan): pb.OperatorPlan {
  return { ...plan, kind: OPERATOR_KINDS.indexOf(plan.kind), steps: plan.steps.map(stepToWire) };
}

export function operatorToWire(operator: PlacedOperator): pb.Operator {
  const { id, node, kind, steps, result, ...rest } = operator;
  return {
    ...rest,
    operatorId: id,
    nodeId: node,
    kind: OPERATOR_KINDS.indexOf(kind),
    steps: steps.map(stepToWire),
    result: OPERATOR_RESULTS.indexOf(result),
  };
}

/**
 * Decodes an operator from its row.
 * @throws InvariantError if a newer version wrote a kind, result or step that this version does not know
 */
export function operatorFromWire(wire: pb.Operator): PlacedOperator {
  const kind = OPERATOR_KINDS[wire.kind];
  const result = OPERATOR_RESULTS[wire.result];
  if (kind === undefined || result === undefined)
    fail(`operator ${wire.operatorId} was written by a newer version`);
  const steps = wire.steps.map((step) => {
    const known = stepFromWire(step);
    if (known === undefined) fail(`operator ${wire.operatorId} has a step that only a newer version knows`);
    return known;
  });
  return {
    id: wire.operatorId,
    group: wire.group,
    node: wire.nodeId,
    kind,
    steps,
    step: wire.step,
    doing: wire.doing,
    waitsFor: wire.waitsFor,
    reason: wire.reason,
    caller: wire.caller,
    startedMs: wire.startedMs,
    deadlineMs: wire.deadlineMs,
    stepSinceMs: wire.stepSinceMs,
    result,
    message: wire.message,
    endedMs: wire.endedMs,
    endedAt: wire.endedAt,
    confVersion: wire.confVersion,
    total: wire.total,
  };
}
