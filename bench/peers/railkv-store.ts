/** railkv's nodes alone in a paid sale. They are a cluster of their own, because running services would consume the outbox. */
import { pb } from '../../src/proto/index.js';
import { BenchCluster, UNLIMITED_QUERIES } from '../cluster/bench-cluster.js';
import type { Build } from '../cluster/builds.js';
import { publishTrain, registerLines } from '../cluster/trains.js';
import { sdkOf } from '../load/sdk-requests.js';
import { soldAndNotified } from './railkv-services.js';
import { type StoreOrderOptions, storeOrders } from './store-orders.js';
import type { Prepared, System } from './system.js';

/** @param lines The most lines that a workload sells from. */
export const railkvStore = (name: string, { dist, ...setup }: Build, lines: number): System => ({
  name,
  needs: [],
  start: async (directory) => {
    const cluster = await BenchCluster.start(directory, dist, 0, 2, { yaml: UNLIMITED_QUERIES, ...setup });
    const client = await (await sdkOf(dist)).connect({ seeds: cluster.processes.seeds, caller: 'bench' });
    await client.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID });
    const names = await registerLines(client, lines, setup.linesPerGroup);
    let published = 0;
    const prepare = async (trains: number): Promise<Prepared> => {
      published += 1;
      const runs = await publishTrain(client, names.slice(0, trains), `P${published}`);
      const options: StoreOrderOptions = { dist, seeds: cluster.processes.seeds, runs };
      // A second generator would receive outbox tasks for which the first one waits.
      return {
        load: { module: storeOrders, options },
        processes: 1,
        sold: () => soldAndNotified(client, runs),
      };
    };
    return {
      version: cluster.processes.railkv('--version').trim(),
      warmsUp: true,
      pids: cluster.pids,
      ways: (work) => (work.kind === 'store-paid' ? [{ name, prepare: () => prepare(work.trains) }] : []),
      async stop() {
        await client.close();
        await cluster.stop();
      },
    };
  },
});
