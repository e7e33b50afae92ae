/** An operator: a change of one group that placement has decided on, step by step, or the emptying of a node. Its form in
 *  memory and on the wire; nothing here decides anything. */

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
  /** When `node` is ''. */
  readonly group: GroupId;
  /** Of a drain or decommission. */
  readonly node: string;
  readonly kind: OperatorKind;
  readonly steps: readonly OperatorStep[];
  /** Under way, counted from 0; as many as steps when all are done. */
  readonly step: number;
  readonly doing: string;
  /** '' while it goes on. */
  readonly waitsFor: string;
  readonly reason: string;
  /** '': placement itself. */
  readonly caller: string;
  readonly startedMs: number;
  /** 0: none. */
  readonly deadlineMs: number;
  readonly stepSinceMs: number;
  readonly result: OperatorResult;
  readonly message: string;
  readonly endedMs: number;
  /** Its place among those that ended; 0 while it runs. */
  readonly endedAt: number;
  readonly confVersion: number;
  /** Of a node's: how much there was to move at first. */
  readonly total: number;
}

/** What placement wants done, before it has an id. */
export interface Plan {
  readonly group: GroupId;
  /** Of the picture it was made from; 0: any. */
  readonly confVersion: number;
  readonly kind: OperatorKind;
  readonly steps: readonly OperatorStep[];
  readonly reason: string;
  readonly deadlineMs: number;
}

/** Nodes that get a copy of the group by this. */
export const arrivals = (steps: readonly OperatorStep[]): string[] =>
  steps.flatMap((step) => (step.kind === 'addLearner' ? [step.node] : []));

/** Nodes that lose theirs. */
export const departures = (steps: readonly OperatorStep[]): string[] =>
  steps.flatMap((step) => {
    if (step.kind === 'remove') return [step.node];
    return step.kind === 'joint' && step.remove !== '' ? [step.remove] : [];
  });

/** Every node that a step names. */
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

export function planToWire(plan: Plan): pb.OperatorPlan.$Properties {
  return { ...plan, kind: OPERATOR_KINDS.indexOf(plan.kind), steps: plan.steps.map(stepToWire) };
}

export function operatorToWire(operator: PlacedOperator): pb.Operator.$Properties {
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

/** Of a row that this program wrote. @throws InvariantError for one of a later version */
export function operatorFromWire(wire: pb.Operator): PlacedOperator {
  const kind = OPERATOR_KINDS[wire.kind];
  const result = OPERATOR_RESULTS[wire.result];
  if (kind === undefined || result === undefined) fail(`operator ${wire.operatorId} is of a later version`);
  const steps = wire.steps.map((step) => {
    const known = stepFromWire(step);
    if (known === undefined) fail(`operator ${wire.operatorId} has a step of a later version`);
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
