/** Draws the legs of an itinerary from top to bottom, with the time for each change. The legs can be offers or orders. */

import type { OfferStop } from '../../../../client/index.js';
import { mapPacked } from '../../../../env/map-packed.js';
import { daysBetween } from '../../../../rules/dates.js';
import { LONG_WAIT_MS } from '../../../../rules/orders/itinerary-limits.js';
import {
  expectedArrivalMs,
  expectedDepartureMs,
  expectedMs,
} from '../../../../rules/trains/expected-times.js';
import { shownTrainName } from '../../../sales/texts/names.js';
import { html } from '../../http/html.js';
import type { Html, View } from '../view.js';
import { departureDate, type Journey, platformOf, remarks, seasonOf, timezoneOf } from './journey.js';
import { badge } from './layout.js';

/** @param extra Returns what else a leg shows below its train, such as its fares or seats. */
export function legsTimeline<Leg extends Journey>(
  view: View,
  legs: readonly Leg[],
  extra?: (leg: Leg, at: number) => Html,
): Html {
  const { texts, format, fragments } = view;
  const items = mapPacked(legs, (leg, at) => {
    const call = (label: string, stop: OfferStop, ms: number, delayS = 0): Html => {
      const timezone = timezoneOf(leg, stop);
      const local = fragments.localTime(timezone, ms);
      const expected =
        delayS >= 60 &&
        html` <small>${texts.expected(format.time(timezone, expectedMs(ms, delayS)))}</small>`;
      return html`<p class="call"><span class="unseen">${label}</span> <b>${local.time}</b>${seasonOf(local)} ${view.nameOf(stop)}${platformOf(view, stop)}${daysLater(view, legs[0]!, local.date)}${expected}</p>`;
    };
    const sign = view.sign(leg);
    const next = legs[at + 1];
    return html`<li>${call(texts.departs, leg.from, leg.departureMs, leg.delay?.departureS)}
<div class="ride"><p><b>${texts.trainNamed(shownTrainName(leg))}</b> · ${format.duration(leg.arrivalMs - leg.departureMs)}${sign && ` · ${sign}`}</p>${remarks(view, leg)}${extra?.(leg, at)}</div>
${call(texts.arrives, leg.to, leg.arrivalMs, leg.delay?.arrivalS)}</li>${next && html`<li class="transfer">${changeNote(view, leg, next)}</li>`}`;
  });
  return html`<ol class="leg-line">${items}</ol>`;
}

/** Draws the outward and the return journey, each under its date. @param returnFrom The position of the first leg of the return. */
export function directions<Leg extends Journey>(
  view: View,
  legs: readonly Leg[],
  returnFrom: number | undefined,
  extra: (leg: Leg) => Html,
): Html {
  const { texts, format } = view;
  const [outward, back] = [legs.slice(0, returnFrom), legs.slice(returnFrom ?? legs.length)];
  const part = (name: string, own: readonly Leg[]): Html | undefined =>
    own[0] &&
    html`<h3 class="direction">${back.length > 0 && `${name} · `}${format.date(departureDate(own[0]))}</h3>${legsTimeline(view, own, extra)}`;
  return html`${part(texts.outward, outward)}${part(texts.inbound, back)}`;
}

/** Marks a time that is on a later date than the departure of the first leg. */
function daysLater({ texts, fragments }: View, first: Journey, date: string): Html | false {
  const days = daysBetween(fragments.localTime(timezoneOf(first), first.departureMs).date, date);
  return days > 0 && html` <small>${texts.daysLater(days)}</small>`;
}

/** The time for a change, with its guarantee and its warnings. */
export function changeNote(view: View, arriving: Journey, next: Journey): Html {
  const { texts, format } = view;
  const waitMs = expectedDepartureMs(next) - expectedArrivalMs(arriving);
  if (waitMs < 0) return badge('bad', texts.connectionMissed);
  const wait = format.duration(waitMs - (waitMs % 60_000));
  const change =
    arriving.to.station === next.from.station
      ? texts.changeTrains(wait)
      : html`${texts.changeStations(wait, view.nameOf(next.from))} ${badge('warn', texts.otherStation)}`;
  return html`${change} ${view.shop.sales.catalogue.isGuaranteed(arriving, next) && badge('good', texts.guaranteed)} ${waitMs > LONG_WAIT_MS && badge('warn', texts.longWait)}`;
}
