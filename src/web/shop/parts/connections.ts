/** The row of a journey with changes in the list of journeys. */

import { html } from 'hono/html';
import { durationOf, lowestPrice, type OfferedJourney } from '../../../sales/search/selection.js';
import { timeIn } from '../../../text/time-zones.js';
import type { PricedOffer } from '../../sales/sales.js';
import type { Html, View } from '../view.js';
import { bookingLink } from './booking-link.js';
import { timezoneOf } from './journey.js';
import { badge } from './layout.js';
import { daysLater, legsTimeline } from './timeline.js';
import { selectionOf } from './train-filters.js';

/** Above this number of seats, a class is simply shown as available. */
export const FEW_SEATS = 20;

export function connectionRow(view: View, legs: OfferedJourney, isFastest: boolean): Html {
  const { texts, format } = view;
  const [first, last] = [legs[0]!, legs.at(-1)!];
  const [{ departureMs, currency }, { arrivalMs }] = [first, last];
  const price = lowestPrice(legs, selectionOf(view).passengers);
  const arrivalZone = timezoneOf(last, last.to);
  return html`<li class="card connection"><div><h2>${timeIn(timezoneOf(first), departureMs)} – ${timeIn(arrivalZone, arrivalMs)}${daysLater(view, first, arrivalZone, arrivalMs)}</h2>
<p class="row hint">${format.duration(durationOf(legs))} · ${texts.changeCount(legs.length - 1)} ${isFastest && badge('good', texts.fastestConnection)}</p></div>
${legsTimeline(view, legs, (leg) => fares(view, leg))}
<p class="row">${price === undefined ? badge('plain', texts.noFare) : html`<b>${texts.connectionPrice(format.money(price, currency))}</b> ${action(view, legs)}`}</p></li>`;
}

/** Returns the link to the checkout, or the reason why there is none. A waiting room takes orders before the sale opens. */
function action(view: View, legs: OfferedJourney): Html {
  const { texts, format } = view;
  const opensMs = Math.max(
    ...legs.map((leg) => (leg.sale === 'not-yet-open' && leg.room === undefined ? (leg.opensMs ?? 0) : 0)),
  );
  if (opensMs > 0) return badge('plain', texts.opensAt(format.moment(timezoneOf(legs[0]!), opensMs)));
  return html`<a class="button primary" href="${bookingLink(
    view,
    legs.map(({ id }) => ({ offer: id, class: '' })),
  )}">${texts.chooseConnection} <span class="unseen">${legs.map(({ run }) => run.train).join(', ')}</span></a>`;
}

function fares({ texts, format }: View, { classes, currency }: PricedOffer): Html {
  const items = classes
    .toSorted((a, b) => (a.price ?? 0) - (b.price ?? 0))
    .map(({ class: name, price, seatsLeft }) => {
      const seats =
        seatsLeft <= FEW_SEATS &&
        html` <small>${seatsLeft === 0 ? texts.soldOut : texts.seatsLeft(seatsLeft)}</small>`;
      return (
        price !== undefined &&
        html`<li>${format.seatClass(name)} ${format.money(price, currency)}${seats}</li>`
      );
    });
  return html`<ul>${items}</ul>`;
}
