/** Draws a journey as a timeline from its departure to its arrival, with its delay. Offers, orders and tickets all use it. */

import type { Offer, OfferStop } from '../../../../client/index.js';
import { daysBetween } from '../../../../rules/dates.js';
import { expectedMs } from '../../../../rules/trains/expected-times.js';
import { dateIn } from '../../../../text/time-zones.js';
import { shownTrainName } from '../../../sales/texts/names.js';
import { html } from '../../http/html.js';
import type { LocalTime } from '../fragments.js';
import type { Html, View } from '../view.js';
import { badge } from './layout.js';

export type Journey = Pick<
  Offer,
  | 'run'
  | 'from'
  | 'to'
  | 'departureMs'
  | 'arrivalMs'
  | 'delay'
  | 'suspension'
  | 'trainName'
  | 'lineName'
  | 'headsign'
> & {
  readonly timezone?: string;
};

export const timezoneOf = (journey: Journey, stop: OfferStop = journey.from): string =>
  stop.timezone || journey.timezone || 'UTC';

/** The local date of departure, which a search takes. It is later than the run's date for a stop after midnight. */
export const departureDate = (journey: Journey): string => dateIn(timezoneOf(journey), journey.departureMs);

export const routeOf = (view: View, { from, to }: Journey): string =>
  view.texts.journey(view.nameOf(from), view.nameOf(to));

/** The outward journey, from the start of its first leg to the end of its last. */
export const spanOf = (legs: readonly Journey[], returnFrom?: number): Journey => ({
  ...legs[0]!,
  to: legs.at((returnFrom ?? 0) - 1)!.to,
});

/**
 * Returns the address of the search for a whole journey and its party.
 * @param returnFrom The position of the first leg of the return, if there is one.
 */
export function searchLink(
  view: View,
  legs: readonly Journey[],
  passengers: number,
  returnFrom?: number,
  time?: string,
): string {
  const outward = spanOf(legs, returnFrom);
  const date = departureDate(outward);
  const back = returnFrom ? legs[returnFrom] : undefined;
  return view.link('/trains', {
    from: outward.from.station,
    to: outward.to.station,
    date,
    ...(back && departureDate(back) >= date && { return: departureDate(back) }),
    ...(time && { time }),
    ...(passengers > 1 && { passengers: String(passengers) }),
  });
}

export function timeline(view: View, journey: Journey): Html {
  const { texts, format, fragments } = view;
  const { from, to, departureMs, arrivalMs, delay } = journey;
  const { date } = fragments.localTime(timezoneOf(journey), departureMs);
  const stop = (label: string, at: OfferStop, ms: number, delayS = 0): Html => {
    const timezone = timezoneOf(journey, at);
    const local = fragments.localTime(timezone, ms);
    const days = daysBetween(date, local.date);
    return html`<p class="stop"><span class="unseen">${label}</span> <span class="time">${local.time}</span>${seasonOf(local)} <span>${view.nameOf(at)}</span>${platformOf(view, at)}
${days > 0 && html`<small>${texts.daysLater(days)}</small>`}
${delayS >= 60 && html`<small>${texts.expected(format.time(timezone, expectedMs(ms, delayS)))}</small>`}</p>`;
  };
  const sign = view.sign(journey);
  return html`<div class="journey">${sign && html`<p class="hint sign">${sign}</p>`}${stop(texts.departs, from, departureMs, delay?.departureS)}
<p class="track"><b>${shownTrainName(journey)}</b> <span class="rail"></span> ${format.duration(arrivalMs - departureMs)}</p>
${stop(texts.arrives, to, arrivalMs, delay?.arrivalS)}</div>`;
}

/** Marks a time that occurs twice on the night when the clocks go back. */
export function seasonOf({ season }: LocalTime): Html | false {
  return season !== '' && html` <small>${season}</small>`;
}

export const platformOf = ({ texts }: View, { platform }: OfferStop): Html | undefined =>
  platform ? html` <span class="hint">${texts.platform(platform)}</span>` : undefined;

/** The suspension or the delay with its reason, and what a passenger must do at a request stop. */
export function remarks(view: View, { delay, suspension, from, to }: Journey): Html[] {
  const { texts, format } = view;
  const found: Html[] = [];
  for (const stop of [from, to]) {
    if (!stop.onRequest) continue;
    const text = stop.onRequest === 'phone' ? texts.requestStopPhone : texts.requestStopDriver;
    found.push(html`<p class="hint">${text(view.nameOf(stop))}</p>`);
  }
  if (suspension)
    return [
      html`<p class="row hint">${badge('bad', texts.reportedCancelled)} <span>${suspension.reason}</span></p>`,
    ];
  const minutes = Math.floor(Math.max(delay?.departureS ?? 0, delay?.arrivalS ?? 0) / 60);
  if (minutes === 0) return found;
  const late = badge('warn', texts.delayed(format.duration(60_000 * minutes)));
  return [html`<p class="row hint">${late} <span>${delay?.reason}</span></p>`, ...found];
}
