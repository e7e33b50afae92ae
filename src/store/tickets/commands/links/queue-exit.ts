/**
 * Takes a waiter off its run's waitlist, because its train was withdrawn or now leaves too soon. The dearest choice stays held, because it
 * has the payment for the others. Its group cannot see them, so the review of the booking ends a request that has no choice left.
 */
import { WAIT_CLOSES_BEFORE_MS } from '../../../../rules/orders/order-links.js';
import { isQueued, paysForChoices } from '../../orders/order.js';
import { departureOf } from '../../orders/order-times.js';
import type { OrderRecord } from '../../requests/request-record.js';
import type { Run } from '../../runs/run.js';
import type { Applying } from '../applying.js';
import { changed } from '../order-steps.js';
import { addReviewTask } from './review.js';

export function leaveQueue(at: Applying, run: Run, record: OrderRecord): void {
  const { order } = record.outcome;
  run.waitlist.remove(record.key);
  order.leftQueue = true;
  if (paysForChoices(order)) delete order.waitClosesMs;
  if (order.links !== undefined) addReviewTask(order, at.nowMs);
  deadlineChanged(at, run, record);
}

export function leaveQueueIfClosed(at: Applying, run: Run, record: OrderRecord): void {
  const { order } = record.outcome;
  if (order.waitClosesMs !== undefined && order.waitClosesMs <= at.nowMs && isQueued(order))
    leaveQueue(at, run, record);
}

/** Makes a wait end in time for the present departure. It never lasts longer than the buyer agreed to. */
export function retimeWait(at: Applying, run: Run, record: OrderRecord): void {
  const { order } = record.outcome;
  const { waitUntilMs = 0, waitClosesMs = waitUntilMs } = order;
  if (!at.state.rules.retimesWaits || !isQueued(order)) return;
  const closesMs = Math.min(waitUntilMs, departureOf(order, run.presentPlan) - WAIT_CLOSES_BEFORE_MS);
  if (closesMs === waitClosesMs) return;
  if (closesMs < waitUntilMs) order.waitClosesMs = closesMs;
  else delete order.waitClosesMs;
  deadlineChanged(at, run, record);
  leaveQueueIfClosed(at, run, record);
}

function deadlineChanged(at: Applying, run: Run, record: OrderRecord): void {
  run.noteHold(record);
  changed(at, run, record);
  at.state.noteDue(run);
}
