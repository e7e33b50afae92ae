import { Registry } from 'prom-client';
import { describe, expect, it } from 'vitest';
import { FakeConsole, SCREENS } from '../../../../test/web/fake-console.js';
import { registerProblemMetrics } from './metrics.js';

/**
 * Returns the calls that the console makes to the cluster while each viewer loads every screen every two seconds, and runs the
 * doctor's checks once.
 */
async function callsOf(viewers: number): Promise<string[]> {
  const fake = new FakeConsole();
  fake.makeBusy();
  fake.poller.start();
  const all = (path: string, init?: RequestInit) =>
    fake.clock.run(Promise.all(Array.from({ length: viewers }, async () => fake.app.request(path, init))));
  await all('/doctor', { method: 'POST' });
  for (let round = 0; round < 3; round += 1) {
    for (const path of SCREENS) await all(path);
    await fake.clock.advance(2_000);
  }
  return fake.calls.toSorted();
}

const times = (calls: readonly string[], name: string): number =>
  calls.filter((each) => each === name).length;

describe('the shared poll', () => {
  it('makes the same calls for 20 viewers as for one', async () => {
    const one = await callsOf(1);
    expect(new Set(one)).toContain('seats');
    expect(await callsOf(20)).toEqual(one);
  });

  it('reads the status every 7.5 s, and every 5 s while a console page is open', async () => {
    const fake = new FakeConsole();
    fake.poller.start();
    await fake.clock.advance(10_000);
    fake.calls.length = 0;
    await fake.clock.advance(60_000);
    expect([times(fake.calls, 'describe'), times(fake.calls, 'nodeTraffic')]).toEqual([8, 90]);
    fake.calls.length = 0;
    for (let round = 0; round < 30; round += 1) {
      await fake.page('/');
      await fake.clock.advance(1_999);
    }
    expect(times(fake.calls, 'describe')).toBe(12);
  });

  it('keeps 15 minutes of traffic, with a gap where the cluster was silent', async () => {
    const fake = new FakeConsole();
    fake.poller.start();
    await fake.clock.advance(16 * 60_000);
    fake.down.add('n1').add('n2').add('n3');
    await fake.clock.advance(4_000);
    fake.down.clear();
    await fake.clock.advance(4_000);
    const { history } = fake.poller;
    expect(history.at(-1)!.atMs - history[0]!.atMs).toBe(15 * 60_000 - 2_000);
    expect(history.slice(-4).map(({ rates, isDegraded }) => [rates?.ordersPerSecond, isDegraded])).toEqual([
      [30, false],
      [undefined, true],
      [undefined, true],
      [30, false],
    ]);
  });

  it('makes no call and leaves no timer after it was stopped', async () => {
    const fake = new FakeConsole();
    fake.poller.start();
    await fake.clock.advance(1_000);
    fake.poller.stop();
    fake.calls.length = 0;
    await fake.clock.advance(60_000);
    expect([fake.calls, fake.clock.timers]).toEqual([[], 0]);
  });
});

describe('the metrics of the poll', () => {
  it('count problems and notes by kind, and show when they are out of date', async () => {
    const fake = new FakeConsole();
    const registry = new Registry();
    registerProblemMetrics(fake.poller, registry);
    const scrape = async () =>
      (await registry.metrics()).split('\n').filter((line) => line.startsWith('railkv_'));
    expect(await scrape()).toEqual(['railkv_status_age_seconds 0']);

    fake.down.add('n2').add('n3');
    fake.faults = [{ kind: 'fares-missing', cause: 'a journey has no fare', next: 'add it' }];
    fake.poller.start();
    await fake.clock.advance(1_000);
    expect((await scrape()).filter((line) => !line.endsWith(' 0'))).toEqual([
      'railkv_problems{kind="group-without-leader"} 4',
      'railkv_problems{kind="node-silent"} 2',
      'railkv_notes{kind="fares-missing"} 1',
      'railkv_status_age_seconds 1',
    ]);

    fake.down.clear();
    await fake.clock.advance(10_000);
    expect(await scrape()).toContain('railkv_problems{kind="node-silent"} 0');

    fake.down.add('n1').add('n2').add('n3');
    await fake.clock.advance(200_000);
    expect((await scrape()).at(-1)).toMatch(/^railkv_status_age_seconds 20\d/);
  });
});
