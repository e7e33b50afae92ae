/**
 * Records in the cluster which railway lines have fares, when the order service cannot do so because it failed to start (for
 * example, because a fare file is invalid). If no order service has run before, the cluster would otherwise not know that any
 * line has fares, and the nodes would sell seats for free.
 */

import { dirname, resolve } from 'node:path';
import type { RailkvClient } from '../../../client/index.js';
import { describe } from '../../../env/describe.js';
import type { Env } from '../../../env/env.js';
import { loadOrigin } from '../../../railway/fares/fare-origin.js';
import { FareRecorder } from '../../../railway/services/orders/fares/fare-recorder.js';
import type { ClusterFile } from '../../local-cluster/cluster-file.js';
import type { ConnectionValues, Launcher } from '../launcher.js';
import { packageRoot } from '../package-root.js';
import { findSeeds } from '../seeds.js';
import { credentialsOfServices } from './credentials.js';
import { fareOriginOf, type ServicesValues } from './settings.js';

/** The timeout of each call. The process must not wait long for a cluster that is down, because it has an error to report. */
const TIMEOUT_MS = 3_000;

/** @param main The path of the CLI's entry script. */
export const isSampleFares = (fares: string, main: string): boolean =>
  resolve(fares) === resolve(packageRoot(main), 'examples', 'sample-fares');

/** Never throws, because the caller has to report the error that made the service's start fail. */
export async function recordFaresAfterFailedStart(
  values: ServicesValues & ConnectionValues,
  file: ClusterFile | undefined,
  host: Launcher,
  env: Env,
): Promise<void> {
  const section = file?.config.services;
  const place = (path: string | undefined): string | undefined =>
    path && resolve(dirname(file?.path ?? '.'), path);
  const { only, clusterId = section?.clusterId } = values;
  const origin = fareOriginOf(values, section, place);
  if (origin === undefined || clusterId === undefined || only?.includes('orders') === false) return;
  let client: RailkvClient | undefined;
  try {
    const { cluster, config, ca, token, cert = place(section?.cert), key = place(section?.key) } = values;
    const source = { cluster, config, ca, cert, key, token, env: host.terminal.env };
    client = await host.connect({
      seeds: findSeeds(source),
      caller: 'services',
      readTimeoutMs: TIMEOUT_MS,
      commandTimeoutMs: TIMEOUT_MS,
      ...credentialsOfServices(source, file, env).connect,
    });
    if ((await client.cluster.describe()).clusterId !== clusterId) return;
    const table = await loadOrigin(origin).catch(() => undefined);
    const recorded = { table: () => table, isSample: isSampleFares(origin.fares ?? '', host.main) };
    await new FareRecorder(client.tickets, recorded, env).record();
  } catch (error) {
    env.log.warn({ why: describe(error) }, 'recording the lines with fares failed');
  } finally {
    await client?.close();
  }
}
