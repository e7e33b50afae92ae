/**
 * Decides how one order must change after its run was amended: it may get other seats or times, or end with a refund. Both the
 * real adjustment of orders and the preview of an amendment use this code. The decision depends only on the order, the plan and
 * the free seats, so repeating it for an order that is already adjusted changes nothing.
 */

import { mayAlight, mayTravel, type RunPlan } from '../run-plan.js';
import type { Inventory } from '../seats/inventory.js';
import { PAID, sumOf } from './money.js';
import { holdingOf, liveTickets, type Order, timesDiffer } from './order.js';

/** The order ends, because its journey is not served or its class has too few seats left. */
export interface Withdrawal {
  readonly kind: 'withdraw';
  /** The positions of the live tickets. */
  readonly tickets: readonly number[];
  /** The whole fare of those tickets if it was paid, and otherwise 0. */
  readonly refund: number;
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

/**
 * Decides how an order must change under an amended plan. A party is never split into passengers who travel and passengers who
 * are refunded: if one of them gets no seat, the whole order ends.
 *
 * Two exceptions apply to sold orders, based on where the train was when the amendment took effect. An order whose journey had
 * ended is not changed. An order whose passengers were on board stays valid even if its boarding stop is dropped. Neither applies
 * to a hold, because a hold does not entitle its passengers to travel.
 * @param inventory the inventory of the order's class
 * @returns undefined if the order needs no change
 */
export function adjustmentOf(order: Order, plan: RunPlan, inventory: Inventory): Adjustment | undefined {
  const live = liveTickets(order);
  if (live.length === 0) return undefined;
  const { fromStop, toStop } = order;
  const { stopsReached, stopsLeft } = plan.progress;
  const isSold = holdingOf(order) === 'sold';
  if (isSold && toStop < stopsReached) return undefined;
  const isOnBoard = isSold && fromStop < stopsLeft;
  const isServed = isOnBoard ? mayAlight(plan.stops[toStop]!) : mayTravel(plan.stops, fromStop, toStop);
  if (!isServed) return withdrawal(order, live);
  const { layout } = inventory;
  const tickets = live.filter((ticket) => layout.isRemoved(order.seats[ticket]!));
  const preferences = tickets.map((ticket) => layout.kindOf(order.seats[ticket]!));
  const seats = tickets.length === 0 ? [] : inventory.choose(fromStop, toStop, preferences);
  if (seats === undefined) return withdrawal(order, live);
  const isRetimed = timesDiffer(order, plan.at(order.amended?.timedVersion ?? 1), plan);
  return isRetimed || tickets.length > 0 ? { kind: 'revise', isRetimed, tickets, seats } : undefined;
}

function withdrawal({ money }: Order, tickets: readonly number[]): Withdrawal {
  const refund = money?.state === PAID ? sumOf(tickets.map((ticket) => money.fares[ticket] ?? 0)) : 0;
  return { kind: 'withdraw', tickets, refund };
}

/** Frees the present seats of the adjusted tickets in an inventory, and takes their new seats if they get any. */
export function exchangeSeats(inventory: Inventory, order: Order, adjustment: Adjustment): void {
  const { fromStop, toStop } = order;
  const holding = holdingOf(order);
  for (const ticket of adjustment.tickets) inventory.release(order.seats[ticket]!, fromStop, toStop, holding);
  if (adjustment.kind === 'revise')
    for (const seat of adjustment.seats) inventory.take(seat, fromStop, toStop, holding);
}
