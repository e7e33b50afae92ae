import { expect, it } from 'vitest';
import { fitCurve } from './curve.js';

it('fits a fixed part and a part for each order, and leaves the peak out of the fit', () => {
  const point = (perSecond: number, nodes: number) => ({ perSecond, cores: { nodes } });
  const { fits } = fitCurve([point(100, 0.7), point(50, 0.45), point(10, 0.25)], point(200, 0.9));
  expect(fits['nodes']?.fixedCores).toBeCloseTo(0.2);
  expect(fits['nodes']?.msPerOrder).toBeCloseTo(5);
  expect(fits['nodes']?.peakCores).toBe(0.9);
});

it('counts all of a falling curve as its fixed part', () => {
  const point = (perSecond: number, nodes: number) => ({ perSecond, cores: { nodes } });
  const { fits } = fitCurve([point(100, 0.75), point(50, 1), point(10, 1.25)], point(200, 1));
  expect(fits['nodes']).toMatchObject({ fixedCores: 1, msPerOrder: 0 });
});
