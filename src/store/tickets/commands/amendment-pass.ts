/**
 * The pass over a run's orders that adjusts them to an amendment (a change to the run's stops, times or coaches, or its
 * cancellation). The Amend command itself changes no order. Each following log entry adjusts a limited number of orders, in the
 * order of their rows, so that the group keeps selling its other runs. If seats were removed, the pass goes over the rows once for
 * each stage (see `stageOf`). A command on an order adjusts that order first, so no payment or refund is applied to an order that
 * is not adjusted yet.
 *
 * A second pass over the orders notifies buyers of a delay or a suspension. It has its own cursor, so that it neither restarts nor
 * blocks an amendment.
 */

import { fail } from '../../../env/invariant.js';
import { expectedArrivalMs, hasArrived } from '../../../rules/trains/expected-times.js';
import type { RowKey } from '../../state/bucket.js';
import { postpone } from '../entry-budget.js';
import { ENTRY_ADJUSTS_MAX, SUSPENSION_MESSAGES_MAX } from '../limits.js';
import {
  adjustmentOf,
  FREEING,
  type Revision,
  SEATING_HELD,
  stageOf,
  type Withdrawal,
} from '../orders/adjustment.js';
import { announceDelay, delaySOf } from '../orders/delay-messages.js';
import { amendedOf, HELD, isLive, isWaiting, type Order, orderState, SOLD } from '../orders/order.js';
import { CHANGES, type ChangeKind } from '../orders/order-history.js';
import { transitionFor } from '../orders/order-states.js';
import { isSuspended, journeyOf } from '../orders/order-times.js';
import type { Result } from '../refusals.js';
import type { OrderRecord } from '../requests/request-record.js';
import type { Run } from '../runs/run.js';
import type { Applying } from './applying.js';
import { expireHold } from './holds.js';
import { leaveQueue, retimeWait } from './links/queue-exit.js';
import { addReviewTask, requestFeeRefund, requestReview } from './links/review.js';
import { applyStep, changed, hasPrice, refundTickets } from './order-steps.js';

/**
 * Expires the order if it is an overdue hold, and adjusts it if its run has a pass in progress. Every command on an order calls it.
 * An order that needs other seats must not get them out of turn. One command of each entry continues the pass by a step for that, which
 * is enough on a small run. Below format 24, the pass continues until it has reached the order.
 * @returns the postponement of the command, if the order still awaits its seats
 */
export function catchUp(at: Applying, run: Run, record: OrderRecord): Result | undefined {
  expireHold(at, run, record);
  if (!run.isAdjusting) return undefined;
  const awaitsSeats = (): boolean =>
    run.passCursor !== undefined && stageOf(record.outcome.order, run.presentPlan) !== FREEING;
  if (stageOf(record.outcome.order, run.presentPlan) === FREEING) {
    adjust(at, run, record);
    return undefined;
  }
  const { budget } = at.state;
  while (awaitsSeats() && (!budget.isBounded || budget.claim('a step of a pass')))
    continuePass(at, run, ENTRY_ADJUSTS_MAX);
  at.state.noteDue(run);
  return awaitsSeats() ? postpone('run-busy') : undefined;
}

function adjust(at: Applying, run: Run, record: OrderRecord): void {
  const { order } = record.outcome;
  const adjustment = adjustmentOf(order, run.presentPlan, run.classOf(order), at.state.rules);
  if (adjustment === undefined) return;
  run.changeEffects().add(order, adjustment);
  if (adjustment.kind === 'withdraw') withdraw(at, run, record, adjustment);
  else revise(at, run, record, adjustment);
}

/** Starts the pass that records the run's delays and its suspension in the orders, if any order can have a history. */
export function startNotifying({ state }: Applying, run: Run, cause: 'delay' | 'suspension'): void {
  if (!state.recordsHistory(true) || !run.requests.hasOrders()) return;
  run.setDelayCursor('', cause === 'suspension' && state.rules.revisesSuspendedOrders);
  state.noteDue(run);
}

/**
 * Continues the pass over the run's orders with the next rows, and ends the pass if no row is left. If both an amendment and a
 * delay are pending, the amendment's pass runs first, because it may end orders whose buyers then need no notification of the
 * delay.
 * @param ordersMax how many orders it may examine
 * @returns how many it examined
 */
export function continuePass(at: Applying, run: Run, ordersMax: number): number {
  at.state.runs.touch(run);
  if (run.passCursor === undefined) {
    const { examined, cursor } = walk(
      at,
      run,
      run.delayCursor ?? fail('a run has no pass'),
      ordersMax,
      (record) => {
        const { order } = record.outcome;
        const { revision } = order;
        notify(at, run, record);
        // An order shows the suspension even if its history does not, so the change feed must deliver it.
        if (run.suspensionChanged && order.revision === revision && order.states.some(isLive))
          changed(at, run, record);
      },
    );
    run.setDelayCursor(cursor);
    return examined;
  }
  const { presentPlan: plan, passStage: stage } = run;
  const { examined, cursor } = walk(at, run, run.passCursor, ordersMax, (record) => {
    const { order } = record.outcome;
    expireHold(at, run, record);
    if (stageOf(order, plan) !== stage) return;
    adjust(at, run, record);
    if (order.amended?.boughtVersion !== plan.version) run.changeEffects().addKept(order);
  });
  if (cursor === undefined && plan.isDated && stage < SEATING_HELD && run.hasDisplaced) {
    run.setPassCursor('', stage + 1);
    return examined + continuePass(at, run, ordersMax - examined);
  }
  run.setPassCursor(cursor, stage);
  if (cursor === undefined) assertSeated(run);
  return examined;
}

/**
 * Asserts that no ticket still has a seat that an amendment removed. Journeys that had already ended are exempt, so the segments
 * before the last stop that the train had reached are not checked.
 */
function assertSeated({ classes, presentPlan }: Run): void {
  const firstSegment = Math.max(
    ...presentPlan.amendments.map(({ stopsReached }, at) => presentPlan.indexOf(stopsReached - 1, at + 2)),
  );
  for (const { displaced } of classes.values())
    if (displaced.some((count, segment) => count > 0 && segment >= firstSegment))
      fail('a ticket still has a removed seat after the pass of an amendment');
}

/**
 * Visits up to `ordersMax` orders in the rows after the key `after`, and never stops in the middle of a row. The returned cursor
 * is the last row visited, or undefined if no row is left.
 */
function walk(
  { state }: Applying,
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
    state.budget.charge(1);
    for (const record of orders) visit(record);
    cursor = key;
  }
  return { examined, cursor: undefined };
}

/**
 * Records the change `suspended` or `resumed` if the buyer was last told the opposite. Then records the message about a delay
 * that is due. A waiter is not notified, because it has no ticket.
 */
function notify(at: Applying, run: Run, record: OrderRecord): void {
  expireHold(at, run, record);
  const { order } = record.outcome;
  const { presentPlan: plan, suspension } = run;
  if (
    !at.state.recordsHistory(hasPrice(order)) ||
    !order.states.some(isLive) ||
    isWaiting(order) ||
    plan.cancelled
  )
    return;
  if (requestReview(order, at.nowMs)) changed(at, run, record);
  const isSold = order.states.includes(SOLD);
  const journey = journeyOf(order, isSold, plan, run.delays);
  const told = suspensionsOf(order);
  if (suspension !== undefined) {
    const isNew = !told.isOpen && told.count < SUSPENSION_MESSAGES_MAX;
    if (isNew && isSuspended(journey, isSold, suspension)) changed(at, run, record, CHANGES.suspended);
    return;
  }
  if (told.isOpen) changed(at, run, record, CHANGES.resumed);
  const isOver = at.state.rules.needsDepartureToArrive
    ? hasArrived(journey, at.nowMs)
    : at.nowMs >= expectedArrivalMs(journey);
  const announcesShorter = at.state.rules.announcesShorterDelays;
  const message = announceDelay(order, journey, { nowMs: at.nowMs, isOver, announcesShorter });
  const delayS = at.state.rules.recordsDelayLengths ? delaySOf(journey) : 0;
  if (message !== undefined) changed(at, run, record, message, delayS > 0 ? { facts: { delayS } } : {});
}

/** How many suspensions the order's history has, and whether the last of them has not been followed by `resumed`. */
function suspensionsOf({ history }: Order): { count: number; isOpen: boolean } {
  const countOf = (wanted: ChangeKind): number =>
    history?.changes.filter(({ kind }) => kind === wanted).length ?? 0;
  const count = countOf(CHANGES.suspended);
  return { count, isOpen: count > countOf(CHANGES.resumed) };
}

/**
 * Ends an order that the amended run cannot serve. A hold ends as if it were cancelled, so money that still arrives is refunded.
 * Sold tickets are refunded without a fee.
 */
function withdraw(
  at: Applying,
  run: Run,
  record: OrderRecord,
  { tickets, refund, continues }: Withdrawal,
): void {
  if (continues) {
    leaveQueue(at, run, record);
    changed(at, run, record, CHANGES.withdrawn, { tickets, planVersion: run.presentPlan.version });
    return;
  }
  const { order } = record.outcome;
  const state = orderState(order);
  const step = transitionFor(order, state, state === HELD ? 'Cancel' : 'Refund');
  if (typeof step !== 'object') fail('a live order cannot be withdrawn');
  const planVersion = run.presentPlan.version;
  amendedOf(order).withdrawnVersion = planVersion;
  refundTickets(at, order, tickets, { amount: refund, fee: 0, waiver: 'withdrawn' });
  requestReview(order, at.nowMs);
  if (state === SOLD) requestFeeRefund(at, order, 'withdrawn');
  else if (at.state.rules.keepsWaitsAfterWithdrawal && order.links?.[0]?.kind === 'choice')
    addReviewTask(order, at.nowMs);
  // Event rows exist only so that replicas on older versions have identical rows. Those versions cannot amend a run, so no event
  // row is needed here.
  const withoutEvents = { ...at, events: undefined };
  const details = { tickets, amount: refund, planVersion };
  applyStep(withoutEvents, run, record, { ...step, change: CHANGES.withdrawn }, details);
}

function revise(at: Applying, run: Run, record: OrderRecord, revision: Revision): void {
  const { order } = record.outcome;
  const planVersion = run.presentPlan.version;
  if (revision.isRetimed) {
    amendedOf(order).timedVersion = planVersion;
    requestReview(order, at.nowMs);
    changed(at, run, record, CHANGES.retimed, { planVersion });
    retimeWait(at, run, record);
  }
  if (revision.tickets.length === 0) return;
  run.reseat(order, revision);
  changed(at, run, record, CHANGES.reseated, { tickets: revision.tickets, planVersion });
}
