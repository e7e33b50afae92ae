/** Opens the target and reads the keys that the cluster file or the command line names. */
import { dirname, resolve } from 'node:path';
import { UsageError } from '../../../text/usage-error.js';
import { DEFAULT_KEEP_MS, s3PlaceOf, targetProblem } from '../../config/backup-section.js';
import { readClusterFile } from '../../local-cluster/cluster-file.js';
import { DirectoryTarget } from './directory-target.js';
import { type BackupKeys, parseKeys } from './encryption.js';
import { type S3Settings, S3Target } from './s3-target.js';
import type { Target } from './target.js';

/** The options of a command. With `target`, the cluster file's section is not used. */
export interface BackupValues {
  readonly config?: string;
  readonly target?: string;
  readonly keyFrom?: string;
  readonly endpoint?: string;
  readonly region?: string;
  readonly credentialsFrom?: string;
}

export interface OpenBackup {
  readonly target: Target;
  readonly keys: BackupKeys;
  readonly keepMs: number;
}

/** Reads a file or `env:NAME`. A relative path is relative to `folder`. */
type SecretReader = (source: string, setting: string, folder: string) => string;

/** @throws UsageError */
export async function openBackup(values: BackupValues, readSecret: SecretReader): Promise<OpenBackup> {
  const file = values.target === undefined ? readClusterFile(values.config) : undefined;
  const [section, folder] = [file?.config.backup, dirname(file?.path ?? '.')];
  const secret = (key: 'keyFrom' | 'credentialsFrom', flag: string): string | undefined => {
    if (values[key] !== undefined) return readSecret(values[key], flag, '.');
    return section?.[key] && readSecret(section[key], `backup.${key}`, folder);
  };
  const [to, keyText] = [values.target ?? section?.to, secret('keyFrom', '--key-from')];
  if (to === undefined || keyText === undefined)
    throw new UsageError(
      file ? `${file.config.file} has no backup section` : '--target needs --key-from',
      'set backup.to and backup.keyFrom in the cluster file, or pass both --target and --key-from (docs/backup.md)',
    );
  const problem = targetProblem(to);
  if (problem !== undefined)
    throw new UsageError(`--target ${problem}`, 'write, for example, s3://railway-backups/railkv');
  const [keys, keepMs, place] = [parseKeys(keyText), section?.keep ?? DEFAULT_KEEP_MS, s3PlaceOf(to)];
  const { endpoint = section?.endpoint, region = section?.region } = values;
  if (place === undefined && endpoint !== undefined)
    throw new UsageError(
      `the backup has an endpoint, but its target ${to} is a directory`,
      'write the target as s3://BUCKET/PREFIX',
    );
  if (place === undefined) return { keys, keepMs, target: new DirectoryTarget(resolve(folder, to)) };
  const credentials = parseCredentials(secret('credentialsFrom', '--credentials-from'));
  return { keys, keepMs, target: await S3Target.open({ ...place, endpoint, region, credentials }) };
}

/** Accepts the two values with a colon or on two lines, and the files of the AWS tools with one profile. @throws UsageError */
export function parseCredentials(text: string | undefined): S3Settings['credentials'] {
  if (text === undefined) return undefined;
  const named = (name: string): string[] =>
    Array.from(
      text.matchAll(new RegExp(`^(?:export )?aws_${name} *= *["']?([^\\s"']+)`, 'gim')),
      ([, value = '']) => value,
    );
  const values = /aws_access_key_id/i.test(text)
    ? [...named('access_key_id'), ...named('secret_access_key')]
    : (/^(?:Access key ID,.*\s+)?([^\s:,]+)[\s:,]+(\S+)$/i.exec(text)?.slice(1) ?? []);
  const [accessKeyId, secretAccessKey] = values;
  if (accessKeyId !== undefined && secretAccessKey !== undefined && values.length === 2)
    return { accessKeyId, secretAccessKey };
  throw new UsageError(
    'the S3 credentials do not consist of one key id and one secret',
    'write them as ACCESS_KEY_ID:SECRET_ACCESS_KEY',
  );
}
