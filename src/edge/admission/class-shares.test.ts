import { expect, it } from 'vitest';
import { ClassShares } from './class-shares.js';

it.each([
  ['dcba', [1_500, 100, 100, 100]],
  ['abcd', [1_800, 50, 50, 50]],
])('starves no class when they flood in the order %s', (order, admitted) => {
  const shares = new ClassShares([...'abcd'], 2_000);
  const flood = (name: string): number =>
    Array.from({ length: 2_000 }).filter(() => shares.tryBegin(name)).length;
  expect([...order].map(flood)).toEqual(admitted);
  shares.end(order[3]!);
  expect([flood(order[0]!), flood(order[3]!)]).toEqual([0, 1]);
});
