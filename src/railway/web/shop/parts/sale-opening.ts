/** The badges in a list of trains that say when a train goes on sale, and whether it is sold through a waiting room. */
import type { PricedOffer } from '../../sales/sales.js';
import type { Html, View } from '../view.js';
import { timezoneOf } from './journey.js';
import { badge } from './layout.js';

/** Names the latest opening among the waiting rooms of these trains, because an order needs all of them. */
export function roomBadge({ texts, format, nowMs }: View, legs: readonly PricedOffer[]): Html | undefined {
  if (legs.every(({ room }) => room === undefined)) return undefined;
  const opensMs = Math.max(...legs.map(({ room }) => room?.opensMs ?? 0));
  return badge(
    'plain',
    opensMs > nowMs ? texts.queueOpensAt(format.moment(timezoneOf(legs[0]!), opensMs)) : texts.hasWaitingRoom,
  );
}

/** A sale time is omitted unless it is later than the opening of the train's waiting room, which keeps the train off sale. */
export function openingBadge({ texts, format }: View, offer: PricedOffer): Html | undefined {
  const { sale, opensMs = 0, room } = offer;
  return sale === 'not-yet-open' && opensMs > (room?.opensMs ?? 0)
    ? badge('plain', texts.opensAt(format.moment(timezoneOf(offer), opensMs)))
    : undefined;
}
