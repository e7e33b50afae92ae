/** The command ExtendHold, which moves the deadline of a hold while the seller's own payment is in progress. */

import type { pb } from '../../../proto/index.js';
import { HOLD_MS_MAX } from '../limits.js';
import { orderState } from '../orders/order.js';
import { transitionFor } from '../orders/order-states.js';
import { departureOf } from '../orders/order-times.js';
import { type Result, refuse, refuseWith } from '../refusals.js';
import type { OrderRecord } from '../requests/request-record.js';
import type { Run } from '../runs/run.js';
import { refuseSaleTime } from '../runs/sale-times.js';
import type { ApplyingCommand } from './applying.js';
import { findOrder, isRecord, refuseHold, show } from './order-commands.js';
import { aboutOrder, refuseStep } from './order-refusals.js';
import { changed, hasPrice } from './order-steps.js';

export function extendHold(at: ApplyingCommand, run: Run, command: pb.ExtendHold): Result {
  const record = findOrder(at, at.caller, run, command.order);
  if (!isRecord(record)) return record;
  const { order } = record.outcome;
  at.state.noteDue(run); // If this entry has set the group's time back, the hold must restart before it is extended.
  const untilMs = at.nowMs + command.holdMs;
  const refused = refuseExtension(at, run, record, untilMs);
  if (refused !== undefined) return aboutOrder(at, record, refused);
  if (untilMs > order.deadlineMs) {
    order.deadlineMs = untilMs;
    run.noteHold(record);
    changed(at, run, record);
    at.state.noteDue(run);
  }
  return show(run, record);
}

function refuseExtension(
  at: ApplyingCommand,
  run: Run,
  { outcome: { order } }: OrderRecord,
  untilMs: number,
): Result | undefined {
  const step = transitionFor(order, orderState(order), 'Cancel'); // Only a hold can be cancelled.
  if (typeof step === 'string') return refuseStep(at, run, order, step);
  // Linked and waiting orders have a price too.
  if (hasPrice(order))
    return refuseWith(
      'HOLD_LIMIT',
      'the order has a price, so it keeps the payment deadline that the order service gave it: pay for it before then',
      { latestMs: String(order.deadlineMs) },
    );
  const plan = run.presentPlan;
  const offSale =
    refuseHold(at, run, order) ??
    (run.closed ? refuse('SALE_CLOSED') : undefined) ??
    (run.sale && refuseSaleTime(run.sale, plan, plan.stretchOf(order).fromStop, at.nowMs));
  if (offSale !== undefined) return offSale;
  const departureMs = departureOf(order, plan);
  const latestMs = Math.max(order.deadlineMs, Math.min(order.createdMs + HOLD_MS_MAX, departureMs));
  if (untilMs <= latestMs) return undefined;
  const limit =
    untilMs > departureMs ? 'the departure of its train' : `${HOLD_MS_MAX / 3_600_000} hours from its start`;
  return refuseWith(
    'HOLD_LIMIT',
    `the hold cannot be extended beyond ${limit}, so it can last until ${new Date(latestMs).toISOString()} at most: ask for less time, or confirm it before its deadline`,
    { latestMs: String(latestMs) },
  );
}
