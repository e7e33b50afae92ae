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

/** Whether the outward journey may be on this date. */
export const precedesReturn = (query: TripQuery, date: string): boolean => date <= (query.return ?? date);

export interface ReturnStep {
  readonly notice: Html;
  /** The arrival of the outward journey, before which no return can depart. */
  readonly afterMs: number;
}

/** Says that the day of the return is not on sale, before the buyer spends time on the outward journey. */
export async function returnFault(
  view: View,
  { from, to, return: date }: TripQuery,
): Promise<string | undefined> {
  const { texts, format } = view;
  const { catalogue } = view.shop.sales;
  if (date === undefined) return undefined;
  const journey = { from: to, to: from, date };
  const direct = await catalogue.search(journey);
  let found = direct.noTrains;
  if (found?.reason === 'no-direct-train') {
    const asked = { ...journey, direct: false, passengers: 1 };
    if ((await catalogue.itineraries(asked)).itineraries.length === 0)
      found = await catalogue.noConnections(asked, direct);
  }
  const opensLater =
    direct.offers.length > 0 && direct.offers.every(({ sale, room }) => sale === 'not-yet-open' && !room);
  if (opensLater) return texts.returnNotOnSale('');
  return found?.reason === 'not-on-sale'
    ? texts.returnNotOnSale(found.lastDate ? texts.lastDayOnSale(format.date(found.lastDate, 'short')) : '')
    : undefined;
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
  const returnLink = view.link('/trains', {
    from: to,
    to: from,
    date: departureDate(first),
    return: date,
    ...(passengers && { passengers }),
  });
  return {
    notice: notice('plain', html`${text} <a href="${returnLink}">${texts.changeOutward}</a>`),
    afterMs: last.arrivalMs,
  };
}
