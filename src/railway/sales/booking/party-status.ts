/** The status of a booking for its whole party. Passengers can change to different trains, so no single order shows all that concerns them. */
import type { Order } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { hasArrived } from '../../../rules/trains/expected-times.js';
import { changedFrom, changedTo } from './links.js';
import { BookingReader } from './reader.js';

export interface PartyWarning {
  /** `broken` lasts while the passengers can change or refund other legs without a fee. The others last until the train's arrival time. */
  readonly kind: 'broken' | 'withdrawn' | 'suspended';
  /** The order whose train is cancelled or cannot be reached. */
  readonly at: Order;
  readonly passengers: readonly string[];
}

export const partyOf = (orders: readonly Order[]): string[] => [
  ...new Set(orders.flatMap(({ tickets }) => tickets.map(({ passengerId }) => passengerId))),
];

/** Returns which passengers cannot travel as booked, with broken connections first. @param orders The result of `readLinked`. */
export async function partyWarnings(orders: readonly Order[], nowMs: number): Promise<PartyWarning[]> {
  const reader = readerOf(orders, nowMs);
  const party = partyOf(orders);
  const leg = orders.find(({ links }) => links?.some(({ kind }) => kind === 'leg'));
  const brokenAt = new Map<string, Order | undefined>();
  for (const passenger of party) {
    const broken = leg && (await reader.itineraryBreaks(leg, [passenger]));
    if (broken?.free.length) brokenAt.set(passenger, broken.breaks[0]?.at);
  }
  const broken = orders.map(
    (at): PartyWarning => ({ kind: 'broken', at, passengers: party.filter((id) => brokenAt.get(id) === at) }),
  );
  const cancelled = orders
    .filter((at) => !hasArrived(at, nowMs))
    .map(
      (at): PartyWarning => ({
        kind: at.withdrawn === undefined ? 'suspended' : 'withdrawn',
        at,
        passengers: strandedOf(at).filter((id) => brokenAt.get(id) !== at && !hasMovedOn(id, at, orders)),
      }),
    );
  return [...broken, ...cancelled].filter(({ passengers }) => passengers.length > 0);
}

/** The passengers whose paid tickets the railway has withdrawn or suspended. */
function strandedOf(order: Order): readonly string[] {
  const { state, withdrawn, suspension, tickets, changes = [] } = order;
  if (withdrawn !== undefined && state === 'refunded')
    return changes.find(({ kind }) => kind === 'withdrawn')?.passengers ?? partyOf([order]);
  return tickets
    .filter((ticket) => suspension && ticket.state === 'sold')
    .map(({ passengerId }) => passengerId);
}

/** An order has no link to a change that was paid after its withdrawal, so the other orders are searched too. */
const hasMovedOn = (passenger: string, old: Order, orders: readonly Order[]): boolean =>
  changedTo(old, passenger) !== undefined ||
  orders.some(
    (order) =>
      changedFrom(order)?.reference === old.reference &&
      order.money?.state === 'paid' &&
      partyOf([order]).includes(passenger),
  );

function readerOf(orders: readonly Order[], nowMs: number): BookingReader {
  const order = (reference: string): Promise<Order> => {
    const found = orders.find((each) => each.reference === reference);
    return found
      ? Promise.resolve(found)
      : Promise.reject(new RailkvError('ORDER_NOT_FOUND', `order ${reference} no longer exists`));
  };
  return new BookingReader({ tickets: { order } }, nowMs, { buyer: '' });
}
