/** The first page, with the search form and journeys to start from, and the station suggestions that its script asks for. */

import { RailkvError, type SampleJourney, stationName } from '../../../../client/index.js';
import { within } from '../../../../env/within.js';
import { addDays } from '../../../../rules/dates.js';
import { dateIn } from '../../../../text/time-zones.js';
import { html } from '../../http/html.js';
import type { OfferQuery, PricedOffer } from '../../sales/sales.js';
import { LoadCache } from '../../view/load-cache.js';
import { type IconName, icon } from '../parts/icons.js';
import { render } from '../parts/layout.js';
import { tripAlerts } from '../parts/order-status.js';
import { type SearchErrors, STATION_LENGTH_MAX, searchForm } from '../parts/search-form.js';
import type { Html, Shop, View } from '../view.js';

const JOURNEYS_MS = 60_000;
/** After this time, a page shows the previous journeys, because one unavailable line delays their reload by seconds. */
const RELOAD_WAIT_MS = 300;
const JOURNEYS_SHOWN = 6;
/** More journeys are examined than shown, because some may have no fare or no seat left. */
const CANDIDATES_MAX = 24;

/** Journeys that can be bought, which a visitor who knows no station can open with one click. */
export class Starters {
  /** The candidates have their own cache, so that an outage of the order service does not repeat the costly search for them. */
  readonly #candidates: LoadCache<readonly SampleJourney[]>;
  readonly #cache: LoadCache<readonly SampleJourney[]>;
  #previous: readonly SampleJourney[] | undefined;

  constructor(private readonly shop: Shop) {
    const options = { ttlMs: JOURNEYS_MS, bytesMax: 65_536, bytesOf: () => 1 };
    this.#candidates = new LoadCache(shop.gateway.clock, options);
    this.#cache = new LoadCache(shop.gateway.clock, options);
  }

  /**
   * Returns an empty list if no train will run. Returns undefined if the cluster does not respond or no candidate can be bought,
   * because the search form is useful without the journeys.
   */
  journeys(): Promise<readonly SampleJourney[] | undefined> {
    const previous = this.#previous;
    if (previous === undefined) return this.#current();
    return within(this.shop.gateway.clock, RELOAD_WAIT_MS, this.#current(), () => previous);
  }

  async #current(): Promise<readonly SampleJourney[] | undefined> {
    try {
      const journeys = await this.#cache.get('', () => this.#load());
      this.#previous = journeys.length === 0 ? undefined : journeys;
      return this.#previous;
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      return error.reason === 'RUN_NOT_FOUND' ? [] : undefined;
    }
  }

  async #loadCandidates(): Promise<readonly SampleJourney[]> {
    const journeys = await this.shop.gateway.railkv.tickets.sampleJourneys({ limit: CANDIDATES_MAX });
    // An empty list is thrown as an error, because the cache keeps an error for only a second. Journeys then appear as soon as
    // the first trains are published.
    if (journeys.length === 0) throw new RailkvError('RUN_NOT_FOUND', 'no train will run');
    return journeys;
  }

  async #load(): Promise<readonly SampleJourney[]> {
    const journeys = await this.#candidates.get('', () => this.#loadCandidates());
    const found: SampleJourney[] = [];
    for (let at = 0; at < journeys.length && found.length < JOURNEYS_SHOWN; at += JOURNEYS_SHOWN) {
      const batch = journeys.slice(at, at + JOURNEYS_SHOWN);
      found.push(...(await Promise.all(batch.map((journey) => this.#onSale(journey)))).flat());
    }
    return found.slice(0, JOURNEYS_SHOWN);
  }

  /** Returns the journey on the date of its next train, or on the following day if that train cannot be bought, or else nothing. */
  async #onSale(journey: SampleJourney): Promise<SampleJourney[]> {
    for (const date of [journey.date, addDays(journey.date, 1)]) {
      const { offers, pricesMissing } = await this.shop.sales.catalogue.search({
        from: journey.from.code,
        to: journey.to.code,
        date,
      });
      if (offers.some(canBeBought)) return [{ ...journey, date }];
      if (pricesMissing) throw new RailkvError('SERVICES_AWAY', 'no order service responded');
    }
    return [];
  }
}

const canBeBought = ({ sale, classes }: PricedOffer): boolean =>
  sale === 'open' && classes.some(({ price, seatsLeft }) => price !== undefined && seatsLeft > 0);

export async function showSearch(view: View, starters: Starters): Promise<Response> {
  const [alerts, journeys] = await Promise.all([tripAlerts(view, await view.visitor()), starters.journeys()]);
  view.alerts = alerts;
  const date = journeys?.map((journey) => journey.date).sort()[0] ?? dateIn('UTC', view.nowMs);
  return await searchPage(view, { from: '', to: '', date }, journeys);
}

export function searchPage(
  view: View,
  query: OfferQuery,
  journeys: readonly SampleJourney[] | undefined,
  errors?: SearchErrors,
): Response | Promise<Response> {
  const { texts } = view;
  const promise = (name: IconName, title: string, detail: string): Html =>
    html`<li>${icon(name)}<p><b>${title}</b><br><span class="hint">${detail}</span></p></li>`;
  const content = html`<div class="hero"><div class="wrap"><h1>${texts.headline}</h1><p>${texts.tagline}</p></div></div>
<div class="wrap stack home">
${searchForm(view, query, errors)}
${journeys && starterList(view, journeys)}
<ul class="tiles promises">
${promise('seat', texts.promiseSeat, texts.promiseSeatDetail)}
${promise('ticket', texts.promiseTicket, texts.promiseTicketDetail)}
${promise('refund', texts.promiseRefund, texts.promiseRefundDetail)}
</ul>
</div>`;
  return render(view, { title: texts.findTrains, content, needs: ['search'], status: errors ? 400 : 200 });
}

const ROUTE_LINE = html`<svg class="route-line" viewBox="0 0 12 38" aria-hidden="true"><path d="M6 6v26"/><circle cx="6" cy="6" r="4"/><circle cx="6" cy="32" r="4"/></svg>`;

function starterList(view: View, journeys: readonly SampleJourney[]): Html {
  const { texts, language } = view;
  if (journeys.length === 0) return html`<p class="lead">${texts.noTimetable}</p>`;
  const links = journeys.map(({ from, to, date }) => {
    const [origin, destination] = [stationName(from, language), stationName(to, language)];
    return html`<li><a class="card route" href="${view.link('/trains', { from: from.code, to: to.code, date })}">${ROUTE_LINE}<span><span>${origin}</span> <span class="unseen">${texts.to}</span> <span>${destination}</span></span><small class="hint">${view.format.date(date, 'short')}</small>${icon('arrow')}</a></li>`;
  });
  return html`<section class="stack"><h2>${texts.sampleJourneys}</h2><ul class="tiles">${links}</ul></section>`;
}

/** Responds with a JSON array of the station names that fit the text typed so far. */
export async function suggestStations({ shop, context, language, query }: View): Promise<Response> {
  const text = (query.q ?? '').trim();
  const isSearchable = text !== '' && text.length <= STATION_LENGTH_MAX;
  const stations = isSearchable ? (await shop.sales.catalogue.stations(text)).stations : [];
  const names = new Set(stations.map((station) => stationName(station, language)));
  return context.json([...names], 200, { 'cache-control': 'public, max-age=60' });
}
