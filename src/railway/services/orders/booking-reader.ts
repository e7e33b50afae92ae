/** Reads a booking for the order and notification services, which have the transfer rules. */
import type { LedgerApi, Order, TicketsApi } from '../../../client/index.js';
import { messageOf } from '../../../client/tickets/ticket-results.js';
import { ignoreRefusal, RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import type { ItineraryBreaks } from '../../sales/booking/itinerary-breaks.js';
import type { BuyerCall } from '../../sales/booking/read.js';
import { BookingReader } from '../../sales/booking/reader.js';
import { storeWaivers } from '../../sales/booking/waivers.js';
import type { TransferRules } from '../../sales/rules/transfer-rules.js';
import { placedOrder } from '../order-message.js';
import { Connections } from './connections.js';

export function bookingReader(
  tickets: TicketsApi,
  rules: TransferRules,
  nowMs: number,
  call: BuyerCall,
): BookingReader {
  const reader: BookingReader = new BookingReader({ tickets }, nowMs, call, (first, second) =>
    new Connections(tickets, rules, reader.call).transferMs(first, second),
  );
  return reader;
}

/** Returns undefined if the stations cannot be read, because a page or a message must not wait for them. */
export const shownBreaks = (reader: BookingReader, order: Order): Promise<ItineraryBreaks | undefined> =>
  reader.itineraryBreaks(order).catch(ignoreRefusal);

/** Call it before a leg ends, because that may hide a break which the outbox has not reviewed yet. */
export const keepWaivers = (
  ledger: Pick<LedgerApi, 'review'>,
  reader: BookingReader,
  order: Order,
): Promise<void> =>
  storeWaivers(ledger, reader, order).catch((error: unknown) => {
    if (!(error instanceof RailkvError)) throw error;
    throw new RailkvError(
      'SERVER_BUSY',
      `nothing was changed, because a linked order is unavailable (${error.reason}): try again`,
    );
  });

/** Returns the response for an order, with the part of its booking that can be read. */
export async function placedBooking(
  reader: BookingReader,
  order: Order,
): Promise<pb.PlacedOrder.$Properties> {
  const isSingle = order.links === undefined && order.waitUntilMs === undefined;
  const booking = isSingle ? undefined : await reader.legs(order);
  if (booking === undefined) return placedOrder(order);
  const { kind, reference, legs } = booking;
  const orders = legs.flatMap((leg) => leg.order ?? []);
  const returnFrom = legs.filter((leg) => leg.order).findIndex(({ returning }) => returning);
  const broken = await shownBreaks(reader, order);
  const states = new Set(orders.map(({ state }) => state));
  return {
    ...placedOrder(order),
    ...(kind === 'itinerary' && states.has('sold') && states.has('held') && { confirming: true }),
    booking: {
      kind,
      reference,
      orders: orders.map((each) => messageOf(each)),
      ...(returnFrom >= 0 && { returnFrom }),
      unanswered: reader.unanswered,
      ...(broken?.breaks[0] && {
        brokenAt: broken.breaks[0].at.reference,
        free: broken.free.map((leg) => leg.order.reference),
      }),
    },
  };
}
