/**
 * Previews what an amendment would do to a run's orders, without changing anything. It makes the same decisions as the real
 * adjustment (`amendment-pass.ts`), in the same order, on a copy of the run's inventory. It is expensive, because it reads every
 * order of the run in one step, so only the roles that may amend can call it.
 */

import { RailkvError, type Reason } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { ENTRY_FORMAT_MAX } from '../../../proto/versions.js';
import type { BucketId } from '../../state/bucket.js';
import { runBucket } from '../buckets.js';
import { refuseProblem } from '../commands/command.js';
import { isPlan, nextPlan } from '../commands/runs/next-plan.js';
import { amendProblem } from '../commands/validation/life-cycle-rules.js';
import { rulesOf } from '../entry-rules.js';
import type { FormatMarkers } from '../format-markers.js';
import { type GroupRules, groupRulesOf } from '../group-rules.js';
import { adjustmentOf, exchangeSeats, stageOf } from '../orders/adjustment.js';
import { Effects } from '../orders/amendment-effects.js';
import { isWaiting } from '../orders/order.js';
import { type Result, refuse } from '../refusals.js';
import type { RunPlan } from '../run-plan.js';
import type { Run } from '../runs/run.js';
import type { TicketMachine } from '../ticket-machine.js';

const bucketOf = ({ run }: pb.Amend): BucketId =>
  runBucket(run?.line ?? '', run?.train ?? '', run?.date ?? '');

/** @throws RailkvError INVALID_REQUEST, EPOCH_STALE */
export function missingPreview({ state }: TicketMachine, amend: pb.Amend): readonly BucketId[] {
  refuseProblem(amendProblem(amend));
  const missing = state.missingOfLine(amend.run?.line ?? '');
  return missing.length > 0 ? missing : state.missingRuns([bucketOf(amend)], 'orders');
}

/**
 * @param nowMs the node's wall clock, because the time of a group stands still while the group has no commands
 * @param format the format of the next entry, because the group may not have applied one of that format yet
 * @throws RailkvError with the reason for which Amend would be refused
 */
export function previewAmend(
  { state }: TicketMachine,
  amend: pb.Amend,
  nowMs: number,
  format: number = ENTRY_FORMAT_MAX,
): pb.PreviewAmendResponse.$Properties {
  const run = state.runs.get(bucketOf(amend));
  const { plan } = run;
  if (plan === undefined) throw errorOf(refuse('RUN_NOT_FOUND'));
  const rules = rulesAfter(state.markers, format);
  const next = nextPlan(run, plan, amend, Math.max(nowMs, state.timeMs), rules);
  if (!isPlan(next)) throw errorOf(next);
  const effects = effectsOf(run, next, next !== plan, amend.releaseBlocks, rules);
  return { planVersion: plan.version, changesPlan: next !== plan, ...effects };
}

function effectsOf(
  run: Run,
  plan: RunPlan,
  changesPlan: boolean,
  released: readonly string[],
  rules: GroupRules,
): Pick<pb.PreviewAmendResponse, 'effects' | 'waiting'> {
  const inventories = run.inventoriesFor(plan, released);
  const [effects, waiting] = [new Effects(), new Effects()];
  const staged = [...run.requests.orderRowsAfter('')]
    .flatMap(({ orders }) => orders)
    .map(({ outcome: { order } }) => ({ order, stage: stageOf(order, plan) }));
  for (const { order } of staged.sort((a, b) => a.stage - b.stage)) {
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
  const hasWaiters = staged.some(({ order }) => isWaiting(order));
  return { effects: effects.describe(), ...(hasWaiters && { waiting: waiting.describe() }) };
}

const errorOf = ({ refusal }: Result): RailkvError =>
  new RailkvError(refusal?.reason as Reason, refusal?.message ?? '', { metadata: refusal?.metadata ?? {} });

/** Returns the rules that hold in the group once it has applied an entry of this format. */
function rulesAfter(markers: FormatMarkers, format: number): GroupRules {
  const added: readonly string[] = rulesOf(format).markers;
  return groupRulesOf((row) => markers.has(row) || added.includes(row));
}
