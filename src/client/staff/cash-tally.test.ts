/** Tests which of an order's changes move money, and on which day. */
import { expect, it } from 'vitest';
import type { RefundRecord } from '../types/money-types.js';
import type { Order } from '../types/ticket-types.js';
import { CashTally } from './cash-tally.js';

type Refund = Pick<RefundRecord, 'amount' | 'state' | 'currency'>;

/** Returns the totals of the days 0, 1 and so on, for an order in EUR that has one change on each day. */
function days(paid: number, debts: Refund[], ...history: [kind: string, amount: number][]): string[] {
  const changes = history.map(([kind, amount], atMs) => ({ kind, amount, atMs }));
  const order = { createdMs: 0, changes, money: { currency: 'EUR', paid, debts } } as unknown as Order;
  return changes.map(({ atMs }) => {
    const tally = new CashTally({ fromMs: atMs, untilMs: atMs + 1 });
    tally.add(order);
    const money = tally.money.map(({ currency, net }) => `${currency} ${net}`);
    return [...money, ...(tally.undated > 0 ? ['undated'] : [])].join();
  });
}

const back = (amount: number): Refund => ({ amount, state: 'back' });
const failed = (amount: number): Refund => ({ amount, state: 'failed' });

it('counts a refund on the day on which it is sent, not on the day of the sale or the request', () => {
  expect(days(100, [back(90)], ['sold', 100], ['refunded', 90], ['money back', 90])).toEqual([
    'EUR 100',
    '',
    'EUR -90',
  ]);
});

it('counts a payment that bought nothing, in its own currency', () => {
  expect(days(0, [{ ...back(7), currency: 'USD' }], ['owed back', 7], ['money back', 7])).toEqual([
    'USD 7',
    'USD -7',
  ]);
});

it('takes a refund back if it fails after it was sent', () => {
  expect(
    days(90, [back(90)], ['sold', 90], ['money back', 90], ['refund failed', 90], ['money back', 90]),
  ).toEqual(['EUR 90', 'EUR -90', 'EUR 90', 'EUR -90']);
});

it('ignores a refund that failed without being sent, also beside a sent one of the same amount', () => {
  expect(days(80, [back(40), failed(40)], ['sold', 80], ['money back', 40], ['refund failed', 40])).toEqual([
    'EUR 80',
    'EUR -40',
    '',
  ]);
  expect(days(40, [back(40)], ['sold', 40], ['refund failed', 40], ['money back', 40])).toEqual([
    'EUR 40',
    '',
    'EUR -40',
  ]);
});

it('reports an order whose history lacks some of its money', () => {
  expect(days(100, [], ['held', 0])).toEqual(['undated']);
  expect(days(100, [back(90)], ['sold', 100])).toEqual(['EUR 100,undated']);
});
