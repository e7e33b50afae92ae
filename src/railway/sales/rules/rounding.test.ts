/** Tests that every reduced fare and refund of a ticket that Stripe can charge is an amount that Stripe accepts too. */
import { expect, it } from 'vitest';
import type { Order } from '../../../client/index.js';
import { precisionProblem } from '../../services/payments/stripe/stripe-amounts.js';
import { fareOfKind } from './reduced-fares.js';
import { quoteRefund } from './refund-quote.js';
import { percentageOf } from './rounding.js';
import { readRules, refundTermsOf } from './rules.js';

it.each([
  ['KWD', 1_250, 630, 600],
  ['MGA', 123_500, 61_800, 58_700],
  ['EUR', 1_250, 625, 594],
])('a child pays half of %s %d, and is refunded that less 5 %%', (currency, fullFare, fare, back) => {
  const rules = readRules(
    '{ reducedFares: { child: 50% }, refundFee: [{ before: 0m, percent: 5 }] }',
    'rules',
  );
  expect(fareOfKind(rules.reducedFares, 'child', fullFare, currency)).toBe(fare);
  const tickets = [{ passengerId: 'p', state: 'sold' }];
  const order = {
    createdMs: 0,
    departureMs: 1,
    tickets,
    money: { currency, fares: [fare] },
  } as unknown as Order;
  expect(quoteRefund(order, [], refundTermsOf(rules), 0, false).back).toBe(back);
  expect([precisionProblem(currency, fare), precisionProblem(currency, back)]).toEqual([
    undefined,
    undefined,
  ]);
});

it('never rounds a percentage above the amount, or 100 % below it', () => {
  expect([percentageOf(1_256, 99.99, 'KWD'), percentageOf(1_254, 100, 'KWD')]).toEqual([1_256, 1_254]);
});
