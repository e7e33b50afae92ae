/**
 * `railkv recover placement`: recovers the placement driver (group 0) offline, from the directories of stopped nodes. It plans
 * and applies in one step, because no node is running that could invalidate the plan in between.
 */

import type { Command } from '@commander-js/extra-typings';
import { applyToStores, surveyStores } from '../../../ops/recovery/offline.js';
import { planOrFail } from '../../../ops/recovery/plan-file.js';
import { withStores } from '../../../ops/recovery/stopped-node.js';
import { storeDirectories } from '../../../ops/recovery/store-directories.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import { addExamples, type Cli } from '../../cli.js';
import { confirm } from '../../confirm.js';
import type { Invocation, Result } from '../../invocation.js';
import { commaList, type OptionsOf, outputOption } from '../../options.js';
import { lostNodesOf } from './plan-command.js';
import { lossWarning, planCommand, planJson, renderPlan } from './show-plan.js';

export function addPlacement(recover: Command, cli: Cli) {
  const own = recover
    .command('placement')
    .description(
      'Recover only the placement driver, from the directories of stopped nodes, after confirmation.',
    )
    .requiredOption('--data <directory...>', 'the directory of each surviving node')
    .requiredOption('--lost <node,...>', 'nodes whose disks are permanently lost', commaList)
    .option('-y, --yes', 'do not ask for confirmation');
  const command = outputOption(own);
  addExamples(
    command,
    ['railkv recover placement --lost n2,n3 --data .railkv/data/n1'],
    'If the nodes are running, use recover plan and recover apply, which recover the placement driver and all other groups together.',
  );
  command.action((values) =>
    cli.run(command, 'changes', (invocation) => recoverPlacement(invocation, values)),
  );
  return command;
}

async function recoverPlacement(
  invocation: Invocation,
  values: OptionsOf<typeof addPlacement>,
): Promise<Result> {
  return await withStores(storeDirectories(values.data), async (stores) => {
    const survey = surveyStores(stores, [PLACEMENT_GROUP]);
    const plan = planOrFail(survey, lostNodesOf(values.lost));
    const shown = renderPlan(plan, survey, invocation.colours);
    if (plan.groups.length === 0)
      return { human: `${shown}nothing to recover: start the nodes\n`, json: planJson(plan) };
    invocation.note(shown);
    if (values.yes !== true) await confirm(invocation, lossWarning(plan));
    await applyToStores(stores, plan);
    return {
      human: `${invocation.colours.green('done')} the placement driver was recovered from ${plan.groups[0]?.survivor.node ?? ''}\n`,
      next: `start these nodes, then: ${planCommand(plan)}`,
      json: planJson(plan),
    };
  });
}
