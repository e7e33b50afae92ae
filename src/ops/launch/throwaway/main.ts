/**
 * The process of a throwaway cluster. It runs all nodes itself, so that the program is loaded only once. It sends its parent the seeds
 * or the reason for a failed start, and removes its folder when the parent is gone.
 */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { connectGrpc } from '../../../client/grpc/connect.js';
import { describe } from '../../../env/describe.js';
import { PRIVATE_UMASK } from '../../../env/private-files.js';
import { runNode } from '../../../server/main/run-node.js';
import { RailNode } from '../../../server/node.js';
import { readClusterFile } from '../../local-cluster/cluster-file.js';
import { createNodes } from '../../local-cluster/create-nodes.js';
import { DEFAULT_CONFIG } from '../../local-cluster/data-directory.js';
import { providePassengerSecret } from '../../local-cluster/passenger-secret.js';
import { addressesOf, checkPortsFree, freePort } from '../../local-cluster/ports.js';
import { waitUntilReady } from '../../local-cluster/readiness.js';
import { versionAt } from '../package-root.js';

process.umask(PRIVATE_UMASK);
const [directory = '', count, firstPort] = process.argv.slice(2);

/** A single node needs no votes, so its first election need not wait for the usual timeout of one to two seconds. */
const SINGLE_NODE_LIMITS = { tick: '25ms', electionTicks: 4, heartbeatTicks: 1, peerHeartbeat: '30ms' };

function removeAndExit(): never {
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  process.exit();
}

async function writeClusterFile(ids: readonly string[]): Promise<string> {
  const nodes = [];
  for (const [at, id] of ids.entries()) {
    const address = async (block: number): Promise<string> =>
      `127.0.0.1:${firstPort ? Number(firstPort) + block * ids.length + at : await freePort()}`;
    nodes.push({ id, zone: id, client: await address(0), peer: await address(1), http: await address(2) });
  }
  await checkPortsFree(nodes.flatMap((node) => addressesOf(node, () => 'with the option port')));
  const cluster = { name: 'test', replicas: ids.length, ackQuorum: Math.min(2, ids.length) };
  const limits = ids.length === 1 ? SINGLE_NODE_LIMITS : {};
  const path = join(directory, DEFAULT_CONFIG);
  writeFileSync(
    path,
    JSON.stringify({ cluster, dataDirectory: 'data', nodes, limits, insecure: true }, null, 2),
  );
  return path;
}

async function start(): Promise<readonly string[]> {
  const ids = ['n1', 'n2', 'n3'].slice(0, Number(count));
  const file = readClusterFile(await writeClusterFile(ids));
  const { config, places } = file;
  const version = versionAt(import.meta.filename);
  const clusterId = await createNodes(file, version);
  providePassengerSecret(file);
  await Promise.all(
    ids.map((nodeId) =>
      runNode(
        {
          config,
          nodeId,
          directory: places.directoryOf(nodeId),
          clusterId,
          version,
          environment: process.env,
        },
        (parts) => new RailNode(parts),
      ),
    ),
  );
  const seeds = config.nodes.map(({ client }) => client);
  const readiness = await waitUntilReady({
    connect: () => connectGrpc({ seeds, caller: 'testing' }),
    running: () => new Set(ids),
    onWaiting: () => {},
    nowMs: () => performance.now(),
    wait,
    timeoutMs: Number.POSITIVE_INFINITY,
    abortReason: () => undefined,
  });
  if (readiness.kind === 'not-ready') throw new Error(readiness.missing);
  await readiness.client.close();
  return seeds;
}

if (process.send === undefined) throw new Error('this program is started by startCluster of railkv/testing');
if (!process.connected) removeAndExit();
for (const event of ['disconnect', 'SIGINT', 'SIGTERM', 'SIGHUP']) process.on(event, removeAndExit);
process.send(await start().catch(describe), (error: Error | null) => error && removeAndExit());
