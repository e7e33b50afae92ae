/** Describes operators (multi-step changes run by the placement driver, such as replica moves) and the checks that start them. */
import type { PlacementOperator } from '../../client/index.js';
import { describeStep, stepFromWire } from '../../proto/operator-steps.js';
import { OPERATOR_KINDS, OPERATOR_RESULTS } from '../../proto/placement-names.js';

export const kindOf = ({ kind }: PlacementOperator): string => OPERATOR_KINDS[kind ?? 0] ?? `kind ${kind}`;
export const resultOf = ({ result }: Pick<PlacementOperator, 'result'>): string =>
  OPERATOR_RESULTS[result ?? 0] ?? `result ${result}`;
/** Returns a result in the words of the text output. JSON keeps the name `replaced`. */
export const describeResult = (result: string): string => (result === 'replaced' ? 'superseded' : result);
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

/** The possible results of a placement check, indexed by their enum numbers in placement.proto. */
const VERDICTS = ['?', 'fine', 'wants', 'waits', 'blocked'] as const;
export type Verdict = (typeof VERDICTS)[number];
export const verdictOf = (wire: number | null | undefined): Verdict => VERDICTS[wire ?? 0] ?? '?';
