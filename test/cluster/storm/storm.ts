/** The scenes of the storm demo: sell the trains, change them while processes are killed, and audit the result. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Order, RunDetail } from '../../../src/client/index.js';
import { readLedgerFile } from '../../../src/railway/services/payments/sandbox/main/ledger-file.js';
import { readReceived } from '../orders/received.js';
import { Sale, type Target, targetsOf } from '../orders/sale.js';
import type { Stage } from '../orders/stage.js';
import type { SoldJourney } from '../orders/wishes.js';
import { compareBooks } from './books.js';
import { type Change, CLASS, changeOf } from './changes.js';

type Say = (text: string) => void;

/** All trains are on one line, so that one leader has all the work. */
const LINE = 'jinghu';
/** Only trains with this many seats in the class are used. */
const SEATS_MIN = 1_000;
/** An order has two passengers on average, so this many fill at most about 80 % of a train. */
const ORDERS_PER_TRAIN = 400;
/** One train for each kind of change. */
const TRAINS_MIN = 3;
const BUYERS_CONCURRENT = 64;
const PATIENT = { timeoutMs: 120_000, read: 'linearizable' } as const;
const UP_MS = 1_000;

/** @returns whether the audit found nothing */
export async function storm(stage: Stage, orders: number, say: Say): Promise<boolean> {
  const { railkv } = stage;
  const journeys = await journeysFor(stage, orders);
  const readRuns = () => Promise.all(journeys.map(({ trip }) => railkv.tickets.run(trip.run, PATIENT)));
  const sale = new Sale(stage, {
    orders,
    journeys,
    atOnce: BUYERS_CONCURRENT,
    kills: false,
    fates: 'plain',
    say,
  });
  say(`${orders} buyers order and pay for seats on ${journeys.length} trains`);
  say(`sold in ${((await sale.run()) / 1_000).toFixed(1)} s`);

  const changes = await Promise.all((await readRuns()).map((detail, at) => changeOf(railkv, detail, at)));
  for (const { text, preview } of changes)
    say(
      `${text}: of ${preview.checked.orders} orders, ${preview.withdrawn.orders} will be withdrawn and ${preview.reseated.orders} reseated`,
    );
  const carried = changes.reduce((total, { preview }) => total + preview.checked.orders, 0);
  const wrong = carried === orders ? [] : [`the trains carry ${carried} orders instead of ${orders}`];
  const pending = await changeAndKill(stage, changes, say);
  if (pending === 0) wrong.push('no work was pending at the kill, so it proved nothing: take more orders');

  while ((await readRuns()).some(({ adjusting }) => adjusting)) await sleep(100);
  const left = await sale.settle();
  if (left !== undefined) wrong.push(left);
  const rowsAgree = await sale.audit();
  wrong.push(...(await auditStorm(stage, await readRuns(), changes, say)));
  for (const line of wrong.slice(0, 50)) say(`audit: WRONG: ${line}`);
  if (wrong.length === 0) say('audit: previews, bank, orders, report and messages agree to the cent');
  return rowsAgree && wrong.length === 0;
}

async function journeysFor(stage: Stage, orders: number): Promise<readonly SoldJourney[]> {
  const trains = Math.max(TRAINS_MIN, Math.ceil(orders / ORDERS_PER_TRAIN));
  const found: SoldJourney[] = [];
  for (const journey of await stage.journeys()) {
    if (journey.trip.run.line !== LINE || journey.class !== CLASS) continue;
    const { inventory } = await stage.railkv.tickets.run(journey.trip.run, PATIENT);
    if (inventory.some((each) => each.class === CLASS && each.published >= SEATS_MIN)) found.push(journey);
    if (found.length === trains) return found;
  }
  throw new Error(`${orders} orders need ${trains} long trains, and the sample has ${found.length}`);
}

/**
 * Applies the changes, and immediately kills the line's leader and all services. After their restart, while they work off the refunds
 * and messages, each service and the new leader are killed once more.
 * @returns the number of tasks that were pending after the first kill
 */
async function changeAndKill(stage: Stage, changes: readonly Change[], say: Say): Promise<number> {
  const targets = targetsOf(stage);
  const services = targets.filter(({ name }) => stage.services.some((each) => each.name === name));
  const pendingTasks = async (): Promise<number> =>
    (await stage.railkv.ledger.owed({ limit: 1, timeoutMs: PATIENT.timeoutMs })).waiting;
  const leader = await leaderOf(stage, targets);
  await Promise.all(changes.map((change) => change.apply()));
  await Promise.all([leader, ...services].map((each) => each.kill()));
  await leader.start();
  const pending = await pendingTasks();
  say(`kill -9 the leader ${leader.name} and all services: ${pending} refund and message tasks are pending`);
  await Promise.all(services.map((each) => each.start()));
  for (const next of [...services, undefined]) {
    await sleep(UP_MS);
    const target = next ?? (await leaderOf(stage, targets));
    say(`kill -9 ${target.name}: ${await pendingTasks()} tasks are pending`);
    await target.kill();
    await target.start();
  }
  return pending;
}

async function leaderOf(stage: Stage, targets: readonly Target[]): Promise<Target> {
  const id = await stage.leaderOf(LINE);
  return targets.find(({ name }) => name === id)!;
}

/** @returns the differences */
async function auditStorm(
  stage: Stage,
  runs: readonly RunDetail[],
  changes: readonly Change[],
  say: Say,
): Promise<string[]> {
  const { staff } = stage.railkv;
  const wrong: string[] = [];
  const orders: Order[] = [];
  for (const { run, coaches, cancelled } of runs)
    for await (const order of staff.orders(run, PATIENT)) {
      orders.push(order);
      const isSeated =
        !cancelled && order.tickets.every(({ coach }) => coaches.some(({ number }) => number === coach));
      if (order.state === 'sold' && !isSeated)
        wrong.push(`${order.reference}: it is sold, and its seat does not run`);
    }
  const { bank, received } = await stage.auditOrders();
  const comparisons = compareBooks({
    previews: changes.map(({ preview }) => preview),
    orders,
    report: (await staff.report({ date: runs[0]!.run.date, line: LINE, ...PATIENT })).totals,
    bank: [...(await readLedgerFile(bank)).accounts.values()],
    received: readReceived(received),
  });
  for (const { text, agrees } of comparisons)
    if (agrees) say(`audit: ${text}`);
    else wrong.push(text);
  return wrong;
}
