/** The refusals of a command whose order exists. From entry format 23 they name the order, and say what has ended or sold it. */

import { noSuchPassenger } from '../../../rules/orders/passenger-selection.js';
import type { Order } from '../orders/order.js';
import { type RefusalReason, type Result, refuse, refuseWith } from '../refusals.js';
import type { OrderRecord } from '../requests/request-record.js';
import type { Run } from '../runs/run.js';
import type { Applying } from './applying.js';

/** Marks a refusal, so that its answer and every replay of it get the order as it is then (see present-order.ts). */
export function aboutOrder({ state }: Applying, { requestId }: OrderRecord, result: Result): Result {
  return result.refusal && state.rules.showsPresentOrder ? { ...result, refusedOrderId: requestId } : result;
}

/** Refuses a step that the order's state does not allow. The messages are stored, so changing one needs a new entry format. */
export function refuseStep(
  { state }: Applying,
  run: Run,
  order: Order,
  reason: RefusalReason,
  metadata: Record<string, string> = {},
): Result {
  const message = state.rules.explainsRefusals ? earlierStep(run, order, reason) : undefined;
  return message === undefined ? refuse(reason, metadata) : refuseWith(reason, message, metadata);
}

function earlierStep({ presentPlan }: Run, order: Order, reason: RefusalReason): string | undefined {
  if (reason === 'NOT_A_HOLD') {
    const step = order.deadlineMs === 0 ? 'bought' : order.money ? 'paid' : 'confirmed';
    return `the order was already ${step} by an earlier request, so it is sold and is not a hold: to return its tickets, refund them`;
  }
  if (reason !== 'ALREADY_CANCELLED' && reason !== 'ALREADY_REFUNDED') return undefined;
  const done =
    reason === 'ALREADY_CANCELLED' ? 'the hold was already cancelled' : 'the ticket was already refunded';
  const version = order.amended?.withdrawnVersion ?? 0;
  if (version === 0) return `${done} by ${order.correctedBy ? 'a correction' : 'an earlier request'}`;
  const { cancelled, reason: why } = presentPlan.at(version);
  return `${done}, because the railway ${cancelled ? 'cancelled' : 'changed'} the train: ${why}`;
}

export const refusePassenger = ({ state }: Applying, passenger: string): Result =>
  state.rules.explainsRefusals
    ? { refusal: noSuchPassenger(passenger) }
    : refuse('ORDER_NOT_FOUND', { passenger });
