/** The parts of an order's page that lead to its linked orders: the other legs, and the old or new tickets of a change. */

import { html } from 'hono/html';
import type { Order } from '../../../../client/index.js';
import { trainNameOf } from '../../../../proto/train-names.js';
import { timeIn } from '../../../../text/time-zones.js';
import { readJourney } from '../../../sales/booking/journey.js';
import { successorsOf } from '../../../sales/booking/links.js';
import { orderIdOf } from '../../../sales/ids.js';
import { isChanged, viewOrder } from '../../../sales/order-view.js';
import type { Buyer } from '../../gateway.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { routeOf, timezoneOf, trainsLink } from '../parts/journey.js';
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
      html`<a href="${orderLink(view, leg.reference)}${page}" ${leg.reference === placed.order.reference && CURRENT}><b>${routeOf(view, leg)}</b> <small>${view.format.moment(timezoneOf(leg), leg.departureMs)}</small> <span class="unseen">${trainNameOf(leg)}</span></a>`,
  );
  return (
    tabs.length > 1 &&
    html`<nav class="card leg-tabs screen-only" aria-label="${view.texts.ticketsByTrain}">${tabs}</nav>`
  );
}

/** Links a journey that the railway has cancelled to the search for its stretch, from its time or from now. */
export function replacementLink(view: View, order: Order, kind: string): Html | false {
  if (order.withdrawn === undefined) return false;
  const departureMs = Math.max(order.departureMs, view.nowMs);
  const passengers = order.tickets.filter((ticket) => !isChanged(order, ticket)).length;
  const filters = { time: timeIn(timezoneOf(order), departureMs), passengers: String(passengers) };
  return html`<a class="${kind}" href="${trainsLink(view, { ...order, departureMs }, filters)}">${view.texts.findReplacement(routeOf(view, order))}</a>`;
}

export function itineraryCard(view: View, placed: BuyerOrder): Html | false {
  const { texts, format } = view;
  const { booking } = placed;
  const legs = legsOf(placed);
  const facts = (leg: Order): Html => {
    const link = (page: string, text: string): Html =>
      html`<a class="link" href="${orderLink(view, leg.reference)}${page}">${text} <span class="unseen">${trainNameOf(leg)}</span></a>`;
    if (leg.state !== 'sold')
      return html`<p class="row">${orderBadge(view, leg)} ${leg.reference !== placed.order.reference && link('', texts.viewOrder)} ${replacementLink(view, leg, 'link')}</p>`;
    const isFree = booking?.broken?.free.includes(leg.reference);
    return html`<p class="row">${format.seatClass(leg.class)} ${isFree ? [link('/change', texts.changeFree), link(`/refund?train=${orderIdOf(leg.reference)}`, texts.refundFree)] : placed.order.state !== 'sold' && link('', texts.viewOrder)}</p>`;
  };
  return (
    legs.length > 1 &&
    html`<section class="card stack screen-only"><h2>${texts.yourJourney}</h2>${directions(view, legs, booking?.returnFrom, facts)}</section>`
  );
}
