import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { seededRandom } from '../../env/seeded-random.js';
import { expiryOf } from '../../proto/generated-ids.js';
import { makeOrderId, makeTimedId, notAfterOf } from './request-id.js';

const NOW_MS = Date.UTC(2027, 0, 1);

test('ids are unique, and reproducible from the seed', () => {
  const random = seededRandom(1);
  const ids = Array.from({ length: 10_000 }, () => makeOrderId(random, NOW_MS));
  expect(new Set(ids).size).toBe(10_000);
  expect(makeOrderId(seededRandom(1), NOW_MS)).toBe(ids[0]);
});

test('a generated id carries its expiry, rounded up to a second', async () => {
  const times = fc.integer({ min: Date.UTC(2022, 0, 1), max: Date.UTC(2072, 0, 1) });
  await fc.assert(
    fc.property(times, fc.integer(), (notAfterMs, seed) => {
      for (const make of [makeOrderId, makeTimedId]) {
        const id = make(seededRandom(seed), notAfterMs);
        expect(id).toHaveLength(24);
        expect(expiryOf(id)).toBe(Math.ceil(notAfterMs / 1_000) * 1_000);
      }
    }),
  );
});

test('the result of a purchase outlives the expiry in its id', () => {
  expect(notAfterOf(makeTimedId(seededRandom(3), NOW_MS))).toBe(NOW_MS);
  expect(notAfterOf(makeOrderId(seededRandom(3), NOW_MS))).toBeUndefined();
});

test.each([
  'r1',
  '507f1f77bcf86cd799439011',
  'payment-1234567890123456',
  '0000001-0000000000000001',
  '1abcdef-0123456789abcdef',
])('the id %s of a caller is not taken for a generated one', (id) => expect(expiryOf(id)).toBeUndefined());
