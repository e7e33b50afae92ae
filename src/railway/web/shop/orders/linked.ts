/** The parts of an order's page that lead to its linked orders: the other legs, and the old or new tickets of a change. */

import { html } from 'hono/html';
import type { Order } from '../../../../client/index.js';
import { timeIn } from '../../../../text/time-zones.js';
import { readJourney } from '../../../sales/booking/journey.js';
import { successorsOf } from '../../../sales/booking/links.js';
import { orderIdOf } from '../../../sales/ids.js';
import { viewOrder } from '../../../sales/order-view.js';
import type { Buyer } from '../../gateway.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { departureDate, timezoneOf } from '../parts/journey.js';
import { CURRENT, notice } from '../parts/layout.js';
import { orderBadge, orderLink } from '../parts/order-status.js';
import { directions } from '../parts/timeline.js';
import type { Html, View } from '../view.js';

export const legsOf = ({ booking }: BuyerOrder): readonly Order[] =>
  booking?.kind === 'itinerary' ? booking.orders : [];

/** Returns the orders of the journey without barcodes. It reads only those that did not come with the order. */
export const journeyOf = ({ shop, nowMs }: View, buyer: Buyer, placed: BuyerOrder): Promise<BuyerOrder[]> =>
  readJourney(placed, async (reference) => {
    const id = orderIdOf(reference);
    const order = legsOf(placed).find((leg) => leg.reference === reference);
    return order === undefined ? await shop.sales.order(buyer, id) : { ...viewOrder({ order }, nowMs), id };
  });

/** The script reloads the page as soon as it no longer has this link. */
export const pollingLink = (view: View, { id }: BuyerOrder): Html =>
  html`<a href="${view.link(`/orders/${id}`)}" data-awaits-bank>${view.texts.checkAgain}</a>`;

export function linkNotices(view: View, placed: BuyerOrder): Html {
  const { texts } = view;
  const { order, links, confirming, booking } = placed;
  const old = links.find(({ relation }) => relation === 'replaces');
  const successors = successorsOf(order).map(({ kind, reference, passengers = [] }) => {
    const names = passengers.map((id) => view.passenger(id)).join(', ');
    const text = kind === 'choice' ? texts.servedElsewhere : texts.changedFor(names);
    return notice('good', html`${text} <a href="${orderLink(view, reference)}">${texts.showNewTickets}</a>`);
  });
  const missing = booking?.unanswered.length ?? 0;
  const outcome = order.money?.state === 'paid' ? texts.replacesOld : texts.changeNotMade;
  return html`${confirming && notice('plain', html`${texts.confirmingDetail} ${pollingLink(view, placed)}`)}
${missing > 0 && notice('warn', texts.ordersUnanswered(missing))}${successors}
${old && notice('plain', html`${outcome} <a href="${orderLink(view, old.reference)}">${texts.showOldOrder}</a>`)}`;
}

/** Each leg has its own page, so that a conductor is never shown the QR code of another train. */
export function legTabs(view: View, placed: BuyerOrder, page: '' | '/change' = ''): Html | false {
  const tabs = legsOf(placed).map(
    (leg) =>
      html`<a href="${orderLink(view, leg.reference)}${page}" ${leg.reference === placed.order.reference && CURRENT}><b>${leg.run.train}</b> <small>${view.format.date(departureDate(leg), 'short')}</small> <small>${timeIn(timezoneOf(leg), leg.departureMs)}</small></a>`,
  );
  return (
    tabs.length > 1 &&
    html`<nav class="card leg-tabs screen-only" aria-label="${view.texts.ticketsByTrain}">${tabs}</nav>`
  );
}

export function itineraryCard(view: View, placed: BuyerOrder): Html | false {
  const { texts, format } = view;
  const { booking } = placed;
  const legs = legsOf(placed);
  const facts = (leg: Order): Html => {
    const link = (page: string, text: string): Html =>
      html`<a class="link" href="${orderLink(view, leg.reference)}${page}">${text} <span class="unseen">${leg.run.train}</span></a>`;
    if (leg.state !== 'sold')
      return html`<p class="row">${orderBadge(view, leg)} ${leg.reference !== placed.order.reference && link('', texts.viewOrder)}</p>`;
    const isFree = booking?.broken?.free.includes(leg.reference);
    return html`<p class="row">${format.seatClass(leg.class)} ${isFree ? [link('/change', texts.changeFree), link(`/refund?train=${orderIdOf(leg.reference)}`, texts.refundFree)] : placed.order.state !== 'sold' && link('', texts.viewOrder)}</p>`;
  };
  return (
    legs.length > 1 &&
    html`<section class="card stack screen-only"><h2>${texts.yourJourney}</h2>${directions(view, legs, booking?.returnFrom, facts)}</section>`
  );
}
