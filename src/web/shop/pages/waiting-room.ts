/**
 * Orders for trains that are sold through a waiting room. The buyer's pass (the signed proof of a place in the queue) is kept in
 * a cookie. The prepared order is kept in the waiting page, whose script submits it at the buyer's turn. A person therefore
 * orders as fast as a program does.
 */
import { getCookie, setCookie } from 'hono/cookie';
import { html } from 'hono/html';
import { passStanding, RailkvError, type Room } from '../../../client/index.js';
import type { Buyer } from '../../gateway.js';
import type { OfferDetail, PassState } from '../../sales/sales.js';
import { departureDate, timeline, timezoneOf, trainsLink } from '../parts/journey.js';
import { render, steps } from '../parts/layout.js';
import { type Html, optional, type View } from '../view.js';
import { type Draft, draftFields, draftLink, orderRequestOf, readDraft } from './draft.js';
import { redirectToOrder } from './order.js';

/**
 * The cookie with the pass expires this long after the room's planned end, so that a clock that is slightly ahead does not delete
 * it early.
 */
const COOKIE_GRACE_MS = 3_600_000;
const COOKIE_MS_MAX = 365 * 86_400_000;
/**
 * The pause before an order is submitted again after NOT_YOUR_TURN. It applies if the gateway's cached state of the room says
 * that the buyer is admitted, although the order service has refused.
 */
const RESUBMIT_MS = 1_000;

/** Each room has its own cookie, because a buyer may queue for an outward and a return journey. */
const cookieName = ({ shop }: View, room: string): string =>
  `${shop.gateway.publicUrl.startsWith('https:') ? '__Host-' : ''}railkv-pass-${room}`;

const keptPass = (view: View, room: string): string | undefined =>
  getCookie(view.context, cookieName(view, room));

async function join(view: View, buyer: Buyer, id: string): Promise<string> {
  const { room, pass } = await view.shop.sales.joinRoom(buyer, id);
  const name = cookieName(view, id);
  const maxAge = Math.ceil(
    Math.min(Math.max(0, room.endsMs - view.nowMs) + COOKIE_GRACE_MS, COOKIE_MS_MAX) / 1_000,
  );
  setCookie(view.context, name, pass, {
    path: '/',
    httpOnly: true,
    sameSite: 'Lax',
    secure: name.startsWith('__Host-'),
    maxAge,
  });
  return pass;
}

/**
 * Joins the queue when the passenger form opens, so that typing slowly does not cost the buyer a good place. If this join fails,
 * the buyer joins when the order is submitted.
 */
export async function joinEarly(view: View, buyer: Buyer, room: Room): Promise<void> {
  if (passStanding(room, keptPass(view, room.id) ?? '', view.nowMs).state === 'invalid')
    await optional(join(view, buyer, room.id));
}

/**
 * Places the order, or shows the waiting page if the buyer has to wait. Orders for trains without a waiting room also use this
 * function.
 * @throws RailkvError if `Sales.place` fails for a reason that waiting does not resolve.
 */
export async function placeOrWait(view: View, buyer: Buyer, draft: Draft): Promise<Response> {
  const { sales, gateway } = view.shop;
  // A failure to read the offer is ignored, because the retry of an existing order must still reach the order service.
  const offer = await optional(sales.offer(draft.offer));
  let pass = offer?.room && keptPass(view, offer.room.id);
  const place = () => sales.place(buyer, { ...orderRequestOf(draft), pass });
  try {
    const placed = await place().catch(async (error: unknown) => {
      if (!(error instanceof RailkvError) || error.reason !== 'PASS_REQUIRED') throw error;
      const room = error.metadata['room'] ?? '';
      // If the order was sent without a pass, the offer may not have named the room, and the buyer may still have a cookie for
      // it. Try that cookie first, because joining again could give a worse place.
      pass = (pass === undefined && keptPass(view, room)) || (await join(view, buyer, room));
      return await place();
    });
    return redirectToOrder(view, placed);
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    const { room = '', waitlist } = error.metadata;
    if (error.reason === 'NOT_YOUR_TURN') {
      const state = await sales.standing(room, pass ?? '');
      return await waitingPage(view, draft, room, offer, standing(view, state, offer, RESUBMIT_MS));
    }
    if (error.reason !== 'SOLD_OUT' || waitlist === undefined) throw error;
    const renewed = { ...draft, key: gateway.newKey(), uncertain: false };
    return await waitingPage(view, renewed, room, offer, onWaitlist(view, waitlist, error.retryAfterMs));
  }
}

/** Responds to the script's poll with the changing part of the waiting page. It reads only caches, and no session. */
export async function showStanding(view: View): Promise<Response> {
  const { sales } = view.shop;
  const room = view.context.req.query('room') ?? '';
  const offer = await optional(sales.offer(readDraft(view).offer));
  try {
    return await view.context.html(
      standing(view, await sales.standing(room, keptPass(view, room) ?? ''), offer, 0),
    );
  } catch (error) {
    // If the room has ended or the pass is lost, tell the script to submit the order. The order then either needs no pass or
    // joins the queue again.
    if (!(error instanceof RailkvError) || !['ROOM_NOT_FOUND', 'PASS_REQUIRED'].includes(error.reason))
      throw error;
    return await view.context.html(html`<div data-poll-ms="0" data-submit></div>`);
  }
}

async function waitingPage(
  view: View,
  draft: Draft,
  room: string,
  offer: OfferDetail | undefined,
  status: Html,
): Promise<Response> {
  const { texts, format } = view;
  if (offer !== undefined) await view.translate([offer.from, offer.to]);
  const poll = view.link(`/book/${encodeURIComponent(draft.offer)}/queue`, { class: draft.class, room });
  const content = html`<div class="wrap narrow page stack">
${steps(view, 'stepPassengers')}
<h1>${texts.waitingRoom}</h1>
<form class="card stack" method="post" action="${draftLink(view, draft)}" data-queue="${poll}">${draftFields(draft)}
<div role="status">${status}</div>
<p class="with-script"><b>${texts.roomAutomatic}</b></p><p class="without-script"><b>${texts.roomManual}</b></p>
<div class="row actions"><button class="button primary">${texts.checkAgain}</button>${offer && html`<a class="button" href="${trainsLink(view, offer)}">${texts.otherTrains}</a>`}</div>
</form>
${
  offer &&
  html`<section class="card stack"><h2>${format.date(departureDate(offer))}</h2>${timeline(view, offer)}
<p class="hint">${format.seatClass(draft.class)} · ${texts.passengerCount(draft.travellers.length)}</p></section>`
}
</div>`;
  return await render(view, { title: texts.waitingRoom, content });
}

const figure = (name: string, value: string | number): Html =>
  html`<div><dt>${name}</dt><dd>${typeof value === 'number' ? value.toLocaleString('en') : value}</dd></div>`;

/**
 * The script waits `data-poll-ms`. Then it submits the order if `data-submit` is present, and otherwise fetches this part again.
 * @param submitMs The pause before an admitted buyer's order is submitted.
 */
function standing(
  view: View,
  { room, standing }: PassState,
  offer: OfferDetail | undefined,
  submitMs: number,
): Html {
  const { texts, format } = view;
  if (standing.state === 'admitted')
    return html`<div data-poll-ms="${submitMs}" data-submit><h2>${texts.roomYourTurn}</h2></div>`;
  const seatsLeft = offer?.classes.find((each) => each.class === view.context.req.query('class'))?.seatsLeft;
  const seats = seatsLeft !== undefined && figure(texts.seatsRemaining, seatsLeft);
  if (standing.state === 'early') {
    const opens = format.moment(offer ? timezoneOf(offer) : 'UTC', room.opensMs);
    return html`<div class="stack" data-poll-ms="${standing.pollMs}"><dl class="figures">${figure(texts.roomOpensAt, offer ? opens : `${opens} UTC`)}${seats}</dl>
<p class="lead">${texts.roomDraw}</p></div>`;
  }
  const { place, waitMs, pollMs } = standing;
  const wait =
    waitMs !== undefined &&
    figure(texts.estimatedWait, waitMs < 60_000 ? texts.underAMinute : format.duration(waitMs));
  return html`<div class="stack" data-poll-ms="${pollMs}"><dl class="figures">${figure(texts.yourPlace, standing.ahead + 1)}${wait}${seats}</dl>
<progress class="progress" max="${place}" value="${room.serving}" aria-hidden="true"></progress>
<p class="lead">${room.paused ? texts.roomPaused : texts.roomInOrder}</p></div>`;
}

/** The buyer stays on the waitlist by ordering again, each time with a new key. */
const onWaitlist = ({ texts }: View, position: string, renewMs: number): Html =>
  html`<div class="stack" data-poll-ms="${Math.max(renewMs, RESUBMIT_MS)}" data-submit><dl class="figures">${figure(texts.waitlistPlace, position)}</dl>
<p class="lead">${texts.waitlistDetail}</p></div>`;
