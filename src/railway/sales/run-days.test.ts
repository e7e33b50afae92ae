import { expect, it } from 'vitest';
import type { RunSummary } from '../../client/index.js';
import { DAY_MS } from '../../rules/dates.js';
import { runsOfDay } from './run-days.js';

const DATE = '2026-12-20';

/** Returns how many days ago the listed runs left, and the number of reads. The train leaves at noon. */
async function listed(hours: number, runsOn: (daysAgo: number) => boolean) {
  let reads = 0;
  const daysAgo = (date: string): number => (Date.parse(DATE) - Date.parse(date)) / DAY_MS;
  async function* runs(line: string, { date = '' }: { date?: string | undefined } = {}) {
    reads += 1;
    const departureMs = Date.parse(`${date}T12:00Z`);
    if (runsOn(daysAgo(date)))
      yield {
        run: { line, train: '1', date },
        departureMs,
        arrivalMs: departureMs + 3_600_000 * hours,
      } as RunSummary;
  }
  const found: number[] = [];
  for await (const { run } of runsOfDay({ runs }, 'coast', DATE, {})) found.push(daysAgo(run.date));
  return { found, reads };
}

it('reads four service dates of a line with day trains', async () => {
  expect(await listed(3, () => true)).toEqual({ found: [0], reads: 4 });
});

it('lists every daily train that is still on its journey of four days', async () => {
  expect((await listed(96, () => true)).found).toEqual([0, 1, 2, 3, 4]);
});

it('lists a weekly train that left five days ago', async () => {
  expect((await listed(144, (daysAgo) => daysAgo === 5)).found).toEqual([5]);
});

it('gives up on an empty line after a week', async () => {
  expect(await listed(3, () => false)).toEqual({ found: [], reads: 9 });
});
