/**
 * Decides how one order must change after its run was amended: it may get other seats or times, or end with a refund. Both the
 * real adjustment of orders and the preview of an amendment use this code. The decision depends only on the order, the plan and
 * the free seats, so repeating it for an order that is already adjusted changes nothing.
 */

import type { GroupRules } from '../group-rules.js';
import { mayAlight, mayBoard, mayTravel, type RunPlan } from '../run-plan.js';
import { companyOf } from '../seats/closest-seats.js';
import type { Inventory } from '../seats/inventory.js';
import { hadEnded } from '../train-progress.js';
import { takenSpans } from './borrowed-seats.js';
import { PAID, sumOf } from './money.js';
import { holdingOf, isWaiting, liveTickets, type Order, paysForChoices } from './order.js';
import { timesDiffer, timesOfSale } from './order-times.js';

/** The order ends, because its journey is not served or its class has too few seats left. */
export interface Withdrawal {
  readonly kind: 'withdraw';
  /** The positions of the live tickets. */
  readonly tickets: readonly number[];
  /** The whole fare of those tickets if it was paid, and otherwise 0. */
  readonly refund: number;
  /** Present if the order only leaves the waitlist, and keeps its payment for the other choices of its request. */
  readonly continues?: true;
}

/** The order remains valid, with other times, other seats or both. */
export interface Revision {
  readonly kind: 'revise';
  readonly isRetimed: boolean;
  /** The positions of the tickets that move. */
  readonly tickets: readonly number[];
  /** The new seat of each of those tickets. */
  readonly seats: readonly number[];
}

export type Adjustment = Withdrawal | Revision;

/** The stages of a pass over the orders. The numbers are part of the row format. */
export const FREEING = 0;
export const SEATING_SOLD = 1;
export const SEATING_HELD = 2;

/** What an amended plan means for a live order, before any seats are chosen. */
interface Needs {
  readonly isServed: boolean;
  readonly isRetimed: boolean;
  /** The positions of the tickets that need another seat. */
  readonly displaced: readonly number[];
}

/**
 * A hold does not entitle its passengers to travel, so every change applies to it. For a sold order, each change is judged by where
 * the train was when that change took effect, so the order in which changes were entered does not matter. A change does not apply to
 * a journey that had ended, and dropping the boarding stop does not apply to passengers who were on board.
 */
function needsOf(order: Order, live: readonly number[], plan: RunPlan): Needs {
  const { className, seats } = order;
  const { fromStop, toStop } = plan.stretchOf(order);
  const { boughtVersion = 1, timedVersion = 1 } = order.amended ?? {};
  const isRemoved = (ticket: number, version: RunPlan): boolean =>
    version.layouts.get(className)?.isRemoved(seats[ticket]!) === true;
  const isRetimed = timesDiffer(order, plan.at(timedVersion), plan);
  if (isWaiting(order)) {
    const hasClass = !!plan.layouts.get(className)?.published;
    return { isServed: hasClass && mayTravel(plan.stops, fromStop, toStop), isRetimed, displaced: [] };
  }
  const displaced = live.filter((ticket) => isRemoved(ticket, plan));
  if (holdingOf(order) !== 'sold')
    return { isServed: mayTravel(plan.stops, fromStop, toStop), isRetimed, displaced };

  /** Whether the present plan has a fault, and an amendment that caused it took effect before the passengers were past it. */
  const suffers = (
    hasFault: (version: RunPlan) => boolean,
    isPast: (version: RunPlan) => boolean,
  ): boolean => {
    if (!hasFault(plan)) return false;
    if (!plan.isDated) return !isPast(plan);
    let cause = plan;
    while (cause.version > boughtVersion + 1 && hasFault(plan.at(cause.version - 1)))
      cause = plan.at(cause.version - 1);
    return !isPast(cause);
  };
  const hasEnded = (version: RunPlan): boolean => hadEnded(version, order);
  const isOnBoard = (version: RunPlan): boolean =>
    version.stretchOf(order).fromStop < version.progress.stopsLeft || hasEnded(version);
  const isWithdrawn =
    suffers(({ cancelled }) => cancelled, hasEnded) ||
    suffers((version) => !mayAlight(version.stops[version.stretchOf(order).toStop]!), hasEnded) ||
    suffers((version) => !mayBoard(version.stops[version.stretchOf(order).fromStop]!), isOnBoard);
  return {
    isServed: !isWithdrawn,
    isRetimed: isRetimed && (plan.isDated ? timesOfSale(order, plan) === plan : !hasEnded(plan)),
    displaced: displaced.filter((ticket) => suffers((version) => isRemoved(ticket, version), hasEnded)),
  };
}

/**
 * The stage of the pass in which an order is adjusted. The first stage frees the seats of journeys that are not served. Sold tickets
 * then get other seats, and holds get those that are left. An undated plan (see `train-progress.ts`) has only the first stage.
 */
export function stageOf(order: Order, plan: RunPlan): number {
  const live = liveTickets(order);
  if (!plan.isDated || live.length === 0) return FREEING;
  const { isServed, displaced } = needsOf(order, live, plan);
  if (!isServed || displaced.length === 0) return FREEING;
  return holdingOf(order) === 'sold' ? SEATING_SOLD : SEATING_HELD;
}

/**
 * Decides how an order must change under an amended plan. A party is never split into passengers who travel and passengers who
 * are refunded: if one of them gets no seat, the whole order ends.
 * @param inventory the inventory of the order's class
 * @returns undefined if the order needs no change
 */
export function adjustmentOf(
  order: Order,
  plan: RunPlan,
  inventory: Inventory,
  rules: GroupRules,
): Adjustment | undefined {
  const live = liveTickets(order);
  if (live.length === 0 || order.leftQueue) return undefined;
  const { isServed, isRetimed, displaced: tickets } = needsOf(order, live, plan);
  if (!isServed && rules.keepsWaitsAfterWithdrawal && paysForChoices(order))
    return { kind: 'withdraw', tickets: live, refund: 0, continues: true };
  if (!isServed) return withdrawal(order, live);
  const preferences = tickets.map((ticket) => inventory.layout.kindOf(order.seats[ticket]!));
  const { fromStop, toStop } = plan.stretchOf(order);
  const company = companyOf(
    rules,
    live.map((ticket) => (tickets.includes(ticket) ? undefined : order.seats[ticket])),
  );
  const seats = tickets.length === 0 ? [] : inventory.choose(fromStop, toStop, preferences, company);
  if (seats === undefined) return withdrawal(order, live);
  return isRetimed || tickets.length > 0 ? { kind: 'revise', isRetimed, tickets, seats } : undefined;
}

function withdrawal({ money }: Order, tickets: readonly number[]): Withdrawal {
  const refund = money?.state === PAID ? sumOf(tickets.map((ticket) => money.fares[ticket] ?? 0)) : 0;
  return { kind: 'withdraw', tickets, refund };
}

/** Frees the present seats of the adjusted tickets in an inventory, and takes their new seats if they get any. */
export function exchangeSeats(
  inventory: Inventory,
  order: Order,
  adjustment: Adjustment,
  plan: RunPlan,
): void {
  if (isWaiting(order)) return;
  const { fromStop, toStop } = plan.stretchOf(order);
  const holding = holdingOf(order);
  for (const ticket of adjustment.tickets)
    for (const span of takenSpans(order, ticket, plan))
      inventory.release(order.seats[ticket]!, ...span, holding);
  if (adjustment.kind === 'revise')
    for (const seat of adjustment.seats) inventory.take(seat, fromStop, toStop, holding);
}
