/**
 * Creates a cluster's certificate authorities (CAs) and issues certificates and tokens with them.
 *
 * Nodes and callers have separate CAs, so that a peer listener rejects every client certificate. Each certificate identifies its
 * holder by a railkv URI in its subject alternative names (src/proto/principal.ts).
 */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  sign,
  X509Certificate,
} from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type CallerRole, formatPrincipal, NAME_SHAPE } from '../../../proto/principal.js';
import { shellWord } from '../../../text/shell-word.js';
import { UsageError } from '../../../text/usage-error.js';
import { certificateIn } from './replacing.js';
import { type NewFile, readPem } from './secret-files.js';
import { withdrawalsIn } from './withdraw.js';
import { issue, type Usage } from './x509.js';

export const DEFAULT_DIRECTORY = '.railkv/certs';

/** Certificates are backdated by this much to tolerate clock skew. */
const BACKDATED_MS = 5 * 60_000;

export interface Validity {
  readonly nowMs: number;
  readonly lengthMs: number;
}

type AuthorityName = 'peer-ca' | 'client-ca';

interface CertificateFiles {
  readonly certificate: NewFile;
  readonly key: NewFile;
}

/** Generates the files of both CAs and of the key pair that signs tokens. The caller writes them. */
export function makeAuthorities(directory: string, cluster: string, validity: Validity): NewFile[] {
  const authority = (name: AuthorityName): NewFile[] => {
    const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const text = issue(
      {
        subject: { commonName: `railkv ${name}`, organization: cluster },
        publicKey: keys.publicKey,
        ...validityPeriod(validity),
      },
      { key: keys.privateKey },
    );
    return files(join(directory, name), text, keys.privateKey);
  };
  const token = generateKeyPairSync('ed25519');
  return [
    ...authority('peer-ca'),
    ...authority('client-ca'),
    { path: join(directory, 'token.pub'), text: pemOf(token.publicKey, 'spki'), secret: false },
    { path: join(directory, 'token.key'), text: pemOf(token.privateKey, 'pkcs8'), secret: true },
  ];
}

/**
 * Issues a node's two certificates: one for its peer listener and its connections to other nodes, and one for its client
 * listener.
 * @param hosts The host names and IP addresses at which clients reach the node.
 */
export function makeNode(
  directory: string,
  node: string,
  hosts: readonly string[],
  validity: Validity,
): NewFile[] {
  const make = (name: AuthorityName, suffix: string, usages: readonly Usage[]): NewFile[] => {
    const authority = openAuthority(directory, name);
    return issueSigned(authority, join(directory, `${node}.${suffix}`), validity, {
      commonName: node,
      uri: formatPrincipal({ kind: 'node', cluster: authority.cluster, node }),
      usages,
      hosts: suffix === 'peer' ? [] : hosts,
    });
  };
  return [...make('peer-ca', 'peer', ['server', 'client']), ...make('client-ca', 'client', ['server'])];
}

/**
 * Issues a caller's client certificate.
 * @param hosts The addresses at which buyers reach the caller. Set only for a caller that is also a server, such as the order service.
 */
export function makeCaller(
  directory: string,
  caller: string,
  role: CallerRole,
  validity: Validity,
  hosts: readonly string[] = [],
): NewFile[] {
  const authority = openAuthority(directory, 'client-ca');
  return issueSigned(authority, join(directory, encodeURIComponent(caller)), validity, {
    commonName: caller,
    unit: role,
    earliestMs: withdrawalsIn(directory).get(caller)?.atMs,
    uri: formatPrincipal({ kind: 'caller', cluster: authority.cluster, role, caller }),
    ...(hosts.length === 0 ? { usages: ['client'] } : { usages: ['client', 'server'], hosts }),
  });
}

/** Returns a signed JSON Web Token in the form that src/edge/identity/token.ts verifies. */
export function makeToken(
  directory: string,
  caller: string,
  role: CallerRole,
  { nowMs, lengthMs }: Validity,
  prefixes?: readonly string[],
  cluster = clusterOf(directory),
): string {
  const key = createPrivateKey(
    readPem(
      join(directory, 'token.key'),
      'the token signing key',
      `create one with railkv cert ca --dir ${shellWord(directory)}`,
    ),
  );
  if (key.asymmetricKeyType !== 'ed25519')
    throw new UsageError(
      `token.key in ${directory} is not an Ed25519 key, so no process would accept the token`,
      'restore the file from your backup',
    );
  const seconds = (ms: number): number => Math.floor(ms / 1_000);
  const header = { alg: 'EdDSA', typ: 'JWT' };
  const claims = {
    sub: caller,
    role,
    prefixes,
    aud: cluster,
    iat: Math.max(seconds(nowMs), Math.ceil((withdrawalsIn(directory).get(caller)?.atMs ?? 0) / 1_000)),
    exp: seconds(nowMs + lengthMs),
  };
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  const text = `${part(header)}.${part(claims)}`;
  return `${text}.${sign(null, Buffer.from(text), key).toString('base64url')}`;
}

/** Only a CA that railkv has created is known to name the cluster. */
function clusterOf(directory: string): string {
  const subject = certificateIn(join(directory, 'client-ca.crt'))?.subject;
  // A token needs only the cluster's name, so the CA's key may be kept elsewhere.
  if (subject !== undefined && isOwnAuthority(subject)) return organizationOf(subject);
  if (subject !== undefined && !existsSync(join(directory, 'client-ca.key')))
    throw new UsageError(
      `railkv did not create client-ca.crt in ${directory}, so it does not name the cluster`,
      'pass cluster.name with --cluster-name',
    );
  return openAuthority(directory, 'client-ca').cluster;
}

const organizationOf = (subject: string): string => /^O=(.+)$/m.exec(subject)?.[1] ?? '';

export const isOwnAuthority = (subject: string): boolean => /^CN=railkv (peer|client)-ca$/m.test(subject);

/** Returns the SHA-256 fingerprint of a whole certificate or of a public key, which lets operators compare two files. */
export function fingerprint(pem: string): string {
  if (pem.includes('BEGIN CERTIFICATE')) return new X509Certificate(pem).fingerprint256;
  const spki = createPublicKey(pem).export({ type: 'spki', format: 'der' });
  const hex = createHash('sha256').update(spki).digest('hex').toUpperCase();
  return (hex.match(/../g) ?? []).join(':');
}

interface Authority {
  readonly certificate: X509Certificate;
  readonly key: KeyObject;
  readonly cluster: string;
}

/** Reads a CA's certificate and key. @throws UsageError if they are missing, do not match, or name no cluster */
function openAuthority(directory: string, name: AuthorityName): Authority {
  const next = `pass the directory of the cluster's CAs with --dir; only if the cluster has none yet, create them with railkv cert ca --dir ${shellWord(directory)}`;
  const certificate = new X509Certificate(
    readPem(join(directory, `${name}.crt`), 'the CA certificate', next),
  );
  const key = createPrivateKey(readPem(join(directory, `${name}.key`), 'the CA key', next));
  const cluster = organizationOf(certificate.subject);
  if (!certificate.checkPrivateKey(key))
    throw new UsageError(`${name}.key in ${directory} is not the key of ${name}.crt`, next);
  if (!NAME_SHAPE.test(cluster))
    throw new UsageError(
      `${name}.crt in ${directory} has no valid cluster name in its organization (O) field`,
      next,
    );
  if (key.asymmetricKeyType !== 'ec') throw foreignAuthority(certificate);
  return { certificate, key, cluster };
}

interface CertificateFields {
  readonly commonName: string;
  readonly unit?: string;
  /** The certificate is not backdated beyond this time, because its holder's earlier ones are withdrawn. */
  readonly earliestMs?: number | undefined;
  readonly uri: string;
  readonly usages: readonly Usage[];
  readonly hosts?: readonly string[];
}

function issueSigned(
  authority: Authority,
  path: string,
  validity: Validity,
  fields: CertificateFields,
): NewFile[] {
  const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const { commonName, unit, uri, usages, hosts } = fields;
  const { notBeforeMs, notAfterMs } = validityPeriod(validity);
  const text = issue(
    {
      subject: { commonName, organization: authority.cluster, ...(unit === undefined ? {} : { unit }) },
      publicKey: keys.publicKey,
      notBeforeMs: Math.max(notBeforeMs, Math.ceil((fields.earliestMs ?? 0) / 1_000) * 1_000),
      notAfterMs: Math.min(notAfterMs, Date.parse(authority.certificate.validTo)),
      usages,
      uris: [uri],
      ...(hosts === undefined ? {} : { hosts }),
    },
    authority,
  );
  if (!new X509Certificate(text).checkIssued(authority.certificate))
    throw foreignAuthority(authority.certificate);
  return files(path, text, keys.privateKey);
}

/** railkv signs only with ECDSA, and derives the CA's key identifier in its own way. */
function foreignAuthority({ subject }: X509Certificate): UsageError {
  return new UsageError(
    `railkv did not create the CA "${subject.replaceAll('\n', ', ')}", and cannot issue a valid certificate from it`,
    "use CAs from railkv cert ca, or issue the certificate with that CA's own tools",
  );
}

function validityPeriod({ nowMs, lengthMs }: Validity): { notBeforeMs: number; notAfterMs: number } {
  return { notBeforeMs: nowMs - BACKDATED_MS, notAfterMs: nowMs + lengthMs };
}

/** Lists the key before the certificate, so that a process that sees the new certificate on disk also finds the matching key. */
function files(path: string, certificate: string, key: KeyObject): NewFile[] {
  const issued: CertificateFiles = {
    certificate: { path: `${path}.crt`, text: certificate, secret: false },
    key: { path: `${path}.key`, text: pemOf(key, 'pkcs8'), secret: true },
  };
  return [issued.key, issued.certificate];
}

function pemOf(key: KeyObject, type: 'spki' | 'pkcs8'): string {
  return key.export({ type, format: 'pem' }).toString();
}
