/** Tests how a visitor finds the stations and trains of the sample timetable, through the SDK on a simulated cluster. */

import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { type RailkvClient, stationName } from '../../src/client/index.js';
import { sampleJourneys } from '../../src/client/tickets/sample-journeys.js';
import { sampleLayout } from '../../src/railway/timetable/layout/layout-file.js';
import { readSource } from '../../src/railway/timetable/publish/source.js';
import { projectRoot } from '../cluster/project-root.js';
import { Cluster } from '../sim/cluster.js';
import { connect } from '../sim/split-world.js';
import { EPOCH_MS } from '../sim/virtual-clock.js';

const DATE = '2026-12-02';
let cluster: Cluster;
let tickets: RailkvClient['tickets'];

beforeAll(async () => {
  cluster = await Cluster.start({ seed: 1, nodes: 1, replicas: 1, ackQuorum: 1 });
  ({ tickets } = await connect(cluster, 'railway'));
  expect(await cluster.finish(tickets.sampleJourneys())).toEqual([]);
  const path = join(projectRoot, 'examples/sample-feed');
  const plan = await readSource({ path, from: DATE, days: 1, layout: sampleLayout(), nowMs: EPOCH_MS });
  await cluster.finish(tickets.registerLines(plan.lines));
  await cluster.finish(Promise.all([...plan.runs()].map((run) => tickets.publish(run))));
});

const suggested = async (text: string, limit = 10): Promise<string[]> =>
  (await cluster.finish(tickets.suggestStations(text, { limit }))).map((each) => stationName(each, 'en'));

describe('the sample timetable', () => {
  it.each([
    ['beijing south', 'SHANGHAI HONGQIAO', false],
    ['Beijingnan', '上海虹桥', false],
    ['Beijing', 'Shanghai', true],
    ['北京南站', '上海市', true],
    ['bjn', '虹桥', true],
    ['bei jing', 'city:SHH', true],
  ])('has trains from %s to %s', async (from, to, wider) => {
    const { offers } = await cluster.finish(tickets.search({ from, to, date: DATE, wider }));
    expect(new Set(offers.map((offer) => `${offer.from.name} ${offer.to.name}`))).toEqual(
      new Set(['北京南 上海虹桥']),
    );
  });

  it('searches the likelier of two distant places, and lists the other', async () => {
    const { offers, matched = [] } = await cluster.finish(
      tickets.search({ from: 'Beijing', to: 'Suzhou', date: DATE, wider: true }),
    );
    expect(new Set(offers.map(({ to }) => to.name))).toEqual(new Set(['苏州北']));
    expect(matched.flatMap(({ elsewhere = [] }) => elsewhere)).toMatchObject([{ name: '宿州东' }]);
  });

  it('suggests stations for unfinished input, with an exact match first', async () => {
    expect(await suggested('bei')).toEqual(['Beijing South']);
    expect(await suggested('南京')).toEqual(['Nanjing', 'Nanjing South']);
    expect(await suggested('nanjing s')).toEqual(['Nanjing South']);
    expect(await suggested('shanghai')).toEqual(['Shanghai', 'Shanghai Hongqiao']);
    expect(await suggested('d', 2)).toHaveLength(2);
  });

  it('suggests similar names if none begins with the input', async () => {
    expect(await suggested('hongqiao')).toEqual(['Shanghai Hongqiao']);
    expect(await suggested('Bejing South')).toContain('Beijing South');
    expect([...(await suggested('Paris')), ...(await suggested(' '))]).toEqual([]);
    await expect(tickets.suggestStations('b', { limit: 51 })).rejects.toThrow('use 1 to 50');
  });

  it('offers sample journeys that have trains, until the last one has left', async () => {
    const journeys = await cluster.finish(tickets.sampleJourneys({ limit: 4 }));
    expect(journeys).toHaveLength(4);
    for (const { from, to, date } of journeys) {
      const { offers } = await cluster.finish(
        tickets.search({ from: stationName(from, 'en'), to: to.code, date }),
      );
      expect(offers.length).toBeGreaterThan(0);
    }
    expect(await cluster.finish(sampleJourneys(tickets, EPOCH_MS + 3 * 86_400_000, {}))).toEqual([]);
  });
});
