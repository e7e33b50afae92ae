/** Refunds the fees for the earlier changes of tickets that were refunded in full. Each fee returns from the order that kept it. */
import type { ChangeFee, LedgerApi, Order, RefundRecord } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { CHANGE_FEE, returnsChangeFee } from '../../../rules/orders/order-links.js';
import { CHANGES_MAX } from '../rules/booking-limits.js';
import { faresOf, sum } from '../rules/refund-quote.js';
import { percentageOf } from '../rules/rounding.js';
import { changedFrom, changedTo, successorsOf } from './links.js';
import { findOrder, isRetired, type OrderSource } from './read.js';

/** The passengers of a change's new order who get their change fees back. */
export const owedChangeFees = (order: Order): string[] =>
  (changedFrom(order) &&
    order.money?.debts.flatMap(({ waiver, passengers = [] }) =>
      returnsChangeFee(waiver) ? passengers : [],
    )) ??
  [];

/** The change fees that an old order still keeps. */
export const keptChangeFees = (old: Order): ChangeFee[] =>
  chargedChangeFees(old).filter(({ passengerId }) => feeRefundOf(old, passengerId) === undefined);

const feeRefundOf = ({ money }: Order, passenger: string): RefundRecord | undefined =>
  money?.debts.find(({ waiver, passengers }) => waiver === CHANGE_FEE && passengers?.includes(passenger));

export interface EarlierChangeFee extends ChangeFee {
  /** The order that has charged the fee. */
  readonly old: Order;
  /** The record that refunds it, possibly together with the fees of other passengers. */
  readonly refund: RefundRecord | undefined;
}

/** Returns the fees for all changes that have led to these tickets. @param linked The orders of the booking. */
export function earlierChangeFees(
  order: Order,
  passengers: readonly string[],
  linked: readonly Order[],
): EarlierChangeFee[] {
  const old = linked.find(({ reference }) => reference === changedFrom(order)?.reference);
  const moved = passengers.filter((id) => old && changedTo(old, id)?.reference === order.reference);
  if (old === undefined || moved.length === 0) return [];
  const others = linked.filter((each) => each !== old);
  return chargedChangeFees(old)
    .filter(({ passengerId }) => moved.includes(passengerId))
    .map((fee): EarlierChangeFee => ({ ...fee, old, refund: feeRefundOf(old, fee.passengerId) }))
    .concat(earlierChangeFees(old, moved, others));
}

/** The change fees that a refund with this waiver would return besides the fares. No quote includes them. */
export const changeFeesBack = (
  order: Order,
  passengers: readonly string[],
  waiver: string | undefined,
  linked: readonly Order[],
): number =>
  returnsChangeFee(waiver)
    ? sum(earlierChangeFees(order, passengers, linked).map(({ amount }) => amount))
    : 0;

/** A party shares a fee by its fares, and the running total is rounded, so the shares add up. */
function sharesOf(fee: number, old: Order, passengers: readonly string[]): ChangeFee[] {
  const fares = sum(faresOf(old, passengers));
  const ofFirst = (count: number): number => {
    const part = sum(faresOf(old, passengers.slice(0, count)));
    return part === fares
      ? fee
      : Math.min(fee, percentageOf(part, (100 * fee) / fares, old.money?.currency ?? ''));
  };
  return passengers.map((passengerId, at) => ({ passengerId, amount: ofFirst(at + 1) - ofFirst(at) }));
}

const chargedChangeFees = (old: Order): ChangeFee[] =>
  successorsOf(old)
    .flatMap(({ passengers = [], amount, refund = 0, lost = 0 }) =>
      sharesOf(sum(faresOf(old, passengers)) - amount - lost - refund, old, passengers),
    )
    .filter(({ amount }) => amount > 0);

/** The fees that each passenger has paid after a change at this `fee`. The new order records them for the total of a cancellation. */
export function changeFeesAfter(fee: number, old: Order, passengers: readonly string[]): number[] {
  const earlier = changedFrom(old)?.changeFees;
  return sharesOf(fee, old, passengers).map(
    ({ passengerId, amount }) =>
      amount + (earlier?.[old.tickets.findIndex((ticket) => ticket.passengerId === passengerId)] ?? 0),
  );
}

/**
 * Any number of processes may do this concurrently, because the store refunds a passenger's share once.
 * @returns the reference of an archived order that may still keep a fee
 * @throws RailkvError SERVER_BUSY while a paid change has yet to end its old tickets, and thus to keep its fee.
 */
export async function refundChangeFees(
  store: OrderSource & { readonly ledger: Pick<LedgerApi, 'review'> },
  refunded: Order,
  buyer: string,
): Promise<string | undefined> {
  let [order, passengers] = [refunded, owedChangeFees(refunded)];
  let sealed: string | undefined;
  for (let changes = 0; changes < CHANGES_MAX && passengers.length > 0; changes += 1) {
    const { reference } = order;
    const link = changedFrom(order);
    const old = link && (await findOrder(store, link.reference, buyer));
    if (typeof old !== 'object') return sealed ?? (old === 'archived' ? link?.reference : undefined);
    passengers = passengers.filter((id) => changedTo(old, id)?.reference === reference);
    if (passengers.length === 0 && link?.pending)
      throw new RailkvError('SERVER_BUSY', `the change ${reference} is being confirmed: try again`);
    const changeFees = keptChangeFees(old).filter(({ passengerId }) => passengers.includes(passengerId));
    if (changeFees.length > 0)
      await store.ledger.review(old.reference, { changeFees }, { buyer }).catch((error: unknown) => {
        if (!isRetired(error)) throw error;
        sealed ??= old.reference;
      });
    order = old;
  }
  return sealed;
}
