/**
 * The scene of a site that is restored from snapshots of its disks. The disks of five nodes are copied one after another during paid sales,
 * and the site is lost. The operator starts the images, and then follows `railkv status` and the manual.
 */
import { cpSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, RailkvError } from '../../../src/client/index.js';
import type { Step } from '../../../src/health/step.js';
import { EXIT } from '../../../src/proto/exit-codes.js';
import type { NodeProcesses } from '../node-processes.js';
import { publishConnections } from './booking-scene.js';
import { audit, buy, type Receipt, startRestored } from './restored-sale.js';
import type { Stage } from './stage.js';

/** After this long, a node's disk proves that an earlier image of a peer is old. */
const BETWEEN_IMAGES_MS = 3_000;
const STATUS_MS_MAX = 60_000;

type Say = (text: string) => void;

export async function restoreImages(
  stage: Stage,
  { atOnce }: { readonly atOnce: number },
  say: Say,
): Promise<boolean> {
  const { nodes } = stage;
  const inStage = (name: string): string => join(nodes.options.directory, name);
  const railkv = (code: number, ...args: string[]): string => {
    const out = expectExit(nodes, code, args);
    say(`$ railkv ${args.join(' ')}\n${out.split('\n').slice(0, 16).join('\n').trimEnd()}`);
    return out;
  };
  await publishConnections(stage);
  const { receipts, takenMs } = await sellWhileImaging(stage, inStage('images'), atOnce);
  say(`the site is lost after ${receipts.length} orders, and the images of its five disks are started`);
  rmSync(inStage('data'), { recursive: true });
  cpSync(inStage('images'), inStage('data'), { recursive: true });
  say(await startImages(nodes));

  await nodes.endAll('SIGTERM');
  renameSync(inStage('data'), inStage('former'));
  const directories = nodes.nodes.map(({ id }) => join('former', id));
  const taken = new Date(takenMs).toISOString();
  railkv(EXIT.ok, 'recover', 'directories', '--data', ...directories, '--taken', taken, '--out', 'recovered');
  const { clusterId, from } = JSON.parse(nodes.railkv('snapshot', 'restore', 'recovered', '-o', 'json'));
  await startRestored(stage, from, clusterId);
  const client = await connect({ seeds: nodes.seeds, caller: 'auditor' });
  try {
    const early = await buy(client, 2 * receipts.length + 1_000, receipts).catch((error: unknown) => error);
    if (!(early instanceof RailkvError && early.reason === 'SALE_CLOSED'))
      throw new Error(`an order before the reconciliation was not refused: ${String(early)}`);
    say(`before the reconciliation, ${early.message}`);
    railkv(EXIT.attention, 'payments', 'reconcile', '--dry-run');
    const { compared, differences } = JSON.parse(nodes.railkv('payments', 'reconcile', '-o', 'json'));
    say(`the reconciliation compared ${compared} payments, and repaired ${differences.length}`);
    return await audit(
      stage,
      client,
      receipts,
      { event: 'the first image', atMs: takenMs, lossSeconds: 0, isExact: false },
      say,
    );
  } finally {
    await client.close();
  }
}

/** @returns the orders of the buyers, and the time of the first image */
async function sellWhileImaging(
  { nodes, services }: Stage,
  images: string,
  atOnce: number,
): Promise<{ receipts: Receipt[]; takenMs: number }> {
  const client = await connect({ seeds: nodes.seeds, caller: 'counter' });
  const receipts: Receipt[] = [];
  let begun = 0;
  const buyers = Array.from({ length: atOnce }, async () => {
    // The pause keeps the trains from selling out.
    for (; ; await sleep(1_000)) await buy(client, begun++, receipts);
  });
  const failure = Promise.all(buyers);
  const sellOn = async (): Promise<void> => {
    await Promise.race([failure, buy(client, begun++, receipts)]);
    await Promise.race([failure, sleep(BETWEEN_IMAGES_MS)]);
  };
  await sellOn();
  const takenMs = Date.now();
  for (const [id, server] of nodes.running) {
    server.kill('SIGSTOP');
    cpSync(nodes.dataDirectory(id), join(images, id), { recursive: true });
    server.kill('SIGCONT');
    await sellOn();
  }
  await Promise.all([nodes.endAll('SIGKILL'), ...services.map((each) => each.end())]);
  await client.close();
  await Promise.allSettled(buyers);
  return { receipts, takenMs };
}

/** Starts the nodes that the status does not call refused, until it names the recovery. @returns that problem */
async function startImages(nodes: NodeProcesses): Promise<string> {
  let refused: { subject: string; message: string; next: string; step: Step }[] = [];
  nodes.startAll();
  for (const endMs = Date.now() + STATUS_MS_MAX; Date.now() < endMs; ) {
    await sleep(10_000);
    const { problems } = JSON.parse(expectExit(nodes, EXIT.attention, ['status', '-o', 'json']));
    refused = problems.filter(({ kind }: { kind: string }) => kind === 'node-refused');
    const last = refused.find(
      ({ step }) => (step.otherwise ?? step).action === 'recover-directories' && step.action !== 'start',
    );
    if (last !== undefined) return `status: ${last.message}\n  next: ${last.next}`;
    for (const { id } of nodes.nodes)
      if (!nodes.running.has(id) && !refused.some(({ subject }) => subject === id)) nodes.start(id);
  }
  throw new Error(`the status does not advise the recovery: ${JSON.stringify(refused)}`);
}

function expectExit(nodes: NodeProcesses, code: number, args: readonly string[]): string {
  let out: string;
  try {
    out = nodes.railkv(...args);
  } catch (error) {
    const { status, stdout } = error as { status?: number; stdout?: string };
    if (status === code) return stdout ?? '';
    throw error;
  }
  if (code !== EXIT.ok) throw new Error(`railkv ${args.join(' ')} exited with 0 instead of ${code}: ${out}`);
  return out;
}
