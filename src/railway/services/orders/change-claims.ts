/**
 * Serialises the ticket changes of one booking across service processes. Before a change holds seats, it adds its reference to a plain
 * key, on condition that the key is as it was before the change was checked. Every change is thus checked against all earlier ones.
 */

import type { Order, RailkvClient } from '../../../client/index.js';
import { ignoreRefusal, RailkvError } from '../../../proto/errors.js';
import { serviceKey } from '../../../rules/cluster/service-records.js';
import { DAY_MS } from '../../../rules/dates.js';
import { parseOrderReference } from '../../../rules/orders/order-reference.js';
import { bookingIdOf } from '../../sales/booking/booking-id.js';
import { changedFrom, changesAnyOf, isUnpaidChange } from '../../sales/booking/links.js';
import { type BuyerCall, findOrder, findOrFence, ifPresent } from '../../sales/booking/read.js';
import { hasReason } from '../../sales/public-error.js';

/** A claim outlives its hold, which lasts at most a day. */
const CLAIM_TTL_MS = 2 * DAY_MS;
/** A refund waits this long for each step of ending a change, because the change may be on a line that is unavailable. */
const ENDING_MS_MAX = 1_000;

type Store = Pick<RailkvClient, 'kv' | 'tickets'>;

async function readClaimed({ kv }: Store, booking: string, { buyer, ...call }: BuyerCall) {
  const key = serviceKey('changes/', `${buyer} ${parseOrderReference(booking)?.orderId ?? ''}`);
  const stored = await kv.get(key, { ...call, read: 'linearizable' });
  const claimed = stored === undefined ? [] : new TextDecoder().decode(stored.value).split('\n');
  return { key, revision: stored?.revision ?? 0, claimed };
}

export interface ChangeClaims {
  /** The other changes of the booking that may still end their old tickets. */
  readonly open: readonly Order[];
  /** @throws RailkvError SERVER_BUSY if another change has made a claim since these were read. */
  claim(): Promise<void>;
}

/**
 * @param booking The result of `bookingIdOf`.
 * @param own The reference of the new order.
 */
export async function readChangeClaims(
  { kv, tickets }: Store,
  booking: string,
  own: string,
  { buyer, ...call }: BuyerCall,
): Promise<ChangeClaims> {
  const { key, revision, claimed } = await readClaimed({ kv, tickets }, booking, { ...call, buyer });
  const orders = await Promise.all(
    claimed.filter((each) => each !== own).map((each) => findOrFence(tickets, each, { ...call, buyer })),
  );
  const open = orders.flatMap((order) => (order !== undefined && isOpenChange(order) ? [order] : []));
  const claim = async (): Promise<void> => {
    const value = [...open.map(({ reference }) => reference), own].join('\n');
    const { succeeded } = await kv.txn(
      {
        conditions: [{ key, revision }],
        success: [{ op: 'put', key, value, ttlMs: CLAIM_TTL_MS }],
      },
      call,
    );
    if (!succeeded)
      throw new RailkvError('SERVER_BUSY', 'another change of this booking is in progress: try again');
  };
  return { open, claim };
}

/**
 * Cancels the unpaid changes of tickets that are about to be refunded, because their payment would buy new tickets without the quoted
 * refund of the old ones. A change that cannot be reached stays, and does not hold up the refund.
 * @throws RailkvError SERVER_BUSY if such a change has been paid and has yet to end the tickets.
 */
export async function cancelOpenChanges(
  store: Store,
  old: Order,
  passengers: readonly string[],
  call: BuyerCall,
): Promise<void> {
  const brief = { ...call, timeoutMs: Math.min(call.timeoutMs ?? Infinity, ENDING_MS_MAX) };
  const isPaid = async (reference: string): Promise<boolean> => {
    const change = ifPresent(await findOrder(store, reference, call.buyer, brief));
    if (change === undefined || !changesAnyOf(change, old, passengers)) return false;
    if (!isUnpaidChange(change)) return change.state === 'sold' && isOpenChange(change);
    return await store.tickets.cancel(reference, brief).then(
      () => false,
      (error: unknown) => hasReason(error, 'NOT_A_HOLD') || Promise.reject(error),
    );
  };
  const claims = await bookingIdOf(store, old, brief)
    .then((booking) => readClaimed(store, booking, brief))
    .catch(ignoreRefusal);
  const paid = await Promise.all((claims?.claimed ?? []).map((each) => isPaid(each).catch(ignoreRefusal)));
  if (paid.includes(true))
    throw new RailkvError(
      'SERVER_BUSY',
      `nothing was refunded, because a paid change of ${old.reference} is being confirmed: read the order again`,
    );
}

function isOpenChange(order: Order): boolean {
  const link = changedFrom(order);
  return link !== undefined && (order.state === 'held' || link.pending);
}
