/**
 * `railkv recover`: disaster recovery for groups that have permanently lost their quorum. Each such group continues from one
 * surviving replica. The administrator makes a plan, reviews it, applies it and verifies it.
 */
import type { Command } from 'commander';
import { type Cli, examples } from '../../cli.js';
import { clusterOptions, outputOption } from '../../options.js';
import { type ApplyValues, applyPlan } from './apply-command.js';
import { type DirectoriesValues, recoverDirectories } from './directories-command.js';
import { type PlacementValues, recoverPlacement } from './placement-command.js';
import { makePlan, type PlanValues } from './plan-command.js';
import type { ClusterValues } from './survey-cluster.js';
import { verifyPlan } from './verify-command.js';

const WHEN = `Use this only when disks are permanently lost. If a node can be restarted, restart it instead: that loses nothing.
Start every surviving node first. Each group that cannot elect a leader without the lost nodes continues from the surviving
replica with the most advanced log, and keeps that whole log. Its other replicas and the lost nodes are rejected from then on.
Without --lost, the plan only repairs what an earlier recovery has left, as railkv status reports it.`;

export function addRecover(parent: Command, cli: Cli): void {
  const recover = parent
    .command('recover')
    .description('Recover groups that have permanently lost their quorum: plan, apply, verify.');
  const plan = recover
    .command('plan')
    .description('Show which replica each group would continue from, and what may be lost. Changes nothing.')
    .option('--lost <node,...>', 'nodes whose disks are permanently lost')
    .option('--out <file>', 'file to write the plan to (default: ./recovery-plan-EPOCH.json)');
  clusterOptions(plan)
    .addHelpText('after', examples(['railkv recover plan --lost n2,n3'], WHEN))
    .action((values: PlanValues) => cli.run(plan, 'reads', (invocation) => makePlan(invocation, values)));
  const apply = recover
    .command('apply')
    .description(
      'Execute a plan after confirmation. Fails if the cluster no longer matches it. Safe to repeat.',
    )
    .argument('<plan>', 'the file that recover plan wrote')
    .option('-y, --yes', 'do not ask for confirmation');
  clusterOptions(apply)
    .addHelpText(
      'after',
      examples(['railkv recover apply recovery-plan-1.json'], 'If the command is interrupted, run it again.'),
    )
    .action((path: string, values: ApplyValues) =>
      cli.run(apply, 'changes', (invocation) => applyPlan(invocation, path, values)),
    );
  const verify = recover
    .command('verify')
    .description('Check that a plan has taken full effect. Exit code 5 if it is only partly applied.')
    .argument('<plan>', 'the file that recover plan wrote');
  clusterOptions(verify)
    .addHelpText('after', examples(['railkv recover verify recovery-plan-1.json']))
    .action((path: string, values: ClusterValues) =>
      cli.run(verify, 'reads', (invocation) => verifyPlan(invocation, path, values)),
    );
  const directories = recover
    .command('directories')
    .description(
      'Make a snapshot from the directories of stopped nodes, such as restored images of their disks.',
    )
    .requiredOption('--data <directory...>', 'the directory of each node, including those that were refused')
    .requiredOption(
      '--taken <time>',
      'when the oldest image was taken, or earlier: 2026-12-01T02:00:00+08:00',
    )
    .requiredOption('--out <folder>', 'a new or empty folder for the snapshot')
    .option('--lost <node,...>', 'nodes whose disks are permanently lost')
    .option('--allow-gone', 'replace a group that no directory has with an empty one');
  outputOption(directories)
    .addHelpText(
      'after',
      examples(
        ['railkv recover directories --data images/n* --taken 2026-12-01T02:00:00+08:00 --out recovered'],
        `Use this if nodes are refused as old copies and the others cannot continue without them. Each group continues from its newest
log. Restore the snapshot as a new cluster with railkv snapshot restore. Sales after --taken may be lost.`,
      ),
    )
    .action((values: DirectoriesValues) =>
      cli.run(directories, 'changes', (invocation) => recoverDirectories(invocation, values)),
    );
  const placement = recover
    .command('placement')
    .description(
      'Recover only the placement driver, from the directories of stopped nodes, after confirmation.',
    )
    .requiredOption('--data <directory...>', 'the directory of each surviving node')
    .requiredOption('--lost <node,...>', 'nodes whose disks are permanently lost')
    .option('-y, --yes', 'do not ask for confirmation');
  outputOption(placement)
    .addHelpText(
      'after',
      examples(
        ['railkv recover placement --lost n2,n3 --data .railkv/data/n1'],
        'If the nodes are running, use recover plan and recover apply, which recover the placement driver and all other groups together.',
      ),
    )
    .action((values: PlacementValues) =>
      cli.run(placement, 'changes', (invocation) => recoverPlacement(invocation, values)),
    );
}
