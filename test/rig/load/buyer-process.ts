/** The process of buyers. It carries out the load whose plan is in the file that its argument names, and reports to `Load`. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { inParallel } from '../../../src/env/in-parallel.js';
import { fail } from '../../../src/env/invariant.js';
import { sdkOf } from '../../cluster/sdk-of-build.js';
import type { Entry } from '../history.js';
import { Buyer, type Counter, nowMs, refusal } from './buyer.js';
import type { Instruction, Report } from './load.js';
import { order } from './passengers.js';
import type { LoadPlan, Purchase, Wish } from './plan.js';
import { purchase, settle } from './purchases.js';
import { orderOnWeb } from './web-orders.js';

const REPORT_MS = 20;
const SETTLED_AT_ONCE = 16;

const plan = JSON.parse(readFileSync(process.argv[2]!, 'utf8')) as LoadPlan;
const { connect } = await sdkOf(plan.dist);
const railkv = await connect(plan.access);
const keeper = plan.keyAccess === undefined ? railkv : await connect(plan.keyAccess);
const entries: Entry[] = [];
const counter: Counter = {
  railkv,
  caller: plan.access.caller,
  patienceMs: plan.patienceMs ?? 0,
  pending: new Set(),
  write: (entry) => entries.push(entry),
};
const unknown: [Buyer, Purchase][] = [];
let [begun, served] = [0, 0];
let allowed = plan.isOnDemand ? 0 : Infinity;
let isStopping = false;
let keyValue: string | null = null;
let wake = (): void => {};

async function until(holds: () => boolean): Promise<void> {
  while (!holds())
    await new Promise<void>((resolve) => {
      wake = resolve;
    });
}

async function fulfil(buyer: Buyer, wish: Wish): Promise<unknown> {
  switch (wish.kind) {
    case 'purchase':
      return (await purchase(buyer, wish)).outcome === 'UNKNOWN' && unknown.push([buyer, wish]);
    case 'order':
      return order(buyer, wish);
    case 'web':
      return orderOnWeb(buyer, wish, plan.gateway ?? fail('the load has no gateway'));
    case 'query':
      return buyer.record('query', wish.run.line, () => buyer.call(() => railkv.tickets.run(wish.run)));
    case 'search':
      return buyer.record('search', wish.trip.run.line, async () => {
        const { from, to, run } = wish.trip;
        const query = { from: from.station, to: to.station, date: run.date };
        const [failed] = (await buyer.call(() => railkv.tickets.search(query))).unanswered;
        if (failed !== undefined) throw refusal(failed.reason, failed.message);
      });
    case 'key':
      return buyer.record('key', '', (entry) => buyer.call(() => useKey(entry, wish.swaps)));
  }
}

async function useKey(entry: Entry, swaps: boolean): Promise<void> {
  if (swaps) entry.swap = { expected: keyValue, value: entry.id };
  const result = await (entry.swap
    ? keeper.kv.compareAndSet(plan.name, entry.swap)
    : keeper.kv.get(plan.name, { read: 'linearizable' }));
  if (result !== undefined && 'swapped' in result) entry.swapped = result.swapped;
  keyValue = entry.seen = result?.value ? Buffer.from(result.value).toString() : null;
}

function report(then = (): void => {}): void {
  const message: Report = { entries: entries.splice(0), inFlight: begun - served, served };
  process.send?.(message, then);
}

process.on('message', (instruction: Instruction) => {
  if (instruction === 'abort') {
    for (const entry of counter.pending) entries.push({ ...entry, endMs: nowMs(), outcome: 'UNKNOWN' });
    counter.write = () => {};
    counter.pending.clear();
    report(() => process.exit(0));
  } else if (instruction === 'stop') isStopping = true;
  else allowed += instruction.more;
  wake();
});
process.once('disconnect', () => process.exit()); // The scene has ended.
setInterval(report, REPORT_MS);

const { rate, atOnce = Infinity, buyersMin = 0, wishes } = plan;
const isOver = (): boolean => isStopping && begun >= buyersMin;
for (const fromMs = nowMs(); ; begun += 1) {
  const dueMs = rate === undefined ? undefined : Math.round(fromMs + (1_000 * begun) / rate);
  const earlyMs = (dueMs ?? 0) - nowMs();
  if (earlyMs > 0) await sleep(earlyMs);
  await until(() => isOver() || (begun < allowed && begun - served < atOnce));
  if (isOver()) break;
  void fulfil(new Buyer(`${plan.name}-${begun}`, counter, dueMs), wishes[begun % wishes.length]!).then(() => {
    served += 1;
    wake();
  });
}
await until(() => served === begun);
await inParallel(unknown, SETTLED_AT_ONCE, async (each) => void (await settle(...each)));
report(() => process.exit(0));
