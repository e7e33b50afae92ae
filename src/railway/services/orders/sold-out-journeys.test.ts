/** Which reads a sold-out answer may rest on. */
import { expect, it } from 'vitest';
import type { RunDetail } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { SoldOutJourneys } from './sold-out-journeys.js';

const RUN = { line: 'jinghu', train: 'G1', date: '2026-12-01' };
const JOURNEY = { run: RUN, class: 'second', fromStop: 1, toStop: 3, seats: 2 };

/** The journey is remembered as sold out. `answer` ends the oldest read with these free seats on each segment. */
function remembered() {
  const reads: ((run: Promise<RunDetail>) => void)[] = [];
  const journeys = new SoldOutJourneys({ run: () => new Promise((resolve) => reads.push(resolve)) });
  journeys.remember(JOURNEY);
  const answer = async (free: readonly number[] | RailkvError, open = true): Promise<void> => {
    const run = { open, inventory: [{ class: 'second', free }] } as unknown as RunDetail;
    reads.shift()?.(free instanceof RailkvError ? Promise.reject(free) : Promise.resolve(run));
    await new Promise(setImmediate);
  };
  return { journeys, reads, answer };
}

it('an order that arrives during a read waits for the next one, which sees a seat that was freed', async () => {
  const { journeys, answer } = remembered();
  const [early, late] = [journeys.isSoldOut(JOURNEY), journeys.isSoldOut(JOURNEY)];
  await answer([0, 5, 1]);
  await answer([0, 5, 2]);
  expect([await early, await late]).toEqual([true, false]);
});

it.each([
  ['seats are free', [0, 2, 2], true],
  ['the sale is closed', [0, 0, 0], false],
  ['the read fails', new RailkvError('NO_LEADER', 'an election is in progress'), true],
])('the nodes decide, and the hint is dropped, when %s', async (_, free, open) => {
  const { journeys, reads, answer } = remembered();
  const asked = journeys.isSoldOut(JOURNEY);
  await answer(free, open);
  expect([await asked, await journeys.isSoldOut(JOURNEY), reads.length]).toEqual([false, false, 0]);
});
