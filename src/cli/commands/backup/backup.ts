/** `railkv backup`: copies the cluster's logs to a directory or to S3 every second, and restores the cluster to a point in time. */
import type { Command } from '@commander-js/extra-typings';
import { addExamples, type Cli } from '../../cli.js';
import { clusterOptions } from '../../options.js';
import { requestBase } from './base.js';
import { addList, addPrune, addVerify } from './inspect.js';
import { addRestore } from './restore.js';
import { off, run } from './run.js';

const RUN_NOTES = `It reads the backup section of the cluster file (docs/backup.md), and runs until it is stopped. Run one for each cluster. It keeps no local state, so it can move to another machine.
From its first start on, railkv status reports the backup's lag. It prints "ready: ..." on standard error, and its log on standard output.`;

export function addBackup(parent: Command, cli: Cli): void {
  const backup = parent
    .command('backup')
    .description('Back up the cluster every second, and restore it to a point in time.');
  addRunning(backup, cli);
  addList(backup, cli);
  addRestore(backup, cli);
  addVerify(backup, cli);
  addPrune(backup, cli);
}

function addRunning(backup: Command, cli: Cli): void {
  const running = backup
    .command('run')
    .description('Copy the new log entries to the target every second, and a base once a day.');
  addExamples(
    running,
    ['railkv backup run', 'railkv backup run --config /etc/railkv/cluster.yaml'],
    RUN_NOTES,
  );
  clusterOptions(running).action((values) =>
    cli.run(running, 'serves', (invocation) => run(invocation, values)),
  );
  const saving = backup
    .command('base')
    .description('Make the running backup save a base now, and wait until it is complete.');
  addExamples(
    saving,
    ['railkv backup base'],
    'Later points then need no earlier object. It also acknowledges the faults that railkv status reports as backup-damaged.',
  );
  clusterOptions(saving).action(() => cli.run(saving, 'changes', requestBase));
  const stopping = backup
    .command('off')
    .description('Record that the cluster has no continuous backup, after its process was stopped.');
  addExamples(
    stopping,
    ['railkv backup off'],
    'The nodes stop keeping their logs for it, and railkv status stops reporting it. No object is deleted.',
  );
  clusterOptions(stopping).action(() => cli.run(stopping, 'changes', off));
}
