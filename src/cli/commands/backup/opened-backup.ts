/** Opens the backup that a command names, and presents its points. */
import { resolve } from 'node:path';
import { type Command, Option } from '@commander-js/extra-typings';
import { describe } from '../../../env/describe.js';
import { type Contents, readContents } from '../../../ops/backup/continuous/backup-contents.js';
import { BackupStore, clustersAt } from '../../../ops/backup/continuous/backup-store.js';
import type { Point } from '../../../ops/backup/continuous/segments.js';
import {
  type BackupValues,
  backupSettings,
  type OpenBackup,
  openBackup,
} from '../../../ops/backup/continuous/settings.js';
import { readSecret } from '../../../ops/launch/secret-source.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { escapeControls } from '../../../text/escape.js';
import { UsageError } from '../../../text/usage-error.js';
import type { Invocation, Result } from '../../invocation.js';
import { type OptionsOf, optionGroup } from '../../options.js';

const WAITING_EVERY_MS = 10_000;

const GROUP = 'The backup:';

/** Adds the options that find a backup without a running cluster. */
export const targetOptions = optionGroup((command: Command) =>
  command
    .optionsGroup(GROUP)
    .option('--config <file>', 'the cluster file (default: cluster.yaml here)')
    .option(
      '--target <place>',
      "a directory or s3://BUCKET/PREFIX, instead of the cluster file's backup section",
    )
    .option('--key-from <source>', 'the key file, or env:NAME')
    .option('--endpoint <url>', 'the URL of an S3-compatible server')
    .option('--region <region>', 'the region of the bucket')
    .addOption(
      new Option('--addressing <style>', 'whether the bucket is in the path or in the host name').choices([
        'path',
        'virtual',
      ]),
    )
    .option('--credentials-from <source>', 'a file with ACCESS_KEY_ID:SECRET_ACCESS_KEY, or env:NAME')
    .optionsGroup(''),
);

/** Adds `--from` too, which chooses one of the clusters that a target holds. */
export const backupOptions = optionGroup((command: Command) =>
  targetOptions(command).addOption(
    new Option('--from <cluster>', "the cluster's id, if the target has several backups").helpGroup(GROUP),
  ),
);

export async function withBackup(
  { terminal }: Invocation,
  values: BackupValues,
  use: (backup: OpenBackup) => Promise<Result>,
): Promise<Result> {
  const { env } = terminal;
  const settings = backupSettings(values, {
    env,
    readSecret: (source, setting, folder) =>
      readSecret(source, setting, { env, place: (path) => resolve(folder, path) }),
  });
  let shownMs = -Infinity;
  const backup = await openBackup(settings, (error, leftMs) => {
    if (terminal.now() - shownMs < WAITING_EVERY_MS) return;
    shownMs = terminal.now();
    // On a terminal, the line replaces a progress bar, which is drawn again below it.
    if (terminal.errIsTty) terminal.err(Buffer.from('\r\x1b[K'));
    terminal.err(
      `waiting: ${escapeControls(describe(error))}; retrying for up to ${Math.ceil(leftMs / 1_000)} s\n`,
    );
  });
  return await use(backup).finally(() => backup.patient.close());
}

/** Returns the store of the named cluster, or those of all clusters. @throws CommandFailed NO_RESTORE_POINT if there is none */
export async function storesOf(
  { patient: target, keys }: OpenBackup,
  from: string | undefined,
): Promise<BackupStore[]> {
  const all = await clustersAt(target);
  const ids = all.filter((id) => id === (from ?? id));
  if (ids.length > 0) return ids.map((id) => new BackupStore(target, keys, id));
  throw new CommandFailed('NO_RESTORE_POINT', `${target.name} has no backup${from ? ` of ${from}` : ''}`, {
    next: all.length > 0 ? `name one of ${all.join(', ')}` : 'check the target, or start railkv backup run',
  });
}

/** Reads the contents of exactly one cluster's backup. */
export const withContents = (
  invocation: Invocation,
  values: OptionsOf<typeof backupOptions>,
  use: (contents: Contents) => Promise<Result>,
): Promise<Result> =>
  withBackup(invocation, values, async (backup) => {
    const stores = await storesOf(backup, values.from);
    if (stores.length > 1)
      throw new UsageError(
        `${backup.target.name} has the backups of ${stores.map(({ clusterId }) => clusterId).join(', ')}`,
        'choose one with --from; railkv backup list shows their periods',
      );
    return await use(await readContents(stores[0]!));
  });

export const timeOf = (ms: number): string => new Date(ms).toISOString();

export const pointJson = ({
  number,
  exact,
  endedMs,
}: Point): { number: number; exact: boolean; at: string } => ({ number, exact, at: timeOf(endedMs) });
