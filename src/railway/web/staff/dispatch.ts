/** The stops of a train, where a dispatcher reports a delay, and the cancellation of the train after a preview of its effects. */

import { isDeepStrictEqual } from 'node:util';
import {
  type AmendmentEffects,
  type Cancellation,
  type RailkvClient,
  RailkvError,
} from '../../../client/index.js';
import {
  beforeStartMs,
  expectedAt,
  progressAt,
  type RunEvent,
} from '../../../rules/trains/expected-times.js';
import { DELAY_S_MAX } from '../../../rules/trains/run-limits.js';
import { dateIn, timeIn } from '../../../text/time-zones.js';
import { departureDayOf } from '../../sales/run-days.js';
import { applyDelays, needsSince, ON_TIME } from '../../sales/run-state.js';
import { html } from '../http/html.js';
import { field, hidden, notice, select } from '../shop/parts/layout.js';
import type { Html } from '../shop/view.js';
import { attempt, fact, hiddenFields, type Page, reasonField, type TrainReader } from './page.js';
import {
  departureText,
  loadMeter,
  otherDayNotice,
  otherRunNotice,
  readTrain,
  type Train,
  trainHeading,
} from './train.js';

const DELAY_MINUTES_MAX = DELAY_S_MAX / 60;

export const showTrain = async (page: Page, railkv: TrainReader): Promise<Response> =>
  await trainPage(page, await readTrain(page, railkv));

/** @param failure The cluster's refusal of a delay, or the fault of the field with the minutes. */
async function trainPage(page: Page, train: Train, failure?: RailkvError | string): Promise<Response> {
  const { texts } = page;
  const { cancelled, suspension, delays, effects } = train;
  const [refusal, fault] = typeof failure === 'string' ? [undefined, failure] : [failure, undefined];
  const saved = failure === undefined && page.query('saved');
  const reason = cancelled ? train.amendments?.at(-1)?.reason : (suspension?.reason ?? delays?.reason);
  const side = cancelled
    ? html`<section class="card stack"><h2>${texts.trainIsCancelled}</h2>${
        train.adjusting
          ? html`<p>${texts.adjusting}</p><a class="button" href="${page.link(page.here)}">${texts.reload}</a>`
          : effects && html`${effectFacts(page, effects)}<p class="hint">${texts.latestEffects}</p>`
      }${sinceHint(page, train)}</section>`
    : page.may('dispatch') &&
      html`<div class="stack">${suspension && liftForm(page, train)}${delayForm(page, train, fault)}${cancelForm(page, train)}</div>`;
  const content = html`${trainHeading(page, train)}${otherDayNotice(page, train)}${await otherRunNotice(page, train.run, train.first.fromTimezone, '/trains/run')}
${refusal && page.failure(refusal)}${saved && (page.query('changed') === 'no' ? notice('plain', texts.delayUnchanged) : notice('good', texts.delaySaved))}
${saved === 'kept' && notice('warn', texts.pastStopsKept)}${saved === 'moved' && notice('warn', texts.pastStopsMoved)}
${reason && notice('warn', texts.reason(reason))}
<div class="${side && 'split'}">${stopTable(page, train)}${side}</div>`;
  return page.render(`${train.label} ${texts.stops}`, content, refusal ?? (fault ? 400 : 200));
}

function stopTable(page: Page, train: Train): Html {
  const { texts, format } = page;
  const rows = train.stops.map((stop, at) => {
    const zone = stop.timezone || train.timezone || 'UTC';
    const clock = (ms: number): string =>
      dateIn(zone, ms) === departureDayOf(train.first) ? timeIn(zone, ms) : format.moment(zone, ms);
    const time = (of: 'arrivalS' | 'departureS'): Html => {
      const [planned, expected] = [
        clock(train.dayStartMs + 1_000 * stop[of]),
        clock(expectedAt(train, at, of)),
      ];
      return html`${planned}${expected !== planned && !train.cancelled && html` <b class="expected"><span class="unseen">${texts.expected('')}</span>${expected}</b>`}`;
    };
    const isLast = at === train.stops.length - 1;
    const isSkipped = !train.cancelled && stop.boarding === 'none' && stop.alighting === 'none';
    return html`<tr><th scope="row">${train.stationName(stop)}${isSkipped && html` <span class="hint">${texts.noStop}</span>`}${!isLast && loadMeter(page, train, at)}</th>
<td>${at > 0 && time('arrivalS')}</td><td>${!isLast && time('departureS')}</td></tr>`;
  });
  return html`<div class="card list"><table><thead><tr><th>${texts.station}</th><th>${texts.arrives}</th><th>${texts.departs}</th></tr></thead><tbody>${rows}</tbody></table></div>`;
}

function delayForm(page: Page, train: Train, error: string | undefined): Html {
  const { texts } = page;
  const stops = train.stops.map((stop, at) => [String(at), train.stationName(stop)] as const);
  return html`<form class="card stack" method="post" action="${page.link('/trains/run', { ...train.run })}"><h2>${texts.reportDelay}</h2>
${field({ id: 'minutes', name: 'minutes', label: texts.minutesLate, value: page.posted('minutes') ?? '', error, attributes: html`type="number" min="0" max="${DELAY_MINUTES_MAX}" required` })}
${select({ id: 'stop', name: 'stop', label: texts.appliesFrom, value: page.posted('stop') ?? '', options: [['', texts.presentPosition], ...stops] })}
${reasonField('delay-reason', texts.delayReason, page.posted('reason') ?? train.delays?.reason ?? '', 'optional')}
<button class="button primary">${texts.saveDelay}</button><p class="hint">${texts.delayHint}</p>
</form>`;
}

const liftForm = (page: Page, { run }: Train): Html =>
  html`<form class="card stack" method="post" action="${page.link('/trains/resume', { ...run })}"><h2>${page.texts.trainRuns}</h2>
<p>${page.texts.liftDetail}</p><button class="button">${page.texts.liftSuspension}</button></form>`;

export async function liftSuspension(page: Page, railkv: RailkvClient): Promise<Response> {
  const { run, suspension } = await readTrain(page, railkv);
  if (suspension) await railkv.tickets.resumeRun(run, { lift: true });
  return page.redirect('/trains/run', { ...run });
}

const cancelForm = (page: Page, { run, suspension }: Train): Html =>
  html`<form class="card stack" action="${page.link('/trains/cancel')}"><h2>${page.texts.cancelTrain}</h2>${hiddenFields({ ...run })}
${reasonField('cancel-reason', page.texts.cancelReason, suspension?.reason ?? '', 'required')}
<button class="button">${page.texts.previewCancellation}</button>
</form>`;

export async function reportDelay(page: Page, railkv: RailkvClient): Promise<Response> {
  const train = await readTrain(page, railkv);
  const [minutes, stop] = [page.posted('minutes') ?? '', page.posted('stop') ?? ''];
  if (!/^\d+$/.test(minutes) || Number(minutes) > DELAY_MINUTES_MAX)
    return await trainPage(page, train, page.texts.invalidMinutes(DELAY_MINUTES_MAX));
  if (train.stops[Number(stop)] === undefined)
    return await trainPage(page, train, new RailkvError('PLAN_CHANGED', 'the run has no such stop'));
  const given = new Map([[Number(stop), { delayS: 60 * Number(minutes), isNamed: stop !== '' }]]);
  const { stops, kept, moved, backward } = applyDelays(train, given, page.nowMs);
  if (backward !== undefined) {
    const nameOf = ({ stop: at }: RunEvent): string => train.stationName(train.stops[at]!);
    return await trainPage(
      page,
      train,
      page.texts.backwardDelay(nameOf(backward.event), nameOf(backward.follows)),
    );
  }
  const isLate = stops.some(({ arrivalS, departureS }) => arrivalS + departureS > 0);
  const reason = isLate ? (page.posted('reason') ?? '') : '';
  const isSame =
    reason === (train.delays?.reason ?? '') &&
    stops.every((each, at) => isDeepStrictEqual(each, train.delays?.stops[at] ?? ON_TIME));
  const result = await attempt(railkv.tickets.setDelays(train.run, { stops, reason }));
  if (result instanceof RailkvError) return await trainPage(page, train, result);
  return page.redirect('/trains/run', {
    ...train.run,
    saved: kept.length > 0 ? 'kept' : moved.length > 0 ? 'moved' : 'all',
    ...(isSame && { changed: 'no' }),
  });
}

const effectFacts = ({ texts, format }: Page, { withdrawn, refunds }: AmendmentEffects): Html =>
  html`<dl class="facts large">${fact(texts.orders, withdrawn.orders)}${fact(texts.passengerCount, withdrawn.passengers)}
${refunds.map(({ amount, currency }) => fact(texts.refundAmount, format.money(amount, currency)))}</dl>`;

/** Shows from when a cancellation applies, and how to correct that time, if the train is taken to have reached a destination. */
function sinceHint({ texts, format }: Page, train: Train): Html | false {
  const sinceMs = train.amendments?.at(-1)?.sinceMs;
  if (sinceMs === undefined) return false;
  const { stopsReached } = progressAt(train, sinceMs);
  const zone = train.stops[stopsReached - 1]?.timezone || train.timezone || 'UTC';
  return (
    stopsReached > 1 &&
    html`<p>${texts.cancelledSince(format.moment(zone, sinceMs))} <code lang="en">railkv run backdate</code></p>`
  );
}

/** The possible answers to the question how far a train came, each with its text and the time from which the train has not run. */
function endings(page: Page, train: Train): { value: string; text: string; sinceMs: number }[] {
  const { texts, format, nowMs } = page;
  const reached = train.stops.slice(
    0,
    Math.min(progressAt(train, nowMs).stopsReached, train.stops.length - 1),
  );
  return [
    { value: '0', text: texts.neverLeft, sinceMs: beforeStartMs(train) },
    ...[...reached.entries()].slice(1).map(([at, stop]) => {
      const sinceMs = expectedAt(train, at, 'arrivalS');
      const when = format.moment(stop.timezone || train.timezone || 'UTC', sinceMs);
      return { value: String(at), text: texts.cameAsFarAs(train.stationName(stop), when), sinceMs };
    }),
  ];
}

const endingOf = (page: Page, train: Train): ReturnType<typeof endings>[number] | undefined =>
  endings(page, train).find(({ value }) => value === page.query('reached'));

function cancellationOf(page: Page, train: Train): Cancellation {
  const ending = endingOf(page, train);
  return { run: train.run, reason: page.query('reason').trim(), ...(ending && { sinceMs: ending.sinceMs }) };
}

/** No answer is preselected, because a wrong one refunds passengers who travelled, or keeps the fares of those who did not. */
function askSince(page: Page, train: Train): Response {
  const { texts } = page;
  const { run, label, first } = train;
  const title = texts.sinceQuestion(label);
  const choices = endings(page, train).map(
    ({ value, text }) =>
      html`<label class="choice"><input type="radio" name="reached" value="${value}" required>${text}</label>`,
  );
  const content = html`<form class="card stack single" action="${page.link('/trains/cancel')}">${hiddenFields({ ...run, reason: page.query('reason') })}
<h1>${title}</h1><p class="lead">${texts.firstDeparture(departureText(page, first))}</p>
<fieldset class="stack"><legend class="label">${texts.sinceHint}</legend>${choices}</fieldset>
<div class="row actions"><button class="button primary">${texts.previewCancellation}</button><a class="button" href="${page.link('/trains/run', { ...run })}">${texts.keepTrain}</a></div>
</form>`;
  return page.render(title, content);
}

export async function previewCancellation(
  page: Page,
  railkv: TrainReader,
  failure?: RailkvError,
): Promise<Response> {
  const { texts, format } = page;
  const train = await readTrain(page, railkv);
  const { run, cancelled, stops, stationName, first, label } = train;
  if (cancelled) return page.redirect('/trains/run', { ...run });
  const cancellation = cancellationOf(page, train);
  const preview = await attempt(railkv.tickets.previewCancelRun(cancellation));
  if (needsSince(preview)) return askSince(page, train);
  if (preview instanceof RailkvError) throw preview;
  const ending = endingOf(page, train);
  const arrived = preview.checked.passengers - preview.withdrawn.passengers;
  const title = texts.cancelQuestion(label, format.date(departureDayOf(first)));
  const content = html`<form class="card stack single" method="post">${hidden('version', preview.planVersion)}
<h1>${title}</h1><p class="lead">${texts.journey(stationName(stops[0]!), stationName(stops.at(-1)!))}<br>${texts.firstDeparture(departureText(page, first))}<br>${texts.reason(cancellation.reason)}${ending && html`<br>${ending.text}`}</p>
${otherDayNotice(page, train)}${await otherRunNotice(page, train.run, train.first.fromTimezone, '/trains/run')}${failure && page.failure(failure)}${effectFacts(page, preview)}
<p>${preview.notifies ? texts.buyersNotified : texts.buyersNotNotified} ${arrived > 0 && texts.arrivedKeepTickets(arrived)}</p>
${notice('warn', texts.cancellationIsFinal)}
<div class="row actions"><button class="button primary danger">${texts.cancelNow(label)}</button><a class="button" href="${page.link('/trains/run', { ...run })}">${texts.keepTrain}</a></div>
</form>`;
  return page.render(title, content, failure);
}

/** The cancellation is rejected if the plan has changed since the preview, which is then shown again. */
export async function cancelTrain(page: Page, railkv: RailkvClient): Promise<Response> {
  const train = await readTrain(page, railkv);
  const { run } = train;
  const version = page.posted('version') ?? '';
  if (!/^\d{1,9}$/.test(version)) return await previewCancellation(page, railkv);
  const result = await attempt(
    railkv.tickets.cancelRun({ ...cancellationOf(page, train), baseVersion: Number(version) }),
  );
  if (!(result instanceof RailkvError) || result.reason === 'RUN_CANCELLED')
    return page.redirect('/trains/run', { ...run });
  if (needsSince(result)) return askSince(page, train);
  if (result.reason !== 'PLAN_CHANGED') throw result;
  return await previewCancellation(page, railkv, result);
}
