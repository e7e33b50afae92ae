/**
 * Loads a server's certificates and keys from files, and reloads them without a restart. The files are validated at start and
 * polled every few seconds. If changed files are invalid, the error is logged and the old credentials stay in use.
 */

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { createSecureContext } from 'node:tls';
import { tokenKeysOf } from '../../edge/grpc/secure-identity.js';
import type { TlsMaterial, TlsSource } from '../../edge/identity/tls-source.js';
import { summarise, type Withdrawals } from '../../edge/identity/withdrawals.js';
import { certificatesOf } from '../../env/certificate-chain.js';
import { describe } from '../../env/describe.js';
import type { Env } from '../../env/env.js';
import { FILES_POLL_MS, FileSet } from '../../env/file-set.js';
import { fail } from '../../env/invariant.js';
import { PeriodicTask } from '../../env/periodic-task.js';
import { DAY_MS } from '../../proto/dates.js';
import { describePrincipal, type Principal, principalOfNames } from '../../proto/principal.js';
import type { WithdrawalSummary } from '../../proto/withdrawal-summary.js';
import { readKeyFile } from '../../text/text-file.js';
import type { ConfiguredTls, StoreConfig } from '../config/store-config.js';
import { uncoveredHost } from './certificate-hosts.js';
import { warnOfReadableSecrets } from './readable-secrets.js';
import { NodeStartError } from './start-error.js';
import { readWithdrawals, withdrawalsBeside } from './withdrawal-file.js';

/** A warning is logged once a day when a certificate expires in fewer than this many days. */
const WARN_DAYS = 30;

/** The expiry time of a certificate. */
export interface CertificateExpiry {
  /** The listener that uses the certificate. */
  readonly use: 'peer' | 'client';
  readonly notAfterMs: number;
}

interface CheckedTls extends TlsMaterial {
  readonly notAfterMs: number;
}

/** The paths of a server's credential files. */
export interface CredentialPaths {
  /** Absent for a process that has no peers. */
  readonly peer?: TlsPaths & { readonly holder: { readonly cluster: string; readonly node: string } };
  readonly client: TlsPaths;
  /** The host:port at which clients reach this process. A reload that would lock them out is refused. */
  readonly address?: string | undefined;
  /** The file with the public keys that verify tokens. If it is absent, no token is accepted. */
  readonly tokens?: string | undefined;
  /** Where these paths are configured, for error messages. */
  readonly namedIn: string;
  /** The command that renews the certificates, for the expiry warning. */
  readonly renewal: string;
}

interface TlsPaths {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export function credentialsOfNode(
  {
    file,
    cluster,
    nodes,
  }: Pick<StoreConfig, 'file' | 'nodes'> & { readonly cluster: { readonly name: string } },
  security: NonNullable<StoreConfig['security']>,
  node: string,
): CredentialPaths {
  const place = (path: string): string => resolve(dirname(file), path.replaceAll('{node}', node));
  const placed = ({ ca, cert, key }: ConfiguredTls): TlsPaths => ({
    ca: place(ca),
    cert: place(cert),
    key: place(key),
  });
  return {
    peer: { ...placed(security.peer), holder: { cluster: cluster.name, node } },
    client: placed(security.client),
    address: nodes.find(({ id }) => id === node)?.client,
    tokens: security.tokens && place(security.tokens),
    namedIn: `security in ${file}`,
    renewal: `run railkv deploy again, or railkv cert node ${node} --force`,
  };
}

export class CredentialFiles {
  readonly #peerFiles: FileSet<CheckedTls> | undefined;
  readonly #clientFiles: FileSet<CheckedTls>;
  readonly #tokenFile: FileSet<readonly KeyObject[]> | undefined;
  readonly #withdrawalFile: FileSet<{ readonly list: Withdrawals; readonly summary: WithdrawalSummary }>;
  readonly #poller: PeriodicTask;
  readonly #warned = new Map<string, number>();

  /** @throws NodeStartError CREDENTIALS if a file is missing or invalid. */
  constructor(
    private readonly env: Env,
    private readonly paths: CredentialPaths,
  ) {
    this.#poller = new PeriodicTask(env.clock, FILES_POLL_MS, () => {
      this.reload();
      this.#warnOfExpiry();
    });
    const { peer, client, address, tokens, namedIn } = paths;
    const tls = (files: TlsPaths, read: (current?: CheckedTls) => CheckedTls) =>
      new FileSet([files.ca, files.cert, files.key], (current?: CheckedTls) => {
        const next = read(current);
        warnOfReadableSecrets(env.log, [files.key]);
        return next;
      });
    try {
      this.#peerFiles = peer && tls(peer, () => readTls(peer, peer.holder));
      this.#clientFiles = tls(client, (current) => readClientTls(client, address, current));
      this.#tokenFile = tokens === undefined ? undefined : new FileSet([tokens], () => readTokenKeys(tokens));
      const withdrawn = withdrawalsBeside(client.ca);
      this.#withdrawalFile = new FileSet([withdrawn], (current) => {
        const list = readWithdrawals(withdrawn, current?.list);
        return { list, summary: summarise(list) };
      });
    } catch (error) {
      throw new NodeStartError(
        'CREDENTIALS',
        `${describe(error)} (configured by ${namedIn}; railkv cert creates these files)`,
      );
    }
  }

  /** The credentials for connections between nodes. Only a node has them. */
  get peer(): TlsSource {
    return sourceOf(this.#peerFiles ?? fail('no peer credentials are configured'));
  }

  get client(): TlsSource {
    return sourceOf(this.#clientFiles);
  }

  /** Returns the same array until the file changes, so callers can detect a change by identity. */
  tokenKeys(): readonly KeyObject[] {
    return this.#tokenFile?.value ?? NO_KEYS;
  }

  /** @param listener Called after the token keys have changed. */
  onTokenKeys(listener: () => void): void {
    this.#tokenFile?.listeners.push(listener);
  }

  withdrawals(): Withdrawals {
    return this.#withdrawalFile.value.list;
  }

  withdrawalSummary(): WithdrawalSummary {
    return this.#withdrawalFile.value.summary;
  }

  onWithdrawals(listener: () => void): void {
    this.#withdrawalFile.listeners.push(listener);
  }

  expiries(): CertificateExpiry[] {
    const client = { use: 'client', notAfterMs: this.#clientFiles.value.notAfterMs } as const;
    if (this.#peerFiles === undefined) return [client];
    return [{ use: 'peer', notAfterMs: this.#peerFiles.value.notAfterMs }, client];
  }

  /** Starts polling the files. */
  start(): void {
    this.#warnOfExpiry();
    this.#poller.start();
  }

  stop(): void {
    this.#poller.stop();
  }

  /** Checks the files for changes now, without waiting for the next poll. */
  reload(): void {
    const sets = {
      peer: this.#peerFiles,
      client: this.#clientFiles,
      tokens: this.#tokenFile,
      withdrawn: this.#withdrawalFile,
    };
    for (const [use, files] of Object.entries(sets)) {
      const result = files?.reload();
      if (result === 'taken') this.env.log.info({ use }, 'credentials reloaded; new connections use them');
      else if (result !== undefined)
        this.env.log.error({ use, why: result.wrong }, 'new credentials are invalid; keeping the old ones');
    }
  }

  #warnOfExpiry(): void {
    for (const { use, notAfterMs } of this.expiries()) {
      const daysLeft = Math.floor((notAfterMs - this.env.clock.wallMs()) / DAY_MS);
      if (daysLeft >= WARN_DAYS || this.#warned.get(use) === daysLeft) continue;
      this.#warned.set(use, daysLeft);
      const until = new Date(notAfterMs).toISOString();
      if (daysLeft < 0) this.env.log.error({ use, until }, 'a certificate has expired: new connections fail');
      else this.env.log.warn({ use, until, daysLeft }, `a certificate expires soon: ${this.paths.renewal}`);
    }
  }
}

const NO_KEYS: readonly KeyObject[] = [];

function sourceOf(files: FileSet<CheckedTls>): TlsSource {
  return {
    get current() {
      return files.value;
    },
    onChange: (listener) => {
      files.listeners.push(listener);
    },
  };
}

/**
 * @param expected The node that the certificate must name. If it is absent, any server certificate is accepted, because clients
 *   verify that certificate by its address.
 * @throws Error If a file is missing or invalid.
 */
function readTls(
  paths: { readonly ca: string; readonly cert: string; readonly key: string },
  expected: { readonly cluster: string; readonly node: string } | undefined,
): CheckedTls {
  const ca = readText(paths.ca);
  const cert = readText(paths.cert);
  const key = readText(paths.key);
  const authorities = parsed(paths.ca, () => certificatesOf(ca));
  if (authorities.length === 0) throw new Error(`${paths.ca} contains no CA certificate`);
  const own = parsed(paths.cert, () => new X509Certificate(cert));
  const privateKey = parsed(paths.key, () => createPrivateKey(key));
  if (!own.checkPrivateKey(privateKey)) throw new Error(`${paths.key} is not the key of ${paths.cert}`);
  const principal = principalOfNames(own.subjectAltName);
  if (expected !== undefined && !isNode(principal, expected))
    throw new Error(
      `${paths.cert} ${principal === undefined ? 'names no railkv identity' : `belongs to ${describePrincipal(principal)}`}, but this is node ${expected.node} of cluster ${expected.cluster}`,
    );
  createSecureContext({ ca, cert, key }); // throws if the TLS library rejects the files
  return { ca, cert, key, notAfterMs: Date.parse(own.validTo) };
}

/**
 * Reads the files of a client listener.
 * @param current The credentials in use. It is undefined at the start, when there are no better credentials to keep.
 * @throws Error If the new certificate is not valid for `address`, although the current one is.
 */
function readClientTls(
  paths: TlsPaths,
  address: string | undefined,
  current: CheckedTls | undefined,
): CheckedTls {
  const next = readTls(paths, undefined);
  if (address === undefined || current === undefined) return next;
  const host = uncoveredHost(next.cert.toString(), address);
  if (host === undefined || uncoveredHost(current.cert.toString(), address) !== undefined) return next;
  throw new Error(
    `${paths.cert} is not valid for ${host}, so clients that dial ${address} would reject it: issue it again with --host ${host} --force`,
  );
}

function isNode(
  principal: Principal | undefined,
  { cluster, node }: { cluster: string; node: string },
): boolean {
  return principal?.kind === 'node' && principal.cluster === cluster && principal.node === node;
}

function readTokenKeys(path: string): readonly KeyObject[] {
  const text = readText(path);
  return parsed(path, () => tokenKeysOf(text));
}

function readText(path: string): string {
  return parsed(path, () => readKeyFile(path));
}

function parsed<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new Error(`${path}: ${describe(error)}`, { cause: error });
  }
}
