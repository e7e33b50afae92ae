/** Tests the names that an import gives to trains, and what it reports about a train that matches a cancelled run. */
import { expect, it } from 'vitest';
import { renderTally, tallyJson } from '../../src/cli/commands/timetable/import-report.js';
import { type Feed, RailwayInMemory } from './railway-in-memory.js';

const FEED: Feed = {
  routes: { main: 'Coast Express' },
  trips: [
    ['a_1', 'D6'],
    ['a_2', 'D6'],
    ['a_3', 'C2909/C2912'],
    ['a_4', 'K1/K2'],
    ['a_5', 'K1/K2'],
    ['a_6'],
    ['G7'],
  ].map(([id = '', number = ''], at) => ({ id, number, calls: `A ${100 * at}, B ${100 * at + 50}` })),
};

it('stores a display name wherever the key has a trip id', async () => {
  const railway = new RailwayInMemory();
  await railway.import(FEED);
  expect(
    Object.fromEntries([...railway.runs.values()].map(({ run, stops }) => [run.train, stops[0]!.trainName])),
  ).toStrictEqual({
    'D6/a_1': 'D6',
    'D6/a_2': 'D6',
    'C2909/C2912': undefined,
    'K1/K2/a_4': 'K1/K2',
    'K1/K2/a_5': 'K1/K2',
    a_6: 'Coast Express',
    G7: undefined,
  });
});

it('finds no difference in runs that an older version published without display names', async () => {
  const railway = new RailwayInMemory();
  await railway.import(FEED);
  for (const [key, plan] of railway.runs)
    railway.runs.set(key, { ...plan, stops: plan.stops.map(({ trainName, ...stop }) => stop) });
  expect(tallyJson(await railway.import(FEED))).toMatchObject({
    alreadyThere: 7,
    published: 0,
    otherPlan: [],
    cancelled: [],
    refused: 0,
  });
});

it.each([
  ['another number', { id: 'u', number: '901', calls: 'A 10, B 40' }, '901', '2026-12-02'],
  ['no number', { id: 'u', calls: 'A 10, B 40' }, 'u', '2026-12-02'],
  ['another service date', { id: 'u', number: '901', calls: 'A 1450, B 1480' }, '901', '2026-12-01'],
])('prints the --match that publishes a replacement with %s', async (_, trip, name, from) => {
  const railway = new RailwayInMemory();
  const original = { trips: [{ id: 't', number: '101', calls: 'A 10, B 40' }] };
  await railway.import(original, { from: '2026-12-02' });
  for (const [key, plan] of railway.runs) railway.runs.set(key, { ...plan, cancelled: true });
  expect((await railway.import(original, { from: '2026-12-02' })).matchesCancelled).toEqual([]);

  const [feed, options] = [{ trips: [trip] }, { from, isWhole: false }];
  const report = renderTally(await railway.import(feed, options));
  expect(report).toContain(`${name} matches main 101 2026-12-02`);
  expect(report).toMatch(new RegExp(`import it with --match '?${name}=new`));
  expect(report).not.toContain('on sale');
  expect(
    (await railway.import(feed, { ...options, decisions: new Map([[name, undefined]]) })).published,
  ).toBe(1);
  expect(await railway.import(feed, options)).toMatchObject({ alreadyThere: 1, matchesCancelled: [] });
});
