/** Relates the keys of a payment's refunds to the orders that share the payment. */

import type { Order, OrderLink } from '../../../client/index.js';
import { tagOf } from '../../../rules/orders/order-tag.js';
import { keptChangeFees } from '../../sales/booking/change-fees.js';
import type { LinkedOrders, Member } from '../../sales/booking/money.js';
import { keyOfLinked, keyOfLoss, keyOfRecord, keyOfTry, type RecordKey } from './refund-keys.js';

/**
 * Returns the member that a refund key names. If a restore has lost the link to that order, its money is with its primary again, which
 * is returned instead.
 * @returns `absent` if the record belongs to an order that cannot be read, or undefined if the key names no known order
 */
export function ownerOf(
  { root, members, absent }: LinkedOrders,
  key: RecordKey,
): Member | 'absent' | undefined {
  const rootMember = members.find(({ order }) => order.reference === root);
  if (key.order === undefined) return rootMember ?? 'absent';
  for (const tag of [key.order, key.primary]) {
    if (absent.some(({ link }) => tagOf(link.reference) === tag)) return 'absent';
    const member = members.find(({ order }) => tagOf(order.reference) === tag);
    if (member !== undefined) return member;
  }
  if (rootMember === undefined) return 'absent';
  return members.every(({ leg }) => leg === root) ? rootMember : undefined;
}

const numbers = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1);

/** The keys that a secondary may have used, which is one for each ticket. */
const keysOfLink = (payment: string, primary: Order, link: OrderLink): string[] =>
  numbers(primary.tickets.length).map((debt) =>
    keyOfLinked(payment, primary.reference, link.reference, debt),
  );

/** The keys of the booking's refunds, for a provider that finds refunds only by their keys. */
export const refundKeys = ({ members, absent }: LinkedOrders, payment: string): string[] => [
  ...members.flatMap(({ order }) => [
    ...(order.money?.debts ?? [])
      .filter((debt) => debt.payment === payment)
      .map(({ number }) => keyOfRecord(payment, order, number)),
    ...(order.links ?? []).filter(({ lost }) => lost).flatMap((link) => keysOfLink(payment, order, link)),
  ]),
  ...absent.flatMap(({ primary, link }) => keysOfLink(payment, primary, link)),
];

/**
 * The keys of the refunds that a former cluster may have issued: one for each ticket and change fee beyond the known refund records, those of every
 * secondary, and that of a lost order. A known record may also have a second refund, for the remainder of its amount.
 */
export function possibleRefundKeys({ members }: LinkedOrders, payment: string): string[] {
  const keys = members.flatMap(({ order }) => {
    const known = order.money?.debts.length ?? 0;
    const own = numbers(known + order.tickets.length + keptChangeFees(order).length).flatMap((debt) =>
      (debt <= known ? [0, 1] : [0]).map((tries) => keyOfTry(keyOfRecord(payment, order, debt), tries)),
    );
    const links = (order.links ?? []).filter(({ role }) => role === 'primary');
    return [...own, ...links.flatMap((link) => keysOfLink(payment, order, link))];
  });
  return [...new Set(keys), keyOfLoss(payment, 0)];
}
