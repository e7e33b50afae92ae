/** The system of the web benchmark: a cluster that sells for money, one gateway in front of it, and the bare server beside it. */
import { join } from 'node:path';
import type { RunKey } from '../../src/client/index.js';
import { freePorts } from '../../test/cluster/node-processes.js';
import { ServerProcess } from '../../test/cluster/server-process.js';
import { ownDist } from '../cluster/builds.js';
import { startGateway, startPaidCluster } from '../cluster/paid-cluster.js';
import { publishTrain } from '../cluster/trains.js';
import { dismissLoadOf } from '../load/drive.js';

/** Every search finds all trains: 16, like one between two large cities. */
const LINES = 2;
const TRAINS_PER_LINE = 8;
const PAIRS = 100;

export interface WebCluster {
  readonly seeds: readonly string[];
  readonly runs: readonly RunKey[];
  /** The origins of the two HTTP servers. */
  readonly gateway: string;
  readonly bare: string;
  /** One search for each of 100 station pairs. The bare server sends the response to the first. */
  readonly searchPaths: readonly string[];
  /** The gateway, the bare server, and then the nodes, the bank and the services. */
  readonly pids: readonly number[];
  /** Returns how many calls the nodes, the services and the gateway have refused as busy, including calls that the SDK then retried. */
  busyRefusals(): Promise<number>;
  stop(): Promise<void>;
}

export async function startWebCluster(directory: string): Promise<WebCluster> {
  const { nodes, client, services, servicesHttp } = await startPaidCluster(directory, ownDist, LINES);
  const { processes } = nodes;
  const runs = [...nodes.runs];
  const lines = runs.map(({ line }) => line);
  for (let train = 2; train <= TRAINS_PER_LINE; train += 1)
    runs.push(...(await publishTrain(client, lines, `G${train}`)));
  const searchPaths = Array.from({ length: PAIRS }, (_, at) => {
    return `/v1/offers?from=S${at % 10}&to=S${10 + Math.floor(at / 10)}&date=${runs[0]?.date}`;
  });

  const hasPrices = async (origin: string): Promise<boolean> => {
    const { data } = (await (await fetch(origin + searchPaths[0])).json()) as {
      data: { currency?: string }[];
    };
    return data.length === runs.length && data.every(({ currency }) => currency !== undefined);
  };
  const {
    server,
    origin: gateway,
    http: gatewayHttp,
  } = await startGateway(directory, ownDist, nodes, hasPrices);
  const [barePort] = await freePorts(1);
  const bare = `http://127.0.0.1:${barePort}`;
  const bareServer = new ServerProcess(
    'the bare server',
    [join(import.meta.dirname, 'bare-server.js'), String(barePort), gateway + searchPaths[0]],
    processes.logPath('bare'),
    () => hasPrices(bare),
  );
  bareServer.start();
  await bareServer.untilReady();
  const servers = [server, bareServer];

  const pids = [...servers.map(({ pid }) => pid), ...nodes.pids, ...services.map(({ pid }) => pid)];
  const metrics = [...processes.nodes.map(({ http }) => http), servicesHttp, gatewayHttp];
  return {
    seeds: processes.seeds,
    runs,
    gateway,
    bare,
    searchPaths,
    pids,
    async busyRefusals() {
      const pages = await Promise.all(
        metrics.map(async (http) => (await fetch(`http://${http}/metrics`)).text()),
      );
      const counts = pages
        .join('\n')
        .matchAll(
          /^railkv_\w+_(?:total|count)\{.*(?:(?:reason|outcome)="SERVER_BUSY"|cause="busy").*\} (\d+)$/gm,
        );
      return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
    },
    async stop() {
      dismissLoadOf(pids);
      await Promise.all([client.close(), ...[...servers, ...services].map((each) => each.end('SIGTERM'))]);
      await nodes.stop();
    },
  };
}
