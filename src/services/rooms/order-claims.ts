/**
 * Limits each buyer to one order per waiting room. The buyer has a claim: an entry in the key-value store that names this order.
 * The claim is written with compare-and-set before any seat is held, so the limit is exact across processes. The buyer's order
 * list cannot enforce the limit, because it is written after the hold, and an order stays valid if that write fails.
 *
 * The legs or choices of one booking count as one order, so a claim is a list of references, separated by spaces.
 */

import type { CallOptions, KvApi, TicketsApi } from '../../client/index.js';
import { RailkvError } from '../../proto/errors.js';
import { findOrFence } from '../../sales/booking/read.js';

const TRIES = 4;

export interface ClaimStore {
  readonly kv: Pick<KvApi, 'compareAndSet'>;
  readonly tickets: Pick<TicketsApi, 'order' | 'settle'>;
}

/**
 * Makes `references` the buyer's one booking. They replace orders that were never placed, or were cancelled, have expired or were refunded.
 * @param changed The order whose tickets they change. It stays in the claim, because it stays valid if the change fails.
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
  let live: string[] = [];
  for (let tries = 0; tries < TRIES; tries += 1) {
    const { value }: { value?: Uint8Array } = await kv.compareAndSet(
      key,
      { expected, value: [...live, ...references].join(' ') },
      ownCall,
    );
    expected = value === undefined ? null : Buffer.from(value).toString();
    const claimed = expected?.split(' ') ?? [];
    const isClaimed = references.every((reference) => claimed.includes(reference));
    const others = isClaimed ? claimed.filter((reference) => !references.includes(reference)) : claimed;
    // A refused change leaves its reference in the claim, and an ordinary order with that key must not count as the change.
    if (isClaimed && (others.length === 0 || others.includes(changed))) return undefined;
    const seated = await Promise.all(others.map((reference) => hasSeats(tickets, reference, call)));
    live = others.filter((_reference, at) => seated[at]);
    if (live.length > 0 && !live.includes(changed)) return live[0];
  }
  throw new RailkvError('SERVER_BUSY', `buyer ${call.buyer} has too many concurrent order requests`);
}

/** Whether the order is held or sold. A false result is final: the order can never get seats afterwards. */
async function hasSeats(
  tickets: ClaimStore['tickets'],
  reference: string,
  call: CallOptions & { readonly buyer: string },
): Promise<boolean> {
  const order = await findOrFence(tickets, reference, call);
  return order?.state === 'held' || order?.state === 'sold';
}
