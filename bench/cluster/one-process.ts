/**
 * Runs three nodes and their buyers in one process, so that its CPU time is the whole cost of a sale. Each message asks for a
 * number of sales, and the reply reports their cost. The command line names the build under test.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { connect, RailkvClient, RunKey } from '../../src/client/index.js';
import { NodeProcesses } from '../../test/cluster/node-processes.js';
import type { Requests } from '../load/load-process.js';
import { open as openPlainSale } from '../peers/plain-sale.js';
import { leaderOf, publishTrain, purchase, registerLines } from './trains.js';

/** A request from the parent process to run a number of sales. */
export interface Sell {
  readonly lines: number;
  readonly sales: number;
  readonly atOnce: number;
  /** How buyers send purchases: through the SDK, or as one plain gRPC call each. */
  readonly by: 'sdk' | 'plain calls';
}

/** The reply to a `Sell` request. */
export interface Sold {
  readonly cpuUs: number;
}

const NODES = 3;
const dist = process.argv[2] ?? '';
const linesMax = Number(process.argv[3]);

/** The exports that are loaded from the build under test. Future builds must keep them at the same module paths. */
interface Build {
  readonly connect: typeof connect;
  readonly readClusterFile: typeof import('../../src/ops/local-cluster/cluster-file.js').readClusterFile;
  readonly createNodes: typeof import('../../src/ops/local-cluster/create-nodes.js').createNodes;
  readonly runNode: typeof import('../../src/server/main/run-node.js').runNode;
  readonly RailNode: typeof import('../../src/server/node.js').RailNode;
}

/** The builds of earlier releases, which can be measured for comparison, have these modules in other folders. */
const LOCAL_CLUSTER =
  ['ops/local-cluster', 'local-cluster'].find((folder) => existsSync(join(dist, 'src', folder))) ??
  'cli/commands/start';

const PLACES = [
  'client/index.js',
  `${LOCAL_CLUSTER}/cluster-file.js`,
  `${LOCAL_CLUSTER}/create-nodes.js`,
  'server/main/run-node.js',
  'server/node.js',
];

async function load(): Promise<Build> {
  const modules = await Promise.all(
    PLACES.map((place) => import(pathToFileURL(join(dist, 'src', place)).href)),
  );
  return Object.assign({}, ...modules) as Build;
}

/**
 * Starts the nodes.
 * @returns The client address of each node, by node id.
 */
async function startNodes(build: Build, directory: string): Promise<Map<string, string>> {
  const yaml = 'logLevel: error';
  const options = { directory, dist, nodes: NODES, replicas: 3, ackQuorum: 2, yaml, made: () => {} };
  const { configPath } = await NodeProcesses.create(options);
  const version = 'bench';
  const file = build.readClusterFile(configPath);
  const clusterId = await build.createNodes(file, version);
  const { config, places } = file;
  const running = config.nodes.map(async ({ id }) => {
    const own = { nodeId: id, directory: places.directoryOf(id) };
    const run = { ...own, config, clusterId, version, environment: process.env };
    const { addresses } = await build.runNode(run, (parts) => new build.RailNode(parts));
    return [id, addresses.client] as const;
  });
  return new Map(await Promise.all(running));
}

/** The timeout of a purchase. It is long because the machine may be busy, and a purchase that times out ends the measurement. */
const PATIENCE_MS = 60_000;
const REST_MS = 200;

let bought = 0;

type Buy = (n: number) => Promise<unknown>;

const bySdk = (client: RailkvClient, runs: readonly RunKey[]): Buy => {
  return (n) => client.tickets.buy({ ...purchase(runs, n, `passenger-${n}`), timeoutMs: PATIENCE_MS });
};

/** Buys with plain gRPC calls. Like the SDK, it retries a failed call, because the leader may have been too busy or have changed. */
function byPlainCalls(client: RailkvClient, run: RunKey, addresses: ReadonlyMap<string, string>): Buy {
  let opened = 0;
  const open = async (): Promise<Requests> => {
    const { nodeId, ...routed } = await leaderOf(client, run.line);
    opened += 1;
    return await openPlainSale({ address: addresses.get(nodeId)!, ...routed, run }, `plain-${opened}`);
  };
  let calls: Promise<Requests> | undefined;
  return async (n) => {
    for (;;) {
      calls ??= open();
      const used = calls;
      try {
        return await (await used).send(n);
      } catch {
        await new Promise((resolve) => setTimeout(resolve, REST_MS));
        if (calls === used) calls = undefined;
      }
    }
  };
}

async function sell(buy: Buy, { sales, atOnce }: Sell): Promise<Sold> {
  const before = process.cpuUsage();
  const until = bought + sales;
  const buyer = async (): Promise<void> => {
    while (bought < until) {
      const n = bought;
      bought += 1;
      await buy(n);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, buyer));
  const { user, system } = process.cpuUsage(before);
  return { cpuUs: user + system };
}

const directory = mkdtempSync(join(tmpdir(), 'railkv-bench-'));
process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
const build = await load();
const addresses = await startNodes(build, directory);
const client = await build.connect({
  seeds: [...addresses.values()],
  caller: 'buyer',
});
const runs = await publishTrain(client, await registerLines(client, linesMax), 'G1');
const plainCall = byPlainCalls(client, runs[0]!, addresses);
process.on('message', (message) => {
  const asked = message as Sell;
  const buy = asked.by === 'sdk' ? bySdk(client, runs.slice(0, asked.lines)) : plainCall;
  void sell(buy, asked).then((sold) => process.send?.(sold));
});
process.once('disconnect', () => process.exit());
process.send?.('ready');
