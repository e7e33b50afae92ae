import { describe, expect, it } from 'vitest';
import type { RefundTerms } from '../types/money-types.js';
import { decodeRefundTerms, encodeRefundTerms } from './refund-terms.js';

const HOUR = 3_600_000;
const TERMS: RefundTerms = {
  fees: [
    { beforeMs: 192 * HOUR, percent: 0 },
    { beforeMs: 48 * HOUR, percent: 2.3 },
    { beforeMs: 24 * HOUR, percent: 7.125 },
    { beforeMs: 0, percent: 100 },
  ],
  free: { afterPayingMs: HOUR / 2, beforeMs: 4 * HOUR, perDay: 1 },
};

describe('refund terms', () => {
  it('are decoded as they were given, and four fees take 32 bytes of an order', () => {
    const bytes = encodeRefundTerms(TERMS);
    expect(decodeRefundTerms(bytes)).toEqual(TERMS);
    expect(bytes.length).toBe(32);
  });

  it.each<[Partial<RefundTerms>, string]>([
    [{ fees: [] }, 'end with beforeMs: 0'],
    [{ fees: [{ beforeMs: HOUR, percent: 5 }, ...TERMS.fees] }, 'must be sorted'],
    [{ fees: [{ beforeMs: 0, percent: 101 }] }, 'fees.percent is 101'],
    [{ free: { ...TERMS.free, beforeMs: -1 } }, 'free.beforeMs is -1'],
  ])('are rejected with %j', (change, message) => {
    expect(() => encodeRefundTerms({ ...TERMS, ...change })).toThrow(message);
  });
});
