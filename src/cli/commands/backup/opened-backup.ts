/** Opens the backup that a command names, and presents its points. */
import { resolve } from 'node:path';
import { type Contents, readContents } from '../../../ops/backup/continuous/backup-contents.js';
import { BackupStore, clustersAt } from '../../../ops/backup/continuous/backup-store.js';
import type { Point } from '../../../ops/backup/continuous/segments.js';
import { type BackupValues, type OpenBackup, openBackup } from '../../../ops/backup/continuous/settings.js';
import { readSecret } from '../../../ops/launch/secret-source.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { UsageError } from '../../../text/usage-error.js';
import type { Invocation, Result } from '../../invocation.js';

export interface ClusterValues extends BackupValues {
  readonly from?: string;
}

export async function withBackup(
  { terminal: { env } }: Invocation,
  values: BackupValues,
  use: (backup: OpenBackup) => Promise<Result>,
): Promise<Result> {
  const backup = await openBackup(values, (source, setting, folder) =>
    readSecret(source, setting, { env, place: (path) => resolve(folder, path) }),
  );
  return await use(backup).finally(() => backup.target.close());
}

/** Returns the store of the named cluster, or those of all clusters. @throws CommandFailed NO_RESTORE_POINT if there is none */
export async function storesOf(
  { target, keys }: OpenBackup,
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
  values: ClusterValues,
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
