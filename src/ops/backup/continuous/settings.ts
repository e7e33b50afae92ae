/** Opens the target and reads the keys that the cluster file or the command line names. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { describe } from '../../../env/describe.js';
import { realClock } from '../../../server/main/real-env.js';
import { UsageError } from '../../../text/usage-error.js';
import { readYamlFile } from '../../../text/yaml-source.js';
import { DEFAULT_KEEP_MS, misreadSetting, s3PlaceOf } from '../../config/backup-section.js';
import { readClusterFile } from '../../local-cluster/cluster-file.js';
import { DEFAULT_CONFIG } from '../../local-cluster/data-directory.js';
import { DirectoryTarget } from './directory-target.js';
import { type BackupKeys, parseKeys } from './encryption.js';
import { READ_RETRY_MS, type RetryOptions, retryingTarget } from './retrying-target.js';
import { renewedCredentials } from './s3-credentials.js';
import { type S3Settings, S3Target } from './s3-target.js';
import type { Target } from './target.js';

/** The options of a command. With `target`, the cluster file's section is not used. */
export interface BackupValues {
  readonly config?: string;
  readonly target?: string;
  readonly keyFrom?: string;
  readonly endpoint?: string;
  readonly region?: string;
  readonly addressing?: S3Settings['addressing'];
  readonly credentialsFrom?: string;
}

export interface OpenBackup {
  readonly target: Target;
  /** The same target with retries, for the commands that read the backup. Closing it closes both. */
  readonly patient: Target;
  readonly keys: BackupKeys;
  readonly keepMs: number;
}

export interface SettingSources {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Reads a file or `env:NAME`. A relative path is relative to `folder`. */
  readonly readSecret: (source: string, setting: string, folder: string) => string;
}

interface BackupSettings extends Pick<OpenBackup, 'keys' | 'keepMs'> {
  /** A directory's absolute path, or a bucket. */
  readonly place: string | S3Settings;
}

/** @throws UsageError */
export async function openBackup(
  { place, ...rest }: BackupSettings,
  onWait: NonNullable<RetryOptions['onWait']>,
): Promise<OpenBackup> {
  const target = typeof place === 'string' ? new DirectoryTarget(place) : await S3Target.open(place);
  return {
    ...rest,
    target,
    patient: retryingTarget(target, { clock: realClock, forMs: READ_RETRY_MS, onWait }),
  };
}

/** Reads only local files, and sends no request. @throws UsageError */
export function backupSettings(values: BackupValues, { env, readSecret }: SettingSources): BackupSettings {
  const file = values.target === undefined ? readClusterFile(values.config) : undefined;
  const [section, folder] = [file?.config.backup, dirname(file?.path ?? '.')];
  const reader = (key: 'keyFrom' | 'credentialsFrom', flag: string): (() => string) | undefined => {
    const [given, configured] = [values[key], section?.[key]];
    if (given !== undefined) return () => readSecret(given, flag, '.');
    return configured === undefined ? undefined : () => readSecret(configured, `backup.${key}`, folder);
  };
  const [to, readKeys] = [values.target ?? section?.to, reader('keyFrom', '--key-from')];
  if (to === undefined || readKeys === undefined)
    throw new UsageError(
      file ? `${file.config.file} has no backup section` : '--target needs --key-from',
      'set backup.to and backup.keyFrom in the cluster file, or pass both --target and --key-from (docs/backup.md)',
    );
  const merged = { ...section, ...values, to };
  const misread = misreadSetting(merged);
  if (misread !== undefined) {
    const option = misread.key === 'to' ? 'target' : misread.key;
    throw new UsageError(
      `${option in values ? `--${option}` : `backup.${misread.key}`} ${misread.fault}`,
      misread.next,
    );
  }
  const [keys, keepMs, bucket] = [parseKeys(readKeys()), section?.keep ?? DEFAULT_KEEP_MS, s3PlaceOf(to)];
  if (bucket === undefined) return { keys, keepMs, place: resolve(folder, to) };
  const {
    endpoint,
    addressing,
    region = env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || undefined,
  } = merged;
  if (file === undefined && endpoint === undefined) refuseDroppedEndpoint(values.config);
  const readCredentials = reader('credentialsFrom', '--credentials-from');
  const credentials = readCredentials && renewedCredentials(readCredentials, realClock);
  return { keys, keepMs, place: { ...bucket, endpoint, region, addressing, credentials } };
}

/** The file is not validated, because `--target` must work in a disaster whatever else the file contains. */
function refuseDroppedEndpoint(config: string | undefined): void {
  const path = config ?? DEFAULT_CONFIG;
  if (config === undefined && !existsSync(path)) return;
  let fault = `${path} has backup.endpoint`;
  try {
    const file = readYamlFile(path, { merge: true }) as {
      backup?: BackupValues;
    } | null;
    if (file?.backup?.endpoint === undefined) return;
  } catch (error) {
    fault = `the cluster file may name another server: ${describe(error)}`;
  }
  throw new UsageError(
    `--target without --endpoint would send its requests to AWS, but ${fault}`,
    "add --endpoint with the server's URL, which for AWS is https://s3.REGION.amazonaws.com",
  );
}
