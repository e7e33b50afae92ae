/** The form that searches for trains, with its errors and its "did you mean" links. */
import { html } from 'hono/html';
import { type Station, stationName } from '../../../client/index.js';
import type { OfferQuery } from '../../sales/sales.js';
import type { Html, View } from '../view.js';
import { icon } from './icons.js';
import { field } from './layout.js';

export const STATION_LENGTH_MAX = 64;

export type SearchErrors = Partial<Record<keyof OfferQuery, Html | string>>;

export function searchForm(view: View, query: OfferQuery, errors: SearchErrors = {}): Html {
  const { texts } = view;
  const input = (name: keyof OfferQuery, attributes: Html): Html =>
    field({ id: name, name, label: texts[name], value: query[name], attributes, error: errors[name] });
  const station = html`required maxlength="${STATION_LENGTH_MAX}" autocomplete="off" spellcheck="false" placeholder="${texts.stationHint}" data-suggest="${view.link('/stations')}"`;
  return html`<form class="card search" role="search" action="${view.link('/trains')}">
${input('from', station)}
<button class="swap with-script" type="button" aria-label="${texts.swap}" data-swap>${icon('swap')}</button>
${input('to', station)}
${input('date', html`type="date" required`)}
<button class="button primary">${icon('search')}${texts.findTrains}</button>
</form>`;
}

/** The error for a name that matches no station. Each similar name is a link that repeats the search. */
export function unknownStation(
  view: View,
  query: OfferQuery,
  end: 'from' | 'to',
  near: readonly Station[],
): Html {
  const links = near.map(
    (station) =>
      html` <a href="${view.link('/trains', { ...query, [end]: station.code })}">${stationName(station, view.language)}</a>`,
  );
  return html`${view.texts.unknownStation(query[end])}${links.length > 0 && html`<p class="near row">${view.texts.didYouMean}${links}</p>`}`;
}
