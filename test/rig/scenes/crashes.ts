/** Nodes are killed or lose power during the sale of a hot train. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cutPower } from '../../cluster/power-cut/power-cut.js';
import { auditLastDisk } from '../checks/last-disk.js';
import { auditPurchases } from '../checks/purchases.js';
import { showFigures } from '../checks/steady-sale.js';
import type { ClusterPlan } from '../cluster/cluster.js';
import { hotTrain } from '../load/hot-train.js';
import type { Options } from '../options.js';
import type { Scene, Stage, Step } from '../stage.js';

const DOWN_MS = 3_000;

async function kill(stage: Stage, nodes: readonly string[]): Promise<void> {
  const inFlight = await stage.load.untilInFlight();
  await Promise.all(nodes.map((node) => stage.cluster.nodes.end(node, 'SIGKILL')));
  stage.say(`kill -9 ${nodes.join(' ')}: ${inFlight} purchases in flight`);
}

const killLeaders: Step = async (stage) => {
  for (const share of [0.25, 0.5].slice(0, stage.options.kills)) {
    await stage.load.untilServed(share);
    const leader = await stage.cluster.leaderOf(stage.lines[0]!);
    await stage.phase(`the leader ${leader} is killed`, async () => {
      await kill(stage, [leader]);
      await sleep(DOWN_MS);
      await stage.cluster.startNodes(leader);
    });
  }
};

const killAll: Step = async (stage) => {
  const { cluster, load } = stage;
  await load.untilServed(0.4);
  await stage.phase('all nodes are killed', async () => {
    await kill(stage, cluster.nodeIds);
    for (const id of cluster.options.recordsSyncs ? cluster.nodeIds : []) {
      const { files, filesCut, bytesLost } = cutPower(
        join(stage.directory, 'synced'),
        cluster.nodes.dataDirectory(id),
      );
      stage.say(
        `power cut on ${id}: ${filesCut} of ${files} files have lost ${bytesLost} bytes that were never synced`,
      );
    }
    await cluster.startNodes(...cluster.nodeIds);
  });
};

const replicasEverywhere = ({ nodes = 3 }: Options): ClusterPlan => ({ replicas: nodes });
const checks: readonly Step[] = [
  showFigures,
  auditPurchases,
  (stage) => stage.options.loseDisks && auditLastDisk(stage),
];

export const CRASHES: readonly Scene[] = [
  {
    name: 'kill-leaders',
    summary: "the leader of a hot train's line is killed twice",
    cluster: replicasEverywhere,
    load: hotTrain,
    steps: [killLeaders],
    checks,
  },
  {
    name: 'kill-all',
    summary: 'all nodes are killed at the same time',
    cluster: replicasEverywhere,
    load: hotTrain,
    steps: [killAll],
    checks,
  },
  {
    name: 'power-cut',
    summary: 'all nodes are killed, and every file is truncated to its last sync',
    cluster: (options) => ({ ...replicasEverywhere(options), recordsSyncs: true }),
    load: hotTrain,
    steps: [killAll],
    checks,
  },
];
