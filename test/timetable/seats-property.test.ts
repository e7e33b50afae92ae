/**
 * Imports sequences of random feeds that list true trains in pieces, and checks the published runs against those trains. The oracle
 * knows the track and the true departures, and uses none of the import's rules.
 */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { RunPlan } from '../../src/client/index.js';
import { parseLayouts } from '../../src/railway/timetable/layout/layout-file.js';
import { describeRunKey } from '../../src/railway/timetable/publish/published-runs.js';
import type { Tally } from '../../src/railway/timetable/publish/tally.js';
import { DEFAULTS } from '../../src/railway/timetable/testing/feeds.js';
import { addDays } from '../../src/rules/dates.js';
import { RailwayInMemory, type Trip } from './railway-in-memory.js';

/**
 * Two branches join at 2, and the track divides again at 6. A station is named after its position and its branch. Some trips pass
 * the halt at 4, and none begins or ends there.
 */
const [JOIN, HALT, DIVIDE] = [2, 4, 6];
const ENDS = [0, 1, 2, 3, 5, 6, 7, 8];
const MINUTES_APART = 20;
/** When each true train is at position 0, in minutes. The last one crosses midnight. */
const STARTS = [420, 900, 1_380];
const DAY_MINUTES = 1_440;
const FIRST_MS = Date.parse(`${DEFAULTS.from}T00:00+01:00`);

const stationAt = (position: number, west: string, east: string): string =>
  `${position}${position < JOIN ? west : position > DIVIDE ? east : ''}`;
const positionOf = (station: string): number => Number(station[0]);

const branch = fc.constantFrom('a', 'b');
const piece = fc.record({
  ends: fc.subarray(ENDS, { minLength: 2, maxLength: 2 }),
  west: branch,
  east: branch,
  passesHalt: fc.boolean(),
  route: fc.constantFrom('main', 'main', 'branch'),
});
const train = fc.record({
  pieces: fc.array(piece, { minLength: 1, maxLength: 3 }),
  /** What shows that the pieces are one train. */
  tie: fc.constantFrom('number', 'number', 'block'),
});
const forEachTrain = <T>(each: fc.Arbitrary<T>) =>
  fc.array(each, { minLength: STARTS.length, maxLength: STARTS.length });
const version = fc.record({
  changes: forEachTrain(
    fc.record({
      minutes: fc.constantFrom(0, 0, 1, 5, 25),
      dropped: fc.option(fc.nat(2)),
      added: fc.option(piece),
      isReversed: fc.boolean(),
    }),
  ),
  idPrefix: fc.constantFrom('t', 'u'),
  /** Whether a trip that starts after midnight is listed on the next service date. */
  wraps: fc.boolean(),
  hasOwnCoaches: fc.boolean(),
  addsDate: fc.boolean(),
  amends: fc.boolean(),
  cancels: fc.boolean(),
});
type Value<T> = T extends fc.Arbitrary<infer V> ? V : never;

function tripsOf(
  trains: readonly Value<typeof train>[],
  { changes, idPrefix, wraps }: Value<typeof version>,
): Trip[] {
  return trains.flatMap(({ pieces, tie }, at) => {
    const { dropped, added, isReversed } = changes[at]!;
    // No import can recognise a train across service dates by its block, or after a change of both its number and its times.
    const hasOneNumber = tie === 'number' || at === STARTS.length - 1;
    const minutes = hasOneNumber ? changes[at]!.minutes : 0;
    const trips = [...pieces, added].flatMap((each, index): Trip[] => {
      if (each === null || index === dropped) return [];
      const [from = 0, to = 0] = each.ends;
      const timeAt = (position: number): number => STARTS[at]! + minutes + MINUTES_APART * position;
      const earlier = wraps && timeAt(from) >= DAY_MINUTES ? DAY_MINUTES : 0;
      const calls = Array.from({ length: to - from + 1 }, (_, stop) => from + stop)
        .filter((position) => position !== HALT || !each.passesHalt)
        .map((position) => `${stationAt(position, each.west, each.east)} ${timeAt(position) - earlier}`);
      const names = hasOneNumber
        ? { number: `${at + 1}00` }
        : { number: `${at + 1}0${index}`, block: `b${at}` };
      return [{ id: `${idPrefix}${at}${index}`, route: each.route, calls: calls.join(', '), ...names }];
    });
    return isReversed ? trips.toReversed() : trips;
  });
}

/** A train on every line and at every station in each version, so that the feed is recognised as the same railway. */
const REGULARS: Trip[] = ['a', 'b'].map((side, at) => ({
  id: `regular${side}`,
  number: `9${at}`,
  route: at === 0 ? 'main' : 'branch',
  calls: [8, 7, 6, 5, 4, 3, 2, 1, 0]
    .map((position) => `${stationAt(position, side, side)} ${700 + 30 * at - position}`)
    .join(', '),
}));

const layoutsOf = (hasOwnCoaches: boolean) =>
  parseLayouts(
    `layouts:
  front: { coaches: [{ coach: 1-2, class: second, rows: 1, letters: A }] }
  rear: { coaches: [{ coach: 3, class: second, rows: 1, letters: A }] }
rules: [{ stations: [7b], layout: ${hasOwnCoaches ? 'rear' : 'front'} }, { layout: front }]`,
    'layout.yaml',
  );

/** Names the true train and day of a call, from the time at which the train is at position 0. */
const trueTrain = (atMs: number, station: string): number =>
  Math.round(((atMs - FIRST_MS) / 60_000 - MINUTES_APART * positionOf(station) - STARTS[0]!) / 480);

function* ridesOf({
  stops,
  dayStartMs,
  run,
}: RunPlan): Generator<{ train: number; from: string; to: string }> {
  if (run.train.startsWith('9')) return;
  for (const [at, from] of stops.entries())
    for (const to of stops.slice(at + 1))
      if (from.boarding !== 'none' && to.alighting !== 'none')
        yield {
          train: trueTrain(dayStartMs + 1_000 * from.departureS, from.station),
          from: from.station,
          to: to.station,
        };
}

function expectEachCoachOnce(runs: readonly RunPlan[]): void {
  const sellers = new Map<string, string>();
  for (const plan of runs)
    for (const { train: id, from, to } of ridesOf(plan))
      for (let position = positionOf(from); position < positionOf(to); position += 1) {
        const track = position < JOIN ? from[1] : position >= DIVIDE ? to[1] : '';
        for (const { number } of plan.coaches) {
          const key = `train ${id}, coach ${number}, after ${position}${track}`;
          const seller = sellers.get(key) ?? describeRunKey(plan.run);
          if (seller !== describeRunKey(plan.run))
            expect.fail(`${key} is in ${seller} and in ${describeRunKey(plan.run)}`);
          sellers.set(key, seller);
        }
      }
}

function expectEachRideSoldOrNamed(
  trips: readonly Trip[],
  days: number,
  runs: readonly RunPlan[],
  tally: Tally,
): void {
  const plans = [
    ...runs,
    ...tally.differing.map(({ plan }) => plan),
    ...tally.ambiguous.map(({ plan }) => plan),
  ];
  const known = new Set(
    plans.flatMap((plan) => [...ridesOf(plan)].map((ride) => Object.values(ride).join())),
  );
  for (let day = 0; day < days; day += 1)
    for (const trip of trips) {
      const date = addDays(DEFAULTS.from, day);
      const calls = trip.calls.split(', ').map((call) => call.split(' ') as [string, string]);
      const id = trueTrain(Date.parse(`${date}T00:00+01:00`) + 60_000 * Number(calls[0]![1]), calls[0]![0]);
      const isMeant = (name: string): boolean => name.includes(` ${trip.number![0]}`);
      if (tally.overridden.some(isMeant)) continue;
      const lost = tally.shared.filter(({ run }) => isMeant(` ${run.train}`)).flatMap((each) => each.lost);
      for (const [at, [origin]] of calls.entries())
        for (const [destination] of calls.slice(at + 1)) {
          const isNamed = lost.some(
            (each) => each.from.includes(`Stop ${origin}`) && each.to.includes(`Stop ${destination}`),
          );
          if (!isNamed && !known.has([id, origin, destination].join()))
            expect.fail(`the ride of ${trip.id} on ${date} from ${origin} to ${destination} has disappeared`);
        }
    }
}

it('puts no coach on sale twice on one section, and names each ride that is not on sale', async () => {
  const outcomes = new Set<string>();
  const property = fc.property(
    forEachTrain(train),
    fc.array(version, { minLength: 1, maxLength: 4 }),
    async (trains, versions) => {
      const railway = new RailwayInMemory();
      const onSale = (): RunPlan[] => [...railway.runs.values()].filter(({ cancelled }) => !cancelled);
      let days = 2;
      for (const each of versions) {
        days += Number(each.addsDate);
        const trips = tripsOf(trains, each);
        const importFeed = (): Promise<Tally> =>
          railway.import(
            { trips: [...REGULARS, ...trips] },
            { days, layouts: layoutsOf(each.hasOwnCoaches) },
          );
        const tally = await importFeed();
        for (const { outcome } of tally.shared) outcomes.add(outcome);
        expectEachCoachOnce(onSale());
        expectEachRideSoldOrNamed(trips, days, onSale(), tally);
        if (each.cancels) railway.cancel(tally.cancelled);
        if (each.amends) railway.amend(tally);
        expectEachCoachOnce(onSale());
        await importFeed();
        expectEachCoachOnce(onSale());
      }
    },
  );
  await fc.assert(property, { numRuns: 40 });
  expect([...outcomes]).toEqual(expect.arrayContaining(['left-out', 'shortened']));
});
