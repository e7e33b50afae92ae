/** railkv with its order, payment and notification services. It has a cluster of its own, because a cluster that sells for money
 *  refuses unpaid purchases. */

import type { RailkvClient, RunKey } from '../../src/client/index.js';
import { eventually } from '../../test/eventually.js';
import type { Build } from '../cluster/builds.js';
import { type PaidCluster, startPaidCluster } from '../cluster/paid-cluster.js';
import { LEGS, publishTrain, purchase, soldOn } from '../cluster/trains.js';
import { dismissLoadOf } from '../load/drive.js';
import { type PaidOrderOptions, paidOrders } from '../load/paid-orders.js';
import type { Prepared, RunningSystem, System, Way } from './system.js';
import type { Work } from './works.js';

/** How long the services may take to see a new train, and to record the last notifications of a measurement. */
const SETTLE_MS_MAX = 30_000;
const POLL_MS = 100;

/** @param lines The most lines that a workload sells from. */
export const railkvWithServices = (name: string, { dist, ...setup }: Build, lines: number): System => ({
  name,
  needs: [],
  start: async (directory) =>
    new RunningServices(name, dist, await startPaidCluster(directory, dist, lines, setup)),
});

/** @returns Whether the condition came to hold in time. */
const holdsInTime = (holds: () => Promise<boolean>): Promise<boolean> =>
  eventually('the services', holds, POLL_MS, SETTLE_MS_MAX).catch(() => false);

/** Counts the orders on these trains that are sold and whose notification is recorded. */
export async function soldAndNotified(client: RailkvClient, runs: readonly RunKey[]): Promise<number> {
  const pending = async (): Promise<number> =>
    (await client.ledger.listOutbox({ kinds: ['messages'], limit: 1 })).waiting;
  await holdsInTime(async () => (await pending()) === 0);
  return (await soldOn(client, runs)) - (await pending());
}

class RunningServices implements RunningSystem {
  readonly version: string;
  readonly warmsUp = true;
  readonly pids: readonly number[];
  readonly servicePids: readonly number[];
  private trains = 0;

  constructor(
    private readonly name: string,
    private readonly dist: string,
    private readonly cluster: PaidCluster,
  ) {
    this.version = cluster.nodes.processes.railkv('--version').trim();
    this.pids = cluster.nodes.pids;
    this.servicePids = cluster.services.map(({ pid }) => pid);
  }

  ways(work: Work): readonly Way[] {
    const { name } = this;
    if (work.kind === 'paid') return [{ name, prepare: () => this.paid(work.trains) }];
    return work.kind === 'paid-sold-out' ? [{ name, prepare: () => this.soldOut() }] : [];
  }

  private async paid(trains: number): Promise<Prepared> {
    const { client } = this.cluster;
    const runs = await this.publish(trains, 'all');
    return { ...this.load('paid', runs), sold: () => soldAndNotified(client, runs) };
  }

  private async soldOut(): Promise<Prepared> {
    const runs = await this.publish(1, 'one');
    for (let n = 0; n < LEGS; n += 1) {
      const buyer = `first-${this.trains}-${n}`;
      await this.cluster.client.orders.place({ ...purchase(runs, n, buyer), buyer });
    }
    return this.load('sold-out', runs);
  }

  private load(work: PaidOrderOptions['work'], runs: readonly RunKey[]): Prepared {
    const options: PaidOrderOptions = {
      dist: this.dist,
      seeds: this.cluster.nodes.processes.seeds,
      work,
      runs,
    };
    return { load: { module: paidOrders, options } };
  }

  /** Waits until the order service has a price for each train, because older builds read a new train from any replica. */
  private async publish(trains: number, seats: 'all' | 'one'): Promise<RunKey[]> {
    const { client, nodes } = this.cluster;
    this.trains += 1;
    const lines = nodes.runs.slice(0, trains).map(({ line }) => line);
    const runs = await publishTrain(client, lines, `P${this.trains}`, seats);
    const trips = runs.map((run) => purchase([run], 0, '').offer);
    const arePriced = async (): Promise<boolean> =>
      (await client.orders.fares(trips)).every(({ classes }) => classes.length > 0);
    if (!(await holdsInTime(arePriced))) throw new Error('the order service has no price for the new trains');
    return runs;
  }

  async stop(): Promise<void> {
    const { client, services, nodes } = this.cluster;
    dismissLoadOf([...this.pids, ...this.servicePids]);
    await client.close();
    for (const each of [...services].reverse()) await each.end('SIGTERM');
    await nodes.stop();
  }
}
