import { beforeEach, expect, it } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { Proximity } from './proximity.js';

const SITES = { a1: 1, a2: 3, b: 30, c: 80 };
let nowMs: number;
let proximity: Proximity;

/** Makes calls round-robin over the nearest addresses, and returns how many each one got. */
async function call(
  count: number,
  tripsMs: Readonly<Record<string, number>>,
): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (let turn = 0; turn < count; turn += 1) {
    const near = proximity.nearest('get', Object.keys(tripsMs));
    const address = near[turn % near.length] ?? '';
    const measured = proximity.measure('get', address, Promise.resolve());
    nowMs += tripsMs[address] ?? 0;
    await measured;
    counts[address] = (counts[address] ?? 0) + 1;
  }
  return counts;
}

const nearest = (candidates = Object.keys(SITES)): readonly string[] => proximity.nearest('get', candidates);

beforeEach(async () => {
  nowMs = 0;
  proximity = new Proximity({ monotonicMs: () => nowMs });
  await call(20, SITES);
});

it('shares the calls among equally near addresses', async () => {
  expect(await call(100, SITES)).toEqual({ a1: 50, a2: 50 });
  expect(nearest(['b', 'c'])).toEqual(['b']);
});

it('spills over to the next site while the near one has a standing queue, but not for one slow call', async () => {
  const queued = { ...SITES, a1: 40, a2: 40 };
  await call(2, queued);
  expect(nearest()).toEqual(['a1', 'a2']);
  await call(10, queued);
  expect(nearest()).toEqual(['a1', 'a2', 'b']);
  await call(3, SITES);
  expect(nearest()).toEqual(['a1', 'a2']);
});

it('spills over for a second after a rejection', async () => {
  const rejected = Promise.reject(new RailkvError('SERVER_BUSY', 'busy'));
  await expect(proximity.measure('get', 'a1', rejected)).rejects.toThrow('busy');
  expect(nearest(['a1', 'b', 'c'])).toEqual(['a1', 'b']);
  nowMs += 1_000;
  expect(nearest(['a1', 'b', 'c'])).toEqual(['a1']);
});

it('avoids a node with outdated data for a while, unless there is no other', () => {
  proximity.noteAge('a1', 6_000);
  expect([nearest(['a1', 'b', 'c']), nearest(['a1'])]).toEqual([['b'], ['a1']]);
  nowMs += 5_000;
  expect(nearest(['a1', 'b'])).toEqual(['a1']);
});

it('notices that distances have changed', async () => {
  await call(5_000, { ...SITES, a2: 80, c: 1 });
  expect(nearest()).toEqual(['a1', 'c']);
});
