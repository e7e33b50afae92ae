/** The id of a booking, which is the reference of its first leg, of its dearest choice, or of the order that was changed first. */
import type { Order } from '../../../client/index.js';
import { type BuyerCall, findOrder, type OrderSource } from './read.js';

/** Reads other orders only for a change from below cluster level 26, which does not store the id. */
export async function bookingIdOf(source: OrderSource, order: Order, call: BuyerCall): Promise<string> {
  const link = order.links?.find(({ role }) => role === 'secondary');
  if (link?.kind !== 'change') return (link ?? order).reference;
  if (link.booking !== undefined) return link.booking;
  const old = await findOrder(source, link.reference, call.buyer, call);
  return typeof old === 'string' ? link.reference : await bookingIdOf(source, old, call);
}
