import { describe, expect, it } from 'vitest';
import { median, ratioOf, spreadOf } from './statistics.js';

describe('results of several rounds', () => {
  it('have the middle one as median, or the mean of the two in the middle', () => {
    expect(spreadOf([30, 10, 20])).toEqual({ median: 20, lowest: 10, highest: 30 });
    expect(median([40, 10, 20, 30])).toBe(25);
    expect(median([])).toBeNaN();
  });

  it('compare by their medians, with the ratios of single rounds as the spread', () => {
    expect(ratioOf([20, 60, 40], [10, 20, 40])).toEqual({ median: 2, lowest: 1, highest: 3 });
  });

  it('compare only rounds with the same number', () => {
    expect(ratioOf([20, 60], [10])).toEqual({ median: 4, lowest: 2, highest: 2 });
  });
});
