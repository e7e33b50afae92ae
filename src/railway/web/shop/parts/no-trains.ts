/** Says why the list of trains is empty, and links to searches that have trains. */

import { mapPacked } from '../../../../env/map-packed.js';
import type { NoTrains } from '../../../sales/search/no-trains.js';
import { cityName, cityQuery } from '../../../sales/search/places.js';
import type { OfferedJourney } from '../../../sales/search/selection.js';
import { html } from '../../http/html.js';
import type { ItineraryList, ItineraryQuery, OfferList, OfferQuery } from '../../sales/sales.js';
import { type Html, optional, type View } from '../view.js';
import { icon } from './icons.js';
import { precedesReturn, type TripQuery } from './return-trip.js';
import { trainsLink } from './train-filters.js';

export const HEADINGS = {
  'no-direct-train': 'noTrainEver',
  past: 'dayHasPassed',
  departed: 'lastTrainLeft',
  'not-on-sale': 'dayNotOnSale',
  'not-that-day': 'noTrains',
  filtered: 'noTrainFits',
  'not-served': 'stationNotServed',
} as const;

/** The results of one search, before the buyer's filters. */
export interface DaySearch {
  readonly asked: ItineraryQuery;
  readonly direct: OfferList;
  /** Undefined if connections cannot be searched at the moment. */
  readonly connections: ItineraryList | undefined;
  /** The direct trains and the connections that have not departed. */
  readonly journeys: readonly OfferedJourney[];
  /** For a return, the journeys that leave after the outward journey arrives. Otherwise, all of them. */
  readonly reachable: readonly OfferedJourney[];
}

async function explain(
  { texts, shop }: View,
  day: DaySearch,
): Promise<NoTrains & { readonly heading: string }> {
  const { direct, connections } = day;
  if (day.reachable.length > 0) return { reason: 'filtered', heading: texts.noTrainFits };
  if (day.journeys.length > 0) return { reason: 'departed', heading: texts.noReturnAfterArrival };
  const needsChange = direct.noTrains?.reason === 'no-direct-train' && connections?.unanswered.length === 0;
  const other = needsChange
    ? await optional(shop.sales.catalogue.noConnections(day.asked, direct))
    : undefined;
  const found = other ?? direct.noTrains ?? { reason: 'not-that-day' };
  // The search for connections omits those that are sold out or have departed, so it cannot claim that none runs.
  const isOnSale = !['past', 'not-on-sale', 'not-served'].includes(found.reason);
  return { ...found, heading: other && isOnSale ? texts.noJourneyLeft : texts[HEADINGS[found.reason]] };
}

/** @param hasConnections Shows only the links to direct trains, because the connections answer the search. */
export async function noTrainsCard(
  view: View,
  query: TripQuery,
  day: DaySearch,
  hasConnections: boolean,
): Promise<Html | false> {
  const { texts, format } = view;
  const { reason, nextDate, lastDate, heading } = hasConnections
    ? { ...day.direct.noTrains, heading: '' }
    : await explain(view, day);
  const links: [href: string, text: string][] = [];
  if (nextDate && precedesReturn(query, nextDate))
    links.push([
      trainsLink(view, { ...query, date: nextDate }),
      texts.nextDayWithTrains(format.date(nextDate, 'short')),
    ]);
  if (lastDate && precedesReturn(query, lastDate))
    links.push([
      trainsLink(view, { ...query, date: lastDate }),
      texts.lastDayOnSale(format.date(lastDate, 'short')),
    ]);
  if (reason === 'filtered')
    links.push([trainsLink(view, query, { time: undefined, withSeats: false }), texts.showAllTrains]);
  else links.push(...(await cityLinks(view, query, day.direct)));
  const row =
    links.length > 0 &&
    html`<p class="row">${mapPacked(links, ([href, text]) => html`<a class="button" href="${href}">${text}</a>`)}</p>`;
  return hasConnections
    ? row
    : html`<div class="card stack message">${icon('search')}<h2>${heading}</h2>${row}</div>`;
}

/** Offers the search between the stations' whole cities, if it has trains. */
async function cityLinks(view: View, asked: OfferQuery, { places }: OfferList): Promise<[string, string][]> {
  const { shop, texts, language } = view;
  const [[from], [to]] = [places.from.stations, places.to.stations];
  if (!from || !to || from.city === to.city || (places.from.isCity && places.to.isCity)) return [];
  const query = { ...asked, from: cityQuery(from), to: cityQuery(to) };
  const found = await optional(shop.sales.catalogue.search(query));
  if (!found?.offers.some(({ sale }) => sale !== 'departed')) return [];
  return [
    [
      trainsLink(view, query),
      texts.otherCityStations(texts.journey(cityName(from, language), cityName(to, language))),
    ],
  ];
}
