/** `railkv backup`: copies the cluster's logs to a directory or to S3 every second, and restores the cluster to a point in time. */
import { type Command, Option } from 'commander';
import type { BackupValues } from '../../../ops/backup/continuous/settings.js';
import { type Cli, examples } from '../../cli.js';
import { clusterOptions, outputOption } from '../../options.js';
import { requestBase } from './base.js';
import { type ListValues, list, prune, type VerifyValues, verify } from './inspect.js';
import { type PointValues, restore } from './restore.js';
import { off, run } from './run.js';

const RUN_NOTES = `It reads the backup section of the cluster file (docs/backup.md), and runs until it is stopped. Run one for each cluster. It keeps no local state, so it can move to another machine.
From its first start on, railkv status reports the backup's lag. It prints "ready: ..." on standard error, and its log on standard output.`;
const RESTORE_NOTES = `It needs only the target and the key. The new cluster gets its own id. Going back in time discards all later sales and recalls no refund, so the command counts the later writes and asks first.
The disk needs space for two more copies of the data while the command runs.`;

/** Adds the options that find a backup without a running cluster. */
function targetOptions(command: Command, choosesCluster = true): Command {
  const options = [
    new Option('--config <file>', 'the cluster file (default: cluster.yaml here)'),
    new Option(
      '--target <place>',
      "a directory or s3://BUCKET/PREFIX, instead of the cluster file's backup section",
    ),
    new Option('--key-from <source>', 'the key file, or env:NAME'),
    new Option('--endpoint <url>', 'the URL of an S3-compatible server'),
    new Option('--region <region>', 'the region of the bucket'),
    new Option('--addressing <style>', 'whether the bucket is in the path or in the host name').choices([
      'path',
      'virtual',
    ]),
    new Option('--credentials-from <source>', 'a file with ACCESS_KEY_ID:SECRET_ACCESS_KEY, or env:NAME'),
  ];
  if (choosesCluster)
    options.push(new Option('--from <cluster>', "the cluster's id, if the target has several backups"));
  for (const option of options) command.addOption(option.helpGroup('The backup:'));
  return outputOption(command);
}

export function addBackup(parent: Command, cli: Cli): void {
  const backup = parent
    .command('backup')
    .description('Back up the cluster every second, and restore it to a point in time.');
  addRunning(backup, cli);
  const listing = backup
    .command('list')
    .description('Show the periods that can be restored.')
    .option(
      '--changes <duration>',
      'also list the imports, amendments, large deletions and erasures of this recent time, each with the point before it',
    );
  targetOptions(listing)
    .addHelpText('after', examples(['railkv backup list', 'railkv backup list --changes 2h']))
    .action((values: ListValues) => cli.run(listing, 'reads', (invocation) => list(invocation, values)));
  const restoring = backup
    .command('restore')
    .description(
      'Create the node directories of a new cluster from the newest point, or an earlier one. Starts no node.',
    )
    .addOption(
      new Option(
        '--to <time>',
        'the last exact point before a time with its UTC offset, such as 2026-12-01T08:00:30+08:00',
      ).conflicts('point'),
    )
    .option('--point <number>', 'a point from railkv backup list')
    .option(
      '--data <directory>',
      "where to create the nodes' directories (default: dataDirectory in the cluster file)",
    )
    .addOption(
      new Option(
        '--snapshot <folder>',
        'only write the point as a snapshot, for railkv deploy --restore',
      ).conflicts('data'),
    )
    .option('--skip-erasures', 'do not repeat the erasures that follow the point')
    .option('--yes', 'do not ask before discarding later writes');
  targetOptions(restoring)
    .addHelpText(
      'after',
      examples(
        [
          'railkv backup restore',
          'railkv backup restore --to 2026-12-01T08:00:30+08:00 --config new.yaml',
          'railkv backup restore --target s3://railway-backups/railkv --key-from backup.key --snapshot restored',
        ],
        RESTORE_NOTES,
      ),
    )
    .action((values: PointValues) =>
      cli.run(restoring, 'reads', (invocation) => restore(invocation, values)),
    );
  const verifying = backup
    .command('verify')
    .description('Decrypt every object of the backup, and report all that are missing or corrupt.')
    .option(
      '--drill',
      'also restore the newest point into a temporary folder (TMPDIR), audit it and delete it',
    );
  targetOptions(verifying)
    .addHelpText(
      'after',
      examples(
        ['railkv backup verify', 'railkv backup verify --drill'],
        'A drill starts no node and no service, so it cannot move money.',
      ),
    )
    .action((values: VerifyValues) =>
      cli.run(verifying, 'reads', (invocation) => verify(invocation, values)),
    );
  const pruning = backup
    .command('prune')
    .description('Delete the whole backup of a former cluster, to which no retention applies.')
    .argument('<cluster>', "the cluster's id, from railkv backup list")
    .option('--yes', 'do not ask');
  targetOptions(pruning, false)
    .addHelpText('after', examples(['railkv backup prune tickets-5f3a9c01']))
    .action((from: string, values: BackupValues) =>
      cli.run(pruning, 'reads', (invocation) => prune(invocation, from, values)),
    );
}

function addRunning(backup: Command, cli: Cli): void {
  const running = backup
    .command('run')
    .description('Copy the new log entries to the target every second, and a base once a day.');
  clusterOptions(running)
    .addHelpText(
      'after',
      examples(['railkv backup run', 'railkv backup run --config /etc/railkv/cluster.yaml'], RUN_NOTES),
    )
    .action((values: BackupValues) => cli.run(running, 'serves', (invocation) => run(invocation, values)));
  const saving = backup
    .command('base')
    .description('Make the running backup save a base now, and wait until it is complete.');
  clusterOptions(saving)
    .addHelpText(
      'after',
      examples(
        ['railkv backup base'],
        'Later points then need no earlier object. It also acknowledges the faults that railkv status reports as backup-damaged.',
      ),
    )
    .action(() => cli.run(saving, 'changes', requestBase));
  const stopping = backup
    .command('off')
    .description('Record that the cluster has no continuous backup, after its process was stopped.');
  clusterOptions(stopping)
    .addHelpText(
      'after',
      examples(
        ['railkv backup off'],
        'The nodes stop keeping their logs for it, and railkv status stops reporting it. No object is deleted.',
      ),
    )
    .action(() => cli.run(stopping, 'changes', off));
}
