/** Tests that the verdict of the rush can fail, because a verdict that always passes would prove nothing. */
import { expect, it } from 'vitest';
import { BYPASS, binomialBound, judge, type Outcome } from './verdict.js';

const PLAN = { buyers: 1_000, seats: 100, lateMs: 0 };

function outcomeWith(scriptSeats: number, first: Partial<Outcome['orders'][number]> = {}): Outcome {
  const orders = Array.from({ length: PLAN.seats }, (_, at) => ({
    buyer: `b${at}`,
    orderId: `o${at}`,
    isScript: at < scriptSeats,
    place: at + 1,
    seats: [`s${at}`],
    ...(at === 0 && first),
  }));
  return { orders, earlyScripts: 100, drawn: 1_000, admittedWhenFull: 120, admitted: 200 };
}

it('computes the tail of the binomial distribution', () => {
  // Ten fair coins show more than 8 heads in 11 of 1,024 cases, and more than 9 in one.
  expect([0.011, 0.01, 0.0001].map((tail) => binomialBound(10, 0.5, tail))).toEqual([8, 9, 10]);
  expect(binomialBound(2_001, 0.5, 0.501)).toBe(1_000);
});

it('accepts the share of a fair lottery, and rejects a larger one', () => {
  expect(judge(PLAN, outcomeWith(20)).wrong).toEqual([]);
  expect(judge(PLAN, outcomeWith(35)).wrong).toEqual([expect.stringContaining('the scripts won 35')]);
  const fixed = { ...PLAN, scriptShareMax: 0.15 };
  expect([15, 16].map((seats) => judge(fixed, outcomeWith(seats)).isShareMet)).toEqual([true, false]);
});

it('does not blame the lottery for scripts that joined after it', () => {
  const outcome = { ...outcomeWith(35), earlyScripts: 0, drawn: 0 };
  expect(judge(PLAN, outcome).wrong).toEqual([]);
});

it.each([
  [{ seats: [] }, '99 of 100 seats are sold'],
  [{ seats: ['s1'] }, 'a seat is sold twice'],
  [{ buyer: 'b1' }, 'a buyer has two orders'],
  [{ place: 201 }, 'bypassed the queue'],
  [{ orderId: `${BYPASS}-1` }, 'bypassed the queue'],
])('rejects an order with %j', (order, fault) => {
  expect(judge(PLAN, outcomeWith(10, order)).wrong).toEqual([expect.stringContaining(fault)]);
});
