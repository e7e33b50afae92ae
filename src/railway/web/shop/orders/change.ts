/** The first step of a ticket change: the buyer chooses the passengers and searches for the new train. The checkout shows the quote. */

import { html } from 'hono/html';
import { RailkvError } from '../../../../client/index.js';
import { isCalendarDate } from '../../../../text/dates.js';
import { dateIn } from '../../../../text/time-zones.js';
import { offerIdOf } from '../../../sales/ids.js';
import type { BuyerOrder, OfferList } from '../../sales/sales.js';
import { trainList, withSeats } from '../checkout/alternatives.js';
import { draftLink } from '../parts/booking-link.js';
import { departureDate, timeline } from '../parts/journey.js';
import { field, hidden, notice, render } from '../parts/layout.js';
import { STATION_LENGTH_MAX } from '../parts/search-form.js';
import type { Html, View } from '../view.js';
import { legTabs } from './linked.js';
import { orderIdOf, redirectToOrder } from './order.js';
import { describeTicket } from './refund.js';

type Query = Record<'from' | 'to' | 'date', string>;

export async function showChange(view: View): Promise<Response> {
  const { texts, format } = view;
  const { req } = view.context;
  const buyer = await view.buyer();
  const placed = await view.shop.sales.order(buyer, orderIdOf(view));
  if (!placed.can.change) return redirectToOrder(view, placed);
  const { id, order, fromZone } = placed;
  await Promise.all([view.translate([order.from, order.to]), view.loadPassengers(buyer)]);
  const unused = order.tickets.flatMap(({ state, checked }, at) => (state === 'sold' && !checked ? at : []));
  const chosen = unused.filter(
    (at) => req.query('date') === undefined || req.queries('ticket')?.includes(String(at)),
  );
  const given = (name: keyof Query): string | undefined =>
    req.query(name)?.trim().slice(0, STATION_LENGTH_MAX);
  const query = {
    from: given('from') || view.nameOf(order.from),
    to: given('to') || view.nameOf(order.to),
    date: given('date') ?? dateIn(fromZone, Math.max(order.departureMs, view.nowMs)),
  };
  const found = chosen.length === 0 ? texts.chooseOneTicket : await search(view, placed, query);
  const input = (name: keyof Query, attributes: Html): Html =>
    field({ id: name, name, label: texts[name], value: query[name], attributes });
  const station = html`required maxlength="${STATION_LENGTH_MAX}" autocomplete="off" data-suggest="${view.link('/stations')}"`;
  const boxes = unused.map(
    (at) =>
      html`<label class="choice"><input type="checkbox" name="ticket" value="${at}" ${chosen.includes(at) && 'checked'}>${describeTicket(view, order.tickets[at]!)}</label>`,
  );
  // Several passengers are confirmed before any train is shown, because a link cannot follow the checkboxes without script.
  const asksWho = unused.length > 1 && (req.query('date') === undefined || chosen.length === 0);
  const who = asksWho
    ? html`<fieldset><legend><h2>${texts.chooseChange}</h2></legend>${boxes}</fieldset>`
    : html`<div class="row spread"><ul>${chosen.map((at) => html`<li>${hidden('ticket', at)}${describeTicket(view, order.tickets[at]!)}</li>`)}</ul>
${unused.length > 1 && html`<a class="link" href="${view.link(`/orders/${id}/change`)}">${texts.otherPassengers}</a>`}</div>`;
  const isFault = typeof found === 'string';
  const tabs = legTabs(view, placed, '/change');
  const content = html`<div class="wrap narrow page stack">
<h1>${texts.changeTickets}</h1>${tabs}
${isFault && notice('bad', found)}
<section class="card stack"><div><h2>${texts.oldTrain}</h2><p class="hint">${format.date(departureDate(order))} · ${format.seatClass(order.class)}</p></div>${timeline(view, order)}</section>
<form class="card stack" action="${view.link(`/orders/${id}/change`)}">${who}
<div class="row beside">${input('from', station)}${input('to', station)}${input('date', html`type="date" required`)}</div>
<div class="row actions"><button class="button primary">${texts.findTrains}</button><a class="button" href="${view.link(`/orders/${id}`)}">${texts.backToOrder}</a></div></form>
${!isFault && !asksWho && (await results(view, placed, found, chosen))}
</div>`;
  return await render(view, {
    title: texts.changeTickets,
    content,
    needs: ['search', tabs && 'legs'],
    status: isFault ? 400 : 200,
  });
}

/** Returns the trains, or the text of the query's fault. */
async function search(view: View, { order }: BuyerOrder, query: Query): Promise<OfferList | string> {
  const { texts } = view;
  if (!isCalendarDate(query.date)) return texts.enterDate;
  if (query.from === query.to) return texts.sameStations;
  // The ticket's own stations are searched by their codes, because a name can also stand for a whole city.
  const place = (end: 'from' | 'to'): string =>
    query[end] === view.nameOf(order[end]) ? order[end].station : query[end];
  try {
    return await view.shop.sales.search({ from: place('from'), to: place('to'), date: query.date });
  } catch (error) {
    if (!(error instanceof RailkvError) || error.reason !== 'STATION_NOT_FOUND') throw error;
    return texts.unknownStation(error.metadata['station'] ?? query.from);
  }
}

async function results(
  view: View,
  { id, order }: BuyerOrder,
  found: OfferList,
  chosen: readonly number[],
): Promise<Html> {
  const { texts } = view;
  // On their own train, the passengers may be able to keep their seats. The store decides that when the change is placed.
  const offers = found.offers.map((offer) => {
    const isOwnRun = offerIdOf({ ...order, run: offer.run }) === offerIdOf(order);
    if (!isOwnRun || offer.from.stop >= order.to.stop || offer.to.stop <= order.from.stop) return offer;
    const classes = offer.classes.map((each) =>
      each.class === order.class ? { ...each, seatsLeft: each.seatsLeft + chosen.length } : each,
    );
    return { ...offer, classes };
  });
  const trains = withSeats(view, offers, chosen.length, {
    offer: offerIdOf(order),
    class: order.class,
  });
  await view.translate(trains.flatMap(({ from, to }) => [from, to]));
  if (found.pricesMissing) return notice('warn', texts.pricesMissing);
  const list = trainList(view, texts.chooseNewTrain, trains, (ride) =>
    draftLink(view, { ...ride, order: id, tickets: chosen.join('') }),
  );
  return html`${found.unanswered.length > 0 && notice('warn', texts.someUnanswered)}${list || notice('plain', texts.noTrainToChangeTo)}`;
}
