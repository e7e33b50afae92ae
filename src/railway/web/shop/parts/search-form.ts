/** The form that searches for trains, with its errors and its "did you mean" links. */

import { type Station, stationName } from '../../../../client/index.js';
import { foldName } from '../../../../rules/stations/station-names.js';
import { nameIn } from '../../../../rules/stations/translations.js';
import { isolate } from '../../../../text/isolate.js';
import { dateIn } from '../../../../text/time-zones.js';
import { cityQuery, type End, type Place } from '../../../sales/search/places.js';
import { html } from '../../http/html.js';
import type { OfferQuery } from '../../sales/sales.js';
import type { Html, View } from '../view.js';
import { icon } from './icons.js';
import { field, hidden } from './layout.js';
import type { TripQuery } from './return-trip.js';
import { hiddenFields, parametersOf, selectionOf, timeAndParty, trainsLink } from './train-filters.js';

export const STATION_LENGTH_MAX = 64;

/** The time zone in which a date ends last. The form cannot know the zone of a station that has not been typed yet. */
const LAST_ZONE = 'Etc/GMT+12';

export type SearchErrors = Partial<Record<keyof TripQuery, Html | string>>;

/** @param hasFilters True if the page's filters already ask for the time and the passengers. */
export function searchForm(
  view: View,
  query: TripQuery,
  errors: SearchErrors = {},
  hasFilters = false,
): Html {
  const kept = { ...selectionOf(view), ...(!hasFilters && { time: undefined, passengers: undefined }) };
  const { texts } = view;
  const input = (name: keyof OfferQuery, attributes: Html): Html =>
    field({ id: name, name, label: texts[name], value: query[name], attributes, error: errors[name] });
  const station = html`required maxlength="${STATION_LENGTH_MAX}" autocomplete="off" spellcheck="false" placeholder="${texts.stationHint}" data-suggest="${view.link('/stations')}"`;
  return html`<form class="card search" role="search" action="${view.link('/trains')}">
${input('from', station)}
<button class="swap with-script" type="button" aria-label="${texts.swap}" data-swap>${icon('swap')}</button>
${input('to', station)}
${input('date', html`type="date" required min="${dateIn(LAST_ZONE, view.nowMs)}"`)}${hiddenFields(parametersOf(kept))}
${query.out ? hidden('out', query.out) : field({ id: 'return', name: 'return', label: texts.returnDate, value: query.return ?? '', attributes: html`type="date"`, error: errors.return })}
<div class="search-end">${!hasFilters && timeAndParty(view)}<button class="button primary">${icon('search')}${texts.findTrains}</button></div>
</form>`;
}

/** The error for a name that matches no station. Each similar name is a link that searches for its own text. */
export function unknownStation(
  view: View,
  query: OfferQuery,
  end: 'from' | 'to',
  near: readonly Station[],
): Html {
  const names = new Set(near.map((station) => stationName(station, view.language)));
  const links = [...names].map(
    (name) => html` <a href="${trainsLink(view, { ...query, [end]: name })}">${isolate(name)}</a>`,
  );
  return html`${view.texts.unknownStation(query[end])}${links.length > 0 && html`<p class="near row">${view.texts.didYouMean}${links}</p>`}`;
}

/** The question for a name that fits distant places. Places whose names read alike are told apart by a station's code. */
export function whichPlace(view: View, query: OfferQuery, end: End, { stations, elsewhere }: Place): Html {
  const choices = [...stations.slice(0, 1), ...elsewhere].map((station) => ({
    station,
    name: [...new Set([nameIn(station, view.language), station.name])].map(isolate).join(' '),
  }));
  const links = choices.map(({ station, name }) => {
    const isShared = choices.filter((each) => foldName(each.name) === foldName(name)).length > 1;
    return html` <a href="${trainsLink(view, { ...query, [end]: cityQuery(station) })}">${name}${isShared && ` (${station.code})`}</a>`;
  });
  return html`${view.texts.whichPlace(query[end])}<p class="near row">${links}</p>`;
}
