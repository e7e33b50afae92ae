/** Tests that the outside checker finds each kind of fault, because a checker that always passes would prove nothing. */
import { describe, expect, it } from 'vitest';
import { sampleOrder } from '../../src/cli/testing/samples.js';
import type { ListedOrder } from '../../src/client/index.js';
import { type Books, faultsOf, isLinearizable } from './checker.js';
import type { KeyEntry } from './load.js';

function sold(buyer: string, fromStop: number, toStop: number): ListedOrder {
  const order = sampleOrder({
    reference: `order-${buyer}`,
    state: 'sold',
    tickets: [{ passengerId: buyer, coach: 1, seat: '1A', state: 'sold' }],
    money: { currency: 'CNY', fares: [500], state: 'paid', paid: 500, debts: [] },
  });
  return { ...order, buyer, from: { ...order.from, stop: fromStop }, to: { ...order.to, stop: toStop } };
}

const paidFor = (buyer: string): Books['payments'][number] => ({
  order: { reference: `order-${buyer}` },
  paid: { amount: 500 },
  refunds: [],
});

const [ANN, BO] = [sold('ann', 0, 1), sold('bo', 1, 2)];
const BOOKS: Books = {
  seen: ['ann', 'bo'].map((buyer) => ({ buyer, seat: '1-1A', isSold: true })),
  orders: [ANN, BO],
  payments: ['ann', 'bo'].map(paidFor),
  listed: new Set(['ann', 'bo']),
};

describe('the checker of orders', () => {
  it('accepts one seat for two segments, and a lost order that was refunded', () => {
    const refunded = { ...paidFor('cy'), refunds: [{ state: 'done', amount: 500 }] };
    expect(faultsOf({ ...BOOKS, payments: [...BOOKS.payments, refunded] })).toEqual([]);
  });

  it.each<[string, Partial<Books>]>([
    ['seat twice', { orders: [ANN, sold('bo', 0, 2)] }],
    ['order lost', { orders: [ANN] }],
    ['order twice', { orders: [ANN, BO, sold('bo', 2, 3)] }],
    ['seat changed', { seen: [{ buyer: 'ann', seat: '1-1B' }] }],
    ['sale undone', { orders: [ANN, { ...BO, state: 'held' }] }],
    ['order not listed', { listed: new Set(['ann']) }],
    ['money differs', { payments: ['ann', 'bo', 'bo'].map(paidFor) }],
    ['money without an order', { payments: ['ann', 'bo', 'cy'].map(paidFor) }],
  ])('reports %s', (kind, change) => {
    expect(faultsOf({ ...BOOKS, ...change }).map((fault) => fault.split(':')[0])).toContain(kind);
  });
});

describe('the checker of keys', () => {
  const inTurn = (...entries: Partial<KeyEntry>[]): KeyEntry[] =>
    entries.map((entry, at) => ({
      kind: 'key',
      startMs: 2 * at,
      endMs: 2 * at + 1,
      slowestCallMs: 1,
      ...entry,
    }));
  const swap = { expected: null, value: 'a' };
  const failed = (reason: string): Partial<KeyEntry> => ({ swap, error: { reason, message: '' } });

  it('rejects a stale read', () => {
    expect(isLinearizable(inTurn({ swap, swapped: true }, { seen: 'a' }))).toBe(true);
    expect(isLinearizable(inTurn({ swap, swapped: true }, { seen: null }))).toBe(false);
  });

  it('lets a failed write take effect later only if its outcome is unknown', () => {
    expect(isLinearizable(inTurn(failed('UNKNOWN'), { seen: null }, { seen: 'a' }))).toBe(true);
    expect(isLinearizable(inTurn(failed('NO_LEADER'), { seen: 'a' }))).toBe(false);
  });
});
