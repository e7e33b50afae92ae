import { describe, expect, it } from 'vitest';
import { fakeClient } from '../../../cli/testing/fakes.js';
import { type FeedFiles, namesOf, planOf, routeForEachTrain } from '../testing/feeds.js';
import { TrainLines } from '../train-lines.js';
import { exceededInCluster, exceededLimits } from './line-limits.js';

const WIDE = routeForEachTrain(1_030);
const oneDay = (files: FeedFiles, lineBy?: string) => planOf(files, { days: 1, lineBy });

describe('a feed with a route for each train', () => {
  it('needs --line-by before it creates over a thousand lines, unless the cluster has them', async () => {
    const plan = await oneDay(WIDE);
    expect(exceededLimits(plan, {})).toMatchObject([
      { limit: 'NEW_LINES', next: expect.stringContaining('--line-by train:8 ') },
    ]);
    expect(exceededLimits(plan, { lineBy: 'route' })).toEqual([]);
    const known = plan.lines.map(({ line, name }) => ({ line, name, group: 2 }));
    expect(exceededLimits(plan, {}, known)).toEqual([]);
  });

  it('is advised to keep the grouping that its railway has in the cluster', async () => {
    const known = ['trains-01-of-32', 'other:trains-01-of-64'].map((line) => ({ line, name: '', group: 2 }));
    expect(exceededLimits(await oneDay(WIDE), {}, known)[0]?.next).toContain('--line-by train:32 ');
  });

  it('has too many stations for one line, and fits the suggested lines', async () => {
    expect(exceededLimits(await oneDay(WIDE, 'agency'), { lineBy: 'agency' })).toMatchObject([
      { limit: 'STATIONS_PER_LINE', message: 'line A would have 4120 stations, and a line has at most 4096' },
    ]);
    const plan = await oneDay(WIDE, 'train:8');
    expect([plan.lines.length, plan.runCount]).toEqual([8, 1_030]);
    expect(exceededLimits(plan, { lineBy: 'train:8' })).toEqual([]);
  });

  it('keeps each train on its line when other trains and all ids change', async () => {
    const before = namesOf(await oneDay(routeForEachTrain(20), 'train:8'));
    const after = namesOf(await oneDay(routeForEachTrain(40, 'new'), 'train:8'));
    expect(after).toEqual(expect.arrayContaining(before));
  });

  it('has the same lines in every version of railkv', () => {
    const lines = ['12951', '12951/12952', 'ICE 1'].map((train) => new TrainLines(16).lineOf(train));
    expect(lines).toEqual(['trains-16-of-16', 'trains-16-of-16', 'trains-02-of-16']);
  });

  it.each(['train:0', 'train:many', 'train:1001'])('refuses --line-by %s', async (lineBy) => {
    await expect(planOf({}, { lineBy })).rejects.toThrow('a number of lines from 1 to 1000');
  });
});

it('counts the stations that earlier imports registered on a line, each once', async () => {
  const limitsWith = async (stations: number) => {
    const tickets = {
      lines: async () => [{ line: 'west', name: '', group: 2, stations }],
      stations: async () => [
        { asked: 'K', station: { code: 'K', name: 'Köln Hbf' }, lines: ['west'], near: [] },
      ],
    };
    return await exceededInCluster(fakeClient({ tickets }), await planOf({}), {});
  };
  expect(await limitsWith(4_094)).toEqual([]);
  expect(await limitsWith(4_095)).toMatchObject([{ message: expect.stringContaining('4097 stations') }]);
});

describe('the limits on derived values', () => {
  const routes = (id: string, name: string): string => `route_id,route_long_name\n${id},${name}\nnorth,N\n`;

  it('shorten the name of a line that the catalogue would refuse', async () => {
    const plan = await planOf({ 'routes.txt': routes('west', '京'.repeat(100)) });
    expect(plan.lines.at(-1)?.name).toBe('京'.repeat(85));
  });

  it('leave out a line whose id is too long with its prefix', async () => {
    const id = 'w'.repeat(64);
    const trips = `route_id,service_id,trip_id\n${id},daily,t1\nnorth,daily,t3\n`;
    const plan = await planOf({ 'routes.txt': routes(id, 'W'), 'trips.txt': trips }, { railway: 'db' });
    expect(plan.refused).toMatchObject([{ reason: 'BAD_NAME', count: 7 }]);
  });

  it('leave out trains whose names are too long with their suffixes', async () => {
    const name = 'n'.repeat(62);
    const trips = `route_id,service_id,trip_id,trip_short_name\nwest,daily,t1,${name}\nwest,daily,t2,${name}\n`;
    expect((await oneDay({ 'trips.txt': trips })).refused).toMatchObject([{ reason: 'BAD_NAME', count: 2 }]);
  });
});
