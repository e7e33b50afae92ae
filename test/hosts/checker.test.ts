/** Tests that the outside checker finds each kind of fault, because a checker that always passes would prove nothing. */
import { describe, expect, it } from 'vitest';
import { sampleOrder } from '../../src/cli/testing/samples.js';
import type { ListedOrder } from '../../src/client/index.js';
import type { Entry } from '../rig/history.js';
import { type Books, faultsOf, isLinearizable } from './checker.js';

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

const seenBy = (id: string, seat = '1A'): Books['seen'][number] => ({
  id,
  outcome: 'ok',
  order: { reference: `order-${id}`, state: 'sold', seats: [{ passenger: id, coach: 1, seat }] },
});

const [ANN, BO] = [sold('ann', 0, 1), sold('bo', 1, 2)];
const BOOKS: Books = {
  seen: ['ann', 'bo'].map((buyer) => seenBy(buyer)),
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
    ['seat changed', { seen: [seenBy('ann', '1B')] }],
    ['sale undone', { orders: [ANN, { ...BO, state: 'held' }] }],
    ['order not listed', { listed: new Set(['ann']) }],
    ['money differs', { payments: ['ann', 'bo', 'bo'].map(paidFor) }],
    ['money without an order', { payments: ['ann', 'bo', 'cy'].map(paidFor) }],
  ])('reports %s', (kind, change) => {
    expect(faultsOf({ ...BOOKS, ...change }).map((fault) => fault.split(':')[0])).toContain(kind);
  });
});

describe('the checker of keys', () => {
  const inTurn = (...entries: Partial<Entry>[]): Entry[] =>
    entries.map((entry, at) => ({
      kind: 'key',
      id: '',
      caller: '',
      line: '',
      outcome: 'ok',
      dueMs: 0,
      startMs: 2 * at,
      endMs: 2 * at + 1,
      slowestCallMs: 1,
      ...entry,
    }));
  const swap = { expected: null, value: 'a' };
  const failed = (reason: string): Partial<Entry> => ({ swap, outcome: reason });

  it('rejects a stale read', () => {
    expect(isLinearizable(inTurn({ swap, swapped: true }, { seen: 'a' }))).toBe(true);
    expect(isLinearizable(inTurn({ swap, swapped: true }, { seen: null }))).toBe(false);
  });

  it('lets a failed write take effect later only if its outcome is unknown', () => {
    expect(isLinearizable(inTurn(failed('UNKNOWN'), { seen: null }, { seen: 'a' }))).toBe(true);
    expect(isLinearizable(inTurn(failed('NO_LEADER'), { seen: 'a' }))).toBe(false);
  });
});
