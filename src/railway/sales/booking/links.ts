/** Names the links of one order by their meaning. */
import type { Order, OrderLink } from '../../../client/index.js';

/** The links with which an order was placed. A later change of its tickets adds others. */
export const placedLinks = ({ links = [] }: Order): readonly OrderLink[] =>
  links.filter(({ kind, role }) => kind !== 'change' || role === 'secondary');

/** The link to the order whose tickets this order has replaced. */
export const changedFrom = (order: Order): OrderLink | undefined =>
  placedLinks(order).find(({ kind }) => kind === 'change');

/** The reference of the order whose place this one is to take: the old order of a change, or the request of a choice on the waitlist. */
export const replacedReference = ({ links }: Order): string | undefined =>
  links?.find(({ kind, role }) => role === 'secondary' && kind !== 'leg')?.reference;

/** Whether an order is paid, or one of the others has forwarded its money, which takes a moment to arrive. */
export const isFunded = ({ money, reference }: Order, others: readonly Order[]): boolean =>
  money?.state === 'paid' ||
  others.some(({ links }) => links?.some((link) => link.reference === reference && link.amount > 0));

/** The link to the order that has replaced a passenger's ticket. */
export const changedTo = ({ links }: Order, passenger: string): OrderLink | undefined =>
  links?.find(({ kind, passengers }) => kind === 'change' && passengers?.includes(passenger));

/** The links to the orders that have taken over tickets of this one, after a change or from the waitlist. */
export const successorsOf = ({ links = [] }: Order): OrderLink[] =>
  links.filter(
    ({ kind, role, amount }) =>
      role === 'primary' && (kind === 'change' || (kind === 'choice' && amount > 0)),
  );

/** Whether an order is a change of any of these tickets of another order. */
export const changesAnyOf = (change: Order, old: Order, passengers: readonly string[]): boolean =>
  changedFrom(change)?.reference === old.reference &&
  change.tickets.some(({ passengerId }) => passengers.includes(passengerId));

/** Whether an order is a change that waits for the buyer's payment. */
export const isUnpaidChange = (order: Order): boolean =>
  order.state === 'held' && changedFrom(order)?.share === 0;

/** Whether the order's tickets still have the one change that needs no disruption. */
export function hasChangeLeft(order: Order): boolean {
  const link = changedFrom(order);
  return link === undefined || link.keepsChange === true;
}

/** Whether a paid change is an order of its own, because the railway withdrew the old tickets before it could replace them. */
export const standsAlone = (change: Order, old: Order): boolean =>
  change.money?.state === 'paid' &&
  old.withdrawn !== undefined &&
  successorsOf(old).every(({ reference }) => reference !== change.reference);
