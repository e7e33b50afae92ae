/**
 * Orders for trains that are sold through a waiting room. The buyer's pass (the signed proof of a place in the queue) is kept in
 * a cookie. The waiting page's script submits the prepared order at the buyer's turn, and retries until it has an outcome. A person
 * therefore orders as fast as a program does.
 */
import { deleteCookie, getCookie, setCookie } from 'hono/cookie';
import { html } from 'hono/html';
import { passStanding, RailkvError, type Room } from '../../../../client/index.js';
import { isPassOf } from '../../../../proto/room-pass.js';
import type { Buyer } from '../../gateway.js';
import type { BuyerOrder, OfferDetail, PassState, Ride } from '../../sales/sales.js';
import { kindOf } from '../booking-form.js';
import { pageStatusOf } from '../pages/errors.js';
import { draftLink } from '../parts/booking-link.js';
import { departureDate, timeline, timezoneOf, trainsLink } from '../parts/journey.js';
import { message, notice, render, steps } from '../parts/layout.js';
import { errorText } from '../texts/error-texts.js';
import { type Html, optional, type View } from '../view.js';
import { draftFields, errorOf, formOf, placeDraft } from './draft.js';
import type { Draft } from './draft-types.js';

/**
 * The cookie with the pass expires this long after the room's planned end, so that a clock that is slightly ahead does not delete
 * it early.
 */
const COOKIE_GRACE_MS = 3_600_000;
/** The most passes that a browser keeps, because proxies limit the size of the Cookie header. An itinerary needs up to six. */
const PASSES_MAX = 8;
const COOKIE_MS_MAX = 365 * 86_400_000;
/**
 * The pause before an order is submitted again after NOT_YOUR_TURN. It applies if the gateway's cached state of the room says
 * that the buyer is admitted, although the order service has refused.
 */
const RESUBMIT_MS = 1_000;

/** Each room has its own cookie, because a buyer may queue for an outward and a return journey. */
const cookieName = ({ shop }: View, room: string): string =>
  `${shop.gateway.publicUrl.startsWith('https:') ? '__Host-' : ''}railkv-pass-${room}`;

/** The passes that a request has obtained by joining, by room. The request's own cookies do not have them yet. */
const newPasses = new WeakMap<View, Map<string, string>>();

const keptPass = (view: View, room: string): string | undefined =>
  newPasses.get(view)?.get(room) ?? getCookie(view.context, cookieName(view, room));

async function join(view: View, buyer: Buyer, id: string): Promise<string> {
  const { room, pass } = await view.shop.sales.rooms.join(buyer, id);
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
  newPasses.set(view, new Map(newPasses.get(view)).set(id, pass));
  dropOldestPasses(view);
  return pass;
}

/** A browser sends the cookies of one path oldest first (RFC 6265, section 5.4). */
function dropOldestPasses(view: View): void {
  const joined = [...(newPasses.get(view)?.keys() ?? [])].map((room) => cookieName(view, room));
  const older = Object.keys(getCookie(view.context)).filter(
    (name) => name.startsWith(cookieName(view, '')) && !joined.includes(name),
  );
  for (const name of [...older, ...joined].slice(0, -PASSES_MAX))
    deleteCookie(view.context, name, { path: '/', secure: name.startsWith('__Host-') });
}

/**
 * Joins the queue when the passenger form opens, so that typing slowly does not cost the buyer a good place. If this join fails,
 * the buyer joins when the order is submitted.
 */
export async function joinEarly(view: View, buyer: Buyer, room: Room): Promise<void> {
  const pass = keptPass(view, room.id) ?? '';
  if (!isPassOf(pass, buyer.name) || passStanding(room, pass, view.nowMs).state === 'invalid')
    await optional(join(view, buyer, room.id));
}

/** A failure to read an offer is ignored, because the retry of an existing order must still reach the order service. */
export async function roomsOf(view: View, rides: readonly Ride[]): Promise<Room[]> {
  const offers = await Promise.all(rides.map(({ offer }) => optional(view.shop.sales.offer(offer))));
  return offers.flatMap((offer) => offer?.room ?? []);
}

/**
 * Places the order with the buyer's passes, and joins each queue for which the buyer has none. Orders for trains without a waiting room
 * also use this function.
 * @throws RailkvError with the reasons of `placeDraft`.
 */
export async function placeWithPass(
  view: View,
  buyer: Buyer,
  draft: Draft,
  known: readonly string[],
): Promise<BuyerOrder> {
  const rooms = new Set(known.concat(draft.room ?? []));
  for (;;) {
    try {
      return await placeDraft(
        view,
        buyer,
        draft,
        [...rooms].flatMap((room) => keptPass(view, room) ?? []),
      );
    } catch (error) {
      if (!(error instanceof RailkvError) || error.reason !== 'PASS_REQUIRED') throw error;
      const room = error.metadata['room'] ?? '';
      if (newPasses.get(view)?.has(room)) throw error;
      // If no offer named this room, the buyer may still have a cookie for it. Try that cookie first, because joining again
      // could give a worse place.
      if (rooms.has(room) || !keptPass(view, room)) await join(view, buyer, room);
      rooms.add(room);
    }
  }
}

/** Responds to the script's poll with the changing part of the waiting page. It reads only caches, and no session. */
export async function showStanding(view: View): Promise<Response> {
  const { sales } = view.shop;
  const room = view.context.req.query('room') ?? '';
  const offer = await optional(sales.offer(formOf(view).offer));
  try {
    return await view.context.html(
      standing(view, await sales.rooms.standing(room, keptPass(view, room) ?? ''), offer, 0),
    );
  } catch (error) {
    // If the room has ended or the pass is lost, tell the script to submit the order. The order then either needs no pass or
    // joins the queue again.
    if (!(error instanceof RailkvError) || !['ROOM_NOT_FOUND', 'PASS_REQUIRED'].includes(error.reason))
      throw error;
    return await view.context.html(html`<div data-poll-ms="0" data-submit></div>`);
  }
}

/** Renders the page of an order that must be sent again. It needs no response from the cluster, which may be unavailable. */
export async function pendingPage(view: View, draft: Draft): Promise<Response> {
  const { texts, format } = view;
  const { room } = draft;
  if (room === undefined) return await retryPage(view, draft);
  const offer = await optional(view.shop.sales.offer(draft.offer));
  if (offer !== undefined) await view.translate([offer.from, offer.to]);
  const content = html`<div class="wrap narrow page stack">
${steps(view, 'stepPassengers')}
<h1>${texts.waitingRoom}</h1>
<form class="card stack" method="post" action="${draftLink(view, draft)}" data-checkout data-queue="${draftLink(view, draft, '/queue', { room })}">
<div role="status">${await progress(view, draft, room, offer)}</div>
<div data-retrying hidden>${notice('warn', texts.stillTrying)}</div>
<p class="with-script"><b>${texts.roomAutomatic}</b></p><p class="without-script"><b>${texts.roomManual}</b></p>
<div class="row actions"><button class="button primary">${texts.checkAgain}</button><a class="button" href="${draftLink(view, draft)}">${texts.changePassengers}</a></div>
<div data-fields hidden>${draftFields(draft)}</div>
</form>
${
  offer &&
  kindOf(draft) !== 'itinerary' &&
  html`<section class="card stack"><h2>${format.date(departureDate(offer))}</h2>${timeline(view, offer)}
<p class="row spread hint">${format.seatClass(draft.class)} · ${texts.passengerCount(draft.travellers.length)}<a class="link" href="${trainsLink(view, offer)}">${texts.otherTrains}</a></p></section>`
}
</div>`;
  return await render(view, { title: texts.waitingRoom, content, needs: ['checkout'] });
}

/** Renders the buyer's place in the queue, or the notice that the order is sent again after a failure. */
async function progress(
  view: View,
  { pending }: Draft,
  room: string,
  offer: OfferDetail | undefined,
): Promise<Html> {
  const retryMs = Math.max((pending?.retryAtMs ?? 0) - view.nowMs, RESUBMIT_MS);
  const state =
    pending?.reason === 'NOT_YOUR_TURN' &&
    (await optional(view.shop.sales.rooms.standing(room, keptPass(view, room) ?? '')));
  if (state) return standing(view, state, offer, RESUBMIT_MS);
  return html`<div data-poll-ms="${retryMs}" data-submit>${notice('warn', view.texts.stillTrying)}</div>`;
}

/** Renders the page whose only action is to send the same draft again. */
function retryPage(view: View, draft: Draft): Response | Promise<Response> {
  const { texts } = view;
  const failure = errorOf(draft.pending ?? { reason: 'UNKNOWN', metadata: {} });
  const [title, detail, action] = draft.uncertain
    ? [texts.checkingOrder, texts.checkingOrderDetail, texts.checkAgain]
    : [texts.notOrderedYet, errorText(failure, view.language), texts.tryAgain];
  const form = html`<form class="stack" method="post" action="${draftLink(view, draft)}" data-checkout>${draftFields(draft)}
<div data-retrying hidden>${notice('warn', texts.stillTrying)}</div><button class="button primary">${action}</button></form>`;
  const status = draft.uncertain ? 202 : pageStatusOf(failure);
  return render(view, { title, content: message('clock', title, detail, form), needs: ['checkout'], status });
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
  const seatsLeft =
    offer?.room?.id === room.id
      ? offer.classes.find((each) => each.class === formOf(view).class)?.seatsLeft
      : undefined;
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
