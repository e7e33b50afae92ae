/** Connects the gateway to its process: the cluster file, the credentials, the ready line and the stop signals. */

import { connectGrpc } from '../../../client/grpc/connect.js';
import { BarcodeVerifier, RailkvError } from '../../../client/index.js';
import { SecureIdentity, type TokenTrace } from '../../../edge/grpc/secure-identity.js';
import { PublicCertificate } from '../../../edge/http/public-certificate.js';
import { mergeReports } from '../../../env/credential-report.js';
import { describe } from '../../../env/describe.js';
import type { Env } from '../../../env/env.js';
import { listenForStop } from '../../../env/stop-signals.js';
import { waitForCluster } from '../../../railway/services/main/connect-cluster.js';
import { runGateway, type SiteOptions } from '../../../railway/web/main/run-gateway.js';
import type { CredentialFiles } from '../../../server/main/credential-files.js';
import { tuneGarbageCollector } from '../../../server/main/garbage-collector.js';
import { warnOfReadableSecrets } from '../../../server/main/readable-secrets.js';
import { realEnv } from '../../../server/main/real-env.js';
import { exitOnSignalDuring, type Serving, serveUntilStopped } from '../../../server/main/serve-node.js';
import { readKeyFile, readTextFile, TextFileError } from '../../../text/text-file.js';
import { UsageError } from '../../../text/usage-error.js';
import { secretFilesOf } from '../../config/named-files.js';
import { readClusterFile } from '../../local-cluster/cluster-file.js';
import { onParentGone } from '../../local-cluster/parent-pipe.js';
import type { Launcher } from '../launcher.js';
import { findSeeds } from '../seeds.js';
import { presentTls } from '../services/credentials.js';
import { shutdownDelayMs } from '../shutdown-delay.js';
import { WithdrawalLearner } from '../withdrawal-learner.js';
import { credentialsOfSite } from './credentials.js';
import { type Site, type WebSettings, type WebValues, webSettingsOf } from './settings.js';

const SHUTDOWN = {
  stops: 'the gateway is stopping: finishing requests in progress',
  stopped: 'the gateway has stopped',
};

/** @param caller The buyer of a trial without sign-in. */
export async function serveWeb(values: WebValues, { terminal }: Launcher, caller: string): Promise<void> {
  const file = readClusterFile(values.config);
  const settings = webSettingsOf(values, file, terminal.env);
  const delayMs = shutdownDelayMs(terminal.env);
  const seeds = findSeeds({ cluster: values.cluster, config: file.path, env: terminal.env });
  const env = realEnv(file.config.logLevel, 'web');
  warnOfReadableSecrets(env.log, secretFilesOf(file.config, 'web'));
  const credentials: CredentialFiles[] = [];
  let learner: WithdrawalLearner | undefined;
  const siteOf = (site: Site): SiteOptions | undefined => {
    const set = settings[site];
    if (set === undefined) return undefined;
    const files = credentialsOfSite(site, set.cert, file, env);
    if (files !== undefined) credentials.push(files);
    // The files of the first site verify the tokens of all sites, and no site serves before the first has connected.
    const own =
      files && learner === undefined ? new WithdrawalLearner(files.withdrawn, env.clock) : undefined;
    learner ??= own;
    // Nodes apply their limits per caller name. On a cluster without TLS, each gateway therefore uses a caller name of its own.
    const options = {
      seeds,
      caller: `${site}-${process.pid}`,
      ...(files && { tls: presentTls(files, true) }),
    };
    const waiting = (why: string): void => env.log.warn({ why }, 'waiting for the nodes of the cluster');
    const open = () => connectGrpc(options).then((client) => own?.through(client) ?? client);
    const connected = () => waitForCluster({ connect: open, waiting }, env);
    return {
      ...set,
      isPlaintext: files === undefined,
      connect: async () => (await connected()).railkv,
    };
  };
  const sites = { shop: siteOf('shop'), console: siteOf('console'), staff: siteOf('staff') };
  const [files] = credentials;
  const tokens =
    files &&
    new SecureIdentity({
      cluster: file.config.cluster.name,
      tokenKeys: () => files.tokenKeys(),
      withdrawals: () => files.withdrawals(),
      nowMs: env.clock.wallMs,
      log: env.log,
    });
  const certificate = publicCertificateOf(settings, env);
  const watched = [...credentials, ...(certificate ? [certificate] : [])];
  const tls = files && presentTls(files, false);
  const connectAs = (token: string) => connectGrpc({ seeds, caller, ...(tls && { tls, token }) });
  const connectForKeys = file.config.web?.plainKeys ? connectAs : undefined;
  const staff = sites.staff && {
    ...sites.staff,
    barcodes: barcodeVerifierOf(settings),
    connectAs,
  };

  if (files !== undefined && file.config.security?.tokens === undefined)
    env.log.warn(
      {},
      'no token is accepted, by the API, the console or the staff site: set security.tokens in the cluster file',
    );

  tuneGarbageCollector();
  const signals = listenForStop();
  let serving: Serving | undefined;
  // Exit when the parent `railkv start` is gone. Its nodes exit too, so a gateway that is still starting would wait for them
  // forever.
  onParentGone(() =>
    serving ? serving.stop('the process that started this gateway is gone') : process.exit(),
  );
  for (const each of [...watched, learner]) each?.start();
  try {
    const verifyToken = tokens && ((token: string) => tokens.claimsOf(token));
    const isRevoked = (trace: TokenTrace): boolean => tokens?.isRevoked(trace) === true;
    const started = runGateway(
      {
        ...settings,
        ...sites,
        staff,
        connectForKeys,
        certificate,
        credentials: () => ({
          ...mergeReports(watched.map((each) => each.report())),
          withdrawn: files?.withdrawalSummary(),
        }),
        verifyToken,
        isRevoked,
        defaultBuyer: caller,
      },
      env,
    );
    const gateway = await exitOnSignalDuring(started, signals);
    serving = serveUntilStopped(gateway, signals, SHUTDOWN, delayMs);
    void gateway.ready.then(() => terminal.err(`ready: ${Object.entries(gateway.urls).flat().join(' ')}\n`));
    await serving.stopped;
  } finally {
    for (const each of [...watched, learner]) each?.stop();
  }
}

function barcodeVerifierOf({ barcodeKeys }: WebSettings): BarcodeVerifier | undefined {
  try {
    return barcodeKeys === undefined ? undefined : new BarcodeVerifier(readTextFile(barcodeKeys));
  } catch (error) {
    if (!(error instanceof TextFileError || error instanceof RailkvError)) throw error;
    throw new UsageError(
      `the barcode keys in ${barcodeKeys} are unusable: ${error.message}`,
      "set web.barcodeKeys or --barcode-keys to the barcode.pub of the order service's key",
    );
  }
}

/** Reads the certificate immediately, so that a mistake is reported without waiting for the cluster. */
function publicCertificateOf(
  { tls, shop, console, staff }: WebSettings,
  env: Env,
): PublicCertificate | undefined {
  if (tls === undefined) return undefined;
  const hosts = [shop, console, staff].flatMap((site) =>
    site?.publicUrl === undefined ? [] : new URL(site.publicUrl).hostname.replaceAll(/[[\]]/g, ''),
  );
  try {
    return new PublicCertificate(env, { use: 'https', own: tls, hosts, read: readKeyFile });
  } catch (error) {
    throw new UsageError(
      `the gateway cannot use the certificate: ${describe(error)}`,
      'correct web.cert and web.key in the cluster file',
    );
  }
}
