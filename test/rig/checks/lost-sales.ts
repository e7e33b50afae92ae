/** The audit of the scenes in which a selling cluster loses sales, and is restored or recovered. Their load is `singlesAndItineraries`. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type RailkvClient, RailkvError } from '../../../src/client/index.js';
import { inParallel } from '../../../src/env/in-parallel.js';
import { readLedgerFile } from '../../../src/railway/services/payments/sandbox/main/ledger-file.js';
import { type Entry, isSold } from '../history.js';
import type { Stage } from '../stage.js';

/** No sale may be missing that is older than `lossSeconds` at the time `atMs` of the event. */
interface LossLimit {
  readonly event: string;
  readonly atMs: number;
  readonly lossSeconds: number;
  /** No sale may be missing that has begun after this time. */
  readonly untilMs?: number;
  /** An inexact restore may lose one leg of an itinerary, which then counts as a lost sale. */
  readonly isExact: boolean;
}

const FARE = 12_345;
const SETTLED_MS_MAX = 180_000;
const CALL = { timeoutMs: 60_000 };

/** For each buyer, the bank must keep the fares of all legs if they are sold, and otherwise nothing. */
export async function auditLostSales(stage: Stage, limit: LossLimit): Promise<void> {
  // A restored cluster has a new id, which the stage's client would refuse.
  const client = await connect({ seeds: stage.cluster.nodes.seeds, caller: 'auditor' });
  await audit(stage, client, limit).finally(() => client.close());
}

async function audit(
  stage: Stage,
  client: RailkvClient,
  { atMs, event, lossSeconds, untilMs = Infinity, isExact }: LossLimit,
): Promise<void> {
  for (const endMs = Date.now() + SETTLED_MS_MAX; ; await sleep(1_000)) {
    const { tickets, kept, refunded, lost, wrong } = await compare(stage, client, isExact);
    if (wrong.length > 0 && Date.now() < endMs) continue;
    const oldestS = Math.max(0, ...lost.map(({ endMs }) => atMs - endMs)) / 1_000;
    if (oldestS > lossSeconds) wrong.push(`a lost sale is older than ${lossSeconds} s`);
    for (const { id, startMs } of lost) if (startMs > untilMs) wrong.push(`the later sale of ${id} is lost`);
    if (refunded === 0) wrong.push('nothing was refunded, so the scene has lost no sale and proves nothing');
    stage.say(
      `audit: ${lost.length} acknowledged sales are missing, the oldest from ${oldestS.toFixed(1)} s before ${event}`,
    );
    stage.say(
      `audit: ${tickets} tickets are worth ${tickets * FARE} fen, the bank keeps ${kept} and has refunded ${refunded}`,
    );
    return stage.report(wrong);
  }
}

async function compare(stage: Stage, client: RailkvClient, isExact: boolean) {
  const found = { tickets: 0, kept: 0, refunded: 0, lost: [] as Entry[], wrong: [] as string[] };
  const keptFor = new Map<string, number>();
  for (const { order, paid, refunds } of (
    await readLedgerFile(join(stage.directory, 'bank'))
  ).accounts.values()) {
    const refunded = refunds.reduce((sum, { amount, state }) => sum + (state === 'failed' ? 0 : amount), 0);
    const kept = (paid?.amount ?? 0) - refunded;
    keptFor.set(order.buyer, (keptFor.get(order.buyer) ?? 0) + kept);
    found.kept += kept;
    found.refunded += refunded;
  }
  const seats = new Set<string>();
  await inParallel(stage.history, 32, async (entry) => {
    const { id: buyer, legs: references = [] } = entry;
    if (references.length === 0) return;
    const read = (reference: string) =>
      client.tickets.order(reference, { ...CALL, buyer, read: 'linearizable' }).catch(unlessMissing);
    const sold = (await Promise.all(references.map(read))).flatMap((order) =>
      order?.state === 'sold' ? order : [],
    );
    for (const { run, tickets } of sold) seats.add(`${run.train} ${tickets[0]?.coach} ${tickets[0]?.seat}`);
    found.tickets += sold.length;
    if (sold.length < references.length && isSold(entry)) found.lost.push(entry);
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
