/** Refunds the fees for the earlier changes of tickets that were refunded in full. Each fee returns from the order that kept it. */
import type { ChangeFee, LedgerApi, Order } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { CHANGE_FEE, returnsChangeFee } from '../../../rules/orders/order-links.js';
import { CHANGES_MAX } from '../rules/booking-limits.js';
import { faresOf, sum } from '../rules/refund-quote.js';
import { percentageOf } from '../rules/rounding.js';
import { changedFrom, changedTo, successorsOf } from './links.js';
import { findOrder, isRetired, type OrderSource } from './read.js';

const refundedWith = ({ money }: Order, isMeant: (waiver: string | undefined) => boolean): string[] =>
  money?.debts.flatMap(({ waiver, passengers = [] }) => (isMeant(waiver) ? passengers : [])) ?? [];

/** The passengers of a change's new order who get their change fees back. */
export const owedChangeFees = (order: Order): string[] =>
  changedFrom(order) ? refundedWith(order, returnsChangeFee) : [];

/** The change fees that an old order still keeps. A party shares a fee by its fares, and the running total is rounded, so the shares add up. */
export function keptChangeFees(old: Order): ChangeFee[] {
  const refunded = refundedWith(old, (waiver) => waiver === CHANGE_FEE);
  const shares = successorsOf(old).flatMap(({ passengers = [], amount, refund = 0, lost = 0 }) => {
    const fares = sum(faresOf(old, passengers));
    const fee = fares - amount - lost - refund;
    const ofFirst = (count: number): number => {
      const part = sum(faresOf(old, passengers.slice(0, count)));
      return part === fares
        ? fee
        : Math.min(fee, percentageOf(part, (100 * fee) / fares, old.money?.currency ?? ''));
    };
    return passengers.map((passengerId, at) => ({ passengerId, amount: ofFirst(at + 1) - ofFirst(at) }));
  });
  return shares.filter(({ passengerId, amount }) => amount > 0 && !refunded.includes(passengerId));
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
