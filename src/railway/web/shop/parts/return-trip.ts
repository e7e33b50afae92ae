/** What the list of trains shows while the buyer chooses the two halves of a return trip. booking-link.ts leads from one to the next. */

import { shownTrainName } from '../../../sales/texts/names.js';
import { html } from '../../http/html.js';
import type { OfferQuery } from '../../sales/sales.js';
import { parseRides } from '../booking-form.js';
import type { Html, View } from '../view.js';
import { departureDate, timezoneOf } from './journey.js';
import { notice } from './layout.js';

export interface TripQuery extends OfferQuery {
  /** The date of the return, while the buyer chooses the outward journey. */
  readonly return?: string;
  /** The outward trains, while the buyer chooses the return. */
  readonly out?: string;
}

export interface ReturnStep {
  readonly notice: Html;
  /** The arrival of the outward journey, before which no return can depart. */
  readonly afterMs: number;
}

/** Returns undefined for a one-way search. @throws RailkvError with the reasons of `Catalogue.offer`. */
export async function returnStep(
  view: View,
  { from, to, date, return: returnDate, out }: TripQuery,
): Promise<ReturnStep | undefined> {
  const { texts, format } = view;
  const passengers = view.query.passengers;
  const legs = await Promise.all(parseRides(out).map(({ offer }) => view.shop.sales.catalogue.offer(offer)));
  const [first, last] = [legs[0], legs.at(-1)];
  if (first === undefined || last === undefined)
    return returnDate
      ? { notice: notice('plain', texts.chooseOutward(format.date(returnDate))), afterMs: 0 }
      : undefined;
  const text = texts.chooseReturn(
    legs
      .map((leg) => (view.sign(leg) ? `${shownTrainName(leg)} (${view.sign(leg)})` : shownTrainName(leg)))
      .join(', '),
    format.moment(timezoneOf(last, last.to), last.arrivalMs),
  );
  const back = view.link('/trains', {
    from: to,
    to: from,
    date: departureDate(first),
    return: date,
    ...(passengers && { passengers }),
  });
  return {
    notice: notice('plain', html`${text} <a href="${back}">${texts.changeOutward}</a>`),
    afterMs: last.arrivalMs,
  };
}
