/** A clerk's refund of the tickets that the address names: for the amount that the terms of sale give, or in full with a reason. */

import {
  type ListedOrder,
  type PlacedOrder,
  type RailkvClient,
  RailkvError,
  type RefundQuote,
  type Ticket,
} from '../../../client/index.js';
import { bookingWith } from '../../sales/booking/booking-view.js';
import { changeFeesBack } from '../../sales/booking/change-fees.js';
import { changedFrom } from '../../sales/booking/links.js';
import { bookingCode } from '../../sales/booking-code.js';
import { isChanged, viewOrder } from '../../sales/order-view.js';
import { refundOnce } from '../../sales/refund.js';
import { sum } from '../../sales/rules/refund-quote.js';
import { shownTrainLabel } from '../../sales/texts/names.js';
import { html } from '../http/html.js';
import { hidden, notice } from '../shop/parts/layout.js';
import type { Html } from '../shop/view.js';
import { addressOf, bookingsOf, orderLink, readOrder, ticketLine } from './orders.js';
import { attempt, fact, type Page, reasonField } from './page.js';

/** The address identifies tickets by their position in the order, which keeps passenger ids out of logs. */
const chosenOf = <Each extends Ticket>({ context }: Page, tickets: readonly Each[]): Each[] =>
  tickets.filter((_, at) => context.req.queries('ticket')?.includes(String(at)));

const backToOrder = (
  page: Page,
  order: ListedOrder,
  outcome: 'none' | 'refunded' | 'repeated' | 'changed',
): Response => page.redirect('/orders/order', { ...addressOf(order), outcome });

export async function showRefund(page: Page, railkv: RailkvClient, failure?: RailkvError): Promise<Response> {
  const { texts, format } = page;
  const order = await readOrder(page, railkv);
  const view = viewOrder({ order }, page.nowMs);
  const chosen = chosenOf(page, view.tickets);
  if (chosen.length === 0) return backToOrder(page, order, 'none');
  if (chosen.some((ticket) => isChanged(order, ticket))) return backToOrder(page, order, 'changed');
  if (chosen.some(({ state }) => state !== 'sold')) return backToOrder(page, order, 'repeated');
  const passengers = chosen.map(({ passengerId }) => passengerId);
  const quote = await attempt(railkv.orders.quoteRefund(order.reference, { buyer: order.buyer, passengers }));
  if (quote instanceof RailkvError && page.problemOf(quote).isTemporary) throw quote;
  const booking = changedFrom(order) && bookingWith(await bookingsOf(page, railkv, order, view), view);
  const changeFees = (waiver: string | undefined): number =>
    changeFeesBack(order, passengers, waiver, booking?.all.map((each) => each.order) ?? []);
  const money = (amount: number): string =>
    view.currency === undefined ? '' : format.money(amount, view.currency);
  const feeRow = (waiver: string | undefined): Html | false =>
    changeFees(waiver) > 0 && fact(texts.earlierChangeFee, money(changeFees(waiver)));
  const fares = sum(chosen.map(({ fare }) => fare));
  const byTerms = ({ paid, fee, back, waiver }: RefundQuote): Html =>
    html`${view.currency === undefined ? html`<p>${texts.noPrice}</p>` : html`<dl class="sums">${fact(texts.paid, money(paid))}${feeRow(waiver)}${fact(texts.fee, money(fee))}${fact(texts.refundAmount, money(back + changeFees(waiver)))}</dl>`}
${hidden('back', back)}<button class="button primary">${texts.refundNow(money(back + changeFees(waiver)))}</button>`;
  const title = texts.refundOrder(bookingCode(order.orderId));
  const content = html`<div><h1>${title}</h1><p class="lead">${shownTrainLabel(order)} · ${format.moment(view.fromZone, order.departureMs)}</p></div>
${failure && page.failure(failure)}${booking?.failures[0] && notice('warn', texts.changeFeeUnknown)}
<div class="card">${chosen.map((ticket) => html`<p class="choice">${ticketLine(page, view, ticket)}</p>`)}</div>
<div class="split even">
<section class="card stack"><h2>${texts.byTerms}</h2>${quote instanceof RailkvError ? page.failure(quote) : html`<form class="stack" method="post">${byTerms(quote)}</form>`}</section>
<form class="card stack" method="post"><h2>${texts.withoutFee}</h2>${feeRow('staff') && html`<dl class="sums">${fact(texts.paid, money(fares))}${feeRow('staff')}</dl>`}
${reasonField('reason', texts.waiverReason, page.posted('reason') ?? '', 'required')}<p class="hint">${texts.waiverHint}</p>
<button class="button">${texts.refundInFull(money(fares + changeFees('staff')))}</button></form>
</div>
<p class="hint">${texts.refundIsFinal} ${texts.refundEndsChange} <a href="${orderLink(page, order)}">${texts.backToOrder}</a></p>`;
  return page.render(title, content, failure);
}

export async function refund(page: Page, railkv: RailkvClient): Promise<Response> {
  const order = await readOrder(page, railkv);
  const { reference, buyer } = order;
  const passengers = chosenOf(page, order.tickets).map(({ passengerId }) => passengerId);
  if (passengers.length === 0) return backToOrder(page, order, 'none');
  if (chosenOf(page, order.tickets).some((ticket) => isChanged(order, ticket)))
    return backToOrder(page, order, 'changed');
  const quotedAmount = page.posted('back') ?? '';
  const send = (): Promise<PlacedOrder> =>
    /^\d{1,15}$/.test(quotedAmount)
      ? railkv.orders.refund(reference, { back: Number(quotedAmount) }, { buyer, passengers })
      : railkv.orders.refundInFull(reference, page.posted('reason') ?? '', { buyer, passengers });
  const result = await attempt(
    refundOnce(passengers, send, async () => ({ order: await readOrder(page, railkv) })),
  );
  if (!(result instanceof RailkvError))
    return backToOrder(page, order, result.isRepeat ? 'repeated' : 'refunded');
  // Showing the form again needs reads, whose failure would hide that the refund may have happened.
  if (page.problemOf(result).isTemporary) throw result;
  return await showRefund(page, railkv, result);
}
