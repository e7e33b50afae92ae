import { expect, it } from 'vitest';
import { VirtualClock } from '../../../client/testing/virtual-clock.js';
import { LOADS_MAX, LoadCache } from './load-cache.js';

const cacheOfTexts = (bytesMax: number): LoadCache<string> =>
  new LoadCache(new VirtualClock(), { ttlMs: 1_000, bytesMax, bytesOf: ({ length }) => length });

it('stays within its size, and still returns a value that is too large to keep', async () => {
  const cache = cacheOfTexts(10_000);
  for (let key = 0; key < 100; key += 1) await cache.get(String(key), async () => 'x'.repeat(1_000));
  expect(await cache.get('large', async () => 'x'.repeat(20_000))).toHaveLength(20_000);
  expect(cache.counters.bytes).toBeLessThanOrEqual(10_000);
  expect(await cache.get('99', async () => 'loaded again')).toHaveLength(1_000);
  expect(await cache.get('0', async () => 'loaded again')).toBe('loaded again');
});

it('refuses a further load at its limit, but lets a request join one that is running', async () => {
  const cache = cacheOfTexts(10_000);
  let finish = (_: string): void => {};
  const slow = new Promise<string>((resolve) => {
    finish = resolve;
  });
  for (let key = 0; key < LOADS_MAX; key += 1) void cache.get(String(key), () => slow);
  await expect(cache.get('further', async () => '')).rejects.toMatchObject({ reason: 'SERVER_BUSY' });
  const joined = cache.get('0', async () => 'second load');
  finish('first load');
  expect(await joined).toBe('first load');
  expect(await cache.get('further', async () => 'admitted')).toBe('admitted');
});
