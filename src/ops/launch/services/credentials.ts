/**
 * Loads the credentials that the services present to nodes and to buyers. One certificate with the role `service` covers both
 * uses, because it contains the services' identity and the addresses at which buyers reach them.
 */
import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { followToken } from '../../../client/grpc/file-credentials.js';
import type { RailkvClient, SecurityOptions, TlsOptions } from '../../../client/index.js';
import type { ClientSecurity } from '../../../edge/grpc/call-listener.js';
import type { ProcessCredentials } from '../../../edge/identity/credential-watch.js';
import type { Withdrawals } from '../../../edge/identity/withdrawals.js';
import type { Env } from '../../../env/env.js';
import { describePrincipal, principalOfNames } from '../../../proto/principal.js';
import type { WithdrawalSummary } from '../../../proto/withdrawal-summary.js';
import { uncoveredHost } from '../../../server/main/certificate-hosts.js';
import { clientSecurity } from '../../../server/main/client-security.js';
import { CredentialFiles } from '../../../server/main/credential-files.js';
import { UsageError } from '../../../text/usage-error.js';
import type { ClusterFile } from '../../local-cluster/cluster-file.js';
import { readablePath, type SecuritySource } from '../security.js';
import { WithdrawalLearner } from '../withdrawal-learner.js';

export interface ServicesCredentials {
  /** The credentials for connections to nodes. */
  readonly connect: SecurityOptions;
  /** The TLS settings of the listener for buyers. Undefined if the cluster does not use TLS. */
  readonly listen: ClientSecurity | undefined;
  /** Returns the credential report. Absent if the cluster does not use TLS. */
  readonly report?: () => ProcessCredentials;
  /** Describes the list of withdrawn holders. Absent if the cluster does not use TLS. */
  readonly withdrawn?: () => WithdrawalSummary;
  /** Returns the withdrawals in force. Absent if the cluster does not use TLS. */
  readonly withdrawals?: () => Withdrawals;
  /** Learns the nodes' withdrawals through a new client, and returns that client. Absent if the cluster does not use TLS. */
  readonly learnThrough?: (client: RailkvClient) => Promise<RailkvClient>;
  /** Starts watching the credential files for changes. */
  start(): void;
  stop(): void;
}

const CREATE_STEP =
  'create one with railkv cert client services --role service --host ADDRESS, and pass it with --cert';

/**
 * @param source The credential options and environment variables, as other commands accept them.
 * @param file The cluster file, if there is one.
 * @param address The address to which nodes send buyers, for which the certificate must be valid.
 * @throws UsageError or NodeStartError if the credentials are missing or unusable
 */
export function credentialsOfServices(
  source: SecuritySource,
  file: ClusterFile | undefined,
  env: Env,
  address?: string,
): ServicesCredentials {
  const security = file?.config.security;
  const place = (path: string): string => resolve(dirname(file?.path ?? '.'), path);
  const ca = source.ca ?? (source.env['RAILKV_CA'] || undefined) ?? (security && place(security.client.ca));
  if (ca === undefined) return { connect: {}, listen: undefined, start() {}, stop() {} };
  const beside = join(dirname(ca), 'service.crt');
  // Prefer service.crt to RAILKV_CERT. The variable usually names the certificate of the person at the shell, such as an
  // operator, and buyers could not verify that as a server certificate.
  const cert = source.cert ?? (existsSync(beside) ? beside : source.env['RAILKV_CERT'] || undefined);
  if (cert === undefined)
    throw new UsageError('services of a secure cluster need a certificate of their own', CREATE_STEP);
  const keyOfShell = cert === source.env['RAILKV_CERT'] ? source.env['RAILKV_KEY'] || undefined : undefined;
  const key = source.key ?? keyOfShell ?? cert.replace(/(\.crt|\.pem)?$/, '.key');
  const tokenFile = source.token ?? source.env['RAILKV_TOKEN'] ?? '';
  const hasToken = tokenFile !== '';
  const files = new CredentialFiles(env, {
    client: { ca, cert, key },
    use: 'service',
    usages: hasToken ? ['server'] : ['server', 'client'],
    caller: hasToken ? undefined : { role: 'service', cluster: file?.config.cluster.name },
    address,
    tokens: security?.tokens && place(security.tokens),
    namedIn: 'of these services',
    renewal: 'run railkv deploy again, or railkv cert client NAME --role service --force',
  });
  const cluster = file?.config.cluster.name ?? clusterIn(files.client.current.cert, cert);
  const host = address && uncoveredHost(files.client.current.cert.toString(), address);
  if (host)
    throw new UsageError(
      `${cert} is not valid for ${host}, so every call of a buyer to ${address} would fail`,
      `give this process a certificate of its own: railkv cert client NAME --role service --host ${host}`,
    );
  const token = hasToken ? files.watch('token', followToken(readablePath(tokenFile, '--token'))) : undefined;
  const learner = new WithdrawalLearner(files.withdrawn, env.clock);
  return {
    connect: {
      tls: presentTls(files, !hasToken),
      ...(token && { token: () => token.value }),
    },
    listen: clientSecurity(files, cluster, env),
    report: () => files.report(),
    withdrawn: () => files.withdrawalSummary(),
    withdrawals: () => files.withdrawals(),
    learnThrough: (client) => learner.through(client),
    start() {
      files.start();
      learner.start();
    },
    stop() {
      files.stop();
      learner.stop();
    },
  };
}

/**
 * Returns a getter for the current TLS options, which follows reloads of the files. If the services authenticate with a token,
 * `withCertificate` is false and they send no client certificate to nodes. They may then use any certificate that buyers trust.
 */
export function presentTls({ client }: CredentialFiles, withCertificate: boolean): () => TlsOptions {
  const read = (): TlsOptions => {
    const { ca, cert, key } = client.current;
    return { ca, ...(withCertificate && { certificate: cert, key }) };
  };
  let tls = read();
  client.onChange(() => {
    tls = read();
  });
  return () => tls;
}

function clusterIn(certificate: string, path: string): string {
  const principal = principalOfNames(new X509Certificate(certificate).subjectAltName);
  if (principal?.kind === 'caller' && principal.role === 'service') return principal.cluster;
  const whose =
    principal === undefined ? 'has no railkv identity' : `belongs to ${describePrincipal(principal)}`;
  throw new UsageError(`${path} ${whose}, but a certificate with the role service is required`, CREATE_STEP);
}
