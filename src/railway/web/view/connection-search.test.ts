/** Compares the gateway's connections on partly sold-out trains with a brute-force search over the offers of the leaders. */
import { expect, it, vi } from 'vitest';
import { SeededRandom } from '../../../../test/sim/seeded-random.js';
import { type SimGateway, simGateway } from '../../../../test/web/sim-gateway.js';
import { type Offer, RailkvError, type RunKey } from '../../../client/index.js';
import { Planner } from '../../sales/planner/planner.js';

const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 4);
const STATIONS = [...'ABCDEFG'].map((code) => ({ code, name: `Halt ${code}` }));
const PAIRS = STATIONS.flatMap(({ code: from }) => STATIONS.map(({ code: to }) => ({ from, to }))).filter(
  ({ from, to }) => from !== to,
);
const DATE = '2026-12-05';
const RUNS = Array.from({ length: 14 }, (_, at) => ({ line: 'ring', train: `T${at}`, date: DATE }));
const STOPS = 5;
const TRANSFER_MS = 20 * 60_000;
const OPENING_MS = 20_000;

const below = (random: SeededRandom, limit: number): number => Math.floor(random.next() * limit);

/** Some stops last long enough to leave the train and board it again, which no booking may do. */
async function publish({ railway: { tickets } }: SimGateway, random: SeededRandom): Promise<void> {
  await tickets.registerLines([{ line: 'ring', name: 'ring', stations: STATIONS }]);
  const coaches = [
    { number: 1, class: 'first', rows: 1, letters: 'AB' },
    { number: 2, class: 'second', rows: 1, letters: 'ABCDF' },
  ];
  for (const run of RUNS) {
    let departureS = 600 * below(random, 70);
    const stops = random
      .shuffled(STATIONS)
      .slice(0, STOPS)
      .map(({ code, name }) => {
        const arrivalS = departureS + 600 * (1 + below(random, 8));
        departureS = arrivalS + random.pick([0, 0, 600, 1_200]);
        return { station: code, name, arrivalS, departureS };
      });
    await tickets.publish({ run, stops, coaches, dayStartMs: Date.parse(DATE), timezone: 'UTC' });
  }
}

/** Sells seats and sets quotas on random stretches. @returns The references of the orders. */
async function fill(
  { railway: { tickets } }: SimGateway,
  random: SeededRandom,
  run: RunKey,
): Promise<string[]> {
  const { stops } = await tickets.run(run);
  const end = (stop: number) => ({ stop, station: stops[stop]!.station });
  const references: string[] = [];
  for (let turn = below(random, 12); turn > 0; turn -= 1) {
    const fromStop = below(random, STOPS - 1);
    const toStop = fromStop + 1 + below(random, STOPS - 1 - fromStop);
    const [name, seats] = [random.pick(['first', 'second', 'second']), 1 + below(random, 2)];
    const passengers = Array.from({ length: seats }, (_, at) => `${run.train}-${turn}-${at}`);
    try {
      if (random.chance(0.3))
        await tickets.block({ run, name: `q${turn}`, class: name, seats, fromStop, toStop, quota: true });
      else
        references.push(
          (
            await tickets.buy({
              offer: { run, from: end(fromStop), to: end(toStop) },
              class: name,
              passengers,
            })
          ).reference,
        );
    } catch (error) {
      if (!(error instanceof RailkvError) || error.reason !== 'SOLD_OUT') throw error;
    }
  }
  return references;
}

function setFares({ services }: SimGateway, unpriced: readonly string[]): void {
  const pairs = PAIRS.filter(({ from, to }) => !unpriced.includes(from + to)).flatMap(({ from, to }) =>
    ['first', 'second'].map((name) => ({
      at: 'fares.csv:2',
      line: '',
      from: from.toLowerCase(),
      to: to.toLowerCase(),
      class: name,
      amount: 100,
    })),
  );
  services.fares = {
    ...services.fares,
    pairs: [...services.fares.pairs.filter(({ from }) => from.length > 1), ...pairs],
  };
}

const summaryOf = (legs: readonly Offer[]): string =>
  `${legs[0]!.departureMs} ${legs.at(-1)!.arrivalMs} ${legs.length}`;
const routeOf = (legs: readonly Offer[]): string =>
  legs.map(({ run, from, to }) => run.train + from.station + to.station).join();

/** Lists every sequence of up to three rides, and keeps those that no other one beats. */
function bruteForce(rides: readonly Offer[], from: string, to: string): Offer[][] {
  const all: Offer[][] = [];
  const visit = (legs: Offer[]): void => {
    const last = legs.at(-1)!;
    if (last.to.station === to) all.push(legs);
    else if (legs.length < 3)
      for (const ride of rides)
        if (
          ride.from.station === last.to.station &&
          ride.departureMs >= last.arrivalMs + TRANSFER_MS &&
          legs.every(({ run }) => run.train !== ride.run.train)
        )
          visit([...legs, ride]);
  };
  for (const ride of rides) if (ride.from.station === from) visit([ride]);
  const isAsGood = (a: Offer[], b: Offer[]): boolean =>
    a[0]!.departureMs >= b[0]!.departureMs &&
    a.at(-1)!.arrivalMs <= b.at(-1)!.arrivalMs &&
    a.length <= b.length;
  return all.filter((each) => !all.some((other) => isAsGood(other, each) && !isAsGood(each, other)));
}

/** @param unpriced The pairs of stations that have no fare, such as `AB`. */
async function compare(sim: SimGateway, unpriced: readonly string[]): Promise<void> {
  const offers: Offer[] = [];
  for (const pair of PAIRS)
    offers.push(...(await sim.railway.tickets.search({ ...pair, date: DATE, read: 'linearizable' })).offers);
  const plan = vi.spyOn(Planner.prototype, 'plan');
  let connections = 0;
  for (const passengers of [1, 2, 3, 5]) {
    const rides = offers.filter(
      ({ open, opensMs = 0, classes }) =>
        (open || opensMs > sim.gateway.clock.wallMs()) &&
        classes.some(({ seatsLeft }) => seatsLeft >= passengers),
    );
    for (const { from, to } of PAIRS) {
      plan.mockClear();
      const { itineraries } = await sim.catalogue.itineraries({ from, to, date: DATE, passengers });
      const priced = bruteForce(
        rides.filter((ride) => !unpriced.includes(ride.from.station + ride.to.station)),
        from,
        to,
      );
      const isRepeated = priced.length === 0 && unpriced.length > 0;
      const [found, expected] = [
        itineraries.map(({ legs }) => legs),
        isRepeated ? bruteForce(rides, from, to) : priced,
      ];
      expect(found.map(summaryOf).sort(), `${passengers} from ${from} to ${to}`).toEqual(
        [...new Set(expected.map(summaryOf))].sort(),
      );
      expect(expected.map(routeOf)).toEqual(expect.arrayContaining(found.map(routeOf)));
      expect(plan).toHaveBeenCalledTimes(isRepeated ? 2 : 1);
      connections += found.filter(({ length }) => length > 1).length;
    }
  }
  expect(connections).toBeGreaterThan(0);
}

it.each([0, 1, 2].map((at) => FIRST_SEED + at))(
  'plans once, and finds the connections of a brute-force search: seed %i',
  async (seed) => {
    const [sim, random] = [await simGateway({ seed }), new SeededRandom(seed)];
    const { tickets } = sim.railway;
    await publish(sim, random);
    const references: string[] = [];
    for (const run of RUNS) references.push(...(await fill(sim, random, run)));
    await tickets.setSale(RUNS[0]!, false);
    // This train is listed until its opening time, and not afterwards, because its sale is closed.
    await tickets.setSale(RUNS[1]!, false);
    await tickets.setSaleTimes(RUNS[1]!, { opensMs: Math.ceil(sim.gateway.clock.wallMs()) + OPENING_MS });
    setFares(sim, []);
    await sim.sleep(5_000);
    await compare(sim, []);

    for (const reference of references) if (random.chance(0.3)) await tickets.refund(reference);
    await tickets.cancelRun({ run: RUNS[2]!, reason: 'snow' });
    const unpriced = PAIRS.filter(({ from, to }) => from < to && random.chance(0.3)).flatMap(
      ({ from, to }) => [from + to, to + from],
    );
    setFares(sim, unpriced);
    await sim.sleep(OPENING_MS);
    await compare(sim, unpriced);
  },
);
