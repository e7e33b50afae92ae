/**
 * The scene of a site that is restored from snapshots of its disks. The disks of five nodes are copied one after another during paid sales,
 * and the site is lost. The operator starts the images, and then follows `railkv status` and the manual.
 */
import { cpSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Step as Advice } from '../../../src/health/step.js';
import { EXIT } from '../../../src/proto/exit-codes.js';
import { auditLostSales } from '../checks/lost-sales.js';
import { ALL_SERVICES } from '../cluster/cluster.js';
import { CONNECTION_FARES, singlesAndItineraries } from '../load/connections.js';
import { phase, type Scene, type Stage, type Step } from '../stage.js';
import { expectOrders, loseSite, reconcile, startRestored, untilNextSale } from '../steps/restore.js';

/** After this long, a node's disk proves that an earlier image of a peer is old. */
const BETWEEN_IMAGES_MS = 3_000;
const STATUS_MS_MAX = 60_000;

const sellOn = (stage: Stage): Promise<unknown> =>
  Promise.all([untilNextSale(stage), sleep(BETWEEN_IMAGES_MS)]);
const firstImageMs = ({ phases }: Stage): number => phases[0]!.fromMs;

const takeImages: Step = async (stage) => {
  const { nodes } = stage.cluster;
  for (const [id, server] of nodes.running) {
    server.kill('SIGSTOP');
    cpSync(nodes.dataDirectory(id), join(stage.directory, 'images', id), { recursive: true });
    server.kill('SIGCONT');
    await sellOn(stage);
  }
};

/** Starts the nodes that the status does not call refused, until it names the recovery. */
const startImages: Step = async (stage) => {
  const { nodes, cli, directory } = stage.cluster;
  renameSync(join(directory, 'data'), join(directory, 'lost'));
  renameSync(join(directory, 'images'), join(directory, 'data'));
  let refused: { subject: string; message: string; next: string; step: Advice }[] = [];
  nodes.startAll();
  for (const endMs = Date.now() + STATUS_MS_MAX; Date.now() < endMs;) {
    await sleep(10_000);
    const { code, out } = await cli.run('status', '-o', 'json');
    stage.expect(code === EXIT.attention, `railkv status has exited with ${code}`);
    refused = JSON.parse(out).problems.filter(({ kind }: { kind: string }) => kind === 'node-refused');
    const last = refused.find(
      ({ step }) => (step.otherwise ?? step).action === 'recover-directories' && step.action !== 'start',
    );
    if (last !== undefined) return stage.say(`status: ${last.message}\n  next: ${last.next}`);
    for (const { id } of nodes.nodes)
      if (!nodes.running.has(id) && !refused.some(({ subject }) => subject === id)) nodes.start(id);
  }
  throw new Error(`the status does not advise the recovery: ${JSON.stringify(refused)}`);
};

const recoverDirectories: Step = async (stage) => {
  const { nodes, nodeIds, cli, directory } = stage.cluster;
  await nodes.endAll('SIGTERM');
  renameSync(join(directory, 'data'), join(directory, 'former'));
  const directories = nodeIds.map((id) => join('former', id));
  const taken = new Date(firstImageMs(stage)).toISOString();
  await stage.done(
    'recover',
    'directories',
    '--data',
    ...directories,
    '--taken',
    taken,
    '--out',
    'recovered',
  );
  const { clusterId, from } = JSON.parse(await cli.done('snapshot', 'restore', 'recovered', '-o', 'json'));
  await startRestored(stage, from, clusterId);
  await expectOrders(stage, 1, 'SALE_CLOSED');
  const { code } = await stage.operate('payments', 'reconcile', '--dry-run');
  stage.check('the dry run finds differences', code === EXIT.attention);
  await reconcile(stage);
  await expectOrders(stage, 2, 'ok');
};

export const IMAGES: Scene = {
  name: 'images',
  summary: 'five selling nodes are recovered from images of their disks',
  cluster: { nodes: 5, services: [ALL_SERVICES, ALL_SERVICES], fares: CONNECTION_FARES },
  load: singlesAndItineraries({ rate: 16 }),
  steps: [sellOn, phase('images', takeImages), loseSite, startImages, recoverDirectories],
  checks: [
    (stage) =>
      auditLostSales(stage, {
        event: 'the first image',
        atMs: firstImageMs(stage),
        lossSeconds: 0,
        isExact: false,
      }),
  ],
};
