/** Runs `railkv backup run` beside a cluster of real nodes. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { mainOf, type NodeProcesses } from './node-processes.js';
import { ServerProcess } from './server-process.js';

export interface BackupProcess {
  readonly process: ServerProcess;
  /** Runs a `railkv backup` command with the backup's cluster file, and returns its output. */
  command(...args: string[]): Promise<string>;
}

/** Resolves once the first base is saved. @param section The `backup` section, without its key. */
export async function startBackup(
  nodes: NodeProcesses,
  section: { readonly to: string },
): Promise<BackupProcess> {
  const [config, log] = [join(nodes.options.directory, 'backup.yaml'), nodes.logPath('backup')];
  nodes.railkv('cert', 'backup');
  writeFileSync(
    config,
    `${readFileSync(nodes.configPath, 'utf8')}\nbackup: ${JSON.stringify({ ...section, keyFrom: 'keys/backup.key' })}\n`,
  );
  const argsOf = (args: string[]): string[] => [mainOf(), 'backup', ...args, '--config', config];
  const running = new ServerProcess('backup', argsOf(['run']), log, async () =>
    readFileSync(log, 'utf8').includes('base saved'),
  );
  running.start();
  await running.untilReady();
  return {
    process: running,
    command: async (...args) => (await promisify(execFile)(process.execPath, argsOf(args))).stdout,
  };
}
