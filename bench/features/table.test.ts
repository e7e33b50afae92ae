import { expect, it } from 'vitest';
import { rowsOf } from './table.js';

it("puts first the rows that exceed twice the peer's CPU, or grow faster than their input", () => {
  const cost = (feature: string, serversMs: number, via: 'SDK' | 'etcd' = 'SDK') => ({
    feature,
    via,
    serversMs,
    clientMs: 0,
  });
  const small = [cost('linear', 20), cost('quadratic', 20), cost('slow', 20)];
  const large = [
    cost('linear', 1_000),
    cost('quadratic', 3_000),
    cost('slow', 500),
    cost('slow', 100, 'etcd'),
  ];
  expect(rowsOf(small, large, 100).map(({ feature, gap }) => [feature, gap])).toEqual([
    ['slow', 2.5],
    ['quadratic', 1.5],
    ['linear', 0.5],
  ]);
});
