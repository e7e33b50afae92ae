/** Loads the booking of an order, and renders the parts of its page that concern the other orders: legs, changes and corrections. */

import type { Order } from '../../../../client/index.js';
import { timeIn } from '../../../../text/time-zones.js';
import { bookingWith } from '../../../sales/booking/booking-view.js';
import type { Itinerary } from '../../../sales/booking/itineraries.js';
import { successorsOf } from '../../../sales/booking/links.js';
import { passengersOf } from '../../../sales/booking/party-status.js';
import { orderIdOf } from '../../../sales/ids.js';
import { shownTrainName, timedTrainName } from '../../../sales/texts/names.js';
import type { Buyer } from '../../gateway.js';
import { html } from '../../http/html.js';
import type { BuyerBooking, BuyerOrder } from '../../sales/sales.js';
import type { Html, View } from '../view.js';
import { routeOf, searchLink, spanOf, timezoneOf } from './journey.js';
import { CURRENT, notice } from './layout.js';
import { brokenAlert, orderBadge, orderLink, WARNINGS } from './order-status.js';
import { directions } from './timeline.js';

/** An unpaid change and a corrected reservation last only as long as the time to pay, so they are among the newest orders. */
const RECENT = { limit: 20, timeoutMs: 2_000 } as const;

/** Returns an order's booking without its unpaid changes and corrected reservations, which no link leads to. */
export async function linkedBooking(
  { shop }: View,
  buyer: Buyer,
  placed: BuyerOrder,
  recent?: readonly BuyerOrder[],
): Promise<BuyerBooking> {
  const unanswered = placed.booking?.unanswered.map(orderIdOf) ?? [];
  return bookingWith(await shop.sales.bookings(buyer, { orders: [placed], unanswered }, recent), placed);
}

/** Returns an order's whole booking, and loads the names of its stations and passengers. */
export async function loadBooking(view: View, buyer: Buyer, placed: BuyerOrder): Promise<BuyerBooking> {
  const [recent] = await Promise.all([
    view.orWarn('unreadChanges', view.shop.sales.orders(buyer, RECENT)),
    view.loadPassengers(buyer),
  ]);
  if (recent?.unanswered.length) view.unread.add('unreadChanges');
  const booking = await linkedBooking(view, buyer, placed, recent?.orders);
  await view.translate(booking.all.flatMap(({ order }) => [order.from, order.to]));
  return booking;
}

export const hasLegs = ({ itineraries }: BuyerBooking): boolean => itineraries[0]!.legs.length > 1;

/** The itineraries that have the order's train, or all of them if its tickets were replaced. */
function itinerariesWith(
  { itineraries }: BuyerBooking,
  placed: BuyerOrder,
): readonly Itinerary<BuyerOrder>[] {
  const own = itineraries.filter(({ legs }) => legs.includes(placed));
  return own.length > 0 ? own : itineraries;
}

/** The passengers who can change or refund a leg without a fee. Only the order service knows the transfer times of older orders. */
const freeOn = ({ free }: BuyerBooking, placed: BuyerOrder, { order }: BuyerOrder): readonly string[] =>
  free.size === 0 && placed.booking?.broken?.free.includes(order.reference)
    ? passengersOf(order)
    : (free.get(order.reference) ?? []);

/** The orders whose tickets are refunded together: all legs of an itinerary, or any other order by itself. */
export const journeyOf = (booking: BuyerBooking, placed: BuyerOrder): readonly BuyerOrder[] =>
  placed.booking?.kind === 'itinerary' ? booking.orders : [placed];

export const mayRefund = (booking: BuyerBooking, placed: BuyerOrder): boolean =>
  journeyOf(booking, placed).some((leg) => leg.can.refund || freeOn(booking, placed, leg).length > 0);

export interface PartyAlert {
  readonly tone: 'bad';
  readonly isBroken: boolean;
  readonly title: string;
  readonly detail: Html | string;
}

/** Warns of each train on which passengers of the party cannot travel. `alertOf` reports the cancellation of the order's own train. */
export function partyAlerts(view: View, booking: BuyerBooking, placed: BuyerOrder): PartyAlert[] {
  const { texts } = view;
  const listed = hasLegs(booking) ? itinerariesWith(booking, placed).flatMap(({ legs }) => legs) : [];
  const alerts = booking.warnings.flatMap(({ kind, at, passengers }): PartyAlert[] => {
    const isBroken = kind === 'broken';
    if (at === placed.order && !isBroken) return [];
    const names = booking.party.length > 1 && html`<b>${texts.affects(view.passengers(passengers))}</b>`;
    const isListed = [placed, ...listed].some(({ order }) => order === at);
    const link = !isListed && html`<a href="${orderLink(view, at.reference)}">${texts.viewOrder}</a>`;
    const { title, detail } = WARNINGS[kind];
    return [
      {
        tone: 'bad',
        isBroken,
        title: texts[title],
        detail: html`${texts[detail](timedTrainName(at))} ${names} ${link}`,
      },
    ];
  });
  // The order service also judges a journey that can be read only in part, and has the transfer rules that older orders do not record.
  const reported = alerts[0]?.isBroken ? undefined : brokenAlert(view, placed);
  return reported ? [{ ...reported, tone: 'bad', isBroken: true }, ...alerts] : alerts;
}

/** The script reloads the page as soon as it no longer has this link. */
export const pollingLink = (view: View, { id }: BuyerOrder): Html =>
  html`<a href="${view.link(`/orders/${id}`)}" data-awaits-bank>${view.texts.checkAgain}</a>`;

export const unpaidChangeNotices = (view: View, { unpaidChanges }: BuyerBooking): Html[] =>
  unpaidChanges.map(({ order }) =>
    notice(
      'warn',
      html`${view.texts.unpaidChange(timedTrainName(order))} <a href="${orderLink(view, order.reference)}">${view.texts.showUnpaidChange}</a>`,
    ),
  );

export function linkNotices(view: View, booking: BuyerBooking, placed: BuyerOrder): Html {
  const { texts } = view;
  const { order, links, confirming } = placed;
  const linkTo = (reference: string, text: string): Html =>
    html`<a href="${orderLink(view, reference)}">${text}</a>`;
  const old = links.find(({ relation }) => relation === 'replaces');
  const successors = successorsOf(order).map(({ kind, reference, passengers = [] }) => {
    const text = kind === 'choice' ? texts.servedElsewhere : texts.changedFor(view.passengers(passengers));
    const hasEnded = booking.orders.some(
      (each) => each.order.reference === reference && each.order.state === 'refunded',
    );
    return notice(
      hasEnded ? 'plain' : 'good',
      html`${text} ${linkTo(reference, hasEnded ? texts.viewOrder : texts.showNewTickets)}`,
    );
  });
  const outcome = order.money?.state === 'paid' ? texts.replacesOld : texts.changeNotMade;
  return html`${confirming && notice('plain', html`${texts.confirmingDetail} ${pollingLink(view, placed)}`)}
${booking.failures.length > 0 && notice('warn', texts.ordersUnanswered(booking.failures.length))}${unpaidChangeNotices(view, booking)}${successors}
${order.correctedBy && notice('plain', html`${texts.corrected} ${linkTo(order.correctedBy, texts.showCorrection)}`)}
${old && notice('plain', html`${outcome} ${linkTo(old.reference, texts.showOldOrder)}`)}`;
}

/**
 * Each leg has its own page, so that a conductor is never shown the QR code of another train. If the passengers take different trains,
 * each tab names those on its train.
 */
export function legTabs(
  view: View,
  booking: BuyerBooking,
  placed: BuyerOrder,
  page: '' | '/change' = '',
): Html | false {
  if (!hasLegs(booking)) return false;
  const own = itinerariesWith(booking, placed).flatMap(({ legs }) => legs);
  const tabs = booking.orders
    .filter((leg) => own.includes(leg) || leg.order.state === 'sold')
    .map(
      ({ order }) =>
        html`<a href="${orderLink(view, order.reference)}${page}" ${order === placed.order && CURRENT}><b>${routeOf(view, order)}</b> <small>${view.format.moment(timezoneOf(order), order.departureMs)}${booking.itineraries.length > 1 && html`<br>${view.passengers(passengersOf(order))}`}</small> <span class="unseen">${shownTrainName(order)}</span></a>`,
    );
  return html`<nav class="card leg-tabs screen-only" aria-label="${view.texts.ticketsByTrain}">${tabs}</nav>`;
}

/** What the passengers of an order that has ended must buy again: their whole itinerary, or only this leg while another one is valid. */
export function lostJourney(booking: BuyerBooking, ended: BuyerOrder): Itinerary<BuyerOrder> {
  const isLost = ({ order }: BuyerOrder): boolean => order.state !== 'sold' && order.state !== 'held';
  return (
    booking.itineraries.find(({ legs }) => legs.includes(ended) && legs.every(isLost)) ?? {
      legs: [ended],
      returnFrom: undefined,
      passengers: passengersOf(ended.order),
    }
  );
}

/** Links a journey that the railway has cancelled to the search for its replacement, from its time or from now. */
export function replacementLink(
  view: View,
  booking: BuyerBooking,
  leg: BuyerOrder,
  kind: string,
): Html | false {
  if (leg.order.withdrawn === undefined || leg.status === 'served') return false;
  const { legs, returnFrom, passengers } = lostJourney(booking, leg);
  const [first, ...onward] = legs.map(({ order }) => order) as [Order, ...Order[]];
  const departureMs = Math.max(first.departureMs, view.nowMs);
  const trains = [{ ...first, departureMs }, ...onward];
  const href = searchLink(
    view,
    trains,
    passengers.length,
    returnFrom,
    timeIn(timezoneOf(first), departureMs),
  );
  return html`<a class="${kind}" href="${href}">${view.texts.findReplacement(routeOf(view, spanOf(trains, returnFrom)))}</a>`;
}

/** Renders a card for each itinerary with the order's train. Its links name the tickets of its own passengers. */
export function itineraryCards(view: View, booking: BuyerBooking, placed: BuyerOrder): Html[] {
  const { texts, format } = view;
  return (hasLegs(booking) ? itinerariesWith(booking, placed) : []).map(
    ({ passengers, legs, returnFrom }) => {
      const facts = (order: Order): Html => {
        const leg = legs.find((each) => each.order === order)!;
        const link = (text: string, page = '', query: [string, string][] = []): Html =>
          html`<a class="link" href="${view.link(`/orders/${leg.id}${page}`, query)}">${text} <span class="unseen">${timedTrainName(order)}</span></a>`;
        if (order.state !== 'sold')
          return html`<p class="row">${orderBadge(view, order)} ${leg !== placed && link(texts.viewOrder)} ${replacementLink(view, booking, leg, 'link')}</p>`;
        const free = freeOn(booking, placed, leg).filter((id) => passengers.includes(id));
        const tickets = order.tickets.flatMap(({ passengerId }, at): [string, string][] =>
          free.includes(passengerId) ? [['ticket', String(at)]] : [],
        );
        const waived = free.length > 0 && [
          link(texts.changeFree, '/change', tickets),
          link(texts.refundFree, '/refund', [['train', leg.id], ...tickets]),
        ];
        return html`<p class="row">${format.seatClass(order.class)} ${waived || (placed.order.state !== 'sold' && link(texts.viewOrder))}</p>`;
      };
      const title =
        booking.itineraries.length > 1 ? texts.journeyOf(view.passengers(passengers)) : texts.yourJourney;
      return html`<section class="card stack screen-only"><h2>${title}</h2>${directions(
        view,
        legs.map(({ order }) => order),
        returnFrom,
        facts,
      )}</section>`;
    },
  );
}
