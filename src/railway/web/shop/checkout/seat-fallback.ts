/**
 * The fallback of a waiting order to other seats. Seats that were chosen before the buyer's turn are a wish, because earlier places
 * choose from the same map, and the buyer may be away when the waiting page sends the order.
 *
 * The fallback is sent only after the store has refused the chosen seats. Its idempotency key is derived from the refused one, so
 * a page that has lost the response, or a second tab, arrives at the same order.
 */

import { formatOrderReference, RailkvError } from '../../../../client/index.js';
import { orderIdOf, tripOfOfferId } from '../../../sales/ids.js';
import { hasReason } from '../../../sales/public-error.js';
import type { Buyer } from '../../gateway.js';
import { html } from '../../http/html.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { notice } from '../parts/layout.js';
import { isRefusal } from '../texts/error-texts.js';
import type { Html, View } from '../view.js';
import { hasChosenSeats, withoutSeats } from './draft.js';
import type { Draft } from './draft-types.js';

/** Returns the draft for any seats, or undefined if the buyer has chosen none. */
export const fallbackOf = (draft: Draft): Draft | undefined =>
  hasChosenSeats(draft) ? { ...withoutSeats(draft), key: `${draft.key}-2`, hasOtherSeats: true } : undefined;

/** A seat is not found if an amendment has removed its coach during the wait. */
export const isSeatGone = (error: unknown): boolean =>
  hasReason(error, 'SEAT_TAKEN') || hasReason(error, 'SEAT_NOT_FOUND');

/**
 * Returns the order that an earlier request placed as its fallback. That order makes the service refuse the repeated request before
 * it checks the seats, for example with ORDER_LIMIT.
 * @throws `error` if there is no such order, or the error of the read.
 */
export async function earlierFallback(
  view: View,
  buyer: Buyer,
  { offer, key }: Draft,
  error: unknown,
): Promise<BuyerOrder> {
  if (!(error instanceof RailkvError) || !isRefusal(error)) throw error;
  const id = orderIdOf(formatOrderReference({ ...tripOfOfferId(offer).run, orderId: key }));
  const placed = await view.shop.sales.order(buyer, id).catch((failure: unknown) => {
    throw failure instanceof RailkvError && isRefusal(failure) ? error : failure;
  });
  if (placed.order.state !== 'held' && placed.order.state !== 'sold') throw error;
  return placed;
}

/** The notice on the page of an order that did not get the chosen seats. It is shown until the order is paid. */
export function otherSeatsNotice(view: View, buyer: Buyer, { id, order }: BuyerOrder): Html | undefined {
  if (order.state !== (order.money === undefined ? 'sold' : 'held')) return undefined;
  const drafts = view.shop.drafts.of(view.context, buyer.name);
  return drafts.some(({ replaces, hasOtherSeats }) => replaces === id && hasOtherSeats)
    ? html`<div class="wrap stack alerts">${notice('warn', view.texts.otherSeats)}</div>`
    : undefined;
}
