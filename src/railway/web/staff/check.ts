/** The conductor's page: takes a scanned or pasted barcode, records the check, and shows the verdict. assets/staff.js adds the camera. */

import { html } from 'hono/html';
import {
  type BarcodeVerifier,
  type ListedOrder,
  type RailkvClient,
  RailkvError,
  type Ticket,
} from '../../../client/index.js';
import { expectedAt, hasArrived } from '../../../proto/expected-times.js';
import { dateIn } from '../../../text/time-zones.js';
import { bookingCode } from '../../sales/booking-code.js';
import { isChanged } from '../../sales/order-view.js';
import { field, notice } from '../shop/parts/layout.js';
import type { Html } from '../shop/view.js';
import { orderLink } from './orders.js';
import { attempt, fact, type Page, statusOf } from './page.js';
import { readTrain, type Train, trainHeading } from './train.js';

/** Each kind of verdict has its own shape, because colour alone does not reach every reader. */
const SYMBOLS = {
  accept: 'm7 12.5 3.5 3.5 6.5-7.5',
  doubt: 'M12 6.5v7m0 3.5v.2',
  reject: 'm8 8 8 8m0-8-8 8',
  unknown: 'M7 12h10',
};

const verdict = (kind: keyof typeof SYMBOLS, title: string, detail?: string, more?: Html): Html =>
  html`<div class="verdict ${kind}"><div class="headline"><svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><circle cx="12" cy="12" r="11"/><path d="${SYMBOLS[kind]}"/></svg>
<h2>${title}</h2>${detail && html`<p>${detail}</p>`}</div>${more && html`<div class="stack">${more}</div>`}</div>`;

export async function showCheck(page: Page, railkv: RailkvClient): Promise<Response> {
  const { texts } = page;
  const { barcodes, gateway } = page.site;
  const train = await readTrain(page, railkv);
  const title = `${train.run.train} ${texts.checkTickets}`;
  if (barcodes === undefined)
    return page.render(title, html`${trainHeading(page, train)}${notice('warn', texts.noBarcodeKeys)}`);
  const code = page.posted('code');
  const result = code && (await attempt(check(page, railkv, barcodes, train, code)));
  const isFailure = result instanceof RailkvError;
  const content = html`${trainHeading(page, train)}
<div class="stack single">
${!runsToday(train, page.nowMs) && notice('warn', texts.notToday(page.format.date(train.run.date)))}
<div id="verdict" role="status">${isFailure ? verdict('unknown', texts.noVerdict, texts.scanAgain, page.failure(result)) : result}</div>
<video id="camera" aria-label="${texts.camera}" muted playsinline hidden></video>
<button id="scan" class="button primary" data-next="${texts.scanNext}" data-stop="${texts.stopCamera}" hidden>${texts.scan}</button>
<form id="check" class="card paste" method="post">
${field({ id: 'code', name: 'code', label: texts.barcode, value: '', attributes: html`autocomplete="off" autocapitalize="off" spellcheck="false" required` })}
<button class="button">${texts.check}</button>
</form>
<a class="link" href="${page.link('/orders', { train: train.run.train, date: train.run.date })}">${texts.withoutBarcode}</a>
</div>
<template id="waiting">${verdict('unknown', texts.checking)}</template>
<template id="unreachable">${verdict('unknown', texts.noVerdict, texts.scanAgain)}</template>
<template id="no-camera">${notice('warn', texts.noCamera)}</template>
${['jsQR.js', 'staff.js'].map((name) => html`<script defer src="${gateway.basePath}/assets/${name}"></script>`)}`;
  return page.render(title, content, isFailure ? statusOf(result) : 200);
}

/** An overnight or late train runs on every day until its last arrival. */
function runsToday(train: Train, nowMs: number): boolean {
  const zone = train.timezone || 'UTC';
  const today = dateIn(zone, nowMs);
  return (
    train.run.date <= today && today <= dateIn(zone, expectedAt(train, train.stops.length - 1, 'arrivalS'))
  );
}

async function check(
  page: Page,
  { staff }: RailkvClient,
  barcodes: BarcodeVerifier,
  train: Train,
  code: string,
): Promise<Html> {
  const { texts, format } = page;
  const { ticket: signed, fault } = barcodes.verify(code);
  if (signed === undefined)
    return fault === 'malformed'
      ? verdict('reject', texts.notATicket, texts.notATicketDetail)
      : verdict('reject', texts.forged, texts.forgedDetail);
  const { run } = signed;
  if (run.line !== train.run.line || run.train !== train.run.train || run.date !== train.run.date)
    return verdict('reject', texts.wrongTrain, texts.ticketIsFor(run.train, format.date(run.date)));
  const { verdict: outcome, order } = await staff.check(signed);
  const ticket = order?.tickets[signed.ticket];
  if (order === undefined || ticket === undefined)
    return verdict('reject', texts.notValid, texts.orderDeleted);
  const facts = ticketFacts(page, train, order, ticket);
  if (outcome === 'valid') return verdict('accept', texts.valid, undefined, facts);
  if (outcome === 'already-checked') {
    const { checked } = ticket;
    return verdict(
      'doubt',
      texts.alreadyChecked,
      checked && texts.checkedBy(format.moment(order.from.timezone ?? 'UTC', checked.atMs), checked.by),
      facts,
    );
  }
  if (isChanged(order, ticket)) return verdict('reject', texts.ticketChanged, texts.askForNewTicket, facts);
  return verdict('reject', texts.refunded, order.withdrawn && texts.withdrawn(order.withdrawn), facts);
}

function ticketFacts(page: Page, { nameOf }: Train, order: ListedOrder, ticket: Ticket): Html {
  const { texts, format } = page;
  const isSold = ticket.state === 'sold';
  return html`<dl class="facts large">${fact(texts.coach, ticket.coach)}${fact(texts.seat, ticket.seat)}${fact(texts.passenger, format.passenger(ticket.passengerId))}</dl>
<p><b>${texts.journey(nameOf(order.from), nameOf(order.to))}</b><br>${format.seatClass(order.class)} · ${format.fareKind(ticket.kind)} · <a href="${orderLink(page, order)}">${bookingCode(order.orderId)}</a></p>
${isSold && ticket.kind !== undefined && notice('warn', texts.askForProof(format.fareKind(ticket.kind)))}
${isSold && hasArrived(order, page.nowMs) && notice('warn', texts.pastDestination(nameOf(order.to)))}`;
}
