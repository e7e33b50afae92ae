/**
 * The scenes with itineraries, return trips, ticket changes and waiters. They run on two lines that meet at one station, so that the legs
 * of an itinerary are in different Raft groups.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RailkvError } from '../../../src/client/index.js';
import { seededRandom } from '../../../src/env/seeded-random.js';
import { trainKey } from '../../../src/proto/keys.js';
import { DAY_MS } from '../../../src/rules/dates.js';
import { steadyRate } from './measure.js';
import { readReceived } from './received.js';
import { Sale } from './sale.js';
import type { Stage } from './stage.js';
import type { SoldJourney, Wish } from './wishes.js';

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
const NOTIFIED_MS_MAX = 60_000;
const FARES = { second: '123.45', first: '201.10' };
/** Three days ahead, a refund has a fee. */
const DATE = new Date(Date.now() + 3 * DAY_MS).toISOString().slice(0, 10);
/** The trains at which the lines are split. The highest comes first, so that the first group of its line has each of them. */
const SPLITS = [
  ['W', 3],
  ['C', 0],
  ['A', 3],
  ['B', 3],
] as const;

export function journeyOf(letter: Letter, number: number, seatClass = 'second'): SoldJourney {
  const {
    line,
    stations: [from, to],
  } = SERVICES[letter];
  const run = { line, train: `${letter}${number % TRAINS_EACH}`, date: DATE };
  return { trip: { run, from: { station: from, stop: 0 }, to: { station: to, stop: 1 } }, class: seatClass };
}

/** Writes the fares of these trains, and returns the path of the file. */
export function bookingFares(): string {
  const rows = Object.values(SERVICES).flatMap(({ line, stations }) =>
    Object.entries(FARES).map((fare) => [line, ...stations, ...fare, 'CNY'].join(',')),
  );
  const path = join(mkdtempSync(join(tmpdir(), 'railkv-fares-')), 'fares.csv');
  writeFileSync(path, ['line,from,to,class,fare,currency', ...new Set(rows), ''].join('\n'));
  return path;
}

export async function publishConnections({ railkv: { tickets } }: Stage): Promise<void> {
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
export function ofAllKinds(wish: Wish, at: number): Wish {
  const random = seededRandom(at + 1);
  const on = (letter: Letter, number = Math.floor(random.next() * TRAINS_EACH)): SoldJourney =>
    journeyOf(letter, number, random.next() < 0.5 ? 'second' : 'first');
  const own = Number(wish.journey.trip.run.train.slice(1));
  const changeTo = on('A', own + 1);
  const kinds: readonly Partial<Wish>[] = [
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

/** Splits the groups at even steps of the sale. */
export async function splitDuring(
  { railkv }: Stage,
  sale: Sale,
  orders: number,
  say: (text: string) => void,
): Promise<void> {
  const lines = await railkv.tickets.lines();
  for (const [at, [letter, number]] of SPLITS.entries()) {
    while (sale.done < (orders * (at + 1)) / (SPLITS.length + 2)) await sleep(50);
    const { line, train } = journeyOf(letter, number).trip.run;
    const { group } = lines.find((each) => each.line === line)!;
    for (let tries = 1; ; tries += 1)
      try {
        await railkv.cluster.changeGroup(group, { kind: 'split', key: trainKey(line, train) });
        break;
      } catch (error) {
        if (!(error instanceof RailkvError) || tries === 120) throw error;
        await sleep(500); // A split is refused while a node is down.
      }
    say(`split line ${line} at train ${train}: ${sale.done} served`);
  }
}

/** Compares the rates of paid single orders and paid itineraries of two legs, in alternating rounds after a warm-up. */
export async function measureItineraries(
  stage: Stage,
  { orders, atOnce }: { readonly orders: number; readonly atOnce: number },
  say: (text: string) => void,
): Promise<boolean> {
  await publishConnections(stage);
  const rateOf = async (legs: number, round: number): Promise<number> => {
    rmSync(stage.receiving.ledger, { force: true });
    const vary = (wish: Wish, at: number): Wish => ({
      ...wish,
      passengers: 1,
      ...(legs === 2 && { onward: [journeyOf('B', at, wish.journey.class)] }),
    });
    const sale = new Sale(stage, {
      orders,
      atOnce,
      kills: false,
      fates: 'plain',
      say,
      journeys: FIRST_LEGS,
      vary,
      named: `legs-${legs}-${round}`,
    });
    await sale.run();
    for (const deadlineMs = performance.now() + NOTIFIED_MS_MAX; ; await sleep(200)) {
      const sold = readReceived(stage.receiving.ledger).filter(({ kind }) => kind === 'sold');
      if (sold.length >= orders * legs) return steadyRate(sold) / legs;
      if (performance.now() > deadlineMs) throw new Error(`only ${sold.length} legs were sold`);
    }
  };
  await rateOf(2, 0);
  for (const round of [1, 2, 3]) {
    const [single, linked] = [await rateOf(1, round), await rateOf(2, round)];
    say(
      `paid and notified per second: ${single.toFixed(1)} single orders, ${linked.toFixed(1)} itineraries of two legs; ratio ${(linked / single).toFixed(2)}`,
    );
  }
  return true;
}
