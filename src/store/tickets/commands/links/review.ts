/**
 * The review of a booking. A group knows only its own legs, so a leg whose train changes gets an outbox task. The payment service then
 * reads all legs, and stores their waivers with the Review command. The same task refunds the fees for earlier changes of a ticket that
 * was refunded in full, and ends a waitlist request that has lost its last choice.
 */

import type { pb } from '../../../../proto/index.js';
import { returnsChangeFee } from '../../../../rules/orders/order-links.js';
import { replacedOrder } from '../../orders/link.js';
import { type Order, SOLD } from '../../orders/order.js';
import { CHANGES } from '../../orders/order-history.js';
import type { Result } from '../../refusals.js';
import type { OrderRecord } from '../../requests/request-record.js';
import type { Run } from '../../runs/run.js';
import type { Applying } from '../applying.js';
import { changed } from '../order-steps.js';
import { refundChangeFees } from './change-fees.js';

/** A ticket needs only one waiver. The others keep each further break from being announced twice. */
const TICKET_WAIVERS_MAX = 8;

/**
 * Only a leg with transfer times is reviewed, because the services that placed other legs would never complete the task.
 * @returns whether the order changed
 */
export function requestReview(order: Order, nowMs: number): boolean {
  if (order.links?.[0]?.transferTimes === undefined) return false;
  addReviewTask(order, nowMs);
  return true;
}

export function addReviewTask(order: Order, nowMs: number): void {
  // The time always differs from the last one, so that a review of the earlier state cannot complete this task.
  order.reviewMs = Math.max(nowMs, (order.reviewMs ?? 0) + 1);
}

export function noteReview(
  at: Applying,
  run: Run,
  record: OrderRecord,
  { waiver, notifies, reviewMs, changeFees }: pb.Review,
): Result | undefined {
  const refused = refundChangeFees(at, run, record, changeFees);
  if (refused !== undefined) return refused;
  const { order } = record.outcome;
  if (reviewMs && reviewMs === order.reviewMs) {
    delete order.reviewMs;
    changed(at, run, record);
  }
  if (!waiver) return undefined;
  const { passengerId, brokenAt } = waiver;
  const { waivers = [], states, passengers } = order;
  const own = waivers.filter((each) => each.passengerId === passengerId);
  const isNew = own.length < TICKET_WAIVERS_MAX && own.every((each) => each.brokenAt !== brokenAt);
  if (!isNew || states[passengers.indexOf(passengerId)] !== SOLD) return undefined;
  order.waivers = [...waivers, { passengerId, brokenAt }];
  changed(at, run, record, notifies ? CHANGES.connectionBroken : undefined);
  return undefined;
}

/** Call it when tickets are refunded. The fee for their change is in the old order, which may be in another group. */
export function requestFeeRefund(
  { state, nowMs }: Applying,
  order: Order,
  waiver: string | null | undefined,
): void {
  if (state.rules.refundsChangeFees && replacedOrder(order) !== undefined && returnsChangeFee(waiver))
    addReviewTask(order, nowMs);
}
