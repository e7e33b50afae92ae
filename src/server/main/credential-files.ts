/** Names the credential files of a node, a service process or a gateway's site, and the checks that each must pass. */

import type { KeyObject, X509Certificate } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { isWildcardHost, parseAddress } from '../../edge/address.js';
import { tokenKeysOf } from '../../edge/grpc/secure-identity.js';
import { CredentialWatch, type ProcessCredentials } from '../../edge/identity/credential-watch.js';
import type { TlsSource } from '../../edge/identity/tls-source.js';
import type { Withdrawals } from '../../edge/identity/withdrawals.js';
import type { CertificateNeeds } from '../../env/certificate-faults.js';
import { describe } from '../../env/describe.js';
import type { Env } from '../../env/env.js';
import { FileSet } from '../../env/file-set.js';
import { fail } from '../../env/invariant.js';
import { type TlsFileOptions, TlsFiles } from '../../env/tls-files.js';
import {
  type CallerRole,
  describePrincipal,
  type Principal,
  principalOfNames,
} from '../../proto/principal.js';
import type { WithdrawalSummary } from '../../proto/withdrawal-summary.js';
import { readKeyFile } from '../../text/text-file.js';
import type { ConfiguredTls, StoreConfig } from '../config/store-config.js';
import { warnOfReadableSecrets } from './readable-secrets.js';
import { NodeStartError } from './start-error.js';
import { readWithdrawals, summarise, withdrawalsBeside } from './withdrawal-file.js';
import { WithdrawalList } from './withdrawal-list.js';

/** The paths of a server's credential files. */
export interface CredentialPaths {
  /** Absent for a process that has no peers. */
  readonly peer?: ConfiguredTls & { readonly holder: { readonly cluster: string; readonly node: string } };
  readonly client: ConfiguredTls;
  /** The name of that credential in the log and in the report. The default is `client`. */
  readonly use?: string;
  /** What its certificate authenticates. The default is a server. */
  readonly usages?: CertificateNeeds['usages'];
  /** The holder that its certificate must name, if the process presents it to the nodes. */
  readonly caller?: { readonly role: CallerRole; readonly cluster: string | undefined } | undefined;
  /** The host:port at which clients reach this process. A reload that would lock them out is refused. */
  readonly address?: string | undefined;
  /** The file with the public keys that verify tokens. If it is absent, no token is accepted. */
  readonly tokens?: string | undefined;
  /** Where these paths are configured, for error messages. */
  readonly namedIn: string;
  /** The command that renews the certificates, for the expiry warning. */
  readonly renewal: string;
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
  const placed = ({ ca, cert, key }: ConfiguredTls): ConfiguredTls => ({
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

export class CredentialFiles extends CredentialWatch {
  readonly #peerFiles: TlsFiles | undefined;
  readonly #clientFiles: TlsFiles;
  readonly #tokenFile: FileSet<readonly KeyObject[]> | undefined;
  readonly #withdrawalFile: string;
  #summary: WithdrawalSummary | undefined;
  /** It has every record that the file has had, and those that the process has learnt from the cluster. */
  readonly withdrawn: WithdrawalList;

  /** @throws NodeStartError CREDENTIALS if a file is missing or invalid. */
  constructor(env: Env, paths: CredentialPaths) {
    super(env, paths.renewal);
    const { peer, client, use = 'client', usages = ['server'], caller, address, tokens, namedIn } = paths;
    const tls = ({ ca, cert, key }: ConfiguredTls, checks: Partial<TlsFileOptions>): TlsFiles => {
      const files = new TlsFiles({
        ca,
        own: { cert, key },
        read: readKeyFile,
        nowMs: env.clock.wallMs,
        ...checks,
      });
      const checkMode = (): void => warnOfReadableSecrets(env.log, [key]);
      checkMode();
      files.onChange(checkMode);
      return files;
    };
    const host = address === undefined ? undefined : parseAddress(address)?.host;
    const withdrawalFile = withdrawalsBeside(client.ca);
    this.#withdrawalFile = withdrawalFile;
    this.withdrawn = new WithdrawalList(env.log);
    const forgetSummary = (): void => {
      this.#summary = undefined;
    };
    this.withdrawn.listeners.push(forgetSummary);
    try {
      this.#peerFiles =
        peer &&
        this.watch(
          'peer',
          tls(peer, {
            usages: ['server', 'client'],
            wrongHolder: unlessNode(peer.holder),
            required: ['key', 'holder'],
          }),
        );
      this.#clientFiles = this.watch(
        use,
        tls(client, {
          usages,
          hosts: host === undefined || isWildcardHost(host) ? [] : [host],
          wrongHolder: caller && unlessCaller(caller),
          required: ['key'],
          optional: ['trust', 'holder', 'usage'],
        }),
      );
      this.#tokenFile =
        tokens === undefined
          ? undefined
          : this.watch('tokens', new FileSet([tokens], () => readTokenKeys(tokens)));
      const readFile = (): void => this.withdrawn.add(readWithdrawals(withdrawalFile));
      this.watch('withdrawn', new FileSet([withdrawalFile], readFile)).listeners.push(forgetSummary);
    } catch (error) {
      throw new NodeStartError(
        'CREDENTIALS',
        `${describe(error)} (configured by ${namedIn}; railkv cert creates these files)`,
      );
    }
  }

  /** The credentials for connections between nodes. Only a node has them. */
  get peer(): TlsSource {
    return this.#peerFiles ?? fail('no peer credentials are configured');
  }

  get client(): TlsSource {
    return this.#clientFiles;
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
    return this.withdrawn.inForce;
  }

  withdrawalSummary(): WithdrawalSummary {
    this.#summary ??= summarise(this.withdrawn.records, this.#withdrawalFile);
    return this.#summary;
  }

  onWithdrawals(listener: () => void): void {
    this.withdrawn.listeners.push(listener);
  }

  override report(): ProcessCredentials {
    return { ...super.report(), withdrawn: this.withdrawalSummary() };
  }
}

const NO_KEYS: readonly KeyObject[] = [];

type HolderCheck = NonNullable<CertificateNeeds['wrongHolder']>;

/** @param expected Completes "but ...". */
function holderCheck(expected: string, isRight: (principal: Principal) => boolean): HolderCheck {
  return ({ subjectAltName }: X509Certificate) => {
    const principal = principalOfNames(subjectAltName);
    if (principal === undefined) return `names no railkv identity, but ${expected}`;
    return isRight(principal) ? undefined : `belongs to ${describePrincipal(principal)}, but ${expected}`;
  };
}

const unlessNode = ({ cluster, node }: NonNullable<CredentialPaths['peer']>['holder']): HolderCheck =>
  holderCheck(
    `this is node ${node} of cluster ${cluster}`,
    (principal) => principal.kind === 'node' && principal.cluster === cluster && principal.node === node,
  );

const unlessCaller = ({ role, cluster }: NonNullable<CredentialPaths['caller']>): HolderCheck =>
  holderCheck(
    `this process needs the role ${role}${cluster === undefined ? '' : ` in cluster ${cluster}`}`,
    (principal) =>
      principal.kind === 'caller' &&
      principal.role === role &&
      principal.cluster === (cluster ?? principal.cluster),
  );

function readTokenKeys(path: string): readonly KeyObject[] {
  try {
    return tokenKeysOf(readKeyFile(path));
  } catch (error) {
    throw new Error(`${path}: ${describe(error)}`, { cause: error });
  }
}
