/** Formats the kind, progress and result of operators (multi-step changes run by the placement driver) as text and JSON. */
import type { PlacementOperator } from '../../../client/index.js';
import { describeStep, stepFromWire } from '../../../proto/operator-steps.js';
import { OPERATOR_KINDS, OPERATOR_RESULTS } from '../../../proto/placement-names.js';
import { plural } from '../../../text/format.js';
import type { Colours } from '../../output/colour.js';
import type { Json } from '../../output/json.js';

export const kindOf = ({ kind }: PlacementOperator): string => OPERATOR_KINDS[kind ?? 0] ?? `kind ${kind}`;
export const resultOf = ({ result }: PlacementOperator): string =>
  OPERATOR_RESULTS[result ?? 0] ?? `result ${result}`;
export const isRunning = (operator: PlacementOperator): boolean => resultOf(operator) === 'running';
export const isOfNode = (operator: PlacementOperator): boolean => (operator.nodeId ?? '') !== '';

export const subjectOf = (operator: PlacementOperator): string =>
  isOfNode(operator) ? `node ${operator.nodeId}` : `group ${operator.group ?? 0}`;

/** Describes each step of the operator. */
export const stepsOf = ({ steps }: PlacementOperator): string[] =>
  (steps ?? []).map((wire) => {
    const step = stepFromWire(wire);
    return step === undefined ? 'a step of a later version' : describeStep(step);
  });

/** Describes the current step, such as `step 2 of 3: the replica on n4 is catching up`. */
export function describeProgress(operator: PlacementOperator): string {
  const steps = stepsOf(operator);
  const at = operator.step ?? 0;
  const doing = operator.doing || steps[at];
  const place = steps.length > 1 && at < steps.length ? `step ${at + 1} of ${steps.length}` : '';
  return [place, doing].filter(Boolean).join(': ') || 'starting';
}

export function paintResult(result: string, colours: Colours): string {
  if (result === 'done') return colours.green(result);
  return result === 'failed' || result === 'timed-out' ? colours.red(result) : result;
}

export function operatorJson(operator: PlacementOperator): { readonly [name: string]: Json } {
  return {
    id: operator.operatorId ?? 0,
    kind: kindOf(operator),
    group: isOfNode(operator) ? null : (operator.group ?? 0),
    node: operator.nodeId || null,
    result: resultOf(operator),
    step: operator.step ?? 0,
    steps: stepsOf(operator),
    doing: operator.doing ?? '',
    waitsFor: operator.waitsFor ?? '',
    reason: operator.reason ?? '',
    caller: operator.caller || null,
    startedMs: operator.startedMs ?? 0,
    endedMs: operator.endedMs ?? 0,
    message: operator.message ?? '',
  };
}

/**
 * @param more Whether there are more operators than were counted.
 * @returns One line, or an empty string if no operator is in progress.
 */
export function describeRunningOperators(operators: number, more: boolean): string {
  if (operators === 0) return '';
  const count = more ? `over ${operators} operators` : plural(operators, 'operator');
  return `${count} in progress: railkv operator list\n`;
}
