import { expect, it } from 'vitest';
import { PLACEMENT, TICKETS } from '../../proto/services.js';
import { testClient } from '../testing/test-client.js';
import type { SearchRequest } from '../types/ticket-types.js';
import { STATION_CACHE_MS } from './station-cache.js';

/** Returns a client that has searched once, before the line `new` and the station C were registered. Trains are named as lines. */
async function afterRegistration() {
  const client = await testClient();
  const { cluster, railkv, run } = client;
  const lines = ['old'];
  cluster.addLine('old', 2);
  cluster.addLine('new', 3);
  cluster.answer(PLACEMENT.findStations, ({ stations }) => ({
    revision: lines.length,
    stations: stations.map((asked) =>
      asked === 'C' && lines.length === 1 ? { asked } : { asked, station: { code: asked }, lines },
    ),
  }));
  cluster.answer(TICKETS.queryLine, ({ line, train, date }) => ({
    offers: train === '' || train === line ? [{ run: { line, train: line, date }, from: {}, to: {} }] : [],
  }));
  const search = async (rest: Partial<SearchRequest> = {}): Promise<string[]> => {
    const { offers } = await run(railkv.tickets.search({ from: 'A', to: 'B', date: '2026-12-01', ...rest }));
    return offers.map((offer) => offer.run.line);
  };
  await search();
  await expect(search({ to: 'C' })).rejects.toMatchObject({ reason: 'STATION_NOT_FOUND' });
  lines.push('new');
  cluster.calls.length = 0;
  const lookups = (): number =>
    cluster.calls.filter(({ path }) => path === PLACEMENT.findStations.path).length;
  return { ...client, search, lookups };
}

it('looks stations up again only when their entries expire', async () => {
  const { search, lookups, clock, run } = await afterRegistration();
  expect([await search(), await search({ from: 'B', to: 'A' }), lookups()]).toEqual([['old'], ['old'], 0]);
  await run(new Promise<void>((resolve) => clock.after(STATION_CACHE_MS, resolve)));
  expect(await search()).toEqual(['new', 'old']);
});

it.each<Partial<SearchRequest>>([
  { read: 'session' },
  { read: 'linearizable' },
  { train: 'new' },
  { to: 'C' },
  { wider: true },
])('finds a new line immediately with %o', async (request) => {
  const { search } = await afterRegistration();
  expect(await search(request)).toContain('new');
});

it('finds a line that this client has registered immediately', async () => {
  const { search, cluster, railkv, run } = await afterRegistration();
  cluster.answer(PLACEMENT.registerLines, () => ({ revision: 2 }));
  cluster.answer(PLACEMENT.getRoutes, () => ({ revision: 2, routes: [cluster.group(3).route] }));
  await run(railkv.tickets.registerLines([{ line: 'new', name: 'New', stations: [] }]));
  expect(await search()).toContain('new');
});
