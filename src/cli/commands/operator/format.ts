/** Formats the kind, progress and result of operators (multi-step changes run by the placement driver) as text and JSON. */
import type { PlacementOperator } from '../../../client/index.js';
import { describeResult, isOfNode, kindOf, resultOf, stepsOf } from '../../../health/groups/operators.js';
import { plural } from '../../../text/format.js';
import type { Colours } from '../../output/colour.js';
import type { Json } from '../../output/json.js';

export function paintResult(result: string, colours: Colours): string {
  if (result === 'done') return colours.green(result);
  return result === 'failed' || result === 'timed-out' ? colours.red(result) : describeResult(result);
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
