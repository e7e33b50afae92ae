/**
 * Finds the credential files for a secure cluster: the cluster's CA, and a certificate or token. Options override environment
 * variables. Only the CA may also come from the cluster file. Keys and tokens are read from files, because arguments are visible
 * in the process list. The SDK reads the files, and reloads them when they change.
 */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { SecurityOptions } from '../../client/index.js';
import { field } from '../../env/json.js';
import { FILE_LIMITS } from '../../text/file-limits.js';
import { readWithin } from '../../text/text-file.js';
import { UsageError } from '../../text/usage-error.js';
import { whyUnreadable } from '../../text/why-unreadable.js';
import { readYamlFile } from '../../text/yaml-source.js';
import { DEFAULT_CONFIG } from '../local-cluster/data-directory.js';

export interface SecuritySource {
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly token: string | undefined;
  readonly cluster: string | undefined;
  readonly config: string | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** @throws UsageError if a file cannot be read, or if a certificate or token is given without a CA. */
export function findSecurity(source: SecuritySource): SecurityOptions {
  const ca = findCa(source);
  const cert = named(source, 'cert');
  const token = named(source, 'token');
  if (ca === undefined) {
    const given = cert === undefined ? token && '--token' : '--cert';
    if (given === undefined) return {};
    throw new UsageError(
      `${given} requires the CA of the cluster`,
      'name it with --ca FILE (client-ca.crt of railkv cert ca), or set RAILKV_CA',
    );
  }
  const key = named(source, 'key') ?? cert?.replace(/(\.crt|\.pem)?$/, '.key');
  return {
    files: {
      ca: readablePath(ca, '--ca'),
      ...(cert === undefined || key === undefined
        ? {}
        : { certificate: readablePath(cert, '--cert'), key: readablePath(key, '--key') }),
      ...(token === undefined ? {} : { token: readablePath(token, '--token') }),
    },
  };
}

/** Returns the path of the client CA, from the option, the environment or the cluster file. */
export const findCa = (source: SecuritySource): string | undefined => named(source, 'ca') ?? caOfFile(source);

function named(source: SecuritySource, name: 'ca' | 'cert' | 'key' | 'token'): string | undefined {
  const fromEnv = source.env[`RAILKV_${name.toUpperCase()}`];
  return source[name] ?? (fromEnv === '' ? undefined : fromEnv);
}

/** Returns the CA in the cluster file, but only if the addresses come from that file too, because another cluster has another CA. */
function caOfFile({ cluster, config, env }: SecuritySource): string | undefined {
  if (cluster !== undefined || (config === undefined && (env['RAILKV_CLUSTER'] ?? '') !== ''))
    return undefined;
  const path = config ?? DEFAULT_CONFIG;
  if (!existsSync(path)) return undefined;
  const document = readYamlFile(path);
  const ca = field(field(field(document, 'security'), 'client'), 'ca');
  return typeof ca === 'string' ? resolve(dirname(path), ca) : undefined;
}

/** Returns the path after a trial read, so that the error can name the option. @throws UsageError */
export function readablePath(path: string, option: string): string {
  try {
    readWithin(path, FILE_LIMITS.credentialBytes);
    return path;
  } catch (error) {
    throw new UsageError(
      `cannot read ${option} ${path}: ${whyUnreadable(error)}`,
      'pass a file that railkv cert created',
    );
  }
}
