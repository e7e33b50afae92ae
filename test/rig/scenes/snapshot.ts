/**
 * Saves a snapshot of a whole cluster during a sale, and restores it as a second cluster. That cluster must have every sale that
 * was acknowledged before the save began.
 */
import { join } from 'node:path';
import { connect, RailkvError } from '../../../src/client/index.js';
import { NodeProcesses } from '../../cluster/node-processes.js';
import { UNNOTICED } from '../checks/steady-sale.js';
import { steadySale } from '../load/steady-sale.js';
import { phase, quiet, railkv, type Scene, type Stage, type Step } from '../stage.js';

/**
 * The number of sales that are looked up in the restored cluster. The last ones before the save are the most likely to be
 * missing.
 */
const LOOKED_UP = 500;

/**
 * A long timeout, because two clusters and a sale share this machine, and the restored cluster has only just started. The
 * scene checks whether it responds, not how fast.
 */
const PATIENCE_MS = 20_000;

async function expectSalesIn(stage: Stage, seeds: readonly string[]): Promise<void> {
  const savedMs = stage.phases.find(({ name }) => name === 'save')!.fromMs;
  const sold = stage.history
    .flatMap(({ order, endMs }) => (order && endMs < savedMs ? order : []))
    .slice(-LOOKED_UP);
  const client = await connect({ seeds, caller: stage.load.plan.access.caller, readTimeoutMs: PATIENCE_MS });
  const gone: string[] = [];
  for (const { reference } of sold)
    await client.tickets.order(reference, { read: 'linearizable' }).catch((error: unknown) => {
      if (!(error instanceof RailkvError) || error.reason !== 'ORDER_NOT_FOUND') throw error;
      gone.push(reference);
    });
  await client.close();
  stage.check(
    `the restored cluster has the last ${sold.length} sales of before the save ${gone.slice(0, 5).join(' ')}`,
    sold.length > 0 && gone.length === 0,
  );
}

const restoreElsewhere: Step = async (stage) => {
  const restored = await NodeProcesses.start({
    directory: join(stage.directory, 'elsewhere'),
    made: (config) => stage.done('snapshot', 'restore', 'backup', '--config', config),
  });
  await expectSalesIn(stage, restored.seeds).finally(() => restored.endAll('SIGTERM'));
};

export const SNAPSHOT: Scene = {
  name: 'snapshot',
  summary: 'a snapshot is saved during the sale, verified, and restored as another cluster',
  cluster: { nodes: 5, zones: 5 },
  load: steadySale(),
  steps: [
    quiet('before'),
    phase('save', railkv('snapshot save backup')),
    railkv('snapshot verify backup'),
    phase('restore elsewhere', restoreElsewhere),
    quiet('after'),
  ],
  checks: UNNOTICED,
};
