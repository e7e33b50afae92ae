import { describe, expect, it } from 'vitest';
import { checkpointDueMs } from './checkpoints.js';

const PERIOD_MS = 60_000;

describe('checkpoints by age', () => {
  it.each([0, 12_345, 1e10])('are spread over one period if 600 groups change at %d ms', (changedMs) => {
    const waitsMs = Array.from(
      { length: 600 },
      (_, group) => checkpointDueMs(group, changedMs, PERIOD_MS) - changedMs,
    );
    expect(Math.min(...waitsMs)).toBeGreaterThan(0);
    expect(Math.max(...waitsMs)).toBeLessThanOrEqual(PERIOD_MS);
    for (let second = 1; second <= 60; second += 1)
      expect(waitsMs.filter((ms) => Math.ceil(ms / 1_000) === second).length).toBeLessThanOrEqual(12);
  });

  it('are one period apart in a group that keeps changing', () => {
    const firstMs = checkpointDueMs(7, 0, PERIOD_MS);
    expect(checkpointDueMs(7, firstMs + 900, PERIOD_MS)).toBeCloseTo(firstMs + PERIOD_MS);
  });
});
