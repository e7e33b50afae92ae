/** The parts of an order's page that lead to its linked orders: the other legs, and the old or new tickets of a change. */

import type { Order } from '../../../../client/index.js';
import { timeIn } from '../../../../text/time-zones.js';
import { readLinked } from '../../../sales/booking/journey.js';
import { successorsOf } from '../../../sales/booking/links.js';
import { partyOf, partyWarnings } from '../../../sales/booking/party-status.js';
import { orderIdOf } from '../../../sales/ids.js';
import { viewOrder } from '../../../sales/order-view.js';
import { shownTrainName, timedTrainName } from '../../../sales/texts/names.js';
import type { Buyer } from '../../gateway.js';
import { html } from '../../http/html.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { routeOf, timezoneOf, trainsLink } from '../parts/journey.js';
import { CURRENT, notice } from '../parts/layout.js';
import { brokenAlert, orderBadge, orderLink, strandedCount } from '../parts/order-status.js';
import { directions } from '../parts/timeline.js';
import type { Html, View } from '../view.js';

export const legsOf = ({ booking }: BuyerOrder): readonly Order[] =>
  booking?.kind === 'itinerary' ? booking.orders : [];

/** Returns the linked orders without barcodes. It reads only those that did not come with the order. */
export const linkedOrders = (
  { shop, nowMs }: View,
  buyer: Buyer,
  placed: BuyerOrder,
): Promise<BuyerOrder[]> =>
  readLinked(placed, async (reference) => {
    const id = orderIdOf(reference);
    const order = legsOf(placed).find((leg) => leg.reference === reference);
    return order === undefined ? await shop.sales.order(buyer, id) : { ...viewOrder({ order }, nowMs), id };
  });

export const journeyOf = async (view: View, buyer: Buyer, placed: BuyerOrder): Promise<BuyerOrder[]> =>
  legsOf(placed).length > 0 ? await linkedOrders(view, buyer, placed) : [placed];

const WARNINGS = {
  broken: { title: 'titleBroken', detail: 'brokenDetail' },
  withdrawn: { title: 'titlePartWithdrawn', detail: 'partWithdrawn' },
  suspended: { title: 'titlePartSuspended', detail: 'partSuspended' },
} as const;

export interface PartyAlert {
  readonly tone: 'bad';
  readonly isBroken: boolean;
  readonly title: string;
  readonly detail: Html | string;
}

/** Warns of each train on which passengers of the party cannot travel. `alertOf` reports the cancellation of the order's own train. */
export async function partyAlerts(
  view: View,
  placed: BuyerOrder,
  linked: readonly BuyerOrder[],
): Promise<PartyAlert[]> {
  const { texts } = view;
  const orders = linked.map(({ order }) => order);
  const alerts = (await partyWarnings(orders, view.nowMs)).flatMap(
    ({ kind, at, passengers }): PartyAlert[] => {
      const [isBroken, isOwn] = [kind === 'broken', at.reference === placed.order.reference];
      if (isOwn && !isBroken) return [];
      const names = partyOf(orders).length > 1 && html`<b>${texts.affects(namesOf(view, passengers))}</b>`;
      const isListed = isOwn || legsOf(placed).some(({ reference }) => reference === at.reference);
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
    },
  );
  // The order service also judges a journey that can be read only in part, and has the transfer rules that older orders do not record.
  const reported = alerts[0]?.isBroken ? undefined : brokenAlert(view, placed);
  return reported ? [{ ...reported, tone: 'bad', isBroken: true }, ...alerts] : alerts;
}

/** The script reloads the page as soon as it no longer has this link. */
export const pollingLink = (view: View, { id }: BuyerOrder): Html =>
  html`<a href="${view.link(`/orders/${id}`)}" data-awaits-bank>${view.texts.checkAgain}</a>`;

/** @param isComplete False if a linked order cannot be read, so that the page may lack a warning. */
export function linkNotices(view: View, placed: BuyerOrder, isComplete = true): Html {
  const { texts } = view;
  const { order, links, confirming, booking } = placed;
  const old = links.find(({ relation }) => relation === 'replaces');
  const successors = successorsOf(order).map(({ kind, reference, passengers = [] }) => {
    const names = namesOf(view, passengers);
    const text = kind === 'choice' ? texts.servedElsewhere : texts.changedFor(names);
    return notice('good', html`${text} <a href="${orderLink(view, reference)}">${texts.showNewTickets}</a>`);
  });
  const missing = booking?.unanswered.length || (isComplete ? 0 : 1);
  const outcome = order.money?.state === 'paid' ? texts.replacesOld : texts.changeNotMade;
  return html`${confirming && notice('plain', html`${texts.confirmingDetail} ${pollingLink(view, placed)}`)}
${missing > 0 && notice('warn', texts.ordersUnanswered(missing))}${successors}
${order.correctedBy && notice('plain', html`${texts.corrected} <a href="${orderLink(view, order.correctedBy)}">${texts.showCorrection}</a>`)}
${old && notice('plain', html`${outcome} <a href="${orderLink(view, old.reference)}">${texts.showOldOrder}</a>`)}`;
}

/** Returns the trains on which only other passengers travel. `legsOf` lacks them, because it follows one passenger. */
const otherLegs = (placed: BuyerOrder, journey: readonly BuyerOrder[]): Order[] =>
  journey
    .map(({ order }) => order)
    .filter(
      ({ state, reference }) =>
        state === 'sold' && legsOf(placed).every((leg) => leg.reference !== reference),
    );

const holdersOf = ({ tickets }: Order): string[] =>
  tickets.flatMap(({ state, passengerId }) => (state === 'sold' ? passengerId : []));

const namesOf = (view: View, ids: readonly string[]): string =>
  ids.map((id) => view.passenger(id)).join(', ');

/**
 * Each leg has its own page, so that a conductor is never shown the QR code of another train.
 * @param journey The orders of the whole party. If its passengers take different trains, each tab names those on its train.
 */
export function legTabs(
  view: View,
  placed: BuyerOrder,
  page: '' | '/change' = '',
  journey: readonly BuyerOrder[] = [],
): Html | false {
  const others = otherLegs(placed, journey);
  const legs = [...legsOf(placed), ...others];
  if (others.length > 0) legs.sort((a, b) => a.departureMs - b.departureMs);
  const tabs = legs.map(
    (leg) =>
      html`<a href="${orderLink(view, leg.reference)}${page}" ${leg.reference === placed.order.reference && CURRENT}><b>${routeOf(view, leg)}</b> <small>${view.format.moment(timezoneOf(leg), leg.departureMs)}${others.length > 0 && html`<br>${namesOf(view, holdersOf(leg))}`}</small> <span class="unseen">${shownTrainName(leg)}</span></a>`,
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
  const filters = { time: timeIn(timezoneOf(order), departureMs), passengers: String(strandedCount(order)) };
  return html`<a class="${kind}" href="${trainsLink(view, { ...order, departureMs }, filters)}">${view.texts.findReplacement(routeOf(view, order))}</a>`;
}

export function itineraryCard(
  view: View,
  placed: BuyerOrder,
  journey: readonly BuyerOrder[] = [],
): Html | false {
  const { texts, format } = view;
  const { booking } = placed;
  const legs = legsOf(placed);
  const facts = (leg: Order): Html => {
    const link = (page: string, text: string): Html =>
      html`<a class="link" href="${orderLink(view, leg.reference)}${page}">${text} <span class="unseen">${timedTrainName(leg)}</span></a>`;
    if (leg.state !== 'sold')
      return html`<p class="row">${orderBadge(view, leg)} ${leg.reference !== placed.order.reference && link('', texts.viewOrder)} ${replacementLink(view, leg, 'link')}</p>`;
    const isFree = booking?.broken?.free.includes(leg.reference);
    return html`<p class="row">${format.seatClass(leg.class)} ${isFree ? [link('/change', texts.changeFree), link(`/refund?train=${orderIdOf(leg.reference)}`, texts.refundFree)] : placed.order.state !== 'sold' && link('', texts.viewOrder)}</p>`;
  };
  const [first = [], ...rest] = legs.map(holdersOf).filter((ids) => ids.length > 0);
  const together = first.filter((id) => rest.every((ids) => ids.includes(id)));
  const isSplit = together.length > 0 && otherLegs(placed, journey).length > 0;
  return (
    legs.length > 1 &&
    html`<section class="card stack screen-only"><h2>${isSplit ? texts.journeyOf(namesOf(view, together)) : texts.yourJourney}</h2>${directions(view, legs, booking?.returnFrom, facts)}</section>`
  );
}
