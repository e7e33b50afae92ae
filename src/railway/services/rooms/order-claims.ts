/**
 * Limits each buyer to one order per waiting room. The buyer has a claim: an entry in the key-value store that names this order.
 * The claim is written with compare-and-set before any seat is held, so the limit is exact across processes. The buyer's order
 * list cannot enforce the limit, because it is written after the hold, and an order stays valid if that write fails.
 *
 * The legs, choices, changes and corrections of one booking count as one order, so a claim is a list of references, separated by spaces.
 */

import type { CallOptions, KvApi, Order, TicketsApi } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { bookingIdOf } from '../../sales/booking/booking-id.js';
import { findOrFence } from '../../sales/booking/read.js';

const TRIES = 4;

export interface ClaimStore {
  readonly kv: Pick<KvApi, 'compareAndSet'>;
  readonly tickets: Pick<TicketsApi, 'order' | 'settle'>;
}

/**
 * Makes `references` the buyer's one booking. They replace orders that were never placed, or were cancelled, have expired or were refunded.
 * A paid booking of which the railway has withdrawn an order does not count, so that its buyer can replace that train.
 * @param changed The id of the booking that they change or correct. Its orders stay in the claim.
 * @returns undefined on success, or the reference of the buyer's order that is held or sold.
 * @throws RailkvError SERVER_BUSY, or any error of the store.
 */
export async function claimOrder(
  { kv, tickets }: ClaimStore,
  key: string,
  references: readonly string[],
  call: CallOptions & { readonly buyer: string },
  changed = '',
): Promise<string | undefined> {
  const { buyer: _, ...ownCall } = call;
  let expected: string | null = null;
  let kept: string[] = [];
  for (let tries = 0; tries < TRIES; tries += 1) {
    const { value }: { value?: Uint8Array } = await kv.compareAndSet(
      key,
      { expected, value: [...kept, ...references].join(' ') },
      ownCall,
    );
    expected = value === undefined ? null : Buffer.from(value).toString();
    const claimed = expected?.split(' ') ?? [];
    const isClaimed = references.every((reference) => claimed.includes(reference));
    const found = await Promise.all(
      claimed
        .filter((reference) => !isClaimed || !references.includes(reference))
        .map(async (reference) => {
          const order = await findOrFence(tickets, reference, call);
          if (order === undefined || !(hasSeats(order) || isLostLeg(order))) return [];
          return [{ order, booking: await bookingIdOf({ tickets }, order, call) }];
        }),
    );
    const others = found.flat();
    const disrupted = others.filter(({ order }) => isLostLeg(order)).map(({ booking }) => booking);
    const rival = others.find(({ booking }) => !disrupted.includes(booking));
    if (rival !== undefined && !others.some(({ booking }) => booking === changed))
      return rival.order.reference;
    if (isClaimed) return undefined;
    kept = others.map(({ order }) => order.reference);
  }
  throw new RailkvError('SERVER_BUSY', `buyer ${call.buyer} has too many concurrent order requests`);
}

const hasSeats = ({ state }: Order): boolean => state === 'held' || state === 'sold';

const isLostLeg = ({ state, withdrawn, links }: Order): boolean =>
  state === 'refunded' && withdrawn !== undefined && links !== undefined;
