/** The fixture of most cluster tests: three nodes with a few trains on sale, in a temporary directory. */

import type { ConnectOptions, Order, RailkvClient, RunKey, RunPlan } from '../../../src/client/index.js';
import { temporaryFolder } from '../../../src/env/testing/temporary-folder.js';
import { type ClusterOptions, NodeProcesses } from '../node-processes.js';
import { type RunOptions, railkv, type Said } from './command-line.js';
import { initInProcess, railkvInProcess } from './in-process.js';

const DAY_MS = 86_400_000;
const STATIONS = ['北京南', '天津南', '济南西', '徐州东', '南京南', '苏州北', '上海虹桥'];
/** Midnight in Shanghai, two weeks ahead. */
const START_MS = Math.floor(Date.now() / DAY_MS) * DAY_MS + 14 * DAY_MS - 8 * 3_600_000;
export const DATE = new Date(START_MS + 8 * 3_600_000).toISOString().slice(0, 10);

const CODES = ['VNP', 'TIP', 'JGK', 'UUH', 'NKH', 'OHH', 'AOH'];

/** `line-1` has G1 and G11, `line-2` G2 and G12, and so on: 50 seats in second class, 4 in first. */
function planOf(run: RunKey): RunPlan {
  return {
    run,
    stops: STATIONS.map((name, at) => ({
      station: CODES[at]!,
      name,
      arrivalS: 8 * 3_600 + at * 2_400,
      departureS: 8 * 3_600 + at * 2_400 + (at === STATIONS.length - 1 ? 0 : 120),
    })),
    coaches: [
      { number: 1, class: 'first', rows: 1, letters: 'ACDF', windows: 'AF', aisles: 'CD' },
      { number: 2, class: 'second', rows: 10, letters: 'ABCDF', windows: 'AF', aisles: 'CD' },
    ],
    dayStartMs: START_MS,
    timezone: 'Asia/Shanghai',
  };
}

export interface TicketClusterOptions extends Pick<ClusterOptions, 'yaml' | 'beforeInit'> {
  readonly lines?: number;
}

export class TicketCluster {
  readonly runs: readonly RunKey[];
  #passengers = 0;

  private constructor(
    readonly directory: string,
    readonly nodes: NodeProcesses,
    readonly client: RailkvClient,
    lines: number,
  ) {
    this.runs = Array.from({ length: lines }, (_, at) =>
      [`G${at + 1}`, `G${at + 11}`].map((train) => ({ line: `line-${at + 1}`, train, date: DATE })),
    ).flat();
  }

  static async start({ lines = 3, ...options }: TicketClusterOptions = {}): Promise<TicketCluster> {
    const directory = temporaryFolder();
    const nodes = await NodeProcesses.start({ directory, made: initInProcess, ...options });
    const client = await nodes.connect('railway');
    const cluster = new TicketCluster(directory, nodes, client, lines);
    const stations = STATIONS.map((name, at) => ({ code: CODES[at]!, name }));
    await client.tickets.registerLines(
      [...new Set(cluster.runs.map(({ line }) => line))].map((line) => ({ line, name: line, stations })),
    );
    for (const run of cluster.runs) await client.tickets.publish(planOf(run), { timeoutMs: 30_000 });
    return cluster;
  }

  async end(): Promise<void> {
    await this.client.close();
    await this.nodes.endAll('SIGKILL');
  }

  /** Connects an additional client to the cluster. */
  connect(options: Partial<ConnectOptions> = {}): Promise<RailkvClient> {
    return this.nodes.connect('railway', options);
  }

  /** Buys one second-class seat for a new passenger, from the first stop to the last. */
  async buy(run: RunKey = this.runs[0]!): Promise<Order> {
    this.#passengers += 1;
    const to = STATIONS.length - 1;
    return await this.client.tickets.buy({
      offer: { run, from: { station: CODES[0]!, stop: 0 }, to: { station: CODES[to]!, stop: to } },
      class: 'second',
      passengers: [`rider-${this.#passengers}`],
      timeoutMs: 30_000,
    });
  }

  /** Buys one seat on every train, which shows that every railway line is available. */
  async buyEverywhere(): Promise<Order[]> {
    return await Promise.all(this.runs.map((run) => this.buy(run)));
  }

  /** Runs the railkv command against this cluster, in this process. The caller is `railway`. */
  cli(args: readonly string[]): Promise<Said> {
    return railkvInProcess(args, this.#cliOptions());
  }

  /** Like `cli`, but in a process of its own. */
  cliProcess(args: readonly string[], env?: RunOptions['env']): Promise<Said> {
    return railkv(args, this.#cliOptions(env)).ended;
  }

  #cliOptions(env?: RunOptions['env']): RunOptions {
    return {
      cwd: this.directory,
      env: { RAILKV_CLUSTER: this.nodes.seeds.join(','), RAILKV_CALLER: 'railway', ...env },
    };
  }

  /** Returns the free, held and sold seats of each class on each segment of each train, from linearizable reads. */
  async books(): Promise<string> {
    const lines: string[] = [];
    for (const run of this.runs) {
      const { inventory, open } = await this.client.tickets.run(run, {
        read: 'linearizable',
        timeoutMs: 20_000,
      });
      for (const { class: name, free, held, sold } of inventory)
        lines.push(`${run.train} ${open} ${name}: ${free.join(' ')} | ${held.join(' ')} | ${sold.join(' ')}`);
    }
    return lines.join('\n');
  }

  /** Returns the status that a node reports, or undefined if the request fails. */
  async status(
    node: string,
  ): Promise<Awaited<ReturnType<RailkvClient['cluster']['nodeStatus']>> | undefined> {
    return await this.client.cluster
      .nodeStatus(node, { groups: true, timeoutMs: 2_000 })
      .catch(() => undefined);
  }

  /** The last line of a node's log, as its fields. */
  lastLine(node: string): Readonly<Record<string, unknown>> {
    const line = this.nodes.logTail(node, 1);
    return line.startsWith('{') ? (JSON.parse(line) as Record<string, unknown>) : { msg: line };
  }
}
