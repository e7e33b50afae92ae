/**
 * The view of a booking: all its linked orders, its passengers with their trains, and its money. Every page and list of the shop and the
 * staff site reads it, because one order alone shows neither where a party travels nor what it has paid.
 */
import type { Order, RailkvError } from '../../../client/index.js';
import { type BookingMoney, moneyOf } from '../order-sums.js';
import type { OrderView } from '../order-view.js';
import { type Itinerary, itinerariesOf } from './itineraries.js';
import { followLinks } from './journey.js';
import { changedFrom, isFunded, isUnpaidChange, replacedReference } from './links.js';
import { type PartyStatus, partyOf, partyStatusOf } from './party-status.js';

export interface BookingView<View extends OrderView = OrderView> extends BookingMoney<View>, PartyStatus {
  /** Every order, including the choices that were not served, and the reservations that were corrected. */
  readonly all: readonly View[];
  /** The orders whose fares make up the price: the first ones, and those that have replaced their tickets. */
  readonly orders: readonly View[];
  /** The ids of the passengers. */
  readonly party: readonly string[];
  /** The trains of the passengers. There are several itineraries if only some have changed their tickets. */
  readonly itineraries: readonly Itinerary<View>[];
  /** The changes of its tickets that wait for a payment. Until then, each is a booking of its own. */
  readonly unpaidChanges: readonly View[];
  /** The errors of the linked orders that cannot be read at the moment. With any, the sums are too low, and a warning may be missing. */
  readonly failures: readonly RailkvError[];
}

/**
 * Returns the bookings of some orders of one buyer.
 * @param read Reads the linked orders that are not among them.
 * @param recent The buyer's newest orders. No link leads to an unpaid change or to a corrected reservation, so they are found there.
 */
export async function readBookings<View extends OrderView>(
  starts: readonly View[],
  read: (reference: string) => Promise<View>,
  nowMs: number,
  recent: readonly View[] = [],
): Promise<BookingView<View>[]> {
  const { found, failures } = await followLinks(starts, read);
  const known = new Map([...recent, ...found].map((view) => [view.order.reference, view]));
  // A corrected reservation joins the booking of its correction only if that was asked for too.
  const orders = [...known.values()].flatMap((view) =>
    found.includes(view) || view.order.correctedBy ? view.order : [],
  );
  const idOf = ({ order }: View): string => rootOf(order, orders);
  const bookings = Map.groupBy(found, idOf);
  for (const view of known.values())
    if (view.order.correctedBy !== undefined && !found.includes(view))
      bookings.get(idOf(view))?.unshift(view);
  return await Promise.all(
    bookings.values().map(async (all) => {
      const isOwn = (reference: string | undefined): boolean =>
        all.some(({ order }) => order.reference === reference);
      const members = all.map(({ order }) => order);
      const counted = all.filter(({ order }) => isCounted(order, members));
      const countedOrders = counted.map(({ order }) => order);
      return {
        all,
        orders: counted,
        party: partyOf(countedOrders),
        itineraries: itinerariesOf(counted),
        ...moneyOf(all, counted),
        ...(await partyStatusOf(countedOrders, nowMs)),
        unpaidChanges: [...known.values()].filter(
          ({ order }) => isUnpaidChange(order) && isOwn(changedFrom(order)?.reference),
        ),
        failures: [...failures].flatMap(([reference, error]) =>
          all.some(({ links }) => links.some((link) => link.reference === reference)) ? error : [],
        ),
      };
    }),
  );
}

export const bookingWith = <View extends OrderView>(
  bookings: readonly BookingView<View>[],
  view: View,
): BookingView<View> => bookings.find(({ all }) => all.includes(view))!;

/** Returns the reference that all orders of a booking share. Its own order may be archived. */
function rootOf(order: Order, known: readonly Order[]): string {
  const find = (reference: string | undefined): Order | undefined =>
    known.find((each) => each.reference === reference);
  const parentOf = (child: Order): string | undefined =>
    changedFrom(child) && !isFunded(child, known)
      ? undefined
      : (find(child.correctedBy) ?? child.links?.find(({ role }) => role === 'secondary'))?.reference;
  // A set's iterator visits the elements that are added meanwhile, and each only once.
  const path = new Set([order.reference]);
  for (const reference of path) {
    const child = find(reference);
    path.add((child && parentOf(child)) ?? reference);
  }
  return [...path].at(-1)!;
}

/** A replacement counts once it has its money, and a corrected reservation does not count. */
function isCounted(order: Order, members: readonly Order[]): boolean {
  const has = (reference: string | undefined): boolean =>
    members.some((each) => each.reference === reference);
  return has(replacedReference(order)) ? isFunded(order, members) : !has(order.correctedBy);
}
