/** The list of a buyer's bookings: upcoming trips by departure, and then the others, latest first. */

import type { Order } from '../../../../client/index.js';
import type { Itinerary } from '../../../sales/booking/itineraries.js';
import { passengersOf } from '../../../sales/booking/party-status.js';
import { outcomeOf } from '../../../sales/order-sums.js';
import { html } from '../../http/html.js';
import type { BuyerBooking, BuyerOrder } from '../../sales/sales.js';
import { icon } from '../parts/icons.js';
import { departureDate, remarks, routeOf, spanOf, timeline } from '../parts/journey.js';
import { badge, notice, render } from '../parts/layout.js';
import { hasLegs } from '../parts/linked.js';
import {
  type Alert,
  alertOf,
  byDeparture,
  choiceList,
  isUpcoming,
  ORDERS_EXAMINED,
  orderBadge,
  statusBadge,
  WARNINGS,
  waitEndMs,
} from '../parts/order-status.js';
import { directions } from '../parts/timeline.js';
import type { Html, View } from '../view.js';

const legsOf = ({ itineraries }: BuyerBooking): BuyerOrder[] => itineraries.flatMap(({ legs }) => legs);

const isWaiting = ({ orders }: BuyerBooking): boolean => orders[0]?.order.waiting !== undefined;

export async function showOrders(view: View): Promise<Response> {
  const { texts, nowMs } = view;
  const { sales } = view.shop;
  const buyer = await view.buyer();
  const page = await sales.orders(buyer, { cursor: view.query.cursor, limit: ORDERS_EXAMINED });
  const { unanswered, next } = page;
  const bookings = await sales.bookings(buyer, page);
  if (unanswered.length === 0 && bookings.some(({ failures }) => failures.length > 0))
    view.unread.add('unreadTrips');
  const isAhead = (booking: BuyerBooking): boolean =>
    isWaiting(booking) || legsOf(booking).some((leg) => isUpcoming(leg, nowMs));
  const sorted = (listed: readonly BuyerBooking[], direction: 1 | -1): BuyerBooking[] =>
    listed.toSorted((a, b) => {
      const [first, second] = [legsOf(a)[0]!, legsOf(b)[0]!];
      return direction * byDeparture(first, second) || second.order.createdMs - first.order.createdMs;
    });
  const upcoming = sorted(bookings.filter(isAhead), 1);
  const past = sorted(
    bookings.filter((booking) => !isAhead(booking)),
    -1,
  );
  await view.translate(
    [...upcoming, ...past].flatMap(({ all }) => all.flatMap(({ order }) => [order.from, order.to])),
  );
  if (bookings.some(({ itineraries }) => itineraries.length > 1)) await view.loadPassengers(buyer);
  const section = async (title: string, listed: readonly BuyerBooking[]): Promise<Html | false> =>
    listed.length > 0 &&
    html`<section class="stack"><h2>${title}</h2><ol class="stack">${await Promise.all(listed.map((booking) => card(view, booking)))}</ol></section>`;
  const isEmpty = bookings.length === 0 && unanswered.length === 0 && next === undefined;
  const content = html`<div class="wrap narrow page stack">
<h1>${texts.myOrders}</h1>
${unanswered.length > 0 && notice('warn', texts.ordersUnanswered(unanswered.length))}
${isEmpty && html`<div class="card stack message">${icon('ticket')}<h2>${texts.noOrders}</h2><a class="button primary" href="${view.link('/')}">${texts.findTrains}</a></div>`}
${await section(texts.upcomingTrips, upcoming)}
${await section(texts.pastOrders, past)}
${next && html`<div class="row actions"><a class="button" href="${view.link('/orders', { cursor: next })}">${texts.olderOrders}</a></div>`}
<p class="hint">${texts.ordersRetention}</p>
</div>`;
  return await render(view, { title: texts.myOrders, content, needs: [bookings.some(hasLegs) && 'legs'] });
}

/** Marks a booking whose train is disrupted, or whose buyer must act to get a refund. */
async function card(view: View, booking: BuyerBooking): Promise<Html> {
  const { texts } = view;
  const { itineraries, warnings, refunds } = booking;
  const alert: Pick<Alert, 'tone' | 'title'> | undefined =
    warnings[0]?.kind === 'broken'
      ? { tone: 'bad', title: texts[WARNINGS.broken.title] }
      : (await Promise.all(legsOf(booking).map((leg) => alertOf(view, leg)))).find(Boolean);
  const marks = alert ? [alert] : [];
  if (refunds.some((refund) => outcomeOf(refund) === 'failed'))
    marks.unshift({ tone: 'bad', title: texts.markRefundFailed });
  const refunded = booking.party.length - itineraries.flatMap(({ passengers }) => passengers).length;
  const amounts = [...(refunded > 0 ? [texts.refundedCount(refunded)] : []), ...amountsOf(view, booking)];
  const isSplit = itineraries.length > 1;
  return html`<li class="card stack order ${marks[0] && `marked-${marks[0].tone}`}">
${marks.length > 0 && html`<p class="row">${marks.map(({ tone, title }) => badge(tone, title))}</p>`}
${itineraries.map((itinerary) => trip(view, booking, itinerary, isSplit ? [] : amounts, alert !== undefined))}
${isSplit && amounts.length > 0 && html`<p class="hint">${texts.wholeBooking}${amounts.join(' · ')}</p>`}
</li>`;
}

function amountsOf({ texts, format }: View, { sums, currency, failures }: BuyerBooking): string[] {
  if (currency === undefined || failures.length > 0) return [];
  const { price, paid, moved, returned, pending, failed } = sums;
  const money = (amount: number): string => format.money(amount, currency);
  return [
    returned + pending > 0
      ? texts.paidAndRefunded(money(paid), money(returned + pending))
      : money(failed > 0 ? paid : price),
    ...(failed > 0 ? [texts.notReturned(money(failed))] : []),
    ...(moved > 0 ? [texts.movedAmount(money(moved))] : []),
  ];
}

/** Renders the trains of one itinerary, or the choices of a request that waits, with a link to the next of its orders. */
function trip(
  view: View,
  booking: BuyerBooking,
  { legs, passengers, returnFrom }: Itinerary<BuyerOrder>,
  amounts: readonly string[],
  hasAlert: boolean,
): Html {
  const { texts, format, nowMs } = view;
  const next = legs.find((leg) => leg.order.state === 'sold' && isUpcoming(leg, nowMs)) ?? legs[0]!;
  const { order } = next;
  const orders = legs.map((leg) => leg.order);
  const route = routeOf(view, spanOf(orders, returnFrom));
  const countOn = (leg: Order): number => passengersOf(leg).filter((id) => passengers.includes(id)).length;
  const isUneven = new Set(orders.map(countOn)).size > 1;
  const count = !isUneven && countOn(order) > 0 && texts.passengerCount(countOn(order));
  const party = booking.itineraries.length > 1 ? view.passengers(passengers) : count;
  const row = (title: string, status: Html, trains: Html, ...facts: (string | false)[]): Html =>
    html`<div class="row spread"><h3>${title}</h3>${status}</div>
${trains}
<div class="row spread"><p class="hint">${[...facts, ...amounts].filter(Boolean).join(' · ')}</p>
<a class="link" href="${view.link(`/orders/${next.id}`)}">${texts.viewOrder} <span class="unseen">${route}</span>${icon('arrow')}</a></div>`;
  if (isWaiting(booking)) {
    const choices = booking.all.map((choice) => choice.order);
    const until = `${texts.waitUntil} ${format.moment(next.fromZone, waitEndMs(choices))}`;
    return row(route, statusBadge(view, order), choiceList(view, choices), party, until);
  }
  if (legs.length > 1) {
    const facts = (leg: Order): Html =>
      html`<p class="row">${format.seatClass(leg.class)}${isUneven && ` · ${texts.passengerCount(countOn(leg))}`} ${leg.state !== order.state && orderBadge(view, leg)}</p>`;
    return row(route, orderBadge(view, order), directions(view, orders, returnFrom, facts), party);
  }
  const isLive = order.state === 'held' || order.state === 'sold';
  return row(
    format.date(departureDate(order)),
    statusBadge(view, order),
    html`${timeline(view, order)}${isLive && !hasAlert && remarks(view, order)}`,
    format.seatClass(order.class),
    party,
  );
}
