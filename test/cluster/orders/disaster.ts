/**
 * The scene of a lost data centre. During paid sales with itineraries, all nodes and the backup process are killed, and the disks are
 * deleted. The cluster is restored from S3, and is compared with the buyers' receipts and the bank's ledger.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type RailkvClient, RailkvError } from '../../../src/client/index.js';
import { inParallel } from '../../../src/env/in-parallel.js';
import { readLedgerFile } from '../../../src/railway/services/payments/sandbox/main/ledger-file.js';
import { type BackupProcess, startBackup } from '../backup-process.js';
import { startS3 } from '../s3-server.js';
import { journeyOf, publishConnections } from './booking-scene.js';
import type { Stage } from './stage.js';

export interface DisasterOptions {
  readonly orders: number;
  readonly atOnce: number;
  /** No sale that is older than this when the backup is killed may be missing. */
  readonly lossSeconds: number;
}

interface Receipt {
  readonly buyer: string;
  /** The orders of the legs. */
  readonly references: readonly string[];
  /** When the buyer saw the order as sold. */
  soldMs?: number;
}

const FARE = 12_345;
const SETTLED_MS_MAX = 180_000;
const CALL = { timeoutMs: 60_000 };

export async function disaster(
  stage: Stage,
  options: DisasterOptions,
  say: (text: string) => void,
): Promise<boolean> {
  const s3 = await startS3(join(stage.options.directory, 's3'));
  let backup: BackupProcess | undefined;
  let restored: RailkvClient | undefined;
  try {
    backup = await startBackup(stage.nodes, s3.section);
    await publishConnections(stage);
    say(`the backup ships to ${s3.section.to} at SeaweedFS; ${options.atOnce} passengers buy at a time`);
    const { receipts, killedMs } = await sellUntilKilled(stage, backup, options);
    say(
      `killed all nodes, the services and the backup after ${receipts.length} orders, and deleted the nodes' disks`,
    );
    restored = await restore(stage, backup, say);
    return await audit(stage, restored, receipts, killedMs, options, say);
  } finally {
    await Promise.all([restored?.close(), backup?.process.end(), s3.server.end()]);
  }
}

async function sellUntilKilled(
  stage: Stage,
  backup: BackupProcess,
  { orders, atOnce }: DisasterOptions,
): Promise<{ receipts: Receipt[]; killedMs: number }> {
  const { nodes, services } = stage;
  const client = await connect({ seeds: nodes.seeds, caller: 'counter' });
  const receipts: Receipt[] = [];
  let begun = 0;
  const buyers = Array.from({ length: atOnce }, async () => {
    for (;;) await buy(client, begun++, receipts);
  });
  const failure = Promise.all(buyers);
  while (receipts.filter(({ soldMs }) => soldMs).length < orders) await Promise.race([failure, sleep(50)]);
  const killedMs = Date.now();
  await backup.process.end();
  // The nodes outlive the backup by one whole purchase, so that every run has a sale to refund.
  await buy(client, begun++, receipts);
  await Promise.all([nodes.endAll('SIGKILL'), ...services.map((each) => each.end())]);
  await client.close();
  await Promise.allSettled(buyers);
  rmSync(join(nodes.options.directory, 'data'), { recursive: true });
  return { receipts, killedMs };
}

/** Every second passenger buys an itinerary over two lines. */
async function buy({ orders }: RailkvClient, at: number, receipts: Receipt[]): Promise<void> {
  const buyer = `passenger-${at}`;
  const call = { ...CALL, buyer };
  const legs = (['A', 'B'] as const).map((letter) => ({
    offer: journeyOf(letter, at).trip,
    class: 'second',
  }));
  const party = { ...call, passengers: [buyer], key: buyer };
  const { order } = await (at % 2 === 0
    ? orders.place({ ...party, ...legs[0]! })
    : orders.placeItinerary({ ...party, legs }));
  const receipt: Receipt = {
    buyer,
    references: [order, ...(order.links ?? [])].map(({ reference }) => reference),
  };
  receipts.push(receipt);
  const { url } = await orders.pay(order.reference, call);
  await (
    await fetch(url, {
      method: 'POST',
      body: 'card=good',
      redirect: 'manual',
    })
  ).text();
  while ((await orders.get(order.reference, call)).order.state !== 'sold') await sleep(50);
  receipt.soldMs = Date.now();
}

/** Takes the steps of the manual. */
async function restore(
  { nodes, services, options }: Stage,
  backup: BackupProcess,
  say: (text: string) => void,
): Promise<RailkvClient> {
  say((await backup.command('list')).trimEnd());
  const { clusterId, from, point } = JSON.parse(await backup.command('restore', '-o', 'json'));
  say(`restored point ${point.number} of ${from} as ${clusterId}`);
  nodes.startAll();
  await nodes.ready();
  const config = join(options.directory, 'services.yaml');
  writeFileSync(
    config,
    readFileSync(config, 'utf8').replace(
      `clusterId: ${from}`,
      `clusterId: ${clusterId}\n  formerly: [${from}]`,
    ),
  );
  for (const each of services) each.start();
  for (const each of services) await each.untilReady();
  const { compared, differences } = JSON.parse(nodes.railkv('payments', 'reconcile', '-o', 'json'));
  say(`the reconciliation compared ${compared} payments, and repaired ${differences.length}`);
  return await connect({ seeds: nodes.seeds, caller: 'auditor' });
}

/** For each buyer, the bank must keep the fares of all legs if they are sold, and otherwise nothing. */
async function audit(
  stage: Stage,
  client: RailkvClient,
  receipts: Receipt[],
  killedMs: number,
  { lossSeconds }: DisasterOptions,
  say: (text: string) => void,
): Promise<boolean> {
  await buy(client, 2 * receipts.length + 1_001, receipts);
  for (const endMs = Date.now() + SETTLED_MS_MAX; ; await sleep(1_000)) {
    const { tickets, kept, refunded, lost, wrong } = await compare(stage, client, receipts);
    if (wrong.length > 0 && Date.now() < endMs) continue;
    const oldestS = Math.max(0, ...lost.map(({ soldMs = killedMs }) => killedMs - soldMs)) / 1_000;
    if (oldestS > lossSeconds) wrong.push(`a lost sale is older than ${lossSeconds} s`);
    say(
      `audit: ${lost.length} acknowledged sales are missing, the oldest from ${oldestS.toFixed(1)} s before the backup was killed`,
    );
    say(
      `audit: ${tickets} tickets are worth ${tickets * FARE} fen, the bank keeps ${kept} and has refunded ${refunded}`,
    );
    for (const each of wrong) say(`FAILED: ${each}`);
    return wrong.length === 0;
  }
}

async function compare(stage: Stage, client: RailkvClient, receipts: readonly Receipt[]) {
  const found = { tickets: 0, kept: 0, refunded: 0, lost: [] as Receipt[], wrong: [] as string[] };
  const keptFor = new Map<string, number>();
  for (const { order, paid, refunds } of (
    await readLedgerFile(join(stage.options.directory, 'bank'))
  ).accounts.values()) {
    const refunded = refunds.reduce((sum, { amount, state }) => sum + (state === 'failed' ? 0 : amount), 0);
    const kept = (paid?.amount ?? 0) - refunded;
    keptFor.set(order.buyer, (keptFor.get(order.buyer) ?? 0) + kept);
    found.kept += kept;
    found.refunded += refunded;
  }
  const seats = new Set<string>();
  await inParallel(receipts, 32, async (receipt) => {
    const { buyer, references, soldMs } = receipt;
    const read = (reference: string) =>
      client.tickets.order(reference, { ...CALL, buyer, read: 'linearizable' }).catch(unlessMissing);
    const sold = (await Promise.all(references.map(read))).flatMap((order) =>
      order?.state === 'sold' ? order : [],
    );
    for (const { run, tickets } of sold) seats.add(`${run.train} ${tickets[0]?.coach} ${tickets[0]?.seat}`);
    found.tickets += sold.length;
    if (sold.length === 0 && soldMs !== undefined) found.lost.push(receipt);
    const kept = keptFor.get(buyer) ?? 0;
    if (kept !== sold.length * FARE || sold.length % references.length !== 0)
      found.wrong.push(
        `${buyer} has ${sold.length} of ${references.length} tickets, and the bank keeps ${kept} fen`,
      );
  });
  if (seats.size !== found.tickets) found.wrong.push('a seat has two owners');
  if (found.kept !== found.tickets * FARE) found.wrong.push("the bank's total differs from the tickets'");
  return found;
}

function unlessMissing(error: unknown): undefined {
  if (!(error instanceof RailkvError && error.reason === 'ORDER_NOT_FOUND')) throw error;
}
