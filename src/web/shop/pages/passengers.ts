/** The form in which a buyer enters the passengers, chooses their fares and seats, and sees the total. */
import { html } from 'hono/html';
import { currencyDigits } from '../../../client/currency.js';
import { type CoachSeats, RailkvError } from '../../../client/index.js';
import { PASSENGERS_MAX } from '../../../proto/passenger-choices.js';
import { timeIn } from '../../../text/time-zones.js';
import type { OfferDetail, PricedClass } from '../../sales/sales.js';
import { icon } from '../parts/icons.js';
import { departureDate, remarks, routeOf, timeline, timezoneOf, trainsLink } from '../parts/journey.js';
import { errorNotice, field, hidden, message, notice, render, select, steps } from '../parts/layout.js';
import { seatMap } from '../parts/seat-map.js';
import { errorText } from '../texts/error-texts.js';
import { type Html, optional, type View } from '../view.js';
import { type Draft, type DraftErrors, draftLink, fareValue, type Traveller } from './draft.js';
import { pageStatusOf } from './errors.js';
import { obstacleOf } from './trains.js';

/** Why the form is shown again: the order failed, or some fields are invalid. */
export interface Problems {
  readonly failure?: RailkvError;
  readonly fields?: DraftErrors | undefined;
}

interface Booking extends Problems {
  readonly draft: Draft;
  readonly offer: OfferDetail;
  readonly priced: PricedClass;
}

export async function passengersPage(view: View, draft: Draft, problems: Problems = {}): Promise<Response> {
  const { texts } = view;
  const { failure, fields } = problems;
  const offer = await view.shop.sales.offer(draft.offer);
  const priced = offer.classes.find((each) => each.class === draft.class);
  if (priced === undefined) throw new RailkvError('CLASS_NOT_FOUND', 'the offer has no such class');
  const obstacle = obstacleOf(view, offer, priced);
  if (obstacle !== undefined) {
    const detail = failure ? errorText(failure, view.language) : texts.notBookable;
    const back = html`<a class="button primary" href="${trainsLink(view, offer)}">${texts.otherTrains}</a>`;
    return await render(view, {
      title: obstacle,
      content: message('alert', obstacle, detail, back),
      status: 409,
    });
  }
  const [map] = await Promise.all([
    optional(view.shop.sales.seats(draft.offer)),
    view.translate([offer.to, ...callingPoints(offer)]),
  ]);
  const coaches = map?.coaches.filter((coach) => coach.class === draft.class) ?? [];
  const booking = { ...problems, draft, offer, priced };
  const action = draftLink(view, draft);
  // The Enter key presses a form's first button, so that button must be one that orders.
  const content = html`<div class="wrap page stack">
${steps(view, 'stepPassengers')}
<div><h1>${texts.whoTravels}</h1><p class="lead">${offer.run.train} · ${routeOf(view, offer)} · ${view.format.moment(timezoneOf(offer), offer.departureMs)}</p></div>
${failure && errorNotice(view, failure)}${fields && notice('bad', texts.correctFields)}
<form class="columns" method="post" action="${action}">
<button class="unseen" tabindex="-1" aria-hidden="true">${texts.reserve}</button>${hidden('key', draft.key)}
<div class="stack">
<section class="card stack" id="passengers"><div><h2>${texts.passengers}</h2><p class="hint">${texts.documentHint}</p></div>
${draft.travellers.map((traveller, at) => travellerFields(view, booking, traveller, at))}
${draft.travellers.length < PASSENGERS_MAX && html`<div><button class="button" name="edit" value="add" formaction="${action}#document-${draft.travellers.length}" formnovalidate>${icon('plus')}${texts.addPassenger}</button></div>`}
</section>
${coaches.length > 0 && seatSection(view, booking, coaches)}
</div>
${summary(view, booking)}
</form>
</div>`;
  const status = failure ? pageStatusOf(failure) : fields && 400;
  return await render(view, { title: texts.whoTravels, content, status: status ?? 200 });
}

const callingPoints = ({ stops, from, to }: OfferDetail): OfferDetail['stops'] =>
  stops.slice(from.stop, to.stop + 1);

const fareOf = (
  { price = 0, reduced }: PricedClass,
  { kind }: Traveller,
): { kind?: string; amount: number } => reduced.find((each) => each.kind === kind) ?? { amount: price };

function travellerFields(view: View, booking: Booking, traveller: Traveller, at: number): Html {
  const { texts, format } = view;
  const { draft, offer, priced, fields } = booking;
  const fare = fareOf(priced, traveller);
  const value = fareValue(fare.kind, fare.amount);
  const fares = [{ kind: undefined, amount: priced.price ?? 0 }, ...priced.reduced].map(
    ({ kind, amount }) =>
      [
        fareValue(kind, amount),
        `${format.fareKind(kind)} · ${amount === 0 ? texts.free : format.money(amount, offer.currency)}`,
      ] as const,
  );
  return html`<fieldset class="traveller"><legend>${texts.passengerNumber(at + 1)}</legend>
<div class="traveller-fields">
${field({
  id: `document-${at}`,
  name: 'document',
  label: texts.document,
  value: traveller.document,
  attributes: html`required maxlength="64" autocomplete="off" placeholder="${texts.documentExample}" autocapitalize="characters" spellcheck="false"`,
  error: fields?.documents[at],
})}
${fares.length > 1 ? select({ id: `fare-${at}`, name: 'fare', label: texts.fareKind, value, options: fares }) : hidden('fare', value)}
${select({
  id: `preference-${at}`,
  name: 'preference',
  label: texts.preference,
  value: traveller.preference ?? '',
  options: [
    ['', texts.anySeat],
    ['window', texts.window],
    ['aisle', texts.aisle],
  ],
})}
</div>
${draft.travellers.length > 1 && html`<button class="link" name="edit" value="remove:${at}" formaction="${draftLink(view, draft)}#passengers" formnovalidate>${texts.remove} <span class="unseen">${texts.passengerNumber(at + 1)}</span></button>`}
</fieldset>`;
}

function seatSection(view: View, { draft, fields }: Booking, coaches: readonly CoachSeats[]): Html {
  const { texts } = view;
  const choice = { ...draft, passengers: draft.travellers.length };
  return html`<section class="card stack" id="seats">
<div><div class="row spread"><h2>${texts.chooseSeats}</h2><a class="link" href="#summary">${texts.skipSeats}</a></div>
<p class="hint">${texts.chooseSeatsHint}</p></div>
${fields?.seats && html`<p class="field-error">${fields.seats}</p>`}
${seatMap(view, coaches, choice, `${draftLink(view, draft)}#seats`)}
</section>`;
}

function summary(view: View, { draft, offer, priced }: Booking): Html {
  const { texts, format } = view;
  const { currency } = offer;
  const total = draft.travellers.reduce((sum, traveller) => sum + fareOf(priced, traveller).amount, 0);
  const stops = callingPoints(offer).map(
    (stop) =>
      html`<li><b>${timeIn(stop.timezone, stop.stop === offer.to.stop ? stop.arrivalMs : stop.departureMs)}</b> ${view.nameOf(stop)}</li>`,
  );
  return html`<section class="card stack summary" id="summary" tabindex="-1">
<div><h2>${texts.yourJourney}</h2><p class="hint">${format.date(departureDate(offer))}</p></div>
${timeline(view, offer)}${remarks(view, offer)}
${stops.length > 2 && html`<details class="disclosure"><summary>${texts.stopsBetween(stops.length - 2)}</summary><ol class="history stops">${stops}</ol></details>`}
<dl class="sums">
<div><dt>${format.seatClass(priced.class)}</dt><dd>${texts.passengerCount(draft.travellers.length)}</dd></div>
<div class="total"><dt>${texts.total}</dt><dd><output data-total data-currency="${currency}" data-digits="${currencyDigits(currency)}">${format.money(total, currency)}</output></dd></div>
</dl>
${priced.reduced.length > 0 && html`<button class="link without-script" name="edit" value="total" formaction="${draftLink(view, draft)}#summary" formnovalidate>${texts.updateTotal}</button>`}
<button class="button primary">${texts.reserve}</button>
<p class="hint">${offer.room === undefined ? texts.reserveHint : texts.reserveInRoomHint}<br><a class="link" href="${trainsLink(view, offer)}">${texts.otherTrains}</a></p>
</section>`;
}
