/** Connects the services to their process: the cluster file, the credentials, the fares and the stop signals. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { connectGrpc } from '../../../client/grpc/connect.js';
import { isLoopback, parseAddress } from '../../../edge/address.js';
import type { Env } from '../../../env/env.js';
import { listenForStop } from '../../../env/stop-signals.js';
import { RailkvError } from '../../../proto/errors.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { ServicesStartError } from '../../../railway/services/main/connect-cluster.js';
import { makeProviders } from '../../../railway/services/main/make-providers.js';
import { factoriesOf } from '../../../railway/services/main/make-services.js';
import { runServices } from '../../../railway/services/main/run-services.js';
import { TariffFiles } from '../../../railway/services/main/tariff-files.js';
import { DEFAULT_LIMITS } from '../../../server/config/limits.js';
import { tuneGarbageCollector } from '../../../server/main/garbage-collector.js';
import { warnOfReadableSecrets } from '../../../server/main/readable-secrets.js';
import { realEnv } from '../../../server/main/real-env.js';
import {
  exitOnSignalDuring,
  SERVICES,
  type Serving,
  serveUntilStopped,
} from '../../../server/main/serve-node.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { FileError } from '../../../text/file-error.js';
import { TextFileError } from '../../../text/text-file.js';
import { UsageError } from '../../../text/usage-error.js';
import { secretFilesOf } from '../../config/named-files.js';
import { type ClusterFile, readClusterFile } from '../../local-cluster/cluster-file.js';
import { DEFAULT_CONFIG } from '../../local-cluster/data-directory.js';
import { onParentGone } from '../../local-cluster/parent-pipe.js';
import { defaultPassengerSecret } from '../../local-cluster/passenger-secret.js';
import { brandOf, shopUrlOf } from '../brand.js';
import type { ConnectionValues, Launcher } from '../launcher.js';
import { packageRoot } from '../package-root.js';
import { findSeeds } from '../seeds.js';
import { shutdownDelayMs } from '../shutdown-delay.js';
import { credentialsOfServices } from './credentials.js';
import { isSampleFares, recordFaresAfterFailedStart } from './fare-record.js';
import { openSandbox } from './sandbox.js';
import { type ServicesValues, settingsOf } from './settings.js';

/** Runs the services until the process is stopped. */
export async function serveServices(
  values: ServicesValues & ConnectionValues,
  host: Launcher,
): Promise<void> {
  await serve(values, host).catch((error: unknown) => {
    throw explained(error);
  });
}

async function serve(values: ServicesValues & ConnectionValues, host: Launcher): Promise<void> {
  const file = clusterFileOf(values);
  const samples = join(packageRoot(host.main), 'examples');
  const env = realEnv(file?.config.logLevel ?? 'info', 'services');
  const sandbox = values.sandbox === true ? await openSandbox(values, file, samples, env) : undefined;
  const completed = { defaultSecret: generatedSecretOf(file), ...values, ...sandbox?.values };
  try {
    await serveWith(completed, file, join(samples, 'messages'), env, host);
  } catch (error) {
    await recordFaresAfterFailedStart(completed, file, host, env);
    throw error;
  } finally {
    await sandbox?.stop();
  }
}

async function serveWith(
  values: ServicesValues & ConnectionValues,
  file: ClusterFile | undefined,
  shippedTexts: string,
  env: Env,
  host: Launcher,
): Promise<void> {
  const { terminal } = host;
  const { cluster, config } = values;
  const set = settingsOf(
    values,
    file?.config.services,
    file?.path ?? DEFAULT_CONFIG,
    shippedTexts,
    terminal.env,
    { brand: brandOf(file), shopUrl: shopUrlOf(file) },
  );
  const { ca, cert = set.cert, key = set.key, token } = values;
  const credentials = credentialsOfServices(
    { ca, cert, key, token, cluster, config, env: terminal.env },
    file,
    env,
    set.only.has('orders') || set.only.has('payments') ? (set.advertise ?? set.client) : undefined,
  );
  const { barcodeKeyFrom, passengerKeyFrom, bankSecret, smtpPasswordFrom, queuePasswordFrom } = values;
  const secrets = [barcodeKeyFrom, passengerKeyFrom, bankSecret, smtpPasswordFrom, queuePasswordFrom, token];
  warnOfReadableSecrets(env.log, [...secrets, ...secretFilesOf(file?.config, 'services')]);
  if (credentials.listen === undefined && !isLoopback(parseAddress(set.client)?.host ?? ''))
    throw new UsageError(
      `${set.client} is not a loopback address, and services without certificates do not use TLS`,
      'use 127.0.0.1, [::1] or localhost, or give them certificates: docs/security.md',
    );
  const delayMs = shutdownDelayMs(terminal.env);
  const seeds = findSeeds({ cluster, config, env: terminal.env });
  const isSample = isSampleFares(set.tariff?.fares ?? '', host.main);
  const tariff = set.tariff && (await TariffFiles.open({ ...set.tariff, isSample }, env));
  const providers = await makeProviders(set.providers, env.clock);
  tuneGarbageCollector();
  const signals = listenForStop();
  let serving: Serving | undefined;
  // Exit when the parent `railkv start` is gone. Its nodes exit too, so services that are still starting would wait for them
  // forever.
  onParentGone(() =>
    serving ? serving.stop('the process that started these services is gone') : process.exit(),
  );
  const started = runServices(
    {
      ...set,
      connect: () =>
        connectGrpc({ seeds, caller: 'services', ...credentials.connect })
          .then(credentials.learnThrough)
          .then((client) => {
            tariff?.checkNamesWith(client.tickets);
            return client;
          }),
      limits: file?.config.limits ?? DEFAULT_LIMITS,
      security: credentials.listen,
      withdrawn: credentials.withdrawn,
      withdrawals: credentials.withdrawals,
      credentials: credentials.report,
      version: host.version,
    },
    factoriesOf({
      ...set,
      providers,
      tariff: tariff && (() => tariff.current),
      notifications: {
        ...set.notifications,
        ...(set.console ? { show: (line: string) => terminal.err(`${line}\n`) } : {}),
      },
    }),
    env,
  );
  credentials.start();
  tariff?.start();
  try {
    const running = await exitOnSignalDuring(started, signals);
    serving = serveUntilStopped(running, signals, SERVICES, delayMs);
    await serving.stopped;
  } finally {
    credentials.stop();
    tariff?.stop();
  }
}

/** Returns the passenger secret that `railkv init` or `railkv start` has generated for the cluster of this file, if it exists. */
function generatedSecretOf(file: ClusterFile | undefined): ServicesValues['defaultSecret'] {
  const path = file && defaultPassengerSecret(file.places.data);
  return path !== undefined && existsSync(path) ? { path, origin: 'generated' } : undefined;
}

/** Reads the cluster file if --config names one. The default file is optional, and is ignored when --cluster is given. */
function clusterFileOf({ config, cluster }: ConnectionValues): ClusterFile | undefined {
  return config !== undefined || (cluster === undefined && existsSync(DEFAULT_CONFIG))
    ? readClusterFile(config)
    : undefined;
}

function explained(error: unknown): unknown {
  if (error instanceof ServicesStartError)
    return new CommandFailed(error.code, error.message, { exitCode: EXIT.refused, next: error.next });
  if (error instanceof FileError || error instanceof TextFileError)
    return new UsageError(error.message, 'correct the file and start again');
  if (error instanceof RailkvError && error.reason === 'PERMISSION_DENIED')
    return new CommandFailed(error.reason, error.message, {
      next: 'use a certificate or token with the role service: railkv cert client services --role service',
    });
  return error;
}
