/**
 * Orders for trains that are sold through a waiting room. The buyer's pass (the signed proof of a place in the queue) is kept in
 * a cookie. The waiting page's script submits the prepared order at the buyer's turn, and retries until it has an outcome. A person
 * therefore orders as fast as a program does.
 */
import { deleteCookie, getCookie, setCookie } from 'hono/cookie';
import { parse as parseCookies } from 'hono/utils/cookie';
import { passStanding, RailkvError, type Room } from '../../../../client/index.js';
import { isPassOf } from '../../../../rules/orders/room-pass.js';
import type { Buyer } from '../../gateway.js';
import type { BuyerOrder, OfferDetail } from '../../sales/sales.js';
import { ridesOf } from '../booking-form.js';
import { optional, type Shop, type View } from '../view.js';
import { placeDraft } from './draft.js';
import type { Draft } from './draft-types.js';

/** The most passes that a browser keeps, because proxies limit the size of the Cookie header. An itinerary needs up to six. */
const PASSES_MAX = 8;
/** The cookie's life does not depend on the room's end, because an operator can move that end while the buyer is away. */
const COOKIE_S = 365 * 86_400;

/** Each room has its own cookie, because a buyer may queue for an outward and a return journey. */
const cookieName = ({ shop }: { readonly shop: Pick<Shop, 'gateway'> }, room: string): string =>
  `${shop.gateway.publicUrl.startsWith('https:') ? '__Host-' : ''}railkv-pass-${room}`;

/** The passes that a request has obtained by joining, by room. The request's own cookies do not have them yet. */
const newPasses = new WeakMap<View, Map<string, string>>();

export const keptPass = (view: View, room: string): string | undefined =>
  newPasses.get(view)?.get(room) ?? getCookie(view.context, cookieName(view, room));

const POLL = /^\/\w+\/book\/[^/?]+\/queue\?(?:.*&)?room=([\w-]+)/;

/** Returns `WaitingRooms.distantTurnMs` if the request is the waiting page's poll. It needs no `View`, so that a refusal costs little. */
export function distantTurnOfPagePoll(
  shop: Pick<Shop, 'gateway' | 'sales'>,
  url: string,
  cookies = '',
): number | undefined {
  const room = POLL.exec(url)?.[1];
  if (room === undefined) return undefined;
  const name = cookieName({ shop }, room);
  return shop.sales.rooms.distantTurnMs(parseCookies(cookies, name)[name] ?? '');
}

async function join(view: View, buyer: Buyer, id: string): Promise<string> {
  const { pass } = await view.shop.sales.rooms.join(buyer, id);
  const name = cookieName(view, id);
  setCookie(view.context, name, pass, {
    path: '/',
    httpOnly: true,
    sameSite: 'Lax',
    secure: name.startsWith('__Host-'),
    maxAge: COOKIE_S,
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
export const offersOf = (view: View, draft: Draft): Promise<(OfferDetail | undefined)[]> =>
  Promise.all(
    (draft.rides ?? ridesOf(draft)).map(({ offer }) => optional(view.shop.sales.catalogue.offer(offer))),
  );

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
