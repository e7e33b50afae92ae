/** Changes a random timetable in the ways that real feeds do, and checks the published runs against the true trains. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { DEFAULTS } from '../../src/railway/timetable/testing/feeds.js';
import { addDays } from '../../src/rules/dates.js';
import { type Feed, RailwayInMemory } from './railway-in-memory.js';

const [TRAINS, STATIONS, ROUTES] = [10, 6, 2];
/** A true train leaves within this many minutes of its slot, which is how the test recognises it in the cluster. */
const SLOT_MINUTES = 60;
const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
/** Draws distinct ids from a pool that is a little larger than needed, so that most ids are reused for something else. */
const ids = (count: number) => fc.shuffledSubarray(range(count + 2), { minLength: count, maxLength: count });
const forEachTrain = <T>(each: fc.Arbitrary<T>) => fc.array(each, { minLength: TRAINS, maxLength: TRAINS });

const versionOf = fc.record({
  tripIds: ids(TRAINS),
  stopIds: ids(STATIONS),
  routeIds: ids(ROUTES),
  numbers: fc.option(fc.oneof(fc.constant(range(TRAINS)), ids(TRAINS))),
  /** The first two trains never change, as most trains of a real feed do not. */
  changes: forEachTrain(
    fc.record({ minutes: fc.nat(4), skips: fc.option(fc.integer({ min: 1, max: 4 })), moves: fc.boolean() }),
  ),
  renamed: fc.option(fc.nat(STATIONS - 1)),
});
type Version = typeof versionOf extends fc.Arbitrary<infer T> ? T : never;

function feedOf({ tripIds, stopIds, routeIds, numbers, changes, renamed }: Version): Feed {
  const trips = changes.map((change, train) => {
    const { minutes, skips, moves } = train < 2 ? { minutes: 0, skips: null, moves: false } : change;
    const stations = train % 2 === 0 ? range(STATIONS) : range(STATIONS).reverse();
    const calls = stations.flatMap((station, at) =>
      at === skips ? [] : [`s${stopIds[station]} ${SLOT_MINUTES * (train + 1) + 9 * at + minutes}`],
    );
    const route = `r${routeIds[(train + Number(moves)) % ROUTES]}`;
    return {
      id: `t${tripIds[train]}`,
      route,
      number: numbers ? `${100 + numbers[train]!}` : '',
      calls: calls.join(', '),
    };
  });
  return {
    trips,
    stops: Object.fromEntries(
      stopIds.map((id, at) => [`s${id}`, at === renamed ? `New ${at}` : `Town ${at}`]),
    ),
    routes: Object.fromEntries(routeIds.map((id, at) => [`r${id}`, `Line ${at}`])),
  };
}

it('keeps one run for each true train, one code for each station and one line for each route', async () => {
  const property = fc.property(fc.array(versionOf, { minLength: 3, maxLength: 3 }), async (versions) => {
    const railway = new RailwayInMemory();
    const slotOf = (stops: readonly { departureS: number }[]): number =>
      Math.floor(stops[0]!.departureS / 60 / SLOT_MINUTES);
    const slots = new Map<string, number>();
    const codes = new Set<string>();
    for (const [day, version] of versions.entries()) {
      const tally = await railway.import(feedOf(version), { from: addDays(DEFAULTS.from, day), days: 2 });
      expect(tally).toMatchObject({
        published: day === 0 ? 2 * TRAINS : TRAINS,
        cancelled: [],
        ambiguous: [],
      });
      railway.amend(tally);
      for (const [name, { stops }] of railway.runs) {
        expect(slots.get(name) ?? slotOf(stops)).toBe(slotOf(stops));
        slots.set(name, slotOf(stops));
        for (const stop of stops) codes.add(`${stop.name.at(-1)} ${stop.station}`);
      }
      expect([codes.size, railway.catalogue.lines().length]).toEqual([STATIONS, ROUTES]);
    }
  });
  await fc.assert(property, { numRuns: 20 });
});
