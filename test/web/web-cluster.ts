/** Runs `railkv start` in a temporary folder: a cluster with the sample timetable, the services, the sandbox bank and one gateway. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectGrpc as connect } from '../../src/client/grpc/connect.js';
import type { RailkvClient } from '../../src/client/index.js';
import type { CallerRole } from '../../src/proto/principal.js';
import { railkv, type Said, type Watched } from '../cluster/faults/command-line.js';
import { freePorts } from '../cluster/node-processes.js';

export interface WebClusterOptions {
  /** The default is 1. Every node holds a replica of each line. */
  readonly nodes?: number;
  /** Runs `railkv start --secure`. */
  readonly secure?: boolean;
  /** The default is `paid`. */
  readonly sales?: 'open' | 'notify' | 'paid';
  /** Keys of the cluster file's `web` section. Unless `limits` is given, the rate limits are too high for a test to reach. */
  readonly web?: Readonly<Record<string, unknown>>;
  /** More lines of the cluster file. */
  readonly yaml?: string;
  /** More options of `railkv start`, such as `--no-sample`. */
  readonly args?: readonly string[];
}

export interface WebCluster {
  /** The URLs of the gateway's sites, without a trailing slash. */
  readonly shop: string;
  readonly console: string;
  readonly staff: string;
  /** The URL of the gateway's metrics. */
  readonly metrics: string;
  /** The working directory of all commands, with cluster.yaml and, on a secure cluster, certs/. */
  readonly directory: string;
  /** The `railkv start` process. */
  readonly start: Watched;
  /** Kills a node with SIGKILL, and adds it to `killed`. */
  kill(node: string): void;
  readonly killed: readonly string[];
  /** Runs a command against the cluster: as an operator, and on an insecure cluster under the name `DEFAULT_BUYER`. */
  run(...args: string[]): Promise<Said>;
  /** Connects an SDK client, which `stop` closes. On an insecure cluster the role is only the caller's name. */
  connect(role?: CallerRole): Promise<RailkvClient>;
  /** Starts one more gateway with the shop and the API, which `stop` ends. The options replace the default ones. */
  addGateway(
    options?: Readonly<Record<string, string>>,
  ): Promise<{ readonly shop: string; readonly process: Watched }>;
  /** Stops every process and removes the folder. */
  stop(): Promise<void>;
}

/** The buyer of requests that name none, on an insecure cluster. */
export const DEFAULT_BUYER = 'visitor';

const NO_LIMITS = { requestsPerAddress: 1_000_000, changesPerBuyer: 1_000_000, changesPerSeller: 1_000_000 };

export async function startWebCluster(options: WebClusterOptions = {}): Promise<WebCluster> {
  const { nodes = 1, secure = false, sales = 'paid' } = options;
  const directory = mkdtempSync(join(tmpdir(), 'railkv-web-'));
  const addresses = (await freePorts(nodes * 3 + 1)).map((port) => `127.0.0.1:${port}`);
  const http = addresses.pop();
  const members = Array.from({ length: nodes }, (_, at) => {
    const [peer, client = '', http] = addresses.slice(at * 3);
    return { id: `n${at + 1}`, peer, client, http };
  });
  const lines = [
    `cluster: { name: test, replicas: ${nodes}, sales: ${sales} }`,
    'insecure: true',
    'dataDirectory: data',
    `nodes: ${JSON.stringify(members)}`,
    `web: ${JSON.stringify({ http, limits: NO_LIMITS, ...options.web })}`,
    options.yaml ?? '',
  ];
  writeFileSync(join(directory, 'cluster.yaml'), lines.join('\n'));

  const file = secure ? 'secure.yaml' : 'cluster.yaml';
  const config = ['--config', file];
  const place = { cwd: directory, env: { RAILKV_CALLER: DEFAULT_BUYER } };
  const start = railkv(['start', ...(secure ? ['--secure'] : []), ...(options.args ?? [])], place);
  const gateways: Watched[] = [];
  const clients: RailkvClient[] = [];
  const stop = async (): Promise<void> => {
    await Promise.all(clients.map((client) => client.close()));
    for (const { child } of [...gateways, start]) child.kill('SIGTERM');
    await Promise.all([...gateways, start].map(({ ended }) => ended));
  };
  const shown = (pattern: RegExp): string => {
    const found = pattern.exec(start.out)?.[1];
    if (found === undefined) throw new Error(`the start screen lacks ${pattern}:\n${start.out}${start.err}`);
    return found;
  };
  const pidOf = (node: string): number => Number(shown(new RegExp(`^ +${node}(?: +\\S+){3} +(\\d+) `, 'm')));
  const killed: string[] = [];
  const read = (name: string): string => readFileSync(join(directory, 'certs', name), 'utf8');
  try {
    await start.printed(/^ready: /m);
    return {
      shop: shown(/^ +Shop +(\S+)\/ /m),
      console: shown(/^ +Console +(\S+)\/ /m),
      staff: shown(/^ +Staff +(\S+)\/ /m),
      metrics: `http://${http}/metrics`,
      directory,
      start,
      kill(node) {
        process.kill(pidOf(node), 'SIGKILL');
        killed.push(node);
      },
      killed,
      run: (...args) =>
        railkv([...args, ...config, ...(secure ? ['--cert', 'certs/operator.crt'] : [])], place).ended,
      async connect(role = 'operator') {
        const tls = () => ({
          ca: read('client-ca.crt'),
          certificate: read(`${role}.crt`),
          key: read(`${role}.key`),
        });
        const seeds = members.map(({ client }) => client);
        const client = await connect({ seeds, caller: role, ...(secure && { tls: tls() }) });
        clients.push(client);
        return client;
      },
      async addGateway(options) {
        const all = { config: file, only: 'shop', shop: '127.0.0.1:0', http: '127.0.0.1:0', ...options };
        const args = Object.entries(all).flatMap(([name, value]) => [`--${name}`, value]);
        const process = railkv(['web', ...args], place);
        gateways.push(process);
        const [, shop = ''] = await process.printed(/^ready: shop (\S+)\/ /m);
        return { shop, process };
      },
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}
