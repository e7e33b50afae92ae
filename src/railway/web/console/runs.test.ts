/** Tests the console's list of runs on a simulated cluster. */
import { beforeAll, describe, expect, it } from 'vitest';
import { runOf } from '../../../../test/sim/split-world.js';
import { textOf } from '../../../../test/web/fake-console.js';
import {
  JOURNEY,
  type SimGateway,
  simGateway,
  translateTimetable,
} from '../../../../test/web/sim-gateway.js';
import { consoleApp } from './app.js';
import { ClusterPoller } from './poller.js';

let sim: SimGateway;
let page: (path: string) => Promise<string>;

beforeAll(async () => {
  sim = await simGateway();
  const { tickets } = sim.railway;
  const offer = (await tickets.search(JOURNEY)).offers.find(({ run }) => run.train === 'G1')!;
  await tickets.buy({ offer, class: 'second', passengers: ['a', 'b', 'c'] });
  const stops = Array.from({ length: 4 }, () => ({ arrivalS: 4_500, departureS: 4_500 }));
  await tickets.setDelays(runOf('G1'), { stops, reason: 'Signal failure' });
  await tickets.setSale(runOf('G3'), false);
  const plan = await tickets.run(runOf('G3'));
  await tickets.publish({
    ...plan,
    run: runOf('D5'),
    stops: plan.stops.filter(({ station }) => station !== 'NKH'),
  });
  await translateTimetable(sim);
  const gateway = { ...sim.gateway, railkv: sim.railway };
  const poller = new ClusterPoller(gateway);
  poller.start();
  await sim.cluster.run(5_000);
  poller.stop();
  const app = consoleApp(gateway, poller, undefined);
  page = async (path) => textOf(await (await app.request(path)).text());
});

describe('the list of runs', () => {
  it('shows the delay, the seats sold and the state of the sale', async () => {
    const text = await page('/runs');
    expect(text).toMatch(/G1 .*75 min late on sale 3 of 25 .*G3 .*sale closed 0 of 25/);
    expect(await page(`/runs/seats?${new URLSearchParams({ ...runOf('G1') })}`)).toMatch(
      /75 min late.*Signal failure/,
    );
  });

  it('names stations and lines in English', async () => {
    expect(await page('/runs')).toMatch(/Beijing-Shanghai railway.* G1 \S+ Beijing South/);
    expect(await page(`/runs/seats?${new URLSearchParams({ ...runOf('G1') })}`)).toContain(
      'Beijing South to',
    );
  });

  it.each([
    ['g3', ['G3']],
    ['G', ['G1', 'G3']],
    ['vnp', ['D5', 'G1', 'G3']],
    ['NKH', ['G1', 'G3']],
    ['nowhere', []],
  ])('finds the runs of the train or station %s', async (text, trains) => {
    const listed = (await page(`/runs?q=${text}`)).split('Seats sold')[1] ?? '';
    expect(listed.match(/\b[DG]\d\b/g) ?? []).toEqual(trains);
  });
});
