/**
 * The review of an itinerary. A group knows only its own legs, so a leg whose train changes gets an outbox task. The payment service then
 * reads all legs, and stores their waivers with the Review command.
 */
import type { pb } from '../../../../proto/index.js';
import { type Order, SOLD } from '../../orders/order.js';
import { CHANGES } from '../../orders/order-history.js';
import type { OrderRecord } from '../../requests/request-record.js';
import type { Run } from '../../runs/run.js';
import type { Applying } from '../applying.js';
import { changed } from '../order-steps.js';

/** A ticket needs only one waiver. The others keep each further break from being announced twice. */
const TICKET_WAIVERS_MAX = 8;

/**
 * Only a leg with transfer times is reviewed, because the services that placed other legs would never complete the task.
 * @returns whether the order changed
 */
export function requestReview(order: Order, nowMs: number): boolean {
  if (order.links?.[0]?.transferTimes === undefined) return false;
  // The time always differs from the last one, so that a review of the earlier state cannot complete this task.
  order.reviewMs = Math.max(nowMs, (order.reviewMs ?? 0) + 1);
  return true;
}

export function noteReview(
  at: Applying,
  run: Run,
  record: OrderRecord,
  { waiver, notifies, reviewMs }: pb.Review.$Properties,
): undefined {
  const { order } = record.outcome;
  if (reviewMs && reviewMs === order.reviewMs) {
    delete order.reviewMs;
    changed(at, run, record);
  }
  if (!waiver) return;
  const { passengerId, brokenAt } = waiver as pb.Waiver;
  const { waivers = [], states, passengers } = order;
  const own = waivers.filter((each) => each.passengerId === passengerId);
  const isNew = own.length < TICKET_WAIVERS_MAX && own.every((each) => each.brokenAt !== brokenAt);
  if (!isNew || states[passengers.indexOf(passengerId)] !== SOLD) return;
  order.waivers = [...waivers, { passengerId, brokenAt }];
  changed(at, run, record, notifies ? CHANGES.connectionBroken : undefined);
}
