import { expect, it } from 'vitest';
import type { AmendmentPreview } from '../../../client/index.js';
import { effectLines } from './effects.js';

const NONE = { orders: 0, passengers: 0 };
const retiming = (orders: number, passengers: number) => ({
  checked: { orders, passengers },
  retimed: { orders, passengers },
  reseated: NONE,
  withdrawn: NONE,
  refunds: [],
});
const preview = {
  ...retiming(3, 5),
  planVersion: 1,
  changesPlan: true,
  notifies: true,
} as unknown as AmendmentPreview;
const withWaiter = { ...preview, waiting: retiming(1, 1) };

it('counts the waiters apart if the result equals the preview', () => {
  expect(effectLines(withWaiter, retiming(3, 5))).toEqual([
    '4 passengers in 2 orders were retimed',
    '1 waiter in 1 order was retimed',
  ]);
});

it('reports the totals of the result if an order arrived after the preview', () => {
  expect(effectLines(withWaiter, retiming(4, 6))).toEqual([
    '6 seated or waiting passengers in 4 orders were retimed',
  ]);
  expect(effectLines(preview, retiming(4, 6))).toEqual(['6 passengers in 4 orders were retimed']);
});
