/** Tests that published journeys keep their fares when the feed changes, both before and after the new feed is imported. */
import { rmSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { loadFares } from '../../src/railway/fares/fare-folder.js';
import { Fares } from '../../src/railway/fares/fares.js';
import { journeysOf } from '../../src/railway/fares/gtfs/fare-coverage.js';
import { TimetableNames } from '../../src/railway/fares/timetable-names.js';
import { writeFeed } from '../../src/railway/timetable/testing/feeds.js';
import { type Feed, filesOf, RailwayInMemory } from './railway-in-memory.js';

/** @param rules Each has an amount in euros and a route, which may be empty. */
const fares = (...rules: readonly [number, string][]) => ({
  'fare_attributes.txt': `fare_id,price,currency_type\n${rules.map(([amount], at) => `f${at},${amount},EUR\n`).join('')}`,
  'fare_rules.txt': `fare_id,route_id\n${rules.map(([, route], at) => `f${at},${route}\n`).join('')}`,
});

/** Prices every journey of the published runs, as an order service does that has just loaded the feed. */
async function prices(railway: RailwayInMemory, feed: Feed): Promise<string> {
  const path = writeFeed(filesOf(feed));
  const table = await loadFares(path);
  rmSync(path, { recursive: true });
  const loaded = new Fares(table, await TimetableNames.lookUp(table, railway.client.tickets));
  const quotes = [...railway.runs.values()].flatMap((run) =>
    [...journeysOf(run)].map((journey) => loaded.quote({ ...journey, classes: ['second'] }, 'second')),
  );
  return quotes.map((quote) => (quote.kind === 'fare' ? quote.amount / 100 : quote.kind)).join(' ');
}

describe('a published journey', () => {
  const feedOf = (
    [slow = '', fast = '', t1 = '', t2 = '', a = '', b = '']: string[],
    minutes = 0,
    name = 'Stop B',
  ): Feed => ({
    trips: [
      { id: t1, route: slow, calls: `${a} ${480 + minutes}, ${b} ${520 + minutes}` },
      { id: t2, route: fast, calls: `${a} ${600 + minutes}, ${b} ${620 + minutes}` },
    ],
    stops: { [a]: 'Stop A', [b]: name },
    routes: { [slow]: 'Local', [fast]: 'Express' },
    files: fares([5, slow], [9, fast]),
  });
  const FIRST = ['slow', 'fast', 't1', 't2', 'A', 'B'];
  const NEW = ['r1', 'r2', 'u1', 'u2', 'x', 'y'];
  const SWAPPED = ['fast', 'slow', 't2', 't1', 'B', 'A'];

  it.each<[string, Feed]>([
    ['new ids', feedOf(NEW)],
    ['swapped ids', feedOf(SWAPPED)],
    ['swapped ids and new times', feedOf(SWAPPED, 3)],
    ['a renamed station', feedOf(FIRST, 0, 'University')],
    ['a renamed station and new times', feedOf(FIRST, 3, 'University')],
    ['a renamed station and new ids', feedOf(NEW, 0, 'University')],
  ])('keeps the fare of its train in a feed with %s', async (what, feed) => {
    const railway = new RailwayInMemory();
    await railway.import(feedOf(FIRST));
    expect(await prices(railway, feed)).toBe('5 9');
    // With one of two stations renamed and no train unchanged, the import cannot tell that this is the same railway.
    await railway.import(feed, { days: 2, isRenamed: what === 'a renamed station and new times' });
    expect(await prices(railway, feed)).toBe('5 9 5 9');
  });

  it.each<[string, [number, string][], string]>([
    ['one fare that covers all its parts', [[12, '']], '12 12 12'],
    [
      "the sum of its parts' fares",
      [
        [5, 'north'],
        [5, 'south'],
      ],
      '10 5 5',
    ],
    ['nothing if a part has no fare', [[7, 'south']], 'missing missing 7'],
  ])('on a through train costs %s', async (_what, rules, expected) => {
    const trips = [
      { id: 'n', route: 'north', number: '829', calls: 'A 480, B 500' },
      { id: 's', route: 'south', number: '829', calls: 'B 505, C 520' },
    ];
    const railway = new RailwayInMemory();
    await railway.import({ trips });
    expect(await prices(railway, { trips, files: fares(...rules) })).toBe(expected);
  });
});
