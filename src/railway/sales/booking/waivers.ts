/** Stores the waivers of a broken itinerary in its legs, so that they last when a train recovers or the buyer moves one leg. */
import type { LedgerApi, Order } from '../../../client/index.js';
import type { BookingReader } from './reader.js';

/**
 * Any number of processes may do this concurrently, because each command is idempotent. The first leg that gets a waiver for a missed
 * connection also records the message about it. The other breaks have messages of their own.
 * @throws RailkvError SERVER_BUSY if a leg cannot be read.
 */
export async function storeWaivers(
  ledger: Pick<LedgerApi, 'review'>,
  reader: BookingReader,
  order: Order,
): Promise<void> {
  const announced = new Set<string>();
  for (const { passengerId } of order.tickets) {
    const { breaks, free } = await reader.itineraryBreaks(order, [passengerId]);
    reader.checkAllRead();
    for (const { at, cause } of breaks) {
      const brokenAt = at.reference;
      for (const { order: leg } of free)
        if (leg.waivers?.some((each) => each.brokenAt === brokenAt)) announced.add(brokenAt);
      for (const { order: leg } of free) {
        if (leg.waivers?.some((each) => each.brokenAt === brokenAt && each.passengerId === passengerId))
          continue;
        const notifies = cause === 'missed' && !announced.has(brokenAt);
        await ledger.review(leg.reference, { waiver: { passengerId, brokenAt }, notifies }, reader.call);
        announced.add(brokenAt);
      }
    }
  }
}
