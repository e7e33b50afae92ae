/** The pages of a held order that takes no payment: it is prepaid and waits for seats, or it waits for a linked order. */

import type { RailkvError } from '../../../../client/index.js';
import { referenceMarkup } from '../../../sales/ticket/reference-markup.js';
import type { Buyer } from '../../gateway.js';
import { embed, html } from '../../http/html.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { errorNotice, notice, render, sumRow } from '../parts/layout.js';
import { itineraryCards, linkNotices, loadBooking, pollingLink } from '../parts/linked.js';
import { choiceList, waitEndMs } from '../parts/order-status.js';
import { refundNotices } from '../parts/refund-notices.js';
import type { View } from '../view.js';

export async function waiterPage(
  view: View,
  buyer: Buyer,
  placed: BuyerOrder,
  failure?: RailkvError,
): Promise<Response> {
  const { texts, format } = view;
  const { id, order, fromZone, price, currency = '' } = placed;
  const booking = await loadBooking(view, buyer, placed);
  const choices = booking.all.map((choice) => choice.order);
  const link = view.link(`/orders/${id}`);
  const content = html`<div class="wrap narrow page stack">
<h1>${texts.titleWaiting}</h1>
${failure && errorNotice(view, failure)}${refundNotices(view, booking)}${linkNotices(view, booking, placed)}
<section class="card stack"><dl class="figures">${sumRow(texts.waitUntil, format.moment(fromZone, waitEndMs(choices)))}${sumRow(texts.prepayment, format.money(price, currency))}</dl>
<p>${texts.waitingDetail}</p>
<div class="row actions"><a class="button primary" href="${link}">${texts.checkAgain}</a><a class="button" href="${link}/cancel">${texts.leaveWaitlist}</a></div></section>
<section class="card stack"><h2>${texts.yourChoices}</h2>${choiceList(view, choices)}</section>
<section class="card stack"><h2>${texts.passengers}</h2>
<ul>${order.tickets.map(({ passengerId, kind }) => html`<li><b><bdi>${view.passenger(passengerId)}</bdi></b> <span class="hint">${format.fareKind(kind)}</span></li>`)}</ul>
<p class="hint">${texts.reference} <span class="reference">${embed(referenceMarkup(order.reference))}</span></p></section>
</div>`;
  return await render(view, {
    title: texts.titleWaiting,
    content,
    failure,
  });
}

/** Promises tickets only if the money is known to have arrived. The linked order may also have ended, or be unavailable. */
export async function confirmingPage(
  view: View,
  buyer: Buyer,
  placed: BuyerOrder,
  failure?: RailkvError,
): Promise<Response> {
  const { texts } = view;
  const booking = await loadBooking(view, buyer, placed);
  const [title, detail] = placed.confirming
    ? [texts.titleConfirming, texts.confirmingDetail]
    : [texts.checkingOrder, texts.awaitsLinkedOrder];
  const content = html`<div class="wrap narrow page stack">
<h1>${title}</h1>
${failure && errorNotice(view, failure)}${notice('plain', html`${detail} ${pollingLink(view, placed)}`)}
${itineraryCards(view, booking, placed)}
<p class="hint">${texts.reference} <span class="reference">${embed(referenceMarkup(placed.order.reference))}</span></p>
</div>`;
  return await render(view, {
    title,
    content,
    needs: ['legs'],
    failure,
  });
}
