import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { RunPlan } from '../../../client/index.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { readClusterFile } from '../../../ops/local-cluster/cluster-file.js';
import { routeForEachTrain, writeFeed } from '../../../railway/timetable/testing/feeds.js';
import { each, FakeTerminal, fakeClient } from '../../testing/fakes.js';
import { startTimetable, type TimetableFlags } from './start-timetable.js';

const FARES = {
  'fare_attributes.txt': 'fare_id,price,currency_type\nnorth,30.00,EUR\n',
  'fare_rules.txt': 'fare_id,route_id\nnorth,north\n',
};
const STRIPE =
  'services: { payments: { provider: stripe, returnUrl: "https://shop.example/{reference}", stripe: { address: "http://127.0.0.1:1", secretKeyFrom: key, webhookSecretFrom: secret } } }\n';
const SAMPLE_FARES = resolve('examples/sample-fares');

/** Returns a function that prepares starts of one cluster. The fake terminal's date is 2026-11-22. */
function starter(services = '') {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'data'));
  const node = "{ id: n1, peer: '127.0.0.1:7101', client: '127.0.0.1:7201', http: '127.0.0.1:7301' }";
  const yaml = `cluster: { name: test, replicas: 1, ackQuorum: 1 }\ninsecure: true\ndataDirectory: data\nnodes: [${node}]\n${services}`;
  writeFileSync(join(folder, 'cluster.yaml'), yaml);
  const file = readClusterFile(join(folder, 'cluster.yaml'));
  return (values: Partial<TimetableFlags>) =>
    startTimetable({ services: true, ...values }, file, resolve('examples'), new FakeTerminal());
}

const cluster = (published: RunPlan[]) =>
  fakeClient({
    tickets: {
      lines: () => Promise.resolve([]),
      registerLines: () => Promise.resolve({ lines: [], created: 2 }),
      runs: () => each([]),
      publish: async (plan: RunPlan) => {
        published.push(plan);
        return {};
      },
    },
  });

describe('start --feed', () => {
  it('adds reduced fares only to invented fares', async () => {
    const hasReductions = async (values: Partial<TimetableFlags>, services = '') =>
      readFileSync((await starter(services)(values)).rules, 'utf8').includes('reducedFares');
    expect(await hasReductions({})).toBe(true);
    expect(await hasReductions({ feed: writeFeed({}), from: '2026-12-01', trialFares: true })).toBe(true);
    expect(await hasReductions({ feed: writeFeed(FARES), from: '2026-12-01' })).toBe(false);
    expect(await hasReductions({ fares: writeFeed(FARES) })).toBe(false);
    expect(await hasReductions({}, 'services: { fares: tariff }\n')).toBe(false);
  });

  it('publishes a week with the default seats, and suggests a journey that has a fare', async () => {
    const path = writeFeed(FARES);
    const { feed, fareArguments } = await starter()({ feed: path, from: '2026-12-01' });
    const published: RunPlan[] = [];
    const screen = (await feed?.publish(cluster(published)))?.join('\n');
    expect([fareArguments, published.length]).toEqual([['--fares', path], 13]);
    expect(screen).toContain('every train has 240 seats of second class in 4 coaches');
    expect(feed?.example).toEqual({ train: 'ICE9', from: 'H', to: 'B', date: '2026-12-06' });
  });

  it('says how to add fares to a feed that has none', async () => {
    const { feed } = await starter()({ feed: writeFeed({}), from: '2026-12-01' });
    expect((await feed?.publish(cluster([])))?.join('\n')).toMatch(
      /has no fares.*\n.*--trial-fares\n.*--fares FILE/,
    );
  });

  it('charges the same fares and keeps the grouping in later starts', async () => {
    const start = starter();
    expect((await start({})).fareArguments).toEqual(['--fares', SAMPLE_FARES]);
    const flat = { 'fare_attributes.txt': FARES['fare_attributes.txt'] };
    const wide = writeFeed({ ...routeForEachTrain(1_001), ...flat });
    (await start({ feed: wide, from: '2026-12-01', days: '1' })).remember();
    expect((await start({})).fareArguments).toEqual(['--fares', wide]);
    const later = await start({ feed: writeFeed(routeForEachTrain(3)), from: '2026-12-01' });
    expect(later.feed?.lineBy).toBe('train:8');
  });

  it("never charges the sample's fares in a cluster that began without the sample", async () => {
    const start = starter();
    const first = await start({ sample: false });
    first.remember();
    expect([first.fareArguments, (await start({})).fareArguments]).toEqual([['--no-fares'], ['--no-fares']]);
  });

  it("never charges the sample's fares for another feed", async () => {
    const start = starter();
    const first = await start({ feed: writeFeed({}), from: '2026-12-01' });
    first.remember();
    expect([first.fareArguments, (await start({})).fareArguments]).toEqual([['--no-fares'], ['--no-fares']]);
  });

  it('labels trial fares, and keeps them until there are real ones', async () => {
    const start = starter();
    const [bare, newer, priced] = [writeFeed({}), writeFeed({}), writeFeed(FARES)];
    const from = '2026-12-01';
    const steps: [Partial<TimetableFlags>, string[]][] = [
      [{ feed: bare, from }, ['--no-fares']],
      [{ trialFares: true }, ['--trial-fares', bare]],
      [{}, ['--trial-fares', bare]],
      [{ feed: newer, from }, ['--trial-fares', newer]],
      [{ fares: SAMPLE_FARES }, ['--fares', SAMPLE_FARES]],
      [{ trialFares: true }, ['--trial-fares', newer]],
      [{ feed: priced, from }, ['--fares', priced]],
      [{}, ['--fares', priced]],
    ];
    for (const [values, expected] of steps) {
      const { fareArguments, fareNotes, remember } = await start(values);
      expect([fareArguments, fareNotes.join().includes('TRIAL FARES')]).toEqual([
        expected,
        expected[0] === '--trial-fares',
      ]);
      remember();
    }
  });

  it('refuses trial fares without a feed, and with a provider that takes real money', async () => {
    await expect(starter()({ trialFares: true })).rejects.toThrow('no feed was given');
    const start = starter(STRIPE);
    await expect(start({ feed: writeFeed({}), from: '2026-12-01', trialFares: true })).rejects.toThrow(
      'only for the sandbox bank',
    );
  });

  it('remembers the fare product that is sold', async () => {
    const start = starter();
    const feed = writeFeed({
      'fare_products.txt': 'fare_product_id,amount,currency\nsingle,12,EUR\nmonth,180,EUR\n',
      'fare_leg_rules.txt': 'fare_product_id\nsingle\nmonth\n',
    });
    await expect(start({ feed, from: '2026-12-01' })).rejects.toThrow('--fare-product ID');
    (await start({ feed, from: '2026-12-01', fareProduct: ['single'] })).remember();
    expect((await start({})).fareArguments).toEqual(['--fares', feed, '--fare-product', 'single']);
  });

  const PAST = {
    'calendar.txt': undefined,
    'calendar_dates.txt': 'service_id,date,exception_type\ndaily,20160310,1\n',
  };

  it.each([
    [PAST, {}, '--from 2016-03-10 --as tomorrow'],
    [PAST, { from: '2016-03-10' }, 'add --as tomorrow'],
    [{}, {}, 'pass --from 2026-12-01'],
    [{ 'fare_attributes.txt': 'fare_id,price\na,1\n' }, { from: '2026-12-01' }, 'correct the fare files'],
    [{}, { fares: '/nowhere' }, 'correct the path of --fares'],
  ])('refuses a feed that it cannot sell, with the next step (%#)', async (files, values, next) => {
    await expect(starter()({ feed: writeFeed(files), ...values })).rejects.toMatchObject({
      next: expect.stringContaining(next),
    });
  });

  it('refuses the options of a feed without a feed', async () => {
    await expect(starter()({ layout: 'seats.yaml' })).rejects.toThrow('--layout applies only to a GTFS feed');
  });
});
