/** The pages of an order that holds seats and is not paid yet: its payment, and the question before its cancellation. */

import {
  normalizeDocument,
  type Order,
  type OrderContact,
  type RailkvError,
} from '../../../../client/index.js';
import { changesAnyOf } from '../../../sales/booking/links.js';
import { offerIdOf, orderIdOf } from '../../../sales/ids.js';
import { sum } from '../../../sales/rules/refund-quote.js';
import { referenceMarkup } from '../../../sales/ticket/reference-markup.js';
import type { Buyer } from '../../gateway.js';
import { embed, html } from '../../http/html.js';
import type { BuyerOrder } from '../../sales/sales.js';
import { pageStatusOf } from '../pages/errors.js';
import { draftLink } from '../parts/booking-link.js';
import { icon } from '../parts/icons.js';
import { departureDate, remarks, timeline, timezoneOf } from '../parts/journey.js';
import { errorNotice, message, notice, render, steps } from '../parts/layout.js';
import { choiceList, waitEndMs } from '../parts/order-status.js';
import { directions } from '../parts/timeline.js';
import { type Html, optional, type View } from '../view.js';
import { termsCard } from './terms.js';

/** The link to the form that corrects an order. Linked and waiting orders cannot be corrected. */
function correction(view: View, { id, order, links }: BuyerOrder): Html | undefined {
  if (order.money === undefined || links.length > 0 || order.waitUntilMs !== undefined) return undefined;
  const link = draftLink(view, { offer: offerIdOf(order), class: order.class }, '', { change: id });
  return html`<a class="button" href="${link}">${view.texts.changePassengers}</a>`;
}

/** The orders that the payment is for. The booking of a change is the itinerary that it belongs to, which is already paid. */
const ordersOf = ({ order, booking }: BuyerOrder): readonly Order[] =>
  booking?.reference === order.reference ? booking.orders : [order];

/** @param changeNotices The notices about the railway's changes to the train. */
export async function paymentPage(
  view: View,
  buyer: Buyer,
  placed: BuyerOrder,
  changeNotices: Html,
  failure: RailkvError | undefined,
): Promise<Response> {
  const { texts } = view;
  const { sales } = view.shop;
  const { order } = placed;
  const { money } = order;
  const orders = ordersOf(placed);
  const old = placed.links.find(({ relation }) => relation === 'replaces');
  const missing = old ? 0 : (placed.booking?.unanswered.length ?? 0);
  const title = order.waiting ? texts.titlePrepay : texts.titleHeld;
  const [replaced, terms, contact, isUncharged] = await Promise.all([
    old && view.orWarn('unreadOrder', sales.order(buyer, orderIdOf(old.reference))),
    view.orWarn('unreadTerms', sales.terms()),
    view.orWarn('unreadContact', sales.contact(buyer)),
    cameBackUnpaid(view, placed),
    view.loadPassengers(buyer),
    view.translate(orders.flatMap(({ from, to }) => [from, to])),
  ]);
  const isWithdrawn = replaced?.order.withdrawn !== undefined;
  const ended = replaced?.tickets.flatMap(({ state, passengerId }) => (state === 'sold' ? [] : passengerId));
  const isVoid = replaced && ended && !isWithdrawn && changesAnyOf(order, replaced.order, ended);
  const reduced = placed.tickets.flatMap(({ kind, fare = 0 }) => (kind ? [{ kind, amount: fare }] : []));
  // The refund terms that are stored with the order apply, even if the railway has changed its rules since.
  const card =
    money &&
    termsCard(
      view,
      order,
      { ...terms, ...(money.refundTerms && { refund: money.refundTerms }) },
      reduced,
      orders.length > 1,
    );
  const content = html`<div class="wrap page stack">
${steps(view, 'stepPayment')}
<h1>${title}</h1>
${failure && errorNotice(view, failure)}${changeNotices}${missing > 0 && notice('warn', texts.ordersUnanswered(missing))}
${order.waiting && notice('plain', texts.waitlistIntro)}
${old && money && (isWithdrawn || isVoid ? notice('warn', isVoid ? texts.changeIsVoid : texts.oldTrainCancelled) : notice('plain', texts.paysInFull(view.format.money(old.refund ?? 0, money.currency))))}
<div class="columns paying">${reservation(view, buyer, placed)}${payment(view, placed, { contact, hasTerms: card !== undefined, canPay: placed.can.pay && !isVoid, isUncharged })}${card}</div>
</div>`;
  return await render(view, {
    title,
    needs: ['checkout', orders.length > 1 && 'legs'],
    content,
    status: failure ? pageStatusOf(failure) : 200,
  });
}

/**
 * Whether the buyer has just come back from the bank without paying. The order does not tell that from a payment in progress, so the
 * provider is asked. That counts as a change, and the page's polls do not repeat it.
 */
async function cameBackUnpaid(view: View, { id, order, can }: BuyerOrder): Promise<boolean> {
  const { from, again } = view.query;
  if (from !== 'bank' || again !== undefined || !can.pay || order.money?.payment === undefined) return false;
  const link = await optional(view.buyer('POST').then((buyer) => view.shop.sales.pay(buyer, id)));
  return link?.state === 'open';
}

function reservation(view: View, buyer: Buyer, placed: BuyerOrder): Html {
  const { texts, format } = view;
  const { id, order, price } = placed;
  // Only the browser's draft has the whole numbers, and only until it is edited.
  const draft = view.shop.drafts
    .of(view.context, buyer.name)
    .find((each) => each.isPlaced && each.replaces === id);
  const typed = (at: number): Html | undefined => {
    const number = normalizeDocument(draft?.travellers[at]?.document ?? '');
    return number === undefined
      ? undefined
      : html`<br><span class="reference">${texts.typedDocument(number, [...number].length)}</span>`;
  };
  const { money } = order;
  const legs = order.waitUntilMs === undefined ? ordersOf(placed) : [order];
  const rows = order.tickets.map(
    ({ passengerId, kind, coach, seat }, at) =>
      html`<div><dt><b><bdi>${view.passenger(passengerId)}</bdi></b><br><span class="hint">${format.fareKind(kind)}${legs.length === 1 && seat && ` · ${texts.seatInCoach(coach, seat)}`}</span>${typed(at)}</dt>
<dd>${money && format.money(sum(legs.map((leg) => leg.money?.fares[at] ?? 0)), money.currency)}</dd></div>`,
  );
  const seats = (leg: Order): Html =>
    html`<ul><li>${format.seatClass(leg.class)} · ${leg.tickets.length > 1 && `${texts.passengerCount(leg.tickets.length)} · `}${format.money(sum(leg.money?.fares ?? []), money?.currency ?? '')}</li>${leg.tickets.map(({ coach, seat }) => html`<li>${texts.seatInCoach(coach, seat)}</li>`)}</ul>`;
  const several = order.waiting
    ? html`${choiceList(view, ordersOf(placed))}<p class="hint">${texts.waitUntil} <b>${format.moment(placed.fromZone, waitEndMs(ordersOf(placed)))}</b><br>${texts.prepayHint}</p>`
    : legs.length > 1 && directions(view, legs, placed.booking?.returnFrom, seats);
  const correct = correction(view, placed);
  return html`<section class="card stack">
<div><h2>${texts.orderDetails}</h2>${!several && html`<p class="hint">${format.date(departureDate(order))} · ${format.seatClass(order.class)}</p>`}</div>
${several || [timeline(view, order), remarks(view, order)]}
<dl class="sums">${rows}${money && html`<div class="total"><dt>${texts.total}</dt><dd>${format.money(price, money.currency)}</dd></div>`}</dl>
${correct && html`<div class="row actions">${correct}</div>`}
</section>`;
}

interface PaymentFacts {
  readonly contact: OrderContact | undefined;
  readonly hasTerms: boolean;
  readonly canPay: boolean;
  readonly isUncharged: boolean;
}

function payment(
  view: View,
  { id, order, price, payByMs = 0 }: BuyerOrder,
  { contact, hasTerms, canPay, isUncharged }: PaymentFacts,
): Html {
  const { texts, format, nowMs } = view;
  const { money } = order;
  const link = view.link(`/orders/${id}`);
  const timezone = timezoneOf(order);
  const awaitsBank = money?.payment !== undefined && (nowMs >= payByMs || view.query.from === 'bank');
  const again = html`<a href="${link}?from=bank&amp;again=1" data-awaits-bank>${texts.checkAgain}</a>`;
  const mail = contact?.email
    ? html`<p class="hint">${texts.mailGoesTo(contact.email)}</p>`
    : contact &&
      notice('warn', html`${texts.noMailWarning} <a href="${view.link('/contact')}">${texts.setEmail}</a>`);
  return html`<section class="card stack summary">
${awaitsBank && notice(isUncharged ? 'warn' : 'plain', html`${isUncharged ? texts.nothingChargedYet : texts.awaitingBank} ${again}`)}
${
  canPay &&
  money &&
  html`<div><h2>${texts.payBy(format.time(timezone, payByMs))}</h2><p class="hint">${texts.localTimeAt(view.nameOf(order.from))}</p>
<p class="row with-script lead">${icon('clock')}${texts.timeLeft} <span class="countdown" role="timer" data-left-ms="${payByMs - nowMs}"></span></p></div>
<div class="stack order-bar"><a class="button primary" href="${link}/pay" rel="nofollow">${texts.payAmount(format.money(price, money.currency))}</a></div>
<p class="hint">${texts.payHint}${hasTerms && html`<br><a class="link" href="#terms">${texts.readTerms}</a>`}</p>`
}
${mail}
<div class="apart"><p class="hint">${texts.reference}<br><span class="reference">${embed(referenceMarkup(order.reference))}</span></p>
<a class="link" href="${link}/cancel">${texts.cancelOrder}</a></div>
</section>`;
}

export async function confirmCancellation(view: View): Promise<Response> {
  const { texts, context } = view;
  const placed = await view.shop.sales.order(await view.buyer(), context.req.param('id') ?? '');
  const link = view.link(`/orders/${placed.id}`);
  if (!placed.can.cancel) return context.redirect(link, 303);
  const correct = correction(view, placed);
  const [title, detail, stay, leave] =
    placed.status === 'waiting'
      ? [texts.leaveQuestion, texts.leaveDetail, texts.backToOrder, texts.leaveWaitlist]
      : [
          texts.cancelQuestion,
          correct ? texts.cancelDetail : texts.cancelBookingDetail,
          texts.backToPayment,
          texts.cancelNow,
        ];
  const actions = html`<form class="stack answers" method="post" action="${link}"><a class="button primary" href="${link}">${stay}</a>
${correct}<button class="button danger">${leave}</button></form>`;
  return await render(view, {
    title,
    content: message('alert', title, detail, actions),
    needs: ['checkout'],
  });
}
