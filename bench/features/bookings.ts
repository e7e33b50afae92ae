/** Orders that are linked: itineraries, ticket changes and the waitlist. A size of 1 has two of each through each interface. */
import type { RunKey, Trip } from '../../src/client/index.js';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import type { Timetable } from '../day/timetable.js';
import { times } from './meter.js';
import {
  checkOut,
  headersOf,
  orderOptionsOf,
  orderOverHttp,
  type Purchase,
  pathOf,
  payThroughSdk,
  priceOf,
  untilSold,
} from './purchases.js';
import { CLASS, isSameRun, type Railway, rideOptionsOf, WAITLIST_CLASS } from './railway.js';

const CANDIDATES = 5_000;
const TRANSFER_S = 3_600;

/** Returns pairs of rides with an hour or more for the change between them. */
function connectionsOf(timetable: Timetable): (readonly [Trip, Trip])[] {
  const stops = new Map(timetable.runs.map((plan) => [plan.run, plan.stops]));
  const trips = timetable.journeys(CANDIDATES);
  const leaving = Map.groupBy(trips, ({ from }) => from.station);
  return trips.flatMap((first) => {
    const readyS = stops.get(first.run)![first.to.stop]!.arrivalS + TRANSFER_S;
    const second = leaving
      .get(first.to.station)
      ?.find(({ run, from }) => run !== first.run && stops.get(run)![from.stop]!.departureS >= readyS);
    return second === undefined ? [] : [[first, second] as const];
  });
}

export async function measureBookings(railway: Railway): Promise<void> {
  const { meter, site, timetable, size } = railway;
  const connections = connectionsOf(timetable);
  const legsOf = (n: number): readonly [Trip, Trip] => connections[n % connections.length]!;
  await meter.calls('bookings: itineraries of two legs', 2 * size, {
    async SDK(n, buyer) {
      const legs = legsOf(n).map((offer) => ({ offer, class: CLASS }));
      const placed = await site.client.orders.placeItinerary({ ...orderOptionsOf(buyer), legs });
      await untilSold(site, await payThroughSdk(site, placed, buyer));
    },
    async HTTP(n, buyer) {
      const [first, second] = legsOf(n);
      const legs = [first, second].map((trip) => ({ offer: offerIdOf(trip), class: CLASS }));
      const price = (await priceOf(site, first)) + (await priceOf(site, second));
      const body = { legs, price, passengers: [{ id: buyer }] };
      await untilSold(site, await orderOverHttp(site, '/v1/itinerary-orders', buyer, body));
    },
  });
  await meter.calls('bookings: one itinerary', 1, {
    CLI(n, buyer) {
      const [first, { run, from, to }] = legsOf(n);
      const leg = [run.train, from.station, to.station, run.date].join();
      return site.cli('buy', { ...rideOptionsOf(first), leg, passenger: buyer, buyer });
    },
  });
  await measureChanges(railway, legsOf);
}

/** Each ticket for the first ride of a pair moves to the second ride, which may cost more or less. */
async function measureChanges(
  { meter, site, size }: Railway,
  ridesOf: (n: number) => readonly [Trip, Trip],
): Promise<void> {
  const { orders } = site.client;
  const count = 2 * size;
  const sold: Purchase[] = [];
  await times(2 * count + 1, async (n) => {
    sold[n] = await checkOut(site, ridesOf(n)[0], `changer-${n}`);
    await untilSold(site, sold[n]);
  });
  await meter.calls('bookings: ticket changes', count, {
    async SDK(n, key) {
      const { reference, buyer } = sold[n]!;
      const wanted = { offer: ridesOf(n)[1], class: CLASS, buyer, key };
      const quote = await orders.quoteChange(reference, wanted);
      const placed = await orders.change(reference, quote, wanted);
      if (quote.toPay > 0) await untilSold(site, await payThroughSdk(site, placed, buyer));
    },
    async HTTP(n) {
      type Quote = Record<'amountDue' | 'refundAmount', number>;
      const [path, { buyer }] = [pathOf('/v1', sold[count + n]!), sold[count + n]!];
      const wanted = { offer: offerIdOf(ridesOf(count + n)[1]), class: CLASS };
      const quotePath = `${path}/change-quote?${new URLSearchParams(wanted)}`;
      const { amountDue, refundAmount } = await site.shop.getJson<Quote>(quotePath, headersOf(buyer));
      await untilSold(
        site,
        await orderOverHttp(site, `${path}/change`, buyer, { ...wanted, amountDue, refundAmount }),
      );
    },
  });
  const { reference, buyer } = sold.at(-1)!;
  await meter.calls('bookings: one ticket change', 1, {
    CLI: () => site.cli('change --yes', reference, { ...rideOptionsOf(ridesOf(2 * count)[1]), buyer }),
  });
}

/** @param spared A run that is left alone, because other rows measure its orders. */
export async function measureWaitlist(
  { meter, site, timetable, size }: Railway,
  spared: RunKey,
): Promise<void> {
  const { orders, tickets } = site.client;
  const plan = timetable.runs.find(({ run }) => !isSameRun(run, spared))!;
  const offer = timetable.journeys(1, [plan])[0]!;
  // A block has at most 256 seats, so there is one for each coach.
  const blocks = plan.coaches
    .filter((coach) => coach.class === WAITLIST_CLASS)
    .map(({ number, rows, letters }) => ({ name: `coach-${number}`, seats: rows * letters.length }));
  const where = { run: plan.run, class: WAITLIST_CLASS, fromStop: offer.from.stop, toStop: offer.to.stop };
  for (const block of blocks) await tickets.block({ ...where, ...block });
  const price = await priceOf(site, offer, WAITLIST_CLASS);
  const waiting: Purchase[] = [];
  await meter.alwaysCalls('waitlist: join and prepay', 2 * size, {
    async SDK(_, buyer) {
      const request = { ...orderOptionsOf(buyer), choices: [{ offer, class: WAITLIST_CLASS }] };
      waiting.push(await payThroughSdk(site, await orders.placeWaiting(request), buyer));
    },
    async HTTP(_, buyer) {
      const choices = [{ offer: offerIdOf(offer), class: WAITLIST_CLASS }];
      waiting.push(
        await orderOverHttp(site, '/v1/waitlist-orders', buyer, {
          choices,
          price,
          passengers: [{ id: buyer }],
        }),
      );
    },
  });
  await meter.calls('waitlist: one request', 1, {
    CLI: (_, buyer) =>
      site.cli('buy --waitlist', { ...rideOptionsOf(offer, WAITLIST_CLASS), passenger: buyer, buyer }),
  });
  await meter.calls('waitlist: read each place', waiting.length, {
    SDK: (n) => orders.get(waiting[n]!.reference, { buyer: waiting[n]!.buyer }),
    page: (n) => site.shop.get(pathOf('/en', waiting[n]!), headersOf(waiting[n]!.buyer)),
  });
  await meter.always('waitlist: serve all', 'SDK', async () => {
    for (const { name } of blocks) await tickets.unblock(plan.run, name);
    for (const each of waiting) await untilSold(site, each);
  });
}
