/**
 * `start --secure`: runs a cluster with TLS although its cluster file has no security section. It creates any missing CAs and
 * certificates, and writes a derived cluster file (secure.yaml) beside the data directory. The original file is not changed.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type Document, isMap, isScalar, parseDocument, visit } from 'yaml';
import type { SecurityOptions } from '../../../client/index.js';
import { isWildcardHost, parseAddress } from '../../../edge/address.js';
import { ROLES } from '../../../proto/principal.js';
import { DAY_MS } from '../../../rules/dates.js';
import { coversHost } from '../../../server/main/certificate-hosts.js';
import { refuseIfTls } from '../../../server/main/tls-record.js';
import { readTextFile } from '../../../text/text-file.js';
import { UsageError } from '../../../text/usage-error.js';
import { makeCaller, makeNode, type Validity } from '../../deploy/pki/authority.js';
import { hasUnfinishedAuthorities, writeFirstAuthorities } from '../../deploy/pki/first-authorities.js';
import { writeNewFiles } from '../../deploy/pki/secret-files.js';
import { type ClusterFile, readClusterFile } from '../../local-cluster/cluster-file.js';
import { findSecurity, type SecuritySource } from '../security.js';

const AUTHORITY_DAYS = 3_650;
const CERTIFICATE_DAYS = 365;
const LOOPBACK = ['127.0.0.1', '::1', 'localhost'];

/**
 * @param host The name or IP address at which other machines reach the nodes. With it, the nodes listen on all interfaces.
 * @returns the derived cluster file
 * @throws UsageError if the given file already has a security section
 */
export function secureCluster(file: ClusterFile, nowMs: number, host?: string): ClusterFile {
  const { config, places, path } = file;
  if (config.security !== undefined)
    throw new UsageError(
      `${config.file} has a security section, so it is secure already`,
      'start it without --secure',
    );
  if (host !== undefined && (isWildcardHost(host) || parseAddress(`${host}:1`)?.host !== host))
    throw new UsageError(
      `--host '${host}' is not a host name or an IPv4 address that other machines can dial`,
      'give it without a port, such as the name of this container',
    );
  const base = dirname(places.data);
  const certs = join(base, 'certs');
  const valid = (days: number): Validity => ({ nowMs, lengthMs: days * DAY_MS });
  const missing = (name: string): boolean => !existsSync(join(certs, `${name}.crt`));
  if (missing('client-ca') || hasUnfinishedAuthorities(certs))
    writeFirstAuthorities(certs, config.cluster.name, valid(AUTHORITY_DAYS));
  for (const { id, client } of config.nodes) {
    const hosts = new Set([host ?? parseAddress(client)?.host ?? 'localhost', ...LOOPBACK]);
    const isNewHost = (name: string): boolean =>
      !coversHost(readTextFile(join(certs, `${id}.client.crt`)), name);
    if (missing(`${id}.client`) || (host !== undefined && isNewHost(host)))
      writeNewFiles(makeNode(certs, id, [...hosts], valid(CERTIFICATE_DAYS)), true);
  }
  for (const role of ROLES)
    if (missing(role)) {
      const hosts = role === 'service' ? LOOPBACK : [];
      writeNewFiles(makeCaller(certs, role, role, valid(CERTIFICATE_DAYS), hosts), true);
    }

  const document = parseDocument(readTextFile(path));
  document.commentBefore = ` Generated from ${path} by every railkv start --secure. Edit that file instead of this one.`;
  resolvePaths(document, dirname(path));
  document.delete('insecure');
  if (host !== undefined) announce(document, config.nodes, host);
  document.set('dataDirectory', places.data);
  document.set('security', {
    peer: tls(certs, 'peer'),
    client: tls(certs, 'client'),
    tokens: join(certs, 'token.pub'),
  });
  mkdirSync(base, { recursive: true });
  const secure = join(base, 'secure.yaml');
  writeFileSync(secure, String(document));
  return readClusterFile(secure);
}

/** Checks before any process starts that no node would refuse this file. @throws NodeStartError TLS_REQUIRED */
export function requireSameSecurity({ config, places }: ClusterFile): void {
  if (config.security === undefined)
    for (const { id } of config.nodes) refuseIfTls(places.directoryOf(id), config.file, id);
}

function announce(document: Document, nodes: ClusterFile['config']['nodes'], host: string): void {
  for (const [at, node] of nodes.entries()) {
    document.setIn(['nodes', at, 'listen'], '0.0.0.0');
    for (const use of ['peer', 'client'] as const)
      document.setIn(['nodes', at, use], `${host}:${parseAddress(node[use])?.port}`);
  }
}

/** The keys of the sections `services`, `web` and `brand` whose value is a path, or else `env:NAME`. */
const PATH_KEY =
  /^(cert|key|fares|rules|secret|messages|sessionKeys|nameKey|barcodeKeys|logo|\w+(From|Cert))$/;

/** Makes relative paths absolute, because the derived file is in another folder than the original. */
function resolvePaths(document: Document, folder: string): void {
  for (const section of ['services', 'web', 'brand'].map((name) => document.get(name)).filter(isMap))
    visit(section, {
      Pair(_, { key, value }) {
        if (!isScalar(key) || !PATH_KEY.test(String(key.value)) || !isScalar(value)) return;
        const path = String(value.value);
        if (!path.startsWith('env:')) value.value = resolve(folder, path);
      },
    });
}

function tls(certs: string, use: 'peer' | 'client'): Record<'ca' | 'cert' | 'key', string> {
  const own = join(certs, `{node}.${use}`);
  return { ca: join(certs, `${use}-ca.crt`), cert: `${own}.crt`, key: `${own}.key` };
}

/** Returns the path of operator.crt if it exists beside the client CA, where `cert client operator --role operator` writes it. */
export function operatorCertificate({ config, path }: ClusterFile): string | undefined {
  const ca = config.security?.client.ca;
  if (ca === undefined) return undefined;
  const certificate = resolve(dirname(path), dirname(ca), 'operator.crt');
  return existsSync(certificate) ? certificate : undefined;
}

/**
 * Returns the credentials for a command that works from a cluster file. It uses those given by options or environment variables,
 * and falls back to operator.crt.
 * @throws UsageError if the cluster requires credentials and none are found
 */
export function operatorSecurity(
  file: ClusterFile,
  { ca, cert, key, token }: Partial<Pick<SecuritySource, 'ca' | 'cert' | 'key' | 'token'>>,
  env: Readonly<Record<string, string | undefined>>,
): SecurityOptions {
  if (file.config.security === undefined) return {};
  const isGiven = (name: string): boolean => (env[name] ?? '') !== '';
  const named =
    cert !== undefined || token !== undefined || isGiven('RAILKV_CERT') || isGiven('RAILKV_TOKEN');
  const own = named ? cert : operatorCertificate(file);
  if (!named && own === undefined)
    throw new UsageError(
      'this cluster requires credentials, and there is no operator.crt beside its client CA',
      "pass an operator's certificate with --cert, or create one: railkv cert client operator --role operator",
    );
  return findSecurity({ ca, cert: own, key, token, cluster: undefined, config: file.path, env });
}
