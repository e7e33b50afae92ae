/**
 * Previews what an amendment would do to a run's orders, without changing anything. It makes the same decisions as the real
 * adjustment (`amendment-pass.ts`), in the same order, on a copy of the run's inventory. It reads every order of the run, so it
 * works in slices, and only the roles that may amend can call it.
 */

import { RailkvError, type Reason } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import type { BucketId, RowKey } from '../../state/bucket.js';
import { runBucket } from '../buckets.js';
import { refuseProblem } from '../commands/command.js';
import { isPlan, nextPlan } from '../commands/runs/next-plan.js';
import { amendProblem } from '../commands/validation/life-cycle-rules.js';
import { rulesOf } from '../entry-rules.js';
import type { FormatMarkers } from '../format-markers.js';
import { type GroupRules, groupRulesOf } from '../group-rules.js';
import {
  adjustmentOf,
  exchangeSeats,
  FREEING,
  SEATING_HELD,
  SEATING_SOLD,
  stageOf,
} from '../orders/adjustment.js';
import { Effects } from '../orders/amendment-effects.js';
import type { Order } from '../orders/order.js';
import { isWaiting } from '../orders/order.js';
import { type Result, refuse } from '../refusals.js';
import type { OrderRecord } from '../requests/request-record.js';
import type { RunPlan } from '../run-plan.js';
import type { Inventory } from '../seats/inventory.js';
import type { TicketMachine } from '../ticket-machine.js';

const bucketOf = ({ run }: pb.Amend): BucketId =>
  runBucket(run?.line ?? '', run?.train ?? '', run?.date ?? '');

/** @throws RailkvError INVALID_REQUEST, EPOCH_STALE */
export function missingPreview({ state }: TicketMachine, amend: pb.Amend): readonly BucketId[] {
  refuseProblem(amendProblem(amend));
  const missing = state.missingOfLine(amend.run?.line ?? '');
  return missing.length > 0 ? missing : state.missingRuns([bucketOf(amend)], 'orders');
}

/** The state in which one slice of a preview runs. The run must be open. */
export interface PreviewSlice {
  readonly machine: TicketMachine;
  /** The node's wall clock, because the time of a group stands still while the group has no commands. */
  readonly nowMs: number;
  /** The format of the next entry, because the group may not have applied one of that format yet. */
  readonly format: number;
}

/** The most rows that one slice copies, and the most orders that it judges. */
const SLICE_ROWS = 64;
const SLICE_ORDERS = 256;

/**
 * Runs one slice for each call of `next` after the first. Entries may be applied between slices, so it copies the orders row by row, and
 * again those rows that have changed. The slice that finds no more of them copies the inventory, and the result describes that moment.
 * @throws RailkvError with the reason for which Amend would be refused
 */
export function* previewAmend(
  amend: pb.Amend,
): Generator<void, pb.PreviewAmendResponse.$Properties, PreviewSlice> {
  const copies = new Map<RowKey, { readonly revision: number; readonly orders: readonly Order[] }>();
  for (;;) {
    const {
      machine: { state },
      nowMs,
      format,
    } = yield;
    const run = state.runs.get(bucketOf(amend));
    const { plan } = run;
    if (plan === undefined) throw errorOf(refuse('RUN_NOT_FOUND'));
    const rules = rulesAfter(state.markers, format);
    const rows = run.requests.rowsChangedAfter(0);
    const outdated = rows.filter(({ key, revision }) => copies.get(key)?.revision !== revision);
    const isLast = outdated.length <= SLICE_ROWS;
    const next =
      isLast || copies.size === 0 ? nextPlan(run, plan, amend, Math.max(nowMs, state.timeMs), rules) : plan;
    if (!isPlan(next)) throw errorOf(next);
    for (const row of outdated.slice(0, SLICE_ROWS))
      copies.set(row.key, { revision: row.revision, orders: run.requests.ordersOf(row).map(copyOf) });
    if (!isLast) continue;
    const orders = rows.flatMap(({ key }) => copies.get(key)?.orders ?? []);
    const changesPlan = next !== plan;
    const effects = yield* effectsOf(
      orders,
      run.inventoriesFor(next, amend.releaseBlocks),
      next,
      changesPlan,
      rules,
    );
    return { planVersion: plan.version, changesPlan, ...effects };
  }
}

/** Copies the parts of an order that a later entry may change, and that an adjustment depends on. */
const copyOf = ({ outcome: { order } }: OrderRecord): Order => ({
  ...order,
  history: undefined,
  seats: [...order.seats],
  states: [...order.states],
  money: order.money && { ...order.money },
  amended: order.amended && { ...order.amended },
  ...(order.links && { links: order.links.map((link) => ({ ...link })) }),
  ...(order.borrowed && { borrowed: structuredClone(order.borrowed) }),
});

function* effectsOf(
  orders: readonly Order[],
  inventories: ReadonlyMap<string, Inventory>,
  plan: RunPlan,
  changesPlan: boolean,
  rules: GroupRules,
): Generator<void, Pick<pb.PreviewAmendResponse, 'effects' | 'waiting'>> {
  const [effects, waiting] = [new Effects(), new Effects()];
  let judged = 0;
  const staged: [readonly Order[], Order[], Order[]] = [orders, [], []];
  for (const [stage, ofStage] of staged.entries())
    for (const order of ofStage) {
      judged += 1;
      if (judged % SLICE_ORDERS === 0) yield;
      const own = stage === FREEING ? stageOf(order, plan) : stage;
      if (own !== stage) {
        staged[own === SEATING_SOLD ? SEATING_SOLD : SEATING_HELD].push(order);
        continue;
      }
      const inventory = inventories.get(order.className)!;
      const adjustment = adjustmentOf(order, plan, inventory, rules);
      // The pass does not count the orders that were bought under its own plan, which exist if an amendment is backdated.
      const isCounted = !changesPlan || order.amended?.boughtVersion !== plan.version;
      for (const counts of isWaiting(order) ? [effects, waiting] : [effects]) {
        if (adjustment?.kind !== 'withdraw' && isCounted) counts.addKept(order);
        if (adjustment !== undefined) counts.add(order, adjustment);
      }
      if (adjustment !== undefined) exchangeSeats(inventory, order, adjustment, plan);
    }
  return { effects: effects.describe(), ...(orders.some(isWaiting) && { waiting: waiting.describe() }) };
}

const errorOf = ({ refusal }: Result): RailkvError =>
  new RailkvError(refusal?.reason as Reason, refusal?.message ?? '', { metadata: refusal?.metadata ?? {} });

/** Returns the rules that hold in the group once it has applied an entry of this format. */
function rulesAfter(markers: FormatMarkers, format: number): GroupRules {
  const added: readonly string[] = rulesOf(format).markers;
  return groupRulesOf((row) => markers.has(row) || added.includes(row));
}
