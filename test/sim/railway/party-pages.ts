/** A party spreads over several trains, which are then cancelled. The page of each valid ticket must warn of exactly the stranded passengers. */
import { silentLogger } from '../../../src/env/env.js';
import { orderIdOf } from '../../../src/railway/sales/ids.js';
import type { Gateway } from '../../../src/railway/web/gateway.js';
import { Catalogue } from '../../../src/railway/web/sales/catalogue.js';
import { Sales } from '../../../src/railway/web/sales/sales.js';
import { shopApp } from '../../../src/railway/web/shop/app.js';
import { SearchView } from '../../../src/railway/web/view/view.js';
import { ensure } from './diary.js';
import type { Installation } from './installation.js';
import type { Scene } from './service-day.js';
import { type Journey, LAST_STOP } from './trains.js';

const BUYER = 'family';
const PARTY = ['Ada', 'Ben', 'Cyd'];

interface Ticket {
  readonly journey: Journey;
  readonly reference: string;
}

/** @param onward Trains without orders, all of which connect with `feeder` at their second stop. */
export async function splitParty(
  {
    site,
    random,
    diary,
    passengers,
    operator,
  }: Pick<Scene, 'site' | 'random' | 'diary' | 'passengers' | 'operator'>,
  feeder: Journey,
  onward: readonly Journey[],
): Promise<void> {
  const { orders } = site.railkv;
  const rideOn = async (journey: Journey, from = 1, to = LAST_STOP) => ({
    offer: (await passengers.find(journey, from, to))!,
    class: 'second',
  });
  const pay = async (reference: string): Promise<void> => {
    await site.pay((await orders.pay(reference, { buyer: BUYER })).payment, 'good');
    await site.settle();
  };
  const hasFeeder = random.chance(0.7);
  const [booked, request] = [onward[0]!, { key: 'party', buyer: BUYER, passengers: PARTY }];
  const { order, booking } = await (hasFeeder
    ? orders.placeItinerary({ ...request, legs: [await rideOn(feeder, 0, 1), await rideOn(booked)] })
    : orders.place({ ...request, ...(await rideOn(booked)) }));
  await pay(order.reference);
  const { reference } = booking?.orders[1] ?? order;
  const lastLegs = new Map<string, Ticket>(PARTY.map((name) => [name, { journey: booked, reference }]));
  for (const name of random.shuffled(PARTY).slice(random.between(1, 2))) {
    const journey = random.pick(onward.slice(1));
    const change = { ...(await rideOn(journey)), key: name, buyer: BUYER, passengers: [name] };
    const quote = await orders.quoteChange(reference, change);
    const changed = (await orders.change(reference, quote, change)).order.reference;
    if (quote.toPay > 0) await pay(changed);
    lastLegs.set(name, { journey, reference: changed });
  }
  const readPage = pageReader(site);
  const used = new Set([...lastLegs.values()].map(({ journey }) => journey));
  for (const cancelled of [undefined, ...random.shuffled([...used])]) {
    if (cancelled) {
      cancelled.isWithdrawn = true;
      await operator.change(cancelled, ['cancel']);
      await site.driver.sleep(1_000);
    }
    await site.settle();
    const stranded = PARTY.filter((name) => lastLegs.get(name)!.journey.isWithdrawn);
    const alarm = hasFeeder ? 'Your connection is broken' : 'A train of this booking is cancelled';
    const due = [cancelled ? alarm : 'You are ready to travel', ...stranded].join(', ');
    const valid = [...lastLegs.values()].filter(({ journey }) => !journey.isWithdrawn);
    for (const page of new Set([...(hasFeeder ? [order] : []), ...valid].map((each) => each.reference))) {
      const seen = await readPage(page);
      ensure(seen === due, 'PagesWarnTheParty', `the page of ${page} shows "${seen}", not "${due}"`);
    }
    if (cancelled && !stranded.includes(PARTY[0]!)) diary.count('warning for a further passenger', due);
  }
}

/** Returns a function that reads the title of an order's page in the shop, and the passengers whom its warnings name. */
function pageReader({ railkv, clock }: Installation): (reference: string) => Promise<string> {
  const gateway: Gateway = {
    railkv,
    clock,
    log: silentLogger,
    publicUrl: 'http://localhost',
    basePath: '',
    newKey: () => 'unused',
  };
  const buyerOf = () => Promise.resolve({ name: BUYER });
  const identity = { buyerOfHeaders: buyerOf, buyerOfSession: buyerOf, signInUrl: () => undefined };
  const app = shopApp(gateway, new Sales(gateway, new Catalogue(gateway, new SearchView(gateway))), identity);
  return async (reference) => {
    const markup = await (await app.request(`/en/orders/${orderIdOf(reference)}`)).text();
    const warnings = markup.match(/This affects [^<]*/g)?.join() ?? '';
    return [/<h1[^>]*>([^<]*)/.exec(markup)?.[1], ...PARTY.filter((name) => warnings.includes(name))].join(
      ', ',
    );
  };
}
