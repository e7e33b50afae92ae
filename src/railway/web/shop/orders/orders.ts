/** The list of a buyer's orders: upcoming trips by departure, and then the others, latest first. */

import type { Order } from '../../../../client/index.js';
import { type Trip, tripsOf } from '../../../sales/booking/journey.js';
import { movedAmount, successorsOf } from '../../../sales/booking/links.js';
import { countTickets } from '../../../sales/booking/status.js';
import type { Buyer } from '../../gateway.js';
import { html } from '../../http/html.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { icon } from '../parts/icons.js';
import { departureDate, remarks, routeOf, timeline } from '../parts/journey.js';
import { badge, notice, render } from '../parts/layout.js';
import {
  alertOf,
  brokenAlert,
  byDeparture,
  isMixed,
  isUpcoming,
  ORDERS_EXAMINED,
  orderBadge,
  statusBadge,
} from '../parts/order-status.js';
import { directions } from '../parts/timeline.js';
import { type Html, optional, type View } from '../view.js';

export async function showOrders(view: View): Promise<Response> {
  const { texts, nowMs } = view;
  const page = { cursor: view.query.cursor, limit: ORDERS_EXAMINED };
  const buyer = await view.buyer();
  const { orders: all, unanswered, next } = await view.shop.sales.orders(buyer, page);
  // For its buyer, a corrected order and its correction are one reservation.
  const orders = all.filter(({ order }) => !all.some((other) => other.order.reference === order.correctedBy));
  const trips = tripsOf(orders);
  const upcoming = trips.filter((legs) => legs.some((placed) => isUpcoming(placed, nowMs)));
  const past = trips.filter((legs) => !upcoming.includes(legs)).sort((a, b) => byDeparture(b[0]!, a[0]!));
  await view.translate([...upcoming, ...past].flat().flatMap(({ order }) => [order.from, order.to]));
  const row = (legs: Trip<BuyerOrder>): Promise<Html> =>
    legs.length > 1 ? itineraryRow(view, buyer, legs) : orderRow(view, legs[0]!);
  const section = async (title: string, listed: readonly Trip<BuyerOrder>[]): Promise<Html | false> =>
    listed.length > 0 &&
    html`<section class="stack"><h2>${title}</h2><ol class="stack">${await Promise.all(listed.map(row))}</ol></section>`;
  const isEmpty = orders.length === 0 && unanswered.length === 0 && next === undefined;
  const content = html`<div class="wrap narrow page stack">
<h1>${texts.myOrders}</h1>
${unanswered.length > 0 && notice('warn', texts.ordersUnanswered(unanswered.length))}
${isEmpty && html`<div class="card stack message">${icon('ticket')}<h2>${texts.noOrders}</h2><a class="button primary" href="${view.link('/')}">${texts.findTrains}</a></div>`}
${await section(texts.upcomingTrips, upcoming)}
${await section(texts.pastOrders, past)}
${next && html`<div class="row actions"><a class="button" href="${view.link('/orders', { cursor: next })}">${texts.olderOrders}</a></div>`}
<p class="hint">${texts.ordersRetention}</p>
</div>`;
  return await render(view, {
    title: texts.myOrders,
    content,
    needs: [trips.length < orders.length && 'legs'],
  });
}

async function itineraryRow(view: View, buyer: Buyer, legs: Trip<BuyerOrder>): Promise<Html> {
  const { texts, format, nowMs } = view;
  const next = legs.find((leg) => leg.order.state === 'sold' && isUpcoming(leg, nowMs)) ?? legs[0]!;
  const orders = legs.map(({ order }) => order);
  // The list does not report broken connections, so an itinerary is read if one of its trains or tickets has changed.
  const isDisturbed =
    isUpcoming(next, nowMs) &&
    orders.some(
      (order) =>
        order.delay ||
        order.boughtTimes ||
        order.suspension ||
        order.withdrawn ||
        successorsOf(order).length > 0,
    );
  const read = isDisturbed ? await optional(view.shop.sales.order(buyer, next.id)) : undefined;
  const alert =
    (read && brokenAlert(view, read)) ??
    (await Promise.all(legs.map((leg) => alertOf(view, leg)))).find(Boolean);
  const returnFrom = legs.filter(({ isReturn }) => !isReturn).length;
  const route = routeOf(view, { ...orders[0]!, to: orders.at(returnFrom - 1)!.to });
  const countOf = ({ tickets, state }: Order): number =>
    tickets.filter((ticket) => ticket.state === state).length;
  const isUneven = new Set(orders.map(countOf)).size > 1;
  const facts = (order: Order): Html =>
    html`<p class="row">${format.seatClass(order.class)}${isUneven && ` · ${texts.passengerCount(countOf(order))}`} ${order.state !== next.order.state && orderBadge(view, order)}</p>`;
  return html`<li class="card stack order ${alert && `marked-${alert.tone}`}">
${alert && html`<p class="row">${badge(alert.tone, alert.title)}</p>`}
<div class="row spread"><h3>${route}</h3>${orderBadge(view, next.order)}</div>
${directions(view, orders, returnFrom, facts)}
<div class="row spread"><p class="hint">${!isUneven && texts.passengerCount(countOf(next.order))}</p>
${viewLink(view, next.id, route)}</div>
</li>`;
}

const viewLink = (view: View, id: string, route: string): Html =>
  html`<a class="link" href="${view.link(`/orders/${id}`)}">${view.texts.viewOrder} <span class="unseen">${route}</span>${icon('arrow')}</a>`;

async function orderRow(view: View, placed: BuyerOrder): Promise<Html> {
  const { texts, format } = view;
  const { id, order, price, paid, refunded, currency } = placed;
  const alert = await alertOf(view, placed);
  const differs = order.state === 'sold' || isMixed(order);
  const [returned, changed] = differs
    ? [countTickets(order, 'refunded'), countTickets(order, 'changed')]
    : [0, 0];
  const travelling = order.tickets.length - returned - changed;
  const moved = movedAmount(order);
  const { waiting } = order;
  const facts = [
    format.seatClass(order.class),
    travelling > 0 && texts.passengerCount(travelling),
    returned > 0 && texts.refundedCount(returned),
    changed > 0 && texts.changedCount(changed),
    waiting?.place && texts.placeNumber(waiting.place),
    waiting && `${texts.waitUntil} ${format.moment(placed.fromZone, waiting.untilMs)}`,
    currency &&
      (refunded > 0
        ? texts.paidAndRefunded(format.money(paid + moved, currency), format.money(refunded, currency))
        : format.money(price, currency)),
    currency && moved > 0 && texts.movedAmount(format.money(moved, currency)),
  ];
  const isLive = order.state === 'held' || order.state === 'sold';
  return html`<li class="card stack order ${alert && `marked-${alert.tone}`}">
${alert && html`<p class="row">${badge(alert.tone, alert.title)}</p>`}
<div class="row spread"><h3>${format.date(departureDate(order))}</h3>${statusBadge(view, order)}</div>
${timeline(view, order)}${isLive && !alert && remarks(view, order)}
<div class="row spread"><p class="hint">${facts.filter(Boolean).join(' · ')}</p>
${viewLink(view, id, routeOf(view, order))}</div>
</li>`;
}
