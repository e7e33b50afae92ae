import { afterEach, beforeEach, expect, it } from 'vitest';
import { SearchWorld } from '../../../../test/web/search-world.js';

const QUERY = { from: 'A', to: 'C', date: '2026-12-05' };

let world: SearchWorld;
beforeEach(async () => {
  world = await SearchWorld.start(2);
  for (let turn = 0; turn < 24; turn += 1) {
    await world.sim.sales.search(QUERY);
    await world.sleep(250);
  }
});
afterEach(() => world.sim.cluster.shutDown());

const trains = async (): Promise<string[]> =>
  (await world.sim.sales.search(QUERY)).offers.map(({ run }) => run.train);

it('finds a line that was registered while the gateway was idle', async () => {
  const stations = [...'AC'].map((code) => ({ code, name: `"${code}" Halt` }));
  await world.sim.railway.tickets.registerLines([{ line: 'zulu', name: 'zulu', stations }]);
  await world.publish({ line: 'zulu', train: 'new', date: QUERY.date }, [...'AC'], 36_000);
  await world.sleep(20_000);
  expect(await trains()).toContain('new');
});

it('finds a train that spans more days than any other, once a search has refreshed the timetable', async () => {
  await world.publish(
    { line: 'east', train: 'long', date: '2026-12-02' },
    [...'EF'.repeat(28), ...'AC'],
    80_000,
  );
  await world.sleep(20_000);
  await trains();
  await world.sleep(1_000);
  expect(await trains()).toContain('long');
});
