/** Tests the search page with the sample timetable, which is published for two days with a gap between them. */
import { beforeAll, expect, it } from 'vitest';
import {
  headerIdentity,
  publishSample,
  type SimGateway,
  simGateway,
} from '../../../../../test/web/sim-gateway.js';
import { shopApp } from '../app.js';
import { Visitor } from '../testing/visitor.js';

let sim: SimGateway;
beforeAll(async () => {
  sim = await simGateway();
  for (const date of ['2026-12-08', '2026-12-11']) await publishSample(sim, date);
});

const search = (query: Record<string, string>): Promise<Visitor> =>
  new Visitor(shopApp(sim.gateway, sim.sales, headerIdentity)).open(
    `/en/trains?${new URLSearchParams({ from: 'Beijing', to: 'Shanghai', date: '2026-12-08', ...query })}`,
  );
const trainsOf = ({ markup }: Visitor): string[] =>
  [...markup.matchAll(/class="card train"><h2 class="unseen">(\w+)/g)].map((match) => match[1]!);

it('asks which of two distant places is meant', async () => {
  const page = await search({ to: 'Suzhou' });
  expect(page.text).toContain('Which one do you mean?');
  await page.follow('Suzhou East (Anhui)');
  expect(trainsOf(page)).not.toEqual([]);
  expect(page.text).not.toContain('Suzhou North');
});

it('marks both misspelt names, and a suggestion finds the same trains as its text', async () => {
  expect((await search({ from: 'Bejing', to: 'Shanghia' })).markup.match(/aria-invalid/g)).toHaveLength(2);
  expect((await search({ to: 'Shanghia' })).markup).toMatch(/to=Shanghai&amp;date=2026-12-08">Shanghai</);
});

it.each([
  [{ date: '2026-12-10' }, 'No trains on this day', 'Next day with trains: 11 Dec'],
  [{ date: '2027-01-20' }, 'This day is not on sale yet', 'Last day on sale: 11 Dec'],
  [{ date: '2026-11-01' }, 'This day has passed', 'Next day with trains: 2 Dec'],
  [{ to: 'SHH' }, 'No direct train', 'other stations: Beijing to Shanghai'],
  [{ time: '23:59' }, 'No train fits your filters', 'Show all trains'],
])('explains the empty search %j, and links to trains', async (query, reason, link) => {
  const page = await search(query);
  expect(page.text).toContain(reason);
  expect(trainsOf(await page.follow(link))).not.toEqual([]);
});

it('shows every train once, a screenful at a time, also before the chosen time', async () => {
  const { offers } = await sim.catalogue.search({ from: 'Beijing', to: 'Shanghai', date: '2026-12-08' });
  const all = offers.map(({ run }) => run.train);
  const page = await search({});
  expect([...trainsOf(page), ...trainsOf(await page.follow('Later trains'))]).toEqual(all);
  const noon = await search({ time: '12:00' });
  const first = all.indexOf(trainsOf(noon)[0]!);
  expect(trainsOf(await noon.follow('Earlier trains'))).toContain(all[first - 1]);
});

it('sorts by duration', async () => {
  const { offers } = await sim.catalogue.search({ from: 'Beijing', to: 'Shanghai', date: '2026-12-08' });
  const fastest = offers.toSorted((a, b) => a.arrivalMs - a.departureMs - (b.arrivalMs - b.departureMs));
  expect(trainsOf(await search({ sort: 'duration' }))).toEqual(
    fastest.slice(0, 10).map(({ run }) => run.train),
  );
});

it('offers only the classes that seat the whole party', async () => {
  const journey = { from: 'VNP', to: 'AOH', date: '2026-12-02' };
  const offer = (await sim.railway.tickets.search(journey)).offers[0]!;
  for (let sold = 0; sold < 23; sold += 1)
    await sim.railway.tickets.buy({ offer, class: 'second', passengers: [{ id: `p${sold}` }] });
  await sim.cluster.run(2_000); // The cached seat counts expire.
  const page = await search({ ...journey, passengers: '3' });
  expect(page.text).toContain('Only 2 left');
  expect(page.link('G3 Second class')).toContain('passengers=3');
  expect(trainsOf(await search({ ...journey, passengers: '3', seats: '1' }))).toEqual(['G3']);
});
