/** The address of one order. It shows the payment while the order is held, and the tickets or the order's end afterwards. */

import { RailkvError } from '../../../../client/index.js';
import { payerLink } from '../../../../rules/orders/order-links.js';
import { hasReason, withFacts } from '../../../sales/public-error.js';
import type { Buyer } from '../../gateway.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { paymentPage } from '../checkout/payment.js';
import { otherSeatsNotice } from '../checkout/seat-fallback.js';
import { orderLink } from '../parts/order-status.js';
import type { View } from '../view.js';
import { ticketsPage } from './tickets.js';
import { confirmingPage, waiterPage } from './waiting.js';

export const orderIdOf = ({ context }: View): string => context.req.param('id') ?? '';

export const showOrder = async (view: View): Promise<Response> => await orderPage(view, await view.buyer());

/**
 * Sends the buyer to the payment provider's page. The buyer comes here by a link and not by a form, because the content security
 * policy blocks a form submission that is redirected to another site. The request still counts as a change, because it calls
 * the provider.
 */
export async function goToBank(view: View): Promise<Response> {
  const { gateway, sales } = view.shop;
  const id = orderIdOf(view);
  const returnUrl = `${gateway.publicUrl}/${view.language}/orders/${id}?from=bank`;
  const page = { returnUrl, onPhone: isPhone(view), language: view.language };
  return await actOnOrder(
    view,
    async (buyer) => view.context.redirect((await sales.pay(buyer, id, page)).url, 303),
    'POST',
  );
}

/** Uses the client hint, or else the user agent, because Safari and Firefox send no hint. */
function isPhone({ context: { req } }: View): boolean {
  const hint = req.header('sec-ch-ua-mobile');
  return hint === undefined ? /Mobi/.test(req.header('user-agent') ?? '') : hint === '?1';
}

export const cancelOrder = (view: View): Promise<Response> =>
  actOnOrder(view, async (buyer) => {
    const action = (await view.form()).has('leave') ? 'leave' : 'cancel';
    const ended = await view.shop.sales.cancel(buyer, orderIdOf(view)).catch((error: unknown) => {
      throw hasReason(error, 'NOT_A_HOLD') ? withFacts(error, { action }) : error;
    });
    if (ended.status === 'served')
      throw new RailkvError('NOT_A_HOLD', 'another choice has got seats', { metadata: { action } });
    return redirectToOrder(view, ended);
  });

export const redirectToOrder = (view: View, { id }: BuyerOrder, query?: [string, string][]): Response =>
  view.context.redirect(view.link(`/orders/${id}`, query), 303);

/** Runs an action on the request's order. If it fails, the order's page shows the error above the order as it is now. */
export async function actOnOrder(
  view: View,
  action: (buyer: Buyer) => Promise<Response>,
  countedAs?: 'POST',
): Promise<Response> {
  const buyer = await view.buyer(countedAs);
  try {
    return await action(buyer);
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    // If reading the order fails too, report the action's error and not the read's. The action's error may be UNKNOWN, and the
    // buyer must learn that the action may have taken effect.
    return await orderPage(view, buyer, error).catch(() => Promise.reject(error));
  }
}

async function orderPage(view: View, buyer: Buyer, failure?: RailkvError): Promise<Response> {
  const placed = await view.shop.sales.order(buyer, orderIdOf(view));
  const { order, booking, confirming } = placed;
  view.alerts = otherSeatsNotice(view, buyer, placed);
  if (order.state !== 'held') return await ticketsPage(view, buyer, placed, failure);
  const payer = payerLink(order)?.reference;
  if (placed.status === 'waiting' && payer === undefined)
    return await waiterPage(view, buyer, placed, failure);
  if (payer === undefined) return await paymentPage(view, buyer, placed, failure);
  const isOpen = booking?.orders.some(({ reference, state }) => reference === payer && state === 'held');
  if (isOpen && !confirming && !failure) return view.context.redirect(orderLink(view, payer), 303);
  return await confirmingPage(view, buyer, placed, failure);
}
