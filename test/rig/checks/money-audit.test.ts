import { describe, expect, it } from 'vitest';
import type { Account } from '../../../src/railway/services/payments/sandbox/book.js';
import { PAID, REFUND_DONE, REFUND_PENDING } from '../../../src/store/tickets/orders/money.js';
import { CHANGES } from '../../../src/store/tickets/orders/order-history.js';
import type { Received } from '../cluster/received.js';
import { auditMessages, auditMoney } from './money-audit.js';
import type { FoundOrder } from './replica-rows.js';

const REFERENCE = 'jinghu/G1/2026-12-01/o1';

/** An order of two tickets at 553 yuan each. One of them was refunded, with a fee of 10 yuan. */
function order(over: Partial<FoundOrder['row']> = {}): Map<string, FoundOrder> {
  const { held, sold, refunded, moneyBack } = CHANGES;
  const debt = { state: REFUND_DONE, payment: 'p1', amount: 54_300, currency: 'CNY' };
  const row: FoundOrder['row'] = {
    money: {
      state: PAID,
      currency: 'CNY',
      fares: [55_300, 55_300],
      payment: 'p1',
      paid: 110_600,
      kept: 1_000,
      debts: [debt],
    },
    changes: [
      { kind: held.number },
      { kind: sold.number, amount: 110_600 },
      { kind: refunded.number, amount: 54_300 },
      { kind: moneyBack.number, amount: 54_300 },
    ],
    told: 4,
    ...over,
  };
  const ticket = (passenger: string, state: string) => ({ passenger, seat: 0, state });
  const tickets = [ticket('a', 'sold'), ticket('b', 'refunded')];
  const found = { id: 'o1', caller: 'alice', run: 'jinghu/G1/2026-12-01', class: 'second', row, tickets };
  return new Map([[REFERENCE, { ...found, fromStop: 0, toStop: 3, deadlineMs: 0 }]]);
}

const account = (over: Partial<Account> = {}): Account =>
  ({
    id: 'p1',
    state: 'paid',
    order: { cluster: 'main', reference: REFERENCE, buyer: 'alice' },
    amount: 110_600,
    currency: 'CNY',
    paid: { amount: 110_600, currency: 'CNY', atMs: 1 },
    refunds: [{ id: 'r1', key: 'k', amount: 54_300, state: 'made' }],
    ...over,
  }) as Account;

const money = (orders: Map<string, FoundOrder>, ...accounts: Account[]): string[] =>
  auditMoney(orders, accounts, { orders: 0, tickets: 0, kept: 0, atBank: 0, fees: 0, wentBack: 0 });

const webhook = (revision: number, amount: number): Received => ({
  by: 'webhook',
  id: `${REFERENCE}#${revision}/alice/0`,
  atMs: 1,
  amount,
});
const ALL = [webhook(2, 110_600), webhook(3, 54_300), webhook(4, 54_300)];

describe('the audit of orders', () => {
  it('finds nothing where order, bank and messages agree', () => {
    expect(money(order(), account())).toEqual([]);
    const counts = { messages: 0, again: 0 };
    expect(auditMessages(order(), [...ALL, webhook(2, 110_600)], counts)).toEqual([]);
    expect(counts).toEqual({ messages: 3, again: 1 });
  });

  it.each<[string, Partial<Received>, number]>([
    ['an e-mail that names its train', { by: 'e-mail', subject: 'Your tickets for G1 / G2, 2026-12-01' }, 0],
    ['an e-mail that omits its train', { by: 'e-mail', subject: 'Your tickets for G1 / G20, 2026-12-01' }, 1],
    ['a webhook', {}, 1],
  ])('judges a second leg without a message, if the first leg sent %s', (_, sent, differences) => {
    const leg = order({
      changes: [{ kind: CHANGES.sold.number }],
      links: [{ reference: REFERENCE, kind: 'leg', role: 'secondary' }],
    }).get(REFERENCE)!;
    const orders = order().set('jinghu/G2/2026-12-01/o1', { ...leg, run: 'jinghu/G2/2026-12-01' });
    const received = [{ ...ALL[0]!, ...sent }, ...ALL.slice(1)];
    expect(auditMessages(orders, received, { messages: 0, again: 0 })).toHaveLength(differences);
  });

  it.each([
    ['before', 9, false],
    ['after', 11, true],
  ])('judges an omitted leg that was refunded %s the e-mail arrived', (_, atMs, isReported) => {
    const leg = order({
      changes: [{ kind: CHANGES.sold.number }, { kind: CHANGES.refunded.number, atMs }],
      links: [{ reference: REFERENCE, kind: 'leg', role: 'secondary' }],
    }).get(REFERENCE)!;
    const run = 'jinghu/G2/2026-12-01';
    const orders = order().set(`${run}/o1`, { ...leg, run, tickets: leg.tickets.slice(1) });
    const mail: Received = { ...ALL[0]!, by: 'e-mail', atMs: 10, subject: 'Your tickets for G1' };
    const wrong = auditMessages(orders, [mail, ...ALL.slice(1)], { messages: 0, again: 0 });
    expect(wrong.some((line) => line.endsWith('it was sold'))).toBe(isReported);
  });

  it.each<[string, string[], RegExp]>([
    ['money that the bank never had', money(order()), /the order has 56300, and the bank 0/],
    ['a refund that the bank did not make', money(order(), account({ refunds: [] })), /and the bank 110600/],
    ['money that nobody ordered for', money(new Map(), account()), /there is no such order/],
    [
      'a second charge',
      money(order(), account(), account({ id: 'p2', refunds: [] })),
      /the order has 56300, and the bank 166900/,
    ],
    [
      'a ticket without money',
      money(order({ money: { state: PAID, currency: 'CNY', fares: [55_300, 55_300] } })),
      /0 were paid, and tickets, fees and debts are 55300/,
    ],
    [
      'what is still owed',
      money(
        order({
          money: {
            ...order().get(REFERENCE)?.row.money,
            debts: [{ state: REFUND_PENDING, amount: 54_300, currency: 'CNY' }],
          },
        }),
        account({ refunds: [] }),
      ),
      /54300 are still owed/,
    ],
    [
      'a message that never came',
      auditMessages(order(), ALL.slice(1), { messages: 0, again: 0 }),
      /#2.*: nobody received that it was sold/,
    ],
    [
      'a message with another amount',
      auditMessages(order(), [webhook(2, 1), ...ALL.slice(1)], { messages: 0, again: 0 }),
      /#2.*: said 1, and the order says 110600/,
    ],
    [
      'a message of nothing',
      auditMessages(order(), [...ALL, webhook(1, 0)], { messages: 0, again: 0 }),
      /#1.*: was received, and no order says so/,
    ],
  ])('finds %s', (_, found, what) => {
    expect(found.join('\n')).toMatch(what);
  });
});
