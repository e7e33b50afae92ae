/**
 * The pass that adjusts the orders of a run to an amendment. Amend itself touches no order. The following log entries each adjust a
 * limited number, in the order of their rows, so that the group keeps selling its other runs. A command on an order adjusts that order
 * first, so no payment or refund can get ahead of the pass.
 */
import { fail } from '../../../env/invariant.js';
import { adjustmentOf, type Revision, type Withdrawal } from '../orders/adjustment.js';
import { debtOf } from '../orders/money.js';
import { amendedOf, HELD, orderState } from '../orders/order.js';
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
 * Adjusts the orders of the next rows, and ends the pass if none is left.
 * @param ordersMax how many orders it may examine
 * @returns how many it examined
 */
export function continuePass(at: Applying, run: Run, ordersMax: number): number {
  const { version } = run.presentPlan;
  let examined = 0;
  at.state.runs.touch(run);
  for (const { key, orders } of run.requests.orderRowsAfter(run.passCursor ?? fail('a run has no pass'))) {
    if (examined + orders.length > ordersMax) return examined;
    examined += orders.length;
    for (const record of orders) {
      catchUp(at, run, record);
      const { order } = record.outcome;
      if (order.amended?.boughtVersion !== version) run.changeEffects().addKept(order);
    }
    run.setPassCursor(key);
  }
  run.setPassCursor(undefined);
  for (const inventory of run.classes.values())
    if (inventory.hasDisplaced) fail('a ticket still has a removed seat after the pass of an amendment');
  return examined;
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
  // Event rows exist only to match the rows of versions that cannot amend, so a withdrawal writes none.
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
