/**
 * The trains for itineraries, return trips, ticket changes and waiters. They run on two lines that meet at one station, so that the legs
 * of an itinerary are in different Raft groups.
 */
import { seededRandom } from '../../../src/env/seeded-random.js';
import { DAY_MS } from '../../../src/rules/dates.js';
import type { Stage } from '../stage.js';
import { paidOrders } from './paid-orders.js';
import { type Journey, type LoadPlan, type PaidOrder, plainOrder } from './plan.js';

/** The sets of trains, by the first letter of their numbers. The W trains have three seats in each class, so that buyers must wait. */
const SERVICES = {
  A: { line: 'north', stations: ['NOR', 'MID'], hour: 6 },
  B: { line: 'south', stations: ['MID', 'SOU'], hour: 9 },
  C: { line: 'south', stations: ['SOU', 'MID'], hour: 15 },
  D: { line: 'north', stations: ['MID', 'NOR'], hour: 18 },
  W: { line: 'north', stations: ['NOR', 'MID'], hour: 12 },
} as const;
type Letter = keyof typeof SERVICES;
const LETTERS = Object.keys(SERVICES) as Letter[];
const TRAINS_EACH = 6;
const FARES = { second: '123.45', first: '201.10' };
/** Three days ahead, a refund has a fee. */
const DATE = new Date(Date.now() + 3 * DAY_MS).toISOString().slice(0, 10);

export function journeyOf(letter: Letter, number: number, seatClass = 'second'): Journey {
  const {
    line,
    stations: [from, to],
  } = SERVICES[letter];
  const run = { line, train: `${letter}${number % TRAINS_EACH}`, date: DATE };
  return { trip: { run, from: { station: from, stop: 0 }, to: { station: to, stop: 1 } }, class: seatClass };
}

const FARE_ROWS = Object.values(SERVICES).flatMap(({ line, stations }) =>
  Object.entries(FARES).map((fare) => [line, ...stations, ...fare, 'CNY'].join(',')),
);
export const CONNECTION_FARES = ['line,from,to,class,fare,currency', ...new Set(FARE_ROWS), ''].join('\n');

export async function publishConnections({ cluster }: Stage): Promise<void> {
  const { tickets } = cluster.railkv;
  const call = { timeoutMs: 60_000 };
  const lines = [SERVICES.A, SERVICES.B].map(({ line, stations }) => ({
    line,
    name: line,
    stations: stations.map((code) => ({ code, name: code })),
  }));
  await tickets.registerLines(lines, call);
  for (const letter of LETTERS)
    for (let number = 0; number < TRAINS_EACH; number += 1) {
      const { stations, hour } = SERVICES[letter];
      const stops = stations.map((station, at) => {
        const timeS = 3_600 * (hour + at) + 300 * number;
        return { station, name: station, arrivalS: timeS, departureS: timeS };
      });
      const coaches = Array.from({ length: letter === 'W' ? 2 : 20 }, (_, at) => ({
        number: at + 1,
        class: at % 2 === 0 ? 'second' : 'first',
        ...(letter === 'W' ? { rows: 1, letters: 'ABC' } : { rows: 40, letters: 'ABCDF' }),
      }));
      await tickets.publish(
        {
          run: journeyOf(letter, number).trip.run,
          stops,
          coaches,
          dayStartMs: Date.parse(DATE),
          timezone: 'UTC',
        },
        call,
      );
    }
}

/** The journeys of the first legs and of single orders. */
export const FIRST_LEGS = Object.keys(FARES).flatMap((seatClass) =>
  Array.from({ length: TRAINS_EACH }, (_, number) => journeyOf('A', number, seatClass)),
);

/** Turns single orders into bookings of all kinds, in equal numbers. */
export function ofAllKinds(wish: PaidOrder, at: number): PaidOrder {
  const random = seededRandom(at + 1);
  const on = (letter: Letter, number = Math.floor(random.next() * TRAINS_EACH)): Journey =>
    journeyOf(letter, number, random.next() < 0.5 ? 'second' : 'first');
  const own = Number(wish.journey.trip.run.train.slice(1));
  const changeTo = on('A', own + 1);
  const kinds: readonly Partial<PaidOrder>[] = [
    {},
    { onward: [on('B')] },
    { onward: [on('B')], back: [on('C'), on('D')] },
    { changeTo },
    { onward: [on('B')], changeTo },
    {
      choices: Array.from({ length: 1 + Math.floor(random.next() * 5) }, (_, choice) =>
        on('W', own + choice),
      ),
    },
  ];
  return { ...wish, ...kinds[at % kinds.length] };
}

/** Publishes the trains. Each buyer then pays for one seat in second class, and every other buyer for an itinerary over two lines. */
export const singlesAndItineraries =
  (plan: Partial<LoadPlan> = {}) =>
  async (stage: Stage): Promise<LoadPlan> => {
    await publishConnections(stage);
    const vary = (_wish: PaidOrder, at: number): PaidOrder => ({
      ...plainOrder(journeyOf('A', at)),
      ...(at % 2 === 1 && { onward: [journeyOf('B', at)] }),
    });
    return paidOrders(stage, { fates: 'plain', journeys: FIRST_LEGS, vary, buyersMin: 0, ...plan });
  };
