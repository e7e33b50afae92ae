/**
 * The pass that adjusts the orders of a run to an amendment. Amend itself touches no order. The following log entries each adjust a
 * limited number, in the order of their rows, so that the group keeps selling its other runs. A command on an order adjusts that order
 * first, so no payment or refund can get ahead of the pass.
 *
 * A pass of the same kind notifies buyers of a delay. It has its own cursor, so that a report of a delay neither restarts nor blocks an
 * amendment.
 */

import { fail } from '../../../env/invariant.js';
import type { RowKey } from '../../state/bucket.js';
import { delayStep, journeyDelay } from '../delays.js';
import { adjustmentOf, type Revision, type Withdrawal } from '../orders/adjustment.js';
import { debtOf } from '../orders/money.js';
import { amendedOf, HELD, isLive, orderState } from '../orders/order.js';
import { CHANGES } from '../orders/order-history.js';
import { transitionFor } from '../orders/order-states.js';
import type { OrderRecord } from '../requests/request-record.js';
import type { Run } from '../runs/run.js';
import type { Applying } from './applying.js';
import { expireHold } from './holds.js';
import { applyStep, changed } from './order-steps.js';

/** Expires the order if it is an overdue hold, and adjusts it if its run has a pass in progress. Every command on an order calls it. */
export function catchUp(at: Applying, run: Run, record: OrderRecord): void {
  expireHold(at, run, record);
  if (!run.isAdjusting) return;
  const { order } = record.outcome;
  const adjustment = adjustmentOf(order, run.presentPlan, run.classOf(order));
  if (adjustment === undefined) return;
  run.changeEffects().add(order, adjustment);
  if (adjustment.kind === 'withdraw') withdraw(at, run, record, adjustment);
  else revise(at, run, record, adjustment);
}

/**
 * Processes the orders in the next rows, and ends the pass if no row is left. The pass of an amendment runs before the pass of a delay,
 * because the amendment may end the orders.
 * @param ordersMax how many orders it may examine
 * @returns how many it examined
 */
export function continuePass(at: Applying, run: Run, ordersMax: number): number {
  at.state.runs.touch(run);
  if (run.passCursor === undefined) {
    const { examined, cursor } = walk(
      run,
      run.delayCursor ?? fail('a run has no pass'),
      ordersMax,
      (record) => noteDelay(at, run, record),
    );
    run.setDelayCursor(cursor);
    return examined;
  }
  const { version } = run.presentPlan;
  const { examined, cursor } = walk(run, run.passCursor, ordersMax, (record) => {
    catchUp(at, run, record);
    const { order } = record.outcome;
    if (order.amended?.boughtVersion !== version) run.changeEffects().addKept(order);
  });
  run.setPassCursor(cursor);
  if (cursor === undefined) assertSeated(run);
  return examined;
}

/** After a pass, only the journeys that had ended may have removed seats. They lie before the last stop that the train had reached. */
function assertSeated({ classes, presentPlan }: Run): void {
  const firstSegment = presentPlan.progress.stopsReached - 1;
  for (const { displaced } of classes.values())
    if (displaced.some((count, segment) => count > 0 && segment >= firstSegment))
      fail('a ticket still has a removed seat after the pass of an amendment');
}

/** Visits the orders of whole rows after a row key. The returned cursor is undefined if no row is left. */
function walk(
  run: Run,
  after: RowKey,
  ordersMax: number,
  visit: (record: OrderRecord) => void,
): { examined: number; cursor: RowKey | undefined } {
  let examined = 0;
  let cursor = after;
  for (const { key, orders } of run.requests.orderRowsAfter(after)) {
    if (examined + orders.length > ordersMax) return { examined, cursor };
    examined += orders.length;
    for (const record of orders) visit(record);
    cursor = key;
  }
  return { examined, cursor: undefined };
}

/** Records the change `delayed` if the order's journey is not over and its delay has reached a threshold for the first time. */
function noteDelay(at: Applying, run: Run, record: OrderRecord): void {
  expireHold(at, run, record);
  const { order } = record.outcome;
  const delay = run.delays && journeyDelay(run.delays, order.fromStop, order.toStop);
  if (delay === undefined || !at.state.notes || !order.states.some(isLive)) return;
  if (at.nowMs >= run.presentPlan.arrivalMs(order.toStop) + 1000 * delay.arrivalS) return;
  const step = delayStep(Math.max(delay.departureS, delay.arrivalS));
  if (step <= (order.amended?.delayStep ?? 0)) return;
  amendedOf(order).delayStep = step;
  changed(at, run, record, CHANGES.delayed);
}

/** A hold ends as if it were cancelled, so money that still arrives is refunded. Sold tickets are refunded without a fee. */
function withdraw(at: Applying, run: Run, record: OrderRecord, { tickets, refund }: Withdrawal): void {
  const { order } = record.outcome;
  const { money } = order;
  const state = orderState(order);
  const step = transitionFor(order, state, state === HELD ? 'Cancel' : 'Refund');
  if (typeof step !== 'object') fail('a live order cannot be withdrawn');
  const planVersion = run.presentPlan.version;
  amendedOf(order).withdrawnVersion = planVersion;
  if (money !== undefined && refund > 0)
    money.debts.push(debtOf(money.payment, refund, money.currency, at.nowMs, false));
  // Event rows are written only to keep the same rows as older versions. Those cannot amend a run, so a withdrawal writes none.
  const withoutEvents = { ...at, events: undefined };
  const details = { tickets, amount: refund, planVersion };
  applyStep(withoutEvents, run, record, { ...step, change: CHANGES.withdrawn }, details);
}

function revise(at: Applying, run: Run, record: OrderRecord, revision: Revision): void {
  const { order } = record.outcome;
  const planVersion = run.presentPlan.version;
  if (revision.isRetimed) {
    amendedOf(order).timedVersion = planVersion;
    changed(at, run, record, CHANGES.retimed, { planVersion });
  }
  if (revision.tickets.length === 0) return;
  run.reseat(order, revision);
  changed(at, run, record, CHANGES.reseated, { tickets: revision.tickets, planVersion });
}
