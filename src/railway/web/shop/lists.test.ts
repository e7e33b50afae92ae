/** Checks on random railways that every list follows the rule of the sale: each offer gets a quote, or is held at its listed price. */
import { expect, it } from 'vitest';
import { SeededRandom } from '../../../../test/sim/seeded-random.js';
import { headerIdentity, type SimGateway, simGateway } from '../../../../test/web/sim-gateway.js';
import { addDays } from '../../../rules/dates.js';
import { cancelledTrains } from '../../sales/search/cancelled-trains.js';
import { shopApp } from './app.js';
import { Visitor } from './testing/visitor.js';
import { TEXTS_IN } from './texts/texts.js';

const { en } = TEXTS_IN;
const SEEDS = [0, 1].map((at) => Number(process.env.PROPERTY_SEED ?? 1) + at);
const CODES = [...'abcde'];
const PAIRS = CODES.flatMap((from, at) => CODES.slice(at + 1).map((to) => ({ from, to })));
const DATE = '2026-12-05';
const RUNS = Array.from({ length: 16 }, (_, at) => ({ line: 'vale', train: `T${at}`, date: DATE }));

/** Half of the trains go from a to d, and half from b to e. Some stops are closed, and some rides have no fare. */
async function railway(random: SeededRandom, hopS: number): Promise<SimGateway> {
  const sim = await simGateway();
  const { tickets } = sim.railway;
  await tickets.registerLines([
    { line: 'vale', name: 'vale', stations: CODES.map((code) => ({ code, name: code })) },
  ]);
  const coaches = ['first', 'second'].map((name, at) => ({
    number: at + 1,
    class: name,
    rows: 20,
    letters: 'AB',
  }));
  for (const [number, run] of RUNS.entries()) {
    const startS = 600 * Math.floor(100 * random.next());
    const stops = CODES.slice(number % 2, 4 + (number % 2)).map((station, at) => ({
      station,
      name: station,
      arrivalS: startS + hopS * at,
      departureS: startS + hopS * at,
      ...(at % 3 > 0 && random.chance(0.3) && { [random.pick(['boarding', 'alighting'])]: 'none' }),
    }));
    await tickets.publish({ run, stops, coaches, dayStartMs: Date.parse(DATE), timezone: 'UTC' });
  }
  const pairs = PAIRS.flatMap((pair) =>
    coaches.map((coach) => ({ ...pair, at: 'fares.csv:2', line: '', class: coach.class, amount: 1_000 })),
  );
  // A change at c always has fares.
  sim.services.fares = {
    ...sim.services.fares,
    pairs: pairs.filter(({ from, to }) => [from, to].includes('c') || random.chance(0.4)),
  };
  await sim.sleep(5_000);
  return sim;
}

const offersOf = ({ markup }: Visitor): string[] =>
  Array.from(markup.matchAll(/<a class="fare" href="([^"]+)"/g), ([, link]) =>
    link!.replaceAll('&amp;', '&'),
  );

it.each(SEEDS)(
  'sells the offers of the trains, the connections and the change page: seed %i',
  async (seed) => {
    const random = new SeededRandom(seed);
    const sim = await railway(random, 3_600);
    const { tickets } = sim.railway;
    const [closed, cancelled, late] = random.shuffled(RUNS);
    await tickets.setSale(closed!, false);
    await tickets.cancelRun({ run: cancelled!, reason: 'snow' });
    await tickets.setDelays(late!, { stops: Array(4).fill({ arrivalS: 3_000, departureS: 3_000 }) });
    await sim.sleep(3_000);
    const app = shopApp(sim.gateway, sim.sales, headerIdentity);
    const seen = { orders: 0, quotes: 0, marked: 0 };
    for (const pair of PAIRS) {
      const list = await new Visitor(app).open(`/en/trains?${new URLSearchParams({ ...pair, date: DATE })}`);
      for (const link of random.shuffled(offersOf(list)).slice(0, 2)) {
        const name = `buyer${++seen.orders}`;
        const buyer = new Visitor(app, { 'x-railkv-caller': name });
        const { url, text } = await (await buyer.open(link)).press(en.reserve, {
          document: `E${10_000_000 + seen.orders}`,
        });
        expect(text, link).toContain(en.titleHeld);
        await sim.payAtBank((await buyer.follow('Pay ¥')).url);
        await buyer.open(url);
        await buyer.open(`/en/orders/${random.pick((await sim.sales.orders({ name })).orders).id}/change`);
        if (buyer.text.includes(en.doesNotConnect)) seen.marked += 1;
        for (const change of offersOf(buyer)) {
          expect((await buyer.open(change)).text, change).toContain(en.newFares);
          seen.quotes += 1;
        }
      }
    }
    expect(Math.min(...Object.values(seen)), JSON.stringify(seen)).toBeGreaterThan(0);

    const { itineraries, orders } = sim.gateway.railkv;
    const found = (await itineraries.search({ from: 'a', to: 'e', date: DATE })).itineraries;
    expect(found).not.toEqual([]);
    for (const [at, { legs, price }] of found.entries()) {
      const chosen = legs.map((offer) => ({ offer, class: offer.fares.classes[0]!.class }));
      const placed = await orders.placeItinerary({
        legs: chosen,
        passengers: [`p${at}`],
        buyer: `p${at}`,
        price: price!.amount,
      });
      expect(placed.order.state).toBe('held');
    }
  },
);

it('lists cancelled trains of several days exactly where it offered them', async () => {
  const sim = await railway(new SeededRandom(SEEDS[0]!), 30 * 3_600);
  const queries = [0, 1, 2, 3].flatMap((days) =>
    PAIRS.map((pair) => ({ ...pair, date: addDays(DATE, days) })),
  );
  const named = (trains: readonly { run: { train: string }; departureMs: number }[]): string[] =>
    trains.map(({ run, departureMs }) => `${run.train} ${departureMs}`).sort();
  const offered: string[][] = [];
  for (const query of queries) offered.push(named((await sim.railway.tickets.search(query)).offers));
  expect(offered.slice(2 * PAIRS.length).flat()).not.toEqual([]);
  for (const run of RUNS) await sim.railway.tickets.cancelRun({ run, reason: 'snow' });
  await sim.sleep(5_000);
  for (const [at, query] of queries.entries()) {
    await sim.sleep(250);
    expect(named((await sim.catalogue.search(query)).cancelled), JSON.stringify(query)).toEqual(offered[at]);
    expect(named(await cancelledTrains(sim.railway, query, {}))).toEqual(offered[at]);
  }
});
