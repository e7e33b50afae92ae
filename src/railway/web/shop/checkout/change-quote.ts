/** The checkout form of a ticket change: the old and the new train, and the amounts that the buyer confirms. */

import { type ChangeQuote, RailkvError } from '../../../../client/index.js';
import type { Buyer } from '../../gateway.js';
import { html } from '../../http/html.js';
import { pageStatusOf } from '../pages/errors.js';
import { draftLink } from '../parts/booking-link.js';
import { departureDate, type Journey, remarks, timeline } from '../parts/journey.js';
import { errorNotice, notice, render, sumRow } from '../parts/layout.js';
import { WAIVERS } from '../parts/order-status.js';
import { isRefusal } from '../texts/error-texts.js';
import type { Html, View } from '../view.js';
import { checkChangingParty, draftFields, errorOf, NEW_TRAVELLER } from './draft.js';
import type { Draft } from './draft-types.js';

export async function changeQuotePage(
  view: View,
  buyer: Buyer,
  kept: Draft,
  showsErrors: boolean,
): Promise<Response> {
  const { texts, format } = view;
  const { sales } = view.shop;
  const [old, offer] = await Promise.all([
    sales.order(buyer, kept.order ?? ''),
    sales.catalogue.offer(kept.offer),
  ]);
  const { id, order } = old;
  const positions = [...order.tickets.keys()].map(String).filter((at) => kept.tickets?.includes(at) ?? true);
  const passengers = positions.map((at) => order.tickets[Number(at)]!.passengerId);
  let failure = showsErrors && kept.refusal ? errorOf(kept.refusal) : undefined;
  let quote: ChangeQuote | undefined;
  try {
    checkChangingParty(old, passengers);
    quote = await sales.quoteChange(buyer, id, { offer: kept.offer, class: kept.class, passengers });
  } catch (error) {
    if (!(error instanceof RailkvError) || !isRefusal(error)) throw error;
    failure = error;
  }
  await Promise.all([
    view.translate([order.from, order.to, offer.from, offer.to]),
    view.loadPassengers(buyer),
  ]);
  const train = (title: string, journey: Journey, seatClass: string): Html =>
    html`<section class="card stack"><div><h2>${title}</h2><p class="hint">${format.date(departureDate(journey))} · ${format.seatClass(seatClass)}</p></div>
${timeline(view, journey)}${remarks(view, journey)}</section>`;
  const search = view.link(`/orders/${id}/change`, [
    ['date', departureDate(offer)],
    ...positions.map((at): [string, string] => ['ticket', at]),
  ]);
  const travellers = passengers.map((passenger) => ({ ...NEW_TRAVELLER, id: passenger }));
  const content = html`<div class="wrap narrow page stack">
<h1>${texts.confirmChange}</h1>
${failure && errorNotice(view, failure)}${failure?.reason === 'BAD_CONNECTION' && notice('plain', texts.changeLastLegFirst)}
${train(texts.oldTrain, order, order.class)}${train(texts.newTrain, offer, kept.class)}
${quote && confirmation(view, { ...kept, travellers, email: undefined, replaces: undefined, quote }, quote)}
<div class="row actions"><a class="button" href="${search}">${texts.otherTrains}</a><a class="button" href="${view.link(`/orders/${id}`)}">${texts.backToOrder}</a></div>
</div>`;
  return await render(view, {
    title: texts.confirmChange,
    content,
    needs: ['checkout'],
    status: failure ? pageStatusOf(failure) : 200,
  });
}

function confirmation(
  view: View,
  draft: Draft,
  { paid, price, fee, toPay, back, currency, waiver }: ChangeQuote,
): Html {
  const { texts, format } = view;
  const row = (name: string, amount: number, kind?: string): Html =>
    sumRow(name, format.money(amount, currency), kind);
  const cost = toPay - back;
  return html`<form class="card stack" method="post" action="${draftLink(view, draft)}" data-checkout>${draftFields(draft)}
<div><h2>${texts.passengers}</h2><ul>${draft.travellers.map(({ id = '' }) => html`<li><bdi>${view.passenger(id)}</bdi></li>`)}</ul></div>
<dl class="sums">${row(texts.oldFares, paid)}${row(texts.newFares, price)}${row(texts.changeFee, fee)}
${cost < 0 ? row(texts.back, -cost, 'total') : row(texts.changeCost, cost, 'total')}</dl>
${toPay > 0 && notice('plain', texts.paysInFull(format.money(back, currency)))}
${waiver && notice('plain', texts[WAIVERS[waiver]])}
<p class="hint">${waiver ? texts.forcedChangeTerms : texts.changeTerms}</p>
<div data-retrying role="status" hidden>${notice('warn', texts.stillTrying)}</div>
<button class="button primary">${toPay > 0 ? texts.reserve : texts.changeNow}</button>
</form>`;
}
