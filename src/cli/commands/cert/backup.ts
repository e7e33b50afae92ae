/** `railkv cert backup`: creates the key that encrypts a continuous backup. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from '@commander-js/extra-typings';
import { newBackupKey, parseKeys } from '../../../ops/backup/continuous/encryption.js';
import { writeNewFiles } from '../../../ops/deploy/pki/secret-files.js';
import { readSecret } from '../../../ops/launch/secret-source.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { addExamples, type Cli } from '../../cli.js';
import { outputOption } from '../../options.js';

const NOTES = `Keep a copy of the file away from the cluster, because nothing can be restored without it.
After --rotate, restart railkv backup run. Delete the old key's line once backup.keep and two more days have passed.`;

export function addCertBackup(parent: Command, cli: Cli): void {
  const command = parent
    .command('backup')
    .description('Create the key that encrypts the continuous backup.')
    .option('--dir <directory>', 'directory for backup.key', 'keys')
    .option('--rotate', 'add a new key to the file, and keep the old ones for reading');
  addExamples(command, ['railkv cert backup', 'railkv cert backup --rotate'], NOTES);
  outputOption(command).action(({ dir, rotate }) =>
    cli.run(command, 'reads', async () => {
      const key = join(dir, 'backup.key');
      if (!rotate && existsSync(key))
        throw new CommandFailed('ALREADY_EXISTS', `${key} already exists, and a backup may need it`, {
          next: 'keep it, or add a new key with --rotate',
        });
      const added = newBackupKey();
      const id = parseKeys(added)[0].id.toString('hex');
      const earlier = rotate ? `${readSecret(key, key, { env: {} })}\n` : '';
      const text = `${added.trim()} # key ${id}\n${earlier}`;
      parseKeys(text); // Throws if the file holds another kind of secret, which the new line would corrupt.
      writeNewFiles([{ path: key, text, secret: true }], true);
      return {
        human: `  ${key}  encrypts the backup with the key ${id}; secret, 0600\n`,
        next: `copy it to a safe place away from the cluster, and ${rotate ? 'restart railkv backup run' : 'name it in backup.keyFrom of the cluster file'}`,
        json: { key, id },
      };
    }),
  );
}
