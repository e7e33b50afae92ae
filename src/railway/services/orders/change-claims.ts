/**
 * Serialises the ticket changes of one booking across service processes. Before a change holds seats, it adds its reference to a plain
 * key, on condition that the key is as it was before the change was checked. Every change is thus checked against all earlier ones.
 */

import type { Order, RailkvClient } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { serviceKey } from '../../../rules/cluster/service-records.js';
import { DAY_MS } from '../../../rules/dates.js';
import { changedFrom } from '../../sales/booking/links.js';
import { type BuyerCall, findOrFence } from '../../sales/booking/read.js';

/** A claim outlives its hold, which lasts at most a day. */
const CLAIM_TTL_MS = 2 * DAY_MS;

export interface ChangeClaims {
  /** The other changes of the booking that may still end their old tickets. */
  readonly open: readonly Order[];
  /** @throws RailkvError SERVER_BUSY if another change has made a claim since these were read. */
  claim(): Promise<void>;
}

/**
 * @param booking The id of the order that was bought first, which all legs of an itinerary share.
 * @param own The reference of the new order.
 */
export async function readChangeClaims(
  { kv, tickets }: Pick<RailkvClient, 'kv' | 'tickets'>,
  booking: string,
  own: string,
  { buyer, ...call }: BuyerCall,
): Promise<ChangeClaims> {
  const key = serviceKey('changes/', `${buyer} ${booking}`);
  const stored = await kv.get(key, { ...call, read: 'linearizable' });
  const claimed = stored === undefined ? [] : new TextDecoder().decode(stored.value).split('\n');
  const orders = await Promise.all(
    claimed.filter((each) => each !== own).map((each) => findOrFence(tickets, each, { ...call, buyer })),
  );
  const open = orders.flatMap((order) => (order !== undefined && isOpenChange(order) ? [order] : []));
  const claim = async (): Promise<void> => {
    const value = [...open.map(({ reference }) => reference), own].join('\n');
    const { succeeded } = await kv.txn(
      {
        conditions: [{ key, revision: stored?.revision ?? 0 }],
        success: [{ op: 'put', key, value, ttlMs: CLAIM_TTL_MS }],
      },
      call,
    );
    if (!succeeded)
      throw new RailkvError('SERVER_BUSY', 'another change of this booking is in progress: try again');
  };
  return { open, claim };
}

function isOpenChange(order: Order): boolean {
  const link = changedFrom(order);
  return link !== undefined && (order.state === 'held' || link.pending);
}
