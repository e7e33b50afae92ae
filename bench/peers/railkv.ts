/** railkv's entry in the comparison, for this build or another one. It is called through its SDK and by plain gRPC calls. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { RailkvClient, RunKey } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import { CALLER_METADATA, TICKETS } from '../../src/proto/services.js';
import { BenchCluster, UNLIMITED_QUERIES } from '../cluster/bench-cluster.js';
import type { Build } from '../cluster/builds.js';
import { LEGS, publishTrain, purchase, soldOn } from '../cluster/trains.js';
import { answerTo, type RepeatedCall } from '../load/h2load.js';
import { type SdkOptions, sdkRequests } from '../load/sdk-requests.js';
import { type PlainSaleOptions, plainSale } from './plain-sale.js';
import { type RailkvKeysOptions, railkvKeys } from './railkv-keys.js';
import type { Prepared, RunningSystem, System, Way } from './system.js';
import { type QueryWork, TRAINS_AN_ANSWER, type Work } from './works.js';

const HEADERS = { [CALLER_METADATA]: 'bench' };

/** @param lines The largest number of railway lines that any workload sells from. */
export const railkv = (name: string, { dist, ...setup }: Build, lines: number, ackQuorum = 2): System => ({
  name,
  needs: [],
  start: async (directory) => {
    const cluster = await BenchCluster.start(directory, dist, lines + 1, ackQuorum, {
      yaml: UNLIMITED_QUERIES,
      ...setup,
    });
    const client = await cluster.connect();
    const names = cluster.runs.map(({ line }) => line);
    const asked = names.at(-1)!;
    const trains = Array.from({ length: TRAINS_AN_ANSWER - 1 }, (_, i) => `Q${i + 1}`);
    for (const train of trains) await publishTrain(client, [asked], train);
    return new RunningRailkv(name, dist, cluster, client, names);
  },
});

class RunningRailkv implements RunningSystem {
  readonly version: string;
  readonly warmsUp = true;
  private trains = 0;
  readonly #nationalRuns: RunKey[] = [];

  constructor(
    private readonly name: string,
    private readonly dist: string,
    private readonly cluster: BenchCluster,
    private readonly client: RailkvClient,
    private readonly lines: readonly string[],
  ) {
    this.version = cluster.processes.railkv('--version').trim();
  }

  get pids(): number[] {
    return this.cluster.pids;
  }

  ways(work: Work): readonly Way[] {
    const way = (prepare: () => Promise<Prepared>): Way[] => [{ name: this.name, prepare }];
    switch (work.kind) {
      case 'sale':
        return way(() =>
          work.lines === undefined ? this.sale(work.trains) : this.#nationalSale(work.trains, work.lines),
        );
      case 'plain-sale':
        return way(() => this.plainSale());
      case 'query':
        return way(async () => ({ load: await this.query(work.read) }));
      case 'sdk-query':
        return way(async () => this.sdk('query', this.cluster.runs.slice(0, work.trains), work.read));
      case 'sold-out':
        return way(() => this.soldOut());
      case 'txn':
      case 'lock':
      case 'watch': {
        const options: RailkvKeysOptions = {
          dist: this.dist,
          seeds: this.cluster.processes.seeds,
          kind: work.kind,
        };
        // An older build lacks these calls.
        if (!existsSync(join(this.dist, 'src/client/feed'))) return [];
        return way(async () => ({ load: { module: railkvKeys, options } }));
      }
      case 'search':
      case 'paid':
      case 'store-paid':
      case 'paid-national':
      case 'paid-sold-out':
        return [];
    }
  }

  private sdk(
    work: SdkOptions['work'],
    runs: readonly RunKey[],
    read: SdkOptions['read'] = 'stale',
  ): Prepared {
    const { seeds } = this.cluster.processes;
    const options: SdkOptions = { dist: this.dist, seeds, work, read, runs };
    return { load: { module: sdkRequests, options } };
  }

  private publish(lines: number, seats?: 'one'): Promise<RunKey[]> {
    this.trains += 1;
    return publishTrain(this.client, this.lines.slice(0, lines), `B${this.trains}`, seats);
  }

  private async sale(trains: number): Promise<Prepared> {
    const runs = await this.publish(trains);
    return { ...this.sdk('buy', runs), sold: () => soldOn(this.client, runs) };
  }

  /** All turns sell the same trains, because new ones for each turn would multiply the size of the timetable. */
  async #nationalSale(trains: number, lines: number): Promise<Prepared> {
    const runs = this.#nationalRuns;
    while (runs.length < trains) runs.push(...(await this.publish(lines)));
    const before = await soldOn(this.client, runs);
    // In the order of publication, consecutive buyers would reach the same shared group, and be batched better than real ones.
    const shuffled = runs
      .map((run) => ({ run, rank: Math.random() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ run }) => run);
    return { ...this.sdk('buy', shuffled), sold: async () => (await soldOn(this.client, runs)) - before };
  }

  private async soldOut(): Promise<Prepared> {
    const runs = await this.publish(1, 'one');
    const buyers = Array.from({ length: LEGS }, (_, n) => purchase(runs, n, `first-${n}`));
    await Promise.all(buyers.map((each) => this.client.tickets.buy(each)));
    return this.sdk('sold-out', runs);
  }

  private async plainSale(): Promise<Prepared> {
    const [run] = await this.publish(1);
    const options: PlainSaleOptions = { ...(await this.cluster.leaderOf(run!.line)), run: run! };
    return { load: { module: plainSale, options }, sold: () => soldOn(this.client, [run!]) };
  }

  private async query(read: QueryWork['read']): Promise<RepeatedCall> {
    const run = this.cluster.runs.at(-1)!;
    const { address, group, epoch } = await this.cluster.leaderOf(run.line);
    const level = { stale: 0, linearizable: 2 }[read];
    const message = TICKETS.queryLine.requestSerialize({
      routed: { group, epoch },
      line: run.line,
      fromStation: 'S0',
      toStation: `S${LEGS}`,
      date: run.date,
      read: { level },
    });
    const call = { address, path: TICKETS.queryLine.path, message, headers: HEADERS };
    const { offers } = pb.QueryLineResponse.decode(await answerTo(call));
    if (offers.length !== TRAINS_AN_ANSWER) throw new Error(`${offers.length} trains answer the query`);
    return call;
  }

  async stop(): Promise<void> {
    await this.client.close();
    await this.cluster.stop();
  }
}
