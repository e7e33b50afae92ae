/**
 * `railkv recover plan`: asks every node for the state of its replicas, and writes a recovery plan to a file. It changes nothing in the
 * cluster.
 */

import { planOrFail, writePlan } from '../../../ops/recovery/plan-file.js';
import { isEmptyPlan } from '../../../ops/recovery/plan-types.js';
import type { Surveyed } from '../../../ops/recovery/survey.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { shellWord } from '../../../text/shell-word.js';
import type { Invocation, Result } from '../../invocation.js';
import { planJson, renderPlan } from './show-plan.js';
import { type ClusterValues, surveyCluster } from './survey-cluster.js';

export interface PlanValues extends ClusterValues {
  readonly lost?: string;
  readonly out?: string;
}

export const lostNodesOf = (text: string): string[] =>
  text
    .split(',')
    .map((node) => node.trim())
    .filter((node) => node !== '');

/**
 * Rejects a --lost node that the cluster does not know, because after a typo the intended node would not count as lost. The
 * offline `recover placement` cannot make this check, because it sees only the members of group 0.
 */
function refuseUnknown({ known }: Surveyed, lost: readonly string[]): void {
  const unknown = lost.filter((node) => !known.includes(node));
  if (unknown.length === 0 || known.length === 0) return;
  throw new CommandFailed(
    'PLAN_REFUSED',
    `unknown node ${unknown.join(', ')}: the responding nodes know ${known.join(', ')}`,
    {
      exitCode: EXIT.refused,
      next: 'use the node ids from that list; leave out a node that is not in it, because such a node holds no replicas',
    },
  );
}

const refusedWarning = (refused: readonly string[]): string =>
  `warning: this plan cannot use the directories of ${refused.join(', ')}, which were refused as old copies. If the responding nodes run on old images too, it understates the loss. To use all directories, run railkv recover directories instead: docs/operations.md#a-reverted-disk\n`;

export async function makePlan(invocation: Invocation, values: PlanValues): Promise<Result> {
  const survey = await surveyCluster(invocation, values);
  const lost = lostNodesOf(values.lost ?? '');
  refuseUnknown(survey, lost);
  if (survey.refused.length > 0) invocation.terminal.err(refusedWarning(survey.refused));
  const plan = planOrFail(survey, lost);
  const shown = renderPlan(plan, survey, invocation.colours);
  if (isEmptyPlan(plan))
    return { human: `${shown}nothing to recover\n`, json: { ...planJson(plan), file: null } };
  const file = values.out ?? `recovery-plan-${plan.recoveryEpoch}.json`;
  writePlan(file, plan, invocation.terminal.now());
  return {
    human: `${shown}written to ${file}; nothing was changed\n`,
    next: `read it, ${plan.lostNodes.length > 0 ? 'make sure that the lost nodes stay off, ' : ''}then: railkv recover apply ${shellWord(file)}`,
    json: { ...planJson(plan), file },
  };
}
