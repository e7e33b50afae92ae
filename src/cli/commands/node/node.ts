/** `railkv node ...`: declares the commands that inspect, label, drain and remove nodes. */
import type { Command } from 'commander';
import { type Cli, examples } from '../../cli.js';
import { clusterOptions } from '../../options.js';
import { type ChangeValues, changeNode, type Verb } from './change.js';
import { labelNode } from './label.js';
import { type ListValues, listNodes, showNode } from './show.js';

const NODE = ['<node>', 'node id (see railkv node list)'] as const;
const SAFE =
  'Safe to repeat: if the change is already in progress, the command resumes showing its progress.\nA new node joins with: railkv serve --join HOST:PORT --data DIR --peer HOST:PORT --client HOST:PORT';

export function addNode(parent: Command, cli: Cli): void {
  const node = parent
    .command('node')
    .description('Inspect, label, drain and remove the nodes of the cluster.');
  const list = node
    .command('list')
    .description('List every node with its health, replicas, moves in progress and labels.')
    .option('--removed', 'include removed nodes')
    .option('--label <key=value>', 'only nodes with this label');
  clusterOptions(list)
    .addHelpText('after', examples(['railkv node list', 'railkv node list --label zone=b']))
    .action((values: ListValues) => cli.run(list, 'reads', (invocation) => listNodes(invocation, values)));
  const show = node
    .command('show')
    .description(
      'Show one node: its replicas, the moves in progress, and the effect of losing it on its groups.',
    )
    .argument(...NODE);
  clusterOptions(show)
    .addHelpText('after', examples(['railkv node show n2']))
    .action((id: string) => cli.run(show, 'reads', (invocation) => showNode(invocation, id)));
  const label = node
    .command('label')
    .description("Set a node's labels. The replicas of a group are spread across zones, then across hosts.")
    .argument(...NODE)
    .argument('<label...>', 'KEY=VALUE sets a label, and KEY- removes it')
    .option('--dry-run', 'show the change without making it');
  clusterOptions(label)
    .addHelpText(
      'after',
      examples(['railkv node label n4 zone=b host=rack7', 'railkv node label n4 host-'], 'Safe to repeat.'),
    )
    .action((id: string, labels: readonly string[], values: { readonly dryRun?: true }) =>
      cli.run(label, 'changes', (invocation) => labelNode(invocation, id, labels, values.dryRun === true)),
    );
  addChange(
    node,
    cli,
    'drain',
    'Prepare a node for a restart: move its leaders to other nodes and give it no new replicas.',
  );
  addChange(node, cli, 'undrain', 'End a drain, so that the node gets leaders and replicas again.');
  addChange(
    node,
    cli,
    'decommission',
    "Move all of a node's replicas elsewhere, then remove it permanently.",
  );
  addChange(node, cli, 'recommission', 'Cancel a decommission, if the node has not been removed yet.');
}

function addChange(parent: Command, cli: Cli, verb: Verb, description: string): void {
  const command = parent
    .command(verb)
    .description(description)
    .argument(...NODE)
    .option('--dry-run', 'show the effect, or why it would be refused, without changing anything');
  if (verb === 'drain' || verb === 'decommission')
    command
      .option(
        '--no-wait',
        'print the operator id and return immediately; the placement driver continues in the background',
      )
      .option('--reason <text>', 'a note that is stored with the operator');
  if (verb === 'drain')
    command.option(
      '--allow-outage',
      'drain the node even if stopping it would stop the sales of some groups',
    );
  if (verb === 'decommission')
    command
      .option(
        '--lost',
        'the disk is permanently lost: replace its replicas without waiting for downAfter; refused while the node is reachable',
      )
      .option('-y, --yes', 'do not ask for confirmation');
  clusterOptions(command)
    .addHelpText('after', examples([`railkv node ${verb} n2`, `railkv node ${verb} n2 --dry-run`], SAFE))
    .action((id: string, values: Partial<ChangeValues>) =>
      cli.run(command, 'changes', (invocation) =>
        changeNode(invocation, verb, id, { wait: true, ...values }),
      ),
    );
}
