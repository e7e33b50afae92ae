/**
 * The properties of a run with a waitlist, which hold between any two entries. They are derived from the orders, and never from the
 * waitlist's own row.
 * - D2Exclusivity: no seat has two owners.
 * - NoWaiterFits: while the run is on sale, no waiter could get seats.
 * - WaitlistInOrder: no order got seats that would have served an earlier waiter, and places follow the order of arrival.
 */

import { isWaiting, liveTickets, type Order } from '../orders/order.js';
import type { Stretch } from '../run-plan.js';
import type { Run } from '../runs/run.js';

type Placed = Order & Stretch;
type Violation = [property: string, message: string];

const overlap = (a: Placed, b: Placed): boolean =>
  a.className === b.className && a.fromStop < b.toStop && b.fromStop < a.toStop;

/** The boarding stops must be equal, because a quota's seats serve only one stop. */
const wouldServe = (seated: Placed, waiter: Placed): boolean =>
  seated.className === waiter.className &&
  seated.fromStop === waiter.fromStop &&
  seated.toStop >= waiter.toStop &&
  seated.seats.length >= waiter.passengers.length;

export function waitlistViolation(run: Run, nowMs: number): Violation | undefined {
  const { presentPlan: plan } = run;
  const isOnSale = !(plan.cancelled || run.closed || run.suspension || (run.isAdjusting && run.hasDisplaced));
  const waiters: Placed[] = [];
  const owners = new Map<number, Placed[]>();
  // The rows have the orders in the order in which they were placed.
  for (const record of [...run.requests.orderRowsAfter('')].flatMap(({ orders }) => orders)) {
    const order = { ...record.outcome.order, ...run.stretchOf(record.outcome.order) };
    const { className, fromStop, toStop, passengers } = order;
    const name = `order ${record.requestId} of ${run.train}`;
    if (!isWaiting(order)) {
      if (waiters.some((waiter) => wouldServe(order, waiter)))
        return ['WaitlistInOrder', `${name} overtook a waiter`];
      for (const seat of liveTickets(order).map((ticket) => order.seats[ticket]!)) {
        const others = owners.get(seat) ?? [];
        if (others.some((other) => overlap(order, other))) return ['D2Exclusivity', `${name} shares a seat`];
        owners.set(seat, [...others, order]);
      }
      continue;
    }
    const left = run.seatsLeft(className, run.classOf(order), fromStop, toStop);
    if (isOnSale && nowMs < plan.departureMs(fromStop) && left >= passengers.length)
      return ['NoWaiterFits', `${name} waits although ${left} seats are free`];
    waiters.push(order);
    const place = waiters.filter((waiter) => overlap(order, waiter)).length;
    if (run.describe(record).waiting?.place !== place)
      return ['WaitlistInOrder', `${name} has lost place ${place}`];
  }
  return undefined;
}
