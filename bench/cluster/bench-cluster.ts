/**
 * A real cluster for a benchmark. It starts node processes on free ports, publishes large trains, runs load from separate
 * processes, and measures the resources used.
 */
import type { RailkvClient, Route, RunKey } from '../../src/client/index.js';
import { type ClusterOptions, NodeProcesses } from '../../test/cluster/node-processes.js';
import { type Driven, dismissLoadOf, drive, type Loop } from '../load/drive.js';
import { memoryMbOf } from '../load/process-usage.js';
import { type SdkOptions, sdkOf, sdkRequests } from '../load/sdk-requests.js';
import { profileFlags, type Setup } from './builds.js';
import { leaderOf, publishTrain, registerLines } from './trains.js';

/** For cluster.yaml: lifts the query rate limit of a caller, which benchmarks would otherwise measure. More limits may be appended. */
export const UNLIMITED_QUERIES = 'limits:\n  queriesPerSecond: 1000000\n  queriesBurst: 1000000\n';

/** The environment in which `railkv serve` does not start again with its own flags of V8. */
export const SINGLE_PROCESS = { UV_THREADPOOL_SIZE: '16' } as const;

export interface Measured extends Driven {
  readonly commandsPerEntry: number;
  readonly entriesPerSync: number;
  readonly memoryMb: readonly number[];
}

interface Counters {
  readonly entries: number;
  readonly syncs: number;
}

export class BenchCluster {
  private constructor(
    readonly processes: NodeProcesses,
    private readonly dist: string,
    readonly runs: readonly RunKey[],
  ) {}

  /**
   * Starts the cluster as a user does, so `railkv serve` chooses the thread pool and the flags of V8.
   * @param dist The dist/ directory of the build under test.
   * @param lines The number of railway lines, each with one train.
   */
  static async start(
    directory: string,
    dist: string,
    lines: number,
    ackQuorum: number,
    { linesPerGroup, ...options }: Pick<ClusterOptions, 'yaml' | 'environment' | 'secure'> & Setup = {},
  ): Promise<BenchCluster> {
    const environment = { UV_THREADPOOL_SIZE: process.env['UV_THREADPOOL_SIZE'], ...options.environment };
    const processes = await NodeProcesses.start({
      directory,
      dist,
      ackQuorum,
      ...options,
      environment,
      flags: profileFlags(),
    });
    const { tls } = processes;
    // The build's own SDK registers the lines, because it decides how many share a group.
    const sdk = await sdkOf(dist);
    const client = await sdk.connect({ seeds: processes.seeds, caller: 'bench', ...(tls && { tls }) });
    const runs =
      lines === 0 ? [] : await publishTrain(client, await registerLines(client, lines, linesPerGroup), 'G1');
    await client.close();
    return new BenchCluster(processes, dist, runs);
  }

  /**
   * Runs a load through the SDK and measures it.
   * @param lines The number of railway lines whose trains are sold or queried.
   */
  async measure(
    { work, read, ...loop }: Pick<SdkOptions, 'work' | 'read'> & Omit<Loop, 'module' | 'options'>,
    lines: number,
    processes: number,
  ): Promise<Measured> {
    const runs = this.runs.slice(0, lines);
    const before = await this.counters(runs);
    const { seeds, tls } = this.processes;
    const options: SdkOptions = { dist: this.dist, seeds, tls, work, read, runs };
    const driven = await drive({ ...loop, module: sdkRequests, options }, processes, this.pids);
    const after = await this.counters(runs);
    const entries = after.entries - before.entries;
    return {
      ...driven,
      commandsPerEntry: driven.answered / Math.max(1, entries),
      entriesPerSync: entries / Math.max(1, after.syncs - before.syncs),
      memoryMb: memoryMbOf(this.pids),
    };
  }

  get pids(): number[] {
    return [...this.processes.running.values()].map((child) => child.pid);
  }

  connect(): Promise<RailkvClient> {
    return this.processes.connect('bench');
  }

  /** Returns the address of the line's leader, and the group id and epoch that a caller without the SDK must send to it. */
  async leaderOf(line: string): Promise<{ readonly address: string } & Pick<Route, 'group' | 'epoch'>> {
    const client = await this.connect();
    const { nodeId, ...routed } = await leaderOf(client, line);
    await client.close();
    const node = this.processes.nodes.find(({ id }) => id === nodeId);
    if (node === undefined) throw new Error(`${nodeId} is no node of this cluster`);
    return { address: node.client, ...routed };
  }

  private async counters(runs: readonly RunKey[]): Promise<Counters> {
    const client = await this.connect();
    const positions = await Promise.all(
      runs.map((run) =>
        client.tickets.run(run, { read: 'linearizable', timeoutMs: 60_000 }).then(({ asOf }) => asOf.index),
      ),
    );
    await client.close();
    const metrics = await Promise.all(
      this.processes.nodes.map(async ({ http }) => (await fetch(`http://${http}/metrics`)).text()),
    );
    const syncs = metrics.map((text) =>
      Number(/railkv_synced_write_seconds_count\{database="log"\} (\d+)/.exec(text)?.[1] ?? 0),
    );
    return { entries: positions.reduce((sum, index) => sum + index, 0), syncs: Math.max(...syncs) };
  }

  async stop(): Promise<void> {
    dismissLoadOf(this.pids);
    await this.processes.endAll('SIGTERM');
  }
}
