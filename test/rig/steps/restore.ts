/** The steps that the scenes of a lost site share. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startAll } from '../../cluster/server-process.js';
import { describeFailure, hasFailed, isSold } from '../history.js';
import type { Load } from '../load/load.js';
import type { Stage } from '../stage.js';

/** Waits for a sale that begins after this call. */
export function untilNextSale({ load }: Stage): Promise<void> {
  const sinceMs = Date.now();
  return load.until(() => load.history.some((entry) => entry.startMs > sinceMs && isSold(entry)));
}

/** Kills all nodes and services while buyers are in flight. No order may have failed until then. */
export async function loseSite(stage: Stage): Promise<void> {
  const { nodes, services } = stage.cluster;
  stage.report(stage.history.filter(hasFailed).map(describeFailure));
  await Promise.all([nodes.endAll('SIGKILL'), ...services.map((each) => each.end())]);
  await stage.endLoads('abort');
  stage.say(`all nodes and services are killed after ${stage.history.length} orders`);
}

/** Takes steps 3 to 5 of the manual's restore. @returns a load that buys on demand in the new cluster */
export async function startRestored(stage: Stage, from: string, clusterId: string): Promise<Load> {
  const { cluster } = stage;
  await cluster.startNodes(...cluster.nodeIds);
  const config = join(cluster.directory, 'services.yaml');
  const ids = `clusterId: ${clusterId}\n  formerly: [${from}]`;
  writeFileSync(config, readFileSync(config, 'utf8').replace(`clusterId: ${from}`, ids));
  await startAll(cluster.services);
  return stage.startLoad({ ...stage.load.plan, name: 'later', isOnDemand: true, buyersMin: 0 });
}

/** Lets buyers order on demand. `expected` is the outcome that each must get. */
export async function expectOrders(
  stage: Stage,
  buyers: number,
  expected: 'ok' | 'SALE_CLOSED',
): Promise<void> {
  const entries = await stage.load.serve(buyers);
  const others = entries.filter((entry) => (expected === 'ok' ? !isSold(entry) : entry.outcome !== expected));
  if (others[0] !== undefined) throw new Error(`expected ${expected}, but ${describeFailure(others[0])}`);
  if (expected !== 'ok') stage.say(`before the reconciliation, ${entries[0]?.message}`);
}

export async function reconcile(stage: Stage): Promise<void> {
  const { compared, differences } = JSON.parse(
    await stage.cluster.cli.done('payments', 'reconcile', '-o', 'json'),
  );
  stage.say(`the reconciliation compared ${compared} payments, and repaired ${differences.length}`);
}
