/** The trains on which the passengers of a booking travel, after all changes of their tickets. */
import type { Order } from '../../../client/index.js';
import type { ReadOrder } from '../order-view.js';
import { replacedReference, standsAlone, successorsOf } from './links.js';
import { partyOf, passengersOf } from './party-status.js';

export interface Itinerary<Read extends ReadOrder> {
  /** The passengers who take these trains, without those who have left the party. */
  readonly passengers: readonly string[];
  /** The latest order of each leg, in order of travel. */
  readonly legs: readonly Read[];
  /** The position of the first leg of the return journey, if there is one. */
  readonly returnFrom: number | undefined;
}

const isReturn = ({ order }: ReadOrder): boolean =>
  order.links?.some(({ role, returning }) => role === 'secondary' && returning) === true;

const isWanted = ({ order }: ReadOrder): boolean =>
  order.state !== 'refunded' || order.withdrawn !== undefined;

/** Returns at least one itinerary. Passengers who have refunded their tickets have none while others still travel.
 @param orders The orders of a booking that were bought, by departure. */
export function itinerariesOf<Read extends ReadOrder>(orders: readonly Read[]): Itinerary<Read>[] {
  const firsts = orders
    .filter(({ order }) => orders.every((old) => old.order.reference !== replacedReference(order)))
    .sort((a, b) => Number(isReturn(a)) - Number(isReturn(b)));
  const latest = (leg: Read, passenger: string): Read => {
    const next = orders.find(({ order }) => takesOver(order, leg.order, passenger));
    return next === undefined ? leg : latest(next, passenger);
  };
  const legsOf = (passenger: string): Read[] => firsts.map((first) => latest(first, passenger));
  const groups = Map.groupBy(partyOf(firsts.map(({ order }) => order)), (passenger) =>
    legsOf(passenger)
      .map(({ order }) => order.reference)
      .join(),
  );
  const returnFrom = firsts.some(isReturn) ? firsts.findIndex(isReturn) : undefined;
  const all = [...groups.values()].map((group) => {
    const legs = legsOf(group[0]!);
    const passengers = group.filter((id) => legs.some(({ order }) => passengersOf(order).includes(id)));
    return { passengers, legs, returnFrom };
  });
  const used = all.filter(({ passengers, legs }) => passengers.length > 0 && legs.some(isWanted));
  return used.length > 0 ? used : all;
}

/** A change that the buyer has paid for is valid even before the old order has its link. */
function takesOver(order: Order, old: Order, passenger: string): boolean {
  if (replacedReference(order) !== old.reference || !partyOf([order]).includes(passenger)) return false;
  return (
    successorsOf(old).some(({ reference }) => reference === order.reference) ||
    order.state === 'sold' ||
    standsAlone(order, old)
  );
}
