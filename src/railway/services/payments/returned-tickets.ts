/**
 * Finds the tickets for which a refund was made that the store has lost. The provider knows only the amount, so the tickets are
 * inferred from their fares and the order's refund fees.
 */

import type { ChangeFee, Order } from '../../../client/index.js';
import { keptChangeFees } from '../../sales/booking/change-fees.js';
import type { LinkedOrders } from '../../sales/booking/money.js';
import { percentageOf } from '../../sales/rules/rounding.js';
import { isPaidWaiter } from './link-settlement.js';
import type { ProviderPayment } from './provider.js';
import { coverageOf, type Rest, totalOf } from './refund-coverage.js';
import { keyOfRecord, recordKeyOf } from './refund-keys.js';

export interface ReturnedTickets {
  readonly order: Order;
  /** The refund that the store has lost. */
  readonly rest: Rest;
  readonly passengers: readonly string[];
  /** The amount of the new refund record. The lost refund counts towards it, so only the remainder is paid out. */
  readonly owed: number;
  /** Present if the refund returned change fees, so that no ticket ends. */
  readonly changeFees?: readonly ChangeFee[];
}

interface Sold {
  readonly passenger: string;
  readonly fare: number;
}

/**
 * Returns the tickets for each refund that railkv made, and whose record the store has lost. They are in the order that the refund's key
 * names, or else in an order that has replaced it. Ending the tickets of one result changes the others.
 */
export function returnedTickets(booking: LinkedOrders, payment: ProviderPayment): ReturnedTickets[] {
  if (booking.order.money?.payment !== payment.id) return [];
  return lostRefunds(booking, payment).flatMap((rest) => {
    const { owner } = rest;
    if (owner === undefined) return [];
    const candidates = [owner, ...booking.members.filter(({ leg }) => leg === owner.leg)];
    const [tickets] = candidates.flatMap(({ order }) => ticketsFor(order, rest) ?? []);
    return (tickets?.owed === rest.amount ? tickets : (changeFeesFor(owner.order, rest) ?? tickets)) ?? [];
  });
}

function changeFeesFor(order: Order, rest: Rest): ReturnedTickets | undefined {
  const changeFees = subsetsOf(keptChangeFees(order)).find((set) => totalOf(set) === rest.amount);
  return changeFees && { order, rest, passengers: [], owed: rest.amount, changeFees };
}

/**
 * A failed refund may have been paid another way, so it must get its own record back and stay failed. That is certain only if no other
 * refund is lost.
 */
function lostRefunds(booking: LinkedOrders, payment: ProviderPayment): readonly Rest[] {
  const { rests, lostFailures } = coverageOf(booking, payment);
  const [failure] = lostFailures;
  if (failure === undefined) return rests;
  const order = failure.owner?.order;
  if (order?.state !== 'sold' || lostFailures.length + rests.length > 1) return [];
  const next = keyOfRecord(payment.id, order, (order.money?.debts.length ?? 0) + 1);
  return recordKeyOf(payment, failure.refund)?.first === next ? [failure] : [];
}

/**
 * Returns the only set of sold tickets that yields the amount under one of the order's fees. If no set or several sets do, it returns
 * all sold tickets with their whole fares, because a refunded ticket must not stay valid, and no passenger may lose both seat and money.
 * A prepaid order on the waitlist always ends as a whole.
 * @returns undefined if the order has no sold ticket with a fare
 */
function ticketsFor(order: Order, rest: Rest): ReturnedTickets | undefined {
  const { tickets, money } = order;
  const { refund, amount } = rest;
  const { fares = [], currency = '', refundTerms } = money ?? {};
  const sold = tickets.flatMap(({ passengerId, state }, at): Sold[] =>
    state === 'sold' || isPaidWaiter(order) ? [{ passenger: passengerId, fare: fares[at] ?? 0 }] : [],
  );
  const paying = sold.filter(({ fare }) => fare > 0);
  if (paying.length === 0) return undefined;
  const backOf = (set: readonly Sold[], percent: number): number =>
    set.reduce((sum, { fare }) => sum + fare - percentageOf(fare, percent, currency), 0);
  const percents = [0, ...(refundTerms?.fees ?? []).map(({ percent }) => percent)];
  const [only, other] = subsetsOf(paying).filter(
    (set) => amount === refund.amount && percents.some((percent) => backOf(set, percent) === amount),
  );
  const isKnown = only !== undefined && other === undefined && !isPaidWaiter(order);
  // A passenger without a fare, such as an infant, does not travel alone.
  const ended = isKnown && only.length < paying.length ? only : sold;
  return {
    order,
    rest,
    passengers: ended.map(({ passenger }) => passenger),
    owed: isKnown ? amount : backOf(sold, 0),
  };
}

/** An order has at most five tickets, so there are at most 32 subsets. */
const subsetsOf = <Item>(items: readonly Item[]): Item[][] =>
  Array.from({ length: 2 ** items.length }, (_, bits) => items.filter((_item, at) => bits & (1 << at)));
