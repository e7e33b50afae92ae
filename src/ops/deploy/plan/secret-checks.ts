/**
 * Keeps `railkv deploy` from distributing a corrupt secret, or a different one in place of a secret that cannot be made again. The
 * record has the fingerprints of the keys that the last run distributed. A record of release 0.7 has none, so the copies in the
 * machines' folders are used instead.
 */
import { createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { certificatesOf } from '../../../env/certificate-chain.js';
import { encryptedKeyFault, keyFault } from '../../../env/certificate-faults.js';
import { describe } from '../../../env/describe.js';
import { LEVEL_OF } from '../../../proto/versions.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { readKeyFile } from '../../../text/text-file.js';
import { UsageError } from '../../../text/usage-error.js';
import { backupKeysIn } from '../../config/backup-key-file.js';
import { BARCODE_PUBLIC_FILE } from '../../local-cluster/barcode-key.js';
import { sha256Of } from '../folder-files.js';
import { fingerprint, isOwnAuthority } from '../pki/authority.js';
import { certificateIn } from '../pki/replacing.js';
import type { Deployment } from './deployment.js';
import { changedNaming, judgeNaming, type Predecessor } from './setting-checks.js';
import { isGenerated, sourceFilesOf } from './source-files.js';

/** The fingerprints of each secret's keys, by the name that `--accept-secret` takes. */
export type Fingerprints = Record<string, string[]>;

interface SecretKind {
  /** The setting that names the file, or the name of a file in the authority folder. */
  readonly source: string;
  /** Returns the keys in a file. It returns none or throws if the file is corrupt. */
  readonly keysOf: (text: string) => string[];
  /** The effect of a change. It is absent if the secret can be made again, so that any change is accepted. */
  readonly loss?: string;
  /** Whether each earlier key must stay. Otherwise one is enough, because a rotation keeps one in each of its steps. */
  readonly keepsAll?: true;
}

const KEY_LENGTH_MIN = 32;

const blocksOf = (text: string, label: string): string[] =>
  text.match(new RegExp(`-----BEGIN ${label}-----[^-]*-----END ${label}-----`, 'g')) ?? [];
const certificates = (text: string): string[] =>
  blocksOf(text, 'CERTIFICATE').map((block) => publicKeyOf(new X509Certificate(block).publicKey));
const publicKeys = (text: string): string[] => blocksOf(text, 'PUBLIC KEY').map(fingerprint);
const publicKeyOf = (key: KeyObject): string =>
  fingerprint(key.export({ type: 'spki', format: 'pem' }).toString());
const privateKey = (text: string): string[] => [publicKeyOf(createPublicKey(createPrivateKey(text)))];
const longEnough = (keys: string[]): string[] =>
  keys.every((key) => key.length >= KEY_LENGTH_MIN) ? keys : [];
const words = (text: string): string[] => longEnough(text.trim().split(/\s+/));

const LOCKED_OUT = 'processes and clients that have the old file would not trust those that have the new one';
const KINDS = {
  passenger: {
    source: 'services.passengerKeyFrom',
    keysOf: (text) => longEnough([text.trim()]),
    loss: 'the services would accept no document numbers (docs/orders.md, "The passenger key")',
  },
  name: {
    source: 'web.nameKey',
    keysOf: (text) => (words(text).length === 1 ? words(text) : []),
    loss: 'every buyer who signs in would lose access to their orders',
  },
  barcode: {
    source: 'services.barcodeKeyFrom',
    keysOf: (text) => (createPrivateKey(text).asymmetricKeyType === 'ed25519' ? privateKey(text) : []),
    loss: 'staff would reject the new barcodes unless they have the new public key (docs/staff.md)',
  },
  backup: {
    source: 'backup.keyFrom',
    keysOf: backupKeysIn,
    loss: 'the part of the backup that a removed key has encrypted could not be read',
    keepsAll: true,
  },
  'peer-ca': { source: 'peer-ca.crt', keysOf: certificates, loss: LOCKED_OUT },
  'client-ca': { source: 'client-ca.crt', keysOf: certificates, loss: LOCKED_OUT },
  token: { source: 'token.pub', keysOf: publicKeys, loss: 'every token would be rejected' },
  session: { source: 'web.sessionKeys', keysOf: words },
  bank: { source: 'services.bank.secret', keysOf: (text) => text.match(/\S+/) ?? [] },
} satisfies Record<string, SecretKind>;

const SECRET_KINDS: readonly [string, SecretKind][] = Object.entries(KINDS);
export const LASTING_SECRETS = SECRET_KINDS.flatMap(([name, { loss }]) => (loss === undefined ? [] : name));

interface Secret extends SecretKind {
  readonly name: string;
  readonly path: string;
  /** The path of its copy in a machine's folder. */
  readonly copy: string;
  readonly isGenerated: boolean;
}

/** Lists the secrets that exist as files. One that comes from an environment variable is not distributed. */
function secretsOf(deployment: Deployment, authority: string): Secret[] {
  const files = sourceFilesOf(deployment).filter(({ variable }) => variable === undefined);
  return SECRET_KINDS.flatMap(([name, kind]): Secret[] => {
    const { source } = kind;
    if (/\.(crt|pub)$/.test(source))
      return [
        { ...kind, name, path: join(authority, source), copy: `etc/certs/${source}`, isGenerated: true },
      ];
    return files
      .filter(({ key }) => key.join('.') === source)
      .map((file) => ({
        ...kind,
        name,
        path: file.path,
        copy: `etc/secrets/${source}`,
        isGenerated: isGenerated(file, authority),
      }));
  }).filter(({ path }) => existsSync(path));
}

/** Returns no fingerprint if the file is corrupt. */
function fingerprintsIn(path: string, keysOf: SecretKind['keysOf']): string[] {
  try {
    return keysOf(readKeyFile(path)).map(sha256Of);
  } catch {
    return [];
  }
}

/** Returns the fingerprints to record. Those of a secret that is not in use stay, because it may come back. */
export function fingerprintsOf(
  deployment: Deployment,
  authority: string,
  recorded: Fingerprints = {},
): Fingerprints {
  const lasting = secretsOf(deployment, authority).filter(({ loss }) => loss !== undefined);
  return {
    ...recorded,
    ...Object.fromEntries(lasting.map(({ name, path, keysOf }) => [name, fingerprintsIn(path, keysOf)])),
  };
}

/**
 * @param accepted The names of the secrets whose change is intended.
 * @returns a note if the cluster has yet to accept a change
 * @throws CommandFailed UNUSABLE if a secret is corrupt, or SECRET_CHANGED
 * @throws UsageError if an accepted secret has not changed, so that the option cannot stay in a script and accept a later mistake
 */
export async function checkSecrets(
  deployment: Deployment,
  authority: string,
  recorded: Fingerprints | undefined,
  accepted: readonly string[],
  earlier: Predecessor,
): Promise<string[]> {
  const machines = join(dirname(authority), 'machines');
  const folders = existsSync(machines) ? readdirSync(machines) : [];
  const secrets = secretsOf(deployment, authority).map((secret) => {
    const { name, path, keysOf, loss, keepsAll } = secret;
    const copy = folders
      .map((folder) => join(machines, folder, secret.copy))
      .find((each) => existsSync(each));
    const restore = `restore ${path} from ${copy === undefined ? '' : `${copy} or `}your backup`;
    const keys = fingerprintsIn(path, keysOf);
    const before = recorded?.[name] ?? (copy === undefined ? [] : fingerprintsIn(copy, keysOf));
    const lost = before.filter((key) => !keys.includes(key)).length;
    // A key that the cluster already uses must stay, whatever its form.
    if (keys.length === 0 || (hasForeignForm(secret) && (before.length === 0 || lost > 0)))
      throw unusable(`${path} is corrupt, or holds another kind of key`, restore);
    return {
      ...secret,
      restore,
      isChanged: loss !== undefined && lost > 0 && (keepsAll || lost === before.length),
    };
  });
  const naming = changedNaming(deployment, earlier).map(([setting, before]) => ({
    name: 'name',
    path: setting,
    loss: "buyers may lose access to their orders, or get another buyer's",
    restore: `set ${setting} to ${before} again`,
  }));
  const changed = [...secrets.filter(({ isChanged }) => isChanged), ...naming];
  const nameKey = secrets.find(({ name }) => name === 'name');
  const verdict = changed.some(({ name }) => name === 'name')
    ? await judgeNaming(deployment, nameKey && words(readKeyFile(nameKey.path))[0], earlier)
    : undefined;
  const refused = changed.filter(
    ({ name }) => !accepted.includes(name) && !(name === 'name' && verdict?.isAccepted),
  );
  if (refused.length > 0)
    throw new CommandFailed(
      'SECRET_CHANGED',
      `${refused.map(({ path, loss }) => `${path} has changed since the last deployment, so ${loss}`).join('; ')}; nothing was written`,
      {
        next: `${refused.map(({ restore }) => restore).join('; ')}; ${consentOf(
          changed.map(({ name }) => name),
          verdict,
          earlier,
        )}`,
      },
    );
  const needless = accepted.find((name) => !changed.some((secret) => secret.name === name));
  if (needless !== undefined)
    throw new UsageError(
      LASTING_SECRETS.includes(needless)
        ? `the secret ${needless} has no change that needs --accept-secret, and nothing was written`
        : `'${needless}' is not one of the secrets ${LASTING_SECRETS.join(', ')}`,
      `run the command without --accept-secret ${needless}`,
    );
  for (const secret of secrets) checkPair(secret, authority);
  for (const section of ['web', 'services.payments']) checkPublicCertificate(deployment, section);
  return verdict?.isAccepted === false
    ? [`the gateways refuse sign-ins until you run ${verdict.command}`]
    : [];
}

/** Returns the steps with which an operator makes an intended change of these secrets. */
function consentOf(
  names: readonly string[],
  naming: Awaited<ReturnType<typeof judgeNaming>>,
  { hasOptions }: Predecessor,
): string {
  const first = naming?.isAccepted === false ? `run ${naming.command}, and then ` : '';
  const options = [...new Set(names)]
    .filter((name) => name !== 'name' || naming === undefined)
    .map((name) => `--accept-secret ${name}`);
  if (options.length === 0) return `if the change is intended, ${first}repeat the command`;
  if (hasOptions || names.some((name) => name !== 'name'))
    return `if the change is intended, ${first}run the command with ${options.join(' ')}`;
  return `an intended change needs a cluster that responds, at level ${LEVEL_OF.buyerNaming}`;
}

/** Checks that the key of a public listener belongs to its certificate, because the process would not start otherwise. */
function checkPublicCertificate(deployment: Deployment, section: string): void {
  const files = sourceFilesOf(deployment).filter(({ variable }) => variable === undefined);
  const [cert, key] = ['cert', 'key'].map(
    (name) => files.find((file) => file.key.join('.') === `${section}.${name}`)?.path,
  );
  if (cert === undefined || key === undefined || !existsSync(cert) || !existsSync(key)) return;
  let fault: string | undefined;
  try {
    const pem = readKeyFile(key);
    fault =
      encryptedKeyFault(pem, key) ??
      keyFault(certificatesOf(readKeyFile(cert)), createPrivateKey(pem), { cert, key });
  } catch (error) {
    fault = `${cert} or ${key} is unusable: ${describe(error)}`;
  }
  if (fault !== undefined) throw unusable(fault, `correct ${section}.cert and ${section}.key`);
}

/** A passenger key may be any text, but a generated one is never a PEM key or the zeros that a crash can leave. */
const hasForeignForm = ({ name, path, isGenerated }: Secret): boolean =>
  isGenerated &&
  ['passenger', 'name', 'session', 'bank'].includes(name) &&
  /-----BEGIN|\0/.test(readKeyFile(path));

/** Checks that a signing key in the authority folder has its public half in the file that the machines get. */
function checkPair({ name, path, keysOf, isGenerated }: Secret, authority: string): void {
  const isOwn = name === 'token' || isOwnAuthority(certificateIn(path)?.subject ?? '');
  const [key, trusted, read] =
    name === 'barcode'
      ? [path, join(authority, BARCODE_PUBLIC_FILE), publicKeys]
      : [join(authority, `${name}.key`), path, keysOf];
  if (!(isOwn || (name === 'barcode' && isGenerated)) || !existsSync(key) || !existsSync(trusted)) return;
  const [own = ''] = fingerprintsIn(key, privateKey);
  if (!fingerprintsIn(trusted, read).includes(own))
    throw unusable(
      `${key} is corrupt, or belongs to no entry of ${trusted}`,
      `restore both files from your backup; in a rotation, add the new entry to ${trusted} first`,
    );
}

const unusable = (fault: string, next: string): CommandFailed =>
  new CommandFailed('UNUSABLE', `${fault}, and nothing was written`, { next });
