/**
 * The orders of a booking that share one payment: the order that was paid at the provider (the root), and every order to which links have
 * forwarded some of that money. Most bookings are a single order, and need no further read.
 */
import type { Order, OrderLink } from '../../../client/index.js';
import { payerLink } from '../../../rules/orders/order-links.js';
import { type Absence, findOrder, type OrderSource } from './read.js';

export interface Member {
  readonly order: Order;
  /** Names the leg. An order that replaces another, by a change or as a waitlist choice, belongs to the same leg. */
  readonly leg: string;
}

/** A link that has forwarded money to an order that the store does not have. */
export interface AbsentMember {
  readonly primary: Order;
  readonly link: OrderLink;
  readonly absence: Absence;
}

export interface LinkedOrders {
  readonly buyer: string;
  /** The order from which the booking was read. It is also a member. */
  readonly order: Order;
  /** The reference of the root. If a primary is absent, that primary takes the root's place and is not a member. */
  readonly root: string;
  /** Every primary comes before its secondaries. */
  readonly members: readonly Member[];
  readonly absent: readonly AbsentMember[];
}

/** Reads the other end of a primary's link. An order that merely has the same reference, because a key was reused, does not count. */
export async function findSecondary(
  store: OrderSource,
  primary: Order,
  link: OrderLink,
  buyer: string,
): Promise<Order | Absence> {
  const found = await findOrder(store, link.reference, buyer);
  return typeof found === 'string' || payerLink(found)?.reference === primary.reference ? found : 'missing';
}

export const linkTo = ({ links }: Order, { reference }: Order): OrderLink | undefined =>
  links?.find((link) => link.role === 'primary' && link.reference === reference);

export async function readBooking(store: OrderSource, order: Order, buyer: string): Promise<LinkedOrders> {
  const ancestors = new Map([[order.reference, order]]);
  let top = order;
  for (
    let payer = payerLink(top);
    payer !== undefined && !ancestors.has(payer.reference);
    payer = payerLink(top)
  ) {
    const primary = await findOrder(store, payer.reference, buyer);
    if (typeof primary === 'string' || !linkTo(primary, top)?.amount) break;
    ancestors.set(primary.reference, primary);
    top = primary;
  }
  const members: Member[] = [{ order: top, leg: top.reference }];
  const absent: AbsentMember[] = [];
  for (const { order: primary, leg } of members)
    for (const link of primary.links ?? []) {
      if (link.amount === 0 || link.reference === top.reference) continue;
      const found = ancestors.get(link.reference) ?? (await findSecondary(store, primary, link, buyer));
      if (typeof found === 'string') absent.push({ primary, link, absence: found });
      else members.push({ order: found, leg: link.kind === 'leg' ? link.reference : leg });
    }
  return { buyer, order, root: (payerLink(top) ?? top).reference, members, absent };
}

/** Returns the booking with a newer state of one member. */
export function withOrder(booking: LinkedOrders, order: Order): LinkedOrders {
  const newer = (known: Order): Order => (known.reference === order.reference ? order : known);
  const members = booking.members.map((member) => ({ ...member, order: newer(member.order) }));
  return { ...booking, order: newer(booking.order), members };
}
