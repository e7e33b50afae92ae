/**
 * The load of the hosts. Each second it begins four paid orders, one of them through the gateway, a search and two operations on a plain
 * key. It repeats nothing beyond the SDK's own retries, so a failure in the history is one that a buyer would see.
 */
import type { Offer, RailkvClient } from '../../src/client/index.js';
import { eventually } from '../eventually.js';
import type { GatewayAccess } from '../rig/load/gateway.js';
import { type LoadPlan, plainOrder, type WebOffer, type Wish } from '../rig/load/plan.js';
import { callApi } from '../rig/load/web-orders.js';
import { type Host, ipOf } from './hosts.js';
import { accessAs, clientCa, tokenOf, withClient } from './site.js';

/** The lines of the sample timetable. */
export const LINES = ['jinghu', 'huning'] as const;
/** A tick is a quarter of a second, and has one order. */
const TICKS = 384;
const WISHES_A_SECOND = 7;
/** The orders share a few trains, so that they compete for the same seats. */
const TRAINS_A_JOURNEY = 4;
/** A load passes over the trains that earlier loads have nearly filled, because SOLD_OUT would count as a failure. */
const SEATS_LEFT_MIN = 200;

export interface LoadOptions {
  /** The build whose SDK the buyers use. */
  readonly dist?: string;
  /** The folder with the key that signs the load's tokens. */
  readonly authority?: string;
}

interface Offers {
  readonly line: string;
  readonly sdk: readonly Offer[];
  readonly web: readonly WebOffer[];
}

export const gatewayOn = (host: Host): GatewayAccess => ({
  url: `https://${ipOf(host)}:7500`,
  ca: clientCa(),
});

const hasSeats = ({ classes }: Offer): boolean =>
  classes.some((each) => each.class === 'second' && each.seatsLeft >= SEATS_LEFT_MIN);

/** Finds the offers of three overlapping journeys, so that a seat is sold for different segments. */
async function findOffers(
  { tickets }: RailkvClient,
  gateway: GatewayAccess,
  line: string,
  date: string,
): Promise<Offers | undefined> {
  for await (const { run } of tickets.runs(line, { date })) {
    const stops = (await tickets.run(run)).stops.map(({ station }) => station);
    const [first = '', middle = '', last = ''] = [stops[0], stops[stops.length >> 1], stops.at(-1)];
    const offers: Offer[] = [];
    for (const [from, to] of [
      [first, last],
      [first, middle],
      [middle, last],
    ] as const) {
      const found = (await tickets.search({ from, to, date })).offers;
      const roomy = found.filter((offer) => offer.run.line === line && hasSeats(offer));
      offers.push(...roomy.slice(0, TRAINS_A_JOURNEY));
    }
    const query = new URLSearchParams({ from: first, to: last, date });
    const { data } = await callApi<{ data: WebOffer[] }>(gateway, 'visitor', 'GET', `/offers?${query}`);
    const web = data.filter(({ train }) =>
      offers.some(
        (offer) => offer.run.train === train && offer.from.station === first && offer.to.station === last,
      ),
    );
    if (web.length > 0) return { line, sdk: offers, web };
  }
  return undefined;
}

function wishesAt(tick: number, offers: readonly Offers[]): Wish[] {
  // The line changes every tick, and its order is reversed every second, so that the gateway sells on both lines.
  const { line, sdk, web } = offers[(tick + (tick >> 2)) % 2]!;
  if (tick % 4 === 0) return [{ kind: 'web', line, offer: web[(tick >> 3) % web.length]! }];
  const order = plainOrder({ trip: sdk[(tick >> 1) % sdk.length]!, class: 'second' });
  return [order, tick % 4 === 1 ? { kind: 'search', trip: sdk[0]! } : { kind: 'key', swaps: tick % 4 === 3 }];
}

export async function mixedLoad(
  name: string,
  date: string,
  { dist, authority }: LoadOptions,
): Promise<LoadPlan> {
  const token = await tokenOf('seller', authority);
  const gateway = { ...gatewayOn('w1'), token };
  const find = (client: RailkvClient, line: string): Promise<Offers> =>
    eventually(`offers on ${line}`, () => findOffers(client, gateway, line, date));
  const offers = await withClient((client) => Promise.all(LINES.map((line) => find(client, line))), token);
  const wishes = Array.from({ length: TICKS }, (_, tick) => wishesAt(tick, offers)).flat();
  const keyAccess = accessAs(await tokenOf('railway', authority));
  return { name, wishes, rate: WISHES_A_SECOND, access: accessAs(token), keyAccess, gateway, dist };
}
