/** The list of a buyer's orders: upcoming trips by departure, and then the others, latest first. */

import type { Order } from '../../../../client/index.js';
import { type Trip, tripsOf } from '../../../sales/booking/journey.js';
import { successorsOf } from '../../../sales/booking/links.js';
import { countTickets } from '../../../sales/booking/status.js';
import { hasFailedRefund, sumsOf } from '../../../sales/order-sums.js';
import type { Buyer } from '../../gateway.js';
import { html } from '../../http/html.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { icon } from '../parts/icons.js';
import { departureDate, remarks, routeOf, timeline } from '../parts/journey.js';
import { badge, notice, render } from '../parts/layout.js';
import {
  type Alert,
  alertOf,
  brokenAlert,
  byDeparture,
  isMixed,
  isUpcoming,
  ORDERS_EXAMINED,
  orderBadge,
  statusBadge,
  strandedCount,
} from '../parts/order-status.js';
import { directions } from '../parts/timeline.js';
import type { Html, View } from '../view.js';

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
  const read = isDisturbed
    ? await view.orWarn('unreadTrips', view.shop.sales.order(buyer, next.id))
    : undefined;
  if (read?.booking?.unanswered.length) view.unread.add('unreadTrips');
  const alert =
    (read && brokenAlert(view, read)) ??
    (await Promise.all(legs.map((leg) => alertOf(view, leg)))).find(Boolean);
  const returnFrom = legs.filter(({ isReturn }) => !isReturn).length;
  const route = routeOf(view, { ...orders[0]!, to: orders.at(returnFrom - 1)!.to });
  const isUneven = new Set(orders.map(strandedCount)).size > 1;
  const facts = (order: Order): Html =>
    html`<p class="row">${format.seatClass(order.class)}${isUneven && ` · ${texts.passengerCount(strandedCount(order))}`} ${order.state !== next.order.state && orderBadge(view, order)}</p>`;
  const content = html`<div class="row spread"><h3>${route}</h3>${orderBadge(view, next.order)}</div>
${directions(view, orders, returnFrom, facts)}
<div class="row spread"><p class="hint">${!isUneven && texts.passengerCount(strandedCount(next.order))}</p>
${viewLink(view, next.id, route)}</div>`;
  return card(view, legs, alert, content);
}

/** Marks a trip whose train is disrupted, or whose buyer must act to get a refund. */
function card({ texts }: View, legs: readonly BuyerOrder[], alert: Alert | undefined, content: Html): Html {
  const marks: Pick<Alert, 'tone' | 'title'>[] = alert ? [alert] : [];
  if (legs.some(hasFailedRefund)) marks.unshift({ tone: 'bad', title: texts.markRefundFailed });
  return html`<li class="card stack order ${marks[0] && `marked-${marks[0].tone}`}">
${marks.length > 0 && html`<p class="row">${marks.map(({ tone, title }) => badge(tone, title))}</p>`}
${content}
</li>`;
}

const viewLink = (view: View, id: string, route: string): Html =>
  html`<a class="link" href="${view.link(`/orders/${id}`)}">${view.texts.viewOrder} <span class="unseen">${route}</span>${icon('arrow')}</a>`;

async function orderRow(view: View, placed: BuyerOrder): Promise<Html> {
  const { texts, format } = view;
  const { id, order, price, currency } = placed;
  const { paid, moved, returned, pending, failed } = sumsOf([placed]);
  const alert = await alertOf(view, placed);
  const isWithdrawn = order.withdrawn !== undefined;
  const differs = order.state === 'sold' || isWithdrawn || isMixed(order);
  const changed = differs ? countTickets(order, 'changed') : 0;
  // The tickets that the railway has withdrawn are stored as refunded too, but their passengers still want to travel.
  const stranded = isWithdrawn && order.state === 'refunded' ? strandedCount(order) : 0;
  const refunded = differs ? countTickets(order, 'refunded') - stranded : 0;
  const travelling = order.tickets.length - refunded - changed;
  const { waiting } = order;
  const facts = [
    format.seatClass(order.class),
    travelling > 0 && texts.passengerCount(travelling),
    refunded > 0 && texts.refundedCount(refunded),
    changed > 0 && texts.changedCount(changed),
    waiting?.place && texts.placeNumber(waiting.place),
    waiting && `${texts.waitUntil} ${format.moment(placed.fromZone, waiting.untilMs)}`,
    currency &&
      (returned + pending > 0
        ? texts.paidAndRefunded(format.money(paid, currency), format.money(returned + pending, currency))
        : format.money(failed > 0 ? paid : price, currency)),
    currency && failed > 0 && texts.notReturned(format.money(failed, currency)),
    currency && moved > 0 && texts.movedAmount(format.money(moved, currency)),
  ];
  const isLive = order.state === 'held' || order.state === 'sold';
  const content = html`<div class="row spread"><h3>${format.date(departureDate(order))}</h3>${statusBadge(view, order)}</div>
${timeline(view, order)}${isLive && !alert && remarks(view, order)}
<div class="row spread"><p class="hint">${facts.filter(Boolean).join(' · ')}</p>
${viewLink(view, id, routeOf(view, order))}</div>`;
  return card(view, [placed], alert, content);
}
