import { describe, expect, it } from 'vitest';
import { LatencyCounts, percentile } from './latencies.js';

const latenciesOf = (...ms: number[]) => {
  const counts = new LatencyCounts();
  for (const each of ms) counts.add(each);
  return counts.all();
};

describe('counted latencies', () => {
  it('give percentiles over all processes together', () => {
    const fast = latenciesOf(...Array.from({ length: 98 }, () => 1.5));
    const slow = latenciesOf(20, 30);
    expect(percentile([fast, slow], 0.5)).toBe(1.5);
    expect(percentile([fast, slow], 0.99)).toBe(20);
    expect(percentile([fast, slow], 1)).toBe(30);
  });

  it('handle an empty sample, and keep very long latencies', () => {
    expect(percentile([{}], 0.99)).toBeNaN();
    expect(percentile([latenciesOf(60_000)], 0.5)).toBe(10_000);
  });
});
