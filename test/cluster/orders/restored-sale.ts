/** The buyers and the audit of the scenes in which a selling cluster is lost and restored. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type RailkvClient, RailkvError } from '../../../src/client/index.js';
import { inParallel } from '../../../src/env/in-parallel.js';
import { readLedgerFile } from '../../../src/railway/services/payments/sandbox/main/ledger-file.js';
import { journeyOf } from './booking-scene.js';
import type { Stage } from './stage.js';

/** No sale may be missing that is older than `lossSeconds` at the time `atMs` of the event. */
interface LossLimit {
  readonly event: string;
  readonly atMs: number;
  readonly lossSeconds: number;
  /** An inexact restore may lose one leg of an itinerary, which then counts as a lost sale. */
  readonly isExact: boolean;
}

export interface Receipt {
  readonly buyer: string;
  /** The orders of the legs. */
  readonly references: readonly string[];
  /** When the buyer saw the order as sold. */
  soldMs?: number;
}

const FARE = 12_345;
const SETTLED_MS_MAX = 180_000;
const CALL = { timeoutMs: 60_000 };

/** Every second passenger buys an itinerary over two lines. */
export async function buy({ orders }: RailkvClient, at: number, receipts: Receipt[]): Promise<void> {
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

/** Takes steps 3 to 5 of the manual's restore. */
export async function startRestored(
  { nodes, services, options }: Stage,
  from: string,
  clusterId: string,
): Promise<void> {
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
}

/** For each buyer, the bank must keep the fares of all legs if they are sold, and otherwise nothing. */
export async function audit(
  stage: Stage,
  client: RailkvClient,
  receipts: Receipt[],
  { atMs, event, lossSeconds, isExact }: LossLimit,
  say: (text: string) => void,
): Promise<boolean> {
  await buy(client, 2 * receipts.length + 1_001, receipts);
  for (const endMs = Date.now() + SETTLED_MS_MAX; ; await sleep(1_000)) {
    const { tickets, kept, refunded, lost, wrong } = await compare(stage, client, receipts, isExact);
    if (wrong.length > 0 && Date.now() < endMs) continue;
    const oldestS = Math.max(0, ...lost.map(({ soldMs = atMs }) => atMs - soldMs)) / 1_000;
    if (oldestS > lossSeconds) wrong.push(`a lost sale is older than ${lossSeconds} s`);
    say(
      `audit: ${lost.length} acknowledged sales are missing, the oldest from ${oldestS.toFixed(1)} s before ${event}`,
    );
    say(
      `audit: ${tickets} tickets are worth ${tickets * FARE} fen, the bank keeps ${kept} and has refunded ${refunded}`,
    );
    for (const each of wrong) say(`FAILED: ${each}`);
    return wrong.length === 0;
  }
}

async function compare(stage: Stage, client: RailkvClient, receipts: readonly Receipt[], isExact: boolean) {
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
    if (sold.length < references.length && soldMs !== undefined) found.lost.push(receipt);
    const kept = keptFor.get(buyer) ?? 0;
    if (kept !== sold.length * FARE || (isExact && sold.length % references.length !== 0))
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
