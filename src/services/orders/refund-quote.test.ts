/** Tests the fields from which a client writes its own explanation of a refund fee. */
import { expect, it } from 'vitest';
import type { Order } from '../../client/index.js';
import { type Quote, quoteRefund } from './refund-quote.js';
import { readRules, refundTermsOf } from './rules.js';

const HOUR = 3_600_000;
const DEPARTURE_MS = Date.parse('2026-12-01T09:00Z');
const FEES =
  'refundFee: [{ before: 48h, percent: 0 }, { before: 24h, percent: 7.5 }, { before: 0m, percent: 20 }]';
const TERMS = {
  ...refundTermsOf(readRules(FEES, 'rules.yaml')),
  free: { afterPayingMs: HOUR, beforeMs: 4 * HOUR, perDay: 1 },
};

function quoteAt(hoursLeft: number, changes: object = {}): Quote {
  const order = {
    state: 'sold',
    createdMs: 0,
    departureMs: DEPARTURE_MS,
    tickets: [{ passengerId: 'p', coach: 1, seat: '1A', state: 'sold' }],
    money: { currency: 'EUR', fares: [1_000] },
    ...changes,
  } as unknown as Order;
  return quoteRefund(order, [], TERMS, DEPARTURE_MS - hoursLeft * HOUR, true);
}

const fieldsOf = ({ feePercent, goodUntilMs, nextFeePercent, waiver }: Quote): unknown[] => [
  feePercent,
  (DEPARTURE_MS - goodUntilMs) / HOUR,
  nextFeePercent,
  waiver,
];

it('states the percentage, its deadline and the percentage after it', () => {
  expect(fieldsOf(quoteAt(72))).toEqual([0, 48, 7.5, undefined]);
  expect(fieldsOf(quoteAt(24))).toEqual([7.5, 24, 20, undefined]);
  expect(fieldsOf(quoteAt(1))).toEqual([20, 0, undefined, undefined]);
});

it('states the percentage that applies when a free refund ends, even if the fee rises meanwhile', () => {
  const quote = quoteAt(24.5, { createdMs: DEPARTURE_MS - 24.5 * HOUR });
  expect(fieldsOf(quote)).toEqual([0, 23.5, 20, 'just-paid']);
  expect(quote.rule).toContain('less 20 %');
});

it('states that the railway has retimed the train, or that it is late', () => {
  expect(fieldsOf(quoteAt(1, { boughtTimes: {} }))).toEqual([0, 0, undefined, 'retimed']);
  const delay = { departureS: 7_200, arrivalS: 7_200 };
  expect(fieldsOf(quoteAt(1, { delay }))).toEqual([0, -2, undefined, 'delayed']);
});
