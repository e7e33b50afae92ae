/** A cluster that sells for money: three nodes, one process with all services, and the sandbox bank. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RailkvClient } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import { freePorts } from '../../test/cluster/node-processes.js';
import { ServerProcess } from '../../test/cluster/server-process.js';
import { BenchCluster, UNLIMITED_QUERIES } from './bench-cluster.js';
import { profileFlags } from './builds.js';
import { CLASS, LEGS } from './trains.js';

export interface PaidCluster {
  readonly nodes: BenchCluster;
  readonly client: RailkvClient;
  /** The services and the bank. */
  readonly services: readonly ServerProcess[];
  /** The address of the services' metrics. */
  readonly servicesHttp: string;
}

/** @param dist The build of the nodes, the services and the bank. */
export async function startPaidCluster(
  directory: string,
  dist: string,
  lines: number,
  linesPerGroup?: number,
): Promise<PaidCluster> {
  const nodes = await BenchCluster.start(directory, dist, lines, 2, {
    yaml: UNLIMITED_QUERIES,
    linesPerGroup,
  });
  return await startServices(directory, dist, nodes);
}

/** @param feed A GTFS feed whose trains get trial fares. Without it, the trains of trains.ts are priced. */
export async function startServices(
  directory: string,
  dist: string,
  nodes: BenchCluster,
  feed?: string,
): Promise<PaidCluster> {
  const { processes } = nodes;
  const client = await nodes.connect();
  await client.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID });
  const { clusterId } = await client.cluster.describe();
  const [bank, grpc, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`) as [
    string,
    string,
    string,
  ];
  const secret = join(directory, 'bank-secret');
  writeFileSync(secret, newWebhookSecret(), { mode: 0o600 });
  const config = join(directory, 'services.yaml');
  const section = [
    'services:',
    `  clusterId: ${clusterId}`,
    ...(feed === undefined ? [`  fares: ${writeFares(join(directory, 'fares'))}`] : []),
    '  webhookNetworks: [127.0.0.0/8]',
    `  bank: { address: 'http://${bank}', secret: '${secret}' }`,
  ];
  writeFileSync(config, [readFileSync(processes.configPath, 'utf8'), ...section, ''].join('\n'));
  const program = [...profileFlags(), join(dist, 'src/cli/main.js')];
  const bankFlags = ['--directory', join(directory, 'bank'), '--listen', bank, '--secret', secret];
  const fareFlags = feed === undefined ? [] : ['--trial-fares', feed];
  const services = [
    new ServerProcess(
      'the bank',
      [...program, 'payments', 'sandbox', ...bankFlags],
      processes.logPath('bank'),
      async () => (await fetch(`http://${bank}/pay/none`)).status < 500,
    ),
    new ServerProcess(
      'the services',
      [...program, 'services', '--config', config, '--client', grpc, '--http', http, ...fareFlags],
      processes.logPath('services'),
      async () =>
        (await fetch(`http://${http}/readyz`)).ok && (await client.cluster.describe()).services.length > 0,
    ),
  ];
  for (const each of services) {
    each.start();
    await each.untilReady();
  }
  return { nodes, client, services, servicesHttp: http };
}

export const newWebhookSecret = (): string => `whsec_${randomBytes(32).toString('base64')}`;

/** Prices every leg of the trains in trains.ts. @returns The directory. */
function writeFares(directory: string): string {
  mkdirSync(directory);
  const distances = Array.from({ length: LEGS + 1 }, (_, stop) => `S${stop},${40 * stop}\n`);
  writeFileSync(join(directory, 'rates.csv'), `class,per_km,currency\n${CLASS},0.46,CNY\n`);
  writeFileSync(join(directory, 'kilometres.csv'), `station,km\n${distances.join('')}`);
  return directory;
}
