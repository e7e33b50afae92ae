/** Lists the keys of the `services`, `web`, `brand` and `backup` sections of cluster.yaml that name a file or a folder, and which of them are secrets. */

import { dirname, resolve } from 'node:path';
import type { ClusterConfig } from './cluster-config.js';

const KEYS = {
  services: {
    open: ['cert', 'fares', 'rules', 'messages', 'payments.cert', 'payments.alipay.alipayPublicKeyFrom'],
    secret: [
      'key',
      'barcodeKeyFrom',
      'passengerKeyFrom',
      'bank.secret',
      'mail.passwordFrom',
      'queuePasswordFrom',
      'payments.key',
      'payments.stripe.secretKeyFrom',
      'payments.stripe.webhookSecretFrom',
      'payments.alipay.privateKeyFrom',
    ],
  },
  web: {
    open: ['cert', 'shopCert', 'consoleCert', 'barcodeKeys'],
    secret: ['key', 'sessionKeys', 'nameKey', 'oidc.clientSecretFrom'],
  },
  brand: { open: ['logo'], secret: [] },
  backup: { open: [], secret: ['keyFrom', 'credentialsFrom'] },
} as const;

export interface NamedFile {
  /** The path of the key in the cluster file, such as `['services', 'bank', 'secret']`. */
  readonly key: readonly string[];
  /** The value as written. */
  readonly source: string;
  /** The name of the environment variable, if the value is `env:NAME` and not a path. */
  readonly variable: string | undefined;
  readonly isSecret: boolean;
}

export function namedFilesOf(config: ClusterConfig, section: keyof typeof KEYS): NamedFile[] {
  const named = (dotted: string, isSecret: boolean): NamedFile[] => {
    const key = [section, ...dotted.split('.')];
    const source = key.reduce<unknown>((value, part) => Reflect.get(Object(value), part), config);
    if (typeof source !== 'string') return [];
    return [{ key, source, variable: /^env:(.*)$/.exec(source)?.[1], isSecret }];
  };
  const { open, secret } = KEYS[section];
  return [...open.flatMap((key) => named(key, false)), ...secret.flatMap((key) => named(key, true))];
}

/** Returns the paths of the secret files that one section of a cluster file names. */
export function secretFilesOf(config: ClusterConfig | undefined, section: 'services' | 'web'): string[] {
  if (config === undefined) return [];
  return namedFilesOf(config, section)
    .filter(({ isSecret, variable }) => isSecret && variable === undefined)
    .map(({ source }) => resolve(dirname(config.file), source));
}
