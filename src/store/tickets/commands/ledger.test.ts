/** Tests the payment and notification state of orders: payments, refund records and delivered notifications. */
import { describe, expect, it } from 'vitest';
import type { pb } from '../../../proto/index.js';
import { NO_CONTACT } from '../../../proto/order-reports.js';
import { ENTRY_FORMAT_MAX, LEVEL_32_ENTRY_FORMAT, LIFE_CYCLE_ENTRY_FORMAT } from '../../../proto/versions.js';
import { runBucket } from '../buckets.js';
import { FAILURE_LENGTH_MAX } from '../limits.js';
import { countOf } from '../orders/outbox.js';
import { owedOfRun } from '../reads/outbox-reads.js';
import { follow, MINUTE, publish, purchase, RUN, report, T0 } from '../testing/commands.js';
import { encodeEntry, Replica } from '../testing/replica.js';
import { closed, FARE, opened, PAY_BY, reasonOf, Sale } from '../testing/sale.js';

describe('an order with a price', () => {
  it('is sold only by a payment', () => {
    const sale = new Sale();
    expect(reasonOf(sale.send(T0, follow('confirm', 'o')))).toBe('PAYMENT_REQUIRED');
    expect(sale.say(T0, opened)).toBe('held open');
    expect(sale.pay(T0)).toBe('sold paid');
    expect(sale.order?.money).toMatchObject({ paid: FARE, kept: 0, payment: 'p1' });
    expect(sale.changes).toEqual(['held', 'payment opened', 'sold']);
  });

  it.each([
    [ENTRY_FORMAT_MAX, 'chargeback'],
    [LEVEL_32_ENTRY_FORMAT, ''],
  ])('records a chargeback in format %i with the reason %j', (format, reason) => {
    const sale = new Sale([FARE], format);
    sale.pay(T0);
    const command = follow('refund', 'o');
    sale.send(T0, { ...command, refund: { ...command.refund, owed: 0, waiver: 'chargeback' } });
    sale.replica.restart();
    expect(sale.order?.changes?.at(-1)).toMatchObject({ kind: 'refunded', reason });
  });

  it('has only one payment, and an attempt to open a second returns the first', () => {
    const sale = new Sale();
    sale.say(T0, opened, { openPayment: { payment: 'p2' } });
    expect(sale.order?.money?.payment).toBe('p1');
  });

  it('expires at its deadline if no payment was started', () => {
    const sale = new Sale();
    expect(sale.say(PAY_BY, opened)).toBe('HOLD_EXPIRED');
    expect(sale.stands).toBe('expired unpaid');
  });

  it('waits ten minutes for an open payment, counted from the entry that notices the deadline', () => {
    const late = PAY_BY + 45 * MINUTE;
    const paid = new Sale();
    paid.say(T0, opened);
    expect(paid.pay(late)).toBe('sold paid');
    const unpaid = new Sale();
    unpaid.say(T0, opened);
    expect(unpaid.say(late, opened)).toBe('held closing');
    expect(unpaid.replica.machine.nextDeadlineMs()).toBe(late + 10 * MINUTE);
    unpaid.replica.restart();
    expect(unpaid.say(late + 10 * MINUTE - 1, opened)).toBe('held closing');
    expect(unpaid.say(late + 10 * MINUTE, closed)).toBe('expired unpaid');
    expect(unpaid.changes).toEqual(['held', 'payment opened', 'closing', 'expired', 'payment closed']);
  });

  it('frees its seats as soon as the provider has closed the payment', () => {
    const sale = new Sale();
    sale.say(T0, opened);
    expect(sale.say(PAY_BY, closed)).toBe('expired unpaid');
    expect(reasonOf(sale.send(PAY_BY, purchase({ passengers: ['p0'] }, { notAfterMs: PAY_BY })))).toBe(
      'done',
    );
  });
});

describe('a payment that arrives while it cannot be recorded', () => {
  const later = (minutes: number): number => PAY_BY + minutes * MINUTE;

  it('buys the tickets once the group has a quorum again, an hour after the time to pay was over', () => {
    const sale = new Sale();
    sale.say(T0, opened);
    expect(sale.pay(later(60))).toBe('sold paid');
  });

  it('buys the tickets if the payment service is down for less than ten minutes, and is refunded otherwise', () => {
    for (const [away, stands] of [
      [9, 'sold paid'],
      [10, `expired unpaid, ${FARE} CNY owed`],
    ] as const) {
      const sale = new Sale();
      sale.say(T0, opened);
      sale.replica.apply(sale.replica.machine.expireEntry(PAY_BY));
      expect(sale.pay(later(away))).toBe(stands);
    }
  });

  it('buys them after a clock was set back, because the ten minutes start again', () => {
    const sale = new Sale();
    sale.say(T0, opened);
    const ahead = later(8 * 60);
    expect(sale.say(ahead, opened)).toBe('held closing');
    const command = purchase({ passengers: ['q'] }, { notAfterMs: later(2) });
    expect(reasonOf(sale.send(later(1), command, later(2)))).toBe('done');
    sale.replica.apply(sale.replica.machine.expireEntry(later(1)));
    expect(sale.replica.machine.nextDeadlineMs()).toBe(later(11));
    sale.replica.restart();
    expect(sale.pay(later(10))).toBe('sold paid');
  });

  it('leaves all replicas the same rows after a clock was set back, also one that was started since', () => {
    const rows = [false, true].map((restarts) => {
      const sale = new Sale();
      sale.say(T0, opened);
      sale.say(later(8 * 60), opened);
      const buy = (id: string) =>
        sale.send(
          later(1),
          purchase({ passengers: [id] }, { requestId: id, notAfterMs: later(2) }),
          later(2),
        );
      buy('q');
      sale.replica.apply(sale.replica.machine.expireEntry(later(1)));
      if (restarts) sale.replica.restart();
      buy('r');
      sale.replica.checkpoint();
      return sale.replica.store.dump();
    });
    expect(rows[1]).toEqual(rows[0]);
  });
});

describe('a payment that buys nothing', () => {
  const owed = `${FARE} CNY owed`;
  const tooLate = (sale: Sale): string => {
    for (const minutes of [0, 10]) sale.say(PAY_BY + minutes * MINUTE, opened);
    return sale.pay(PAY_BY + 10 * MINUTE);
  };

  it.each<[string, (sale: Sale) => string, string]>([
    ['too late', tooLate, `expired unpaid, ${owed}`],
    ['by a second payment', (sale) => sale.pay(T0, 'p2'), `held open, ${owed}`],
    [
      'after a cancellation',
      (sale) => [sale.send(T0, follow('cancel', 'o')), sale.pay(T0)].at(-1) as string,
      `cancelled unpaid, ${owed}`,
    ],
    ['of another amount', (sale) => sale.pay(T0, 'p1', 500), 'expired unpaid, 500 CNY owed'],
    ['in another currency', (sale) => sale.pay(T0, 'p1', FARE, 'USD'), `expired unpaid, ${FARE} USD owed`],
    [
      'when the tickets are paid',
      (sale) => [sale.pay(T0), sale.pay(T0, 'p2')].at(-1) as string,
      `sold paid, ${owed}`,
    ],
  ])('%s is due for a full refund, and only once if it is reported again', (_, pay, stands) => {
    const sale = new Sale();
    sale.say(T0, opened);
    expect(pay(sale)).toBe(stands);
    sale.replica.restart();
    const { changes } = sale;
    expect(pay(sale)).toBe(stands);
    expect(sale.changes).toEqual(changes);
    expect(sale.changes).toContain('owed back');
  });

  it('comes for an order without a price too', () => {
    const sale = new Sale();
    sale.send(T0, purchase({ passengers: ['q'] }, { requestId: 'free' }));
    const paid = report('free', { paid: { payment: 'p9', amount: 7, currency: 'EUR' } });
    const { order } = sale.send(T0, paid);
    expect(order).toMatchObject({ state: 'sold', money: { state: 'unpaid', debts: [{ amount: 7 }] } });
    expect(reasonOf(sale.send(T0, follow('refund', 'free')))).toBe('done');
  });
});

describe('refunded tickets', () => {
  const refund = (owed: number | undefined, passengers: string[] = []): pb.Command.$Properties => {
    const command = follow('refund', 'o', {}, passengers);
    return { ...command, refund: { ...command.refund, ...(owed !== undefined && { owed }) } };
  };

  it('create a refund of the given amount, up to what was paid, and the rest is retained', () => {
    const sale = new Sale([FARE, FARE]);
    sale.pay(T0, 'p1', 2 * FARE);
    expect(reasonOf(sale.send(T0, refund(undefined)))).toBe('QUOTE_REQUIRED');
    expect(sale.send(T0, refund(FARE + 1, ['p0'])).refusal).toMatchObject({
      reason: 'REFUND_TOO_HIGH',
      metadata: { paid: String(FARE) },
    });
    expect(reasonOf(sale.send(T0, refund(50_000, ['p0'])))).toBe('done');
    expect(sale.stands).toBe('sold paid, 50000 CNY owed');
    expect(reasonOf(sale.send(T0, refund(0)))).toBe('done');
    expect(sale.stands).toBe('refunded paid, 50000 CNY owed');
    expect(sale.order?.money?.kept).toBe(2 * FARE - 50_000);
    expect(sale.order?.changes?.at(-2)).toMatchObject({ amount: 50_000, passengerIds: ['p0'] });
  });

  it('are paid back, bounce days later, and are paid back by another refund', () => {
    const sale = new Sale();
    sale.pay(T0);
    sale.send(T0, refund(FARE));
    const back = (refundId: string, failure = '') =>
      sale.say(T0, { moneyBack: { debt: 1, refund: refundId, failure } });
    const failure = `${'x'.repeat(FAILURE_LENGTH_MAX - 1)}🚄🚄`;
    expect(back('r1')).toContain('back');
    expect(back('r1', failure)).toContain('failed');
    expect(sale.order?.money?.debts?.[0]?.failure).toBe(failure.slice(0, -2));
    expect(back('r1')).toContain('failed'); // a duplicate of the first
    expect(back('r2')).toContain('back');
    expect(back('r1', failure)).toContain('back');
    expect(sale.say(T0, { moneyBack: { debt: 2, refund: 'r' } })).toBe('DEBT_NOT_FOUND');
    expect(sale.changes.slice(-4)).toEqual(['refunded', 'money back', 'refund failed', 'money back']);
  });

  it('need no operator once a failed one is closed with a note, which an entry of an older format cannot do', () => {
    const sale = new Sale();
    sale.pay(T0);
    sale.send(T0, refund(FARE));
    const failed = { debt: 1, refund: 'r1', failure: 'the account is closed' };
    const closing = { moneyBack: { ...failed, note: 'paid in cash' } };
    const failedOrders = (): number =>
      countOf(
        sale.replica.machine.state.runs.get(runBucket(RUN.line, RUN.train, RUN.date)).requests.tally(),
        'failedMoney',
      );
    expect(sale.say(T0, closing)).toContain('owed');
    sale.say(T0, { moneyBack: failed });
    const command = report('o', closing);
    sale.replica.apply(encodeEntry(T0, [{ command }], { notes: true, format: LIFE_CYCLE_ENTRY_FORMAT }));
    expect(sale.order?.money?.debts?.[0]?.note).toBeUndefined();
    expect(failedOrders()).toBe(1);
    sale.say(T0, closing, { moneyBack: { debt: 1, note: 'another note' } });
    sale.replica.restart();
    expect(sale.order?.money?.debts).toMatchObject([{ state: 'failed', note: 'paid in cash' }]);
    expect(failedOrders()).toBe(0);
  });
});

describe('the notifications of a buyer', () => {
  it('are recorded up to a revision, skipping changes that need none', () => {
    const sale = new Sale();
    expect(sale.order?.told).toBe(1);
    sale.say(T0, opened);
    sale.pay(T0);
    expect(sale.order?.told).toBe(2);
    sale.say(T0, { told: { revision: 3 } });
    expect(sale.order?.told).toBe(3);
    expect(sale.say(T0, { told: { revision: 4 } })).toBe('CHANGE_NOT_FOUND');
  });

  it('are listed as abandoned until they are resent manually', () => {
    const sale = new Sale();
    sale.pay(T0);
    const givenUp = { told: { revision: 2, failure: 'no such mailbox' } };
    sale.say(T0, givenUp, givenUp);
    expect(sale.order).toMatchObject({ told: 2, untold: [{ revision: 2, failure: 'no such mailbox' }] });
    sale.say(T0, { told: { revision: 2 } }, givenUp);
    expect(sale.order?.untold).toEqual([]);
  });

  it('need no operator if the buyer has no address', () => {
    const waiting = (failure: string): number => {
      const sale = new Sale();
      sale.pay(T0);
      sale.say(T0, { told: { revision: 2, failure } });
      sale.replica.restart();
      expect(sale.order?.untold).toEqual([{ revision: 2, failure }]);
      return owedOfRun(sale.replica.run(), 'untold', 10).length;
    };
    expect([waiting('no such mailbox'), waiting(NO_CONTACT)]).toEqual([1, 0]);
  });
});

describe('an order without a price in a group without notifications', () => {
  it('has the same rows as in the previous entry format', () => {
    const rows = [8, 9].map((format) => {
      const replica = new Replica();
      const send = (timeMs: number, command: pb.Command.$Properties) =>
        expect(reasonOf(replica.apply(encodeEntry(timeMs, [{ command }], { format }))[0])).toBe('done');
      send(T0, publish({}, { requestId: 'publish' }));
      for (const id of ['a', 'b', 'c'])
        send(T0, purchase({ passengers: [id], holdMs: MINUTE }, { requestId: id }));
      send(T0, follow('confirm', 'a', { requestId: 'confirm' }));
      send(T0, follow('cancel', 'b', { requestId: 'cancel' }));
      send(T0 + MINUTE, follow('refund', 'a', { requestId: 'refund' }));
      replica.checkpoint();
      return replica.store.dump();
    });
    expect(rows[1]).toEqual(rows[0]);
  });

  it('is the only kind that the previous entry format can sell', () => {
    const replica = new Replica();
    const send = (command: pb.Command.$Properties) =>
      replica.apply(encodeEntry(T0, [{ command }], { format: 8 }))[0];
    send(publish());
    expect(
      send(purchase({ fares: [FARE], holdMs: MINUTE }, { requestId: 'o' }))?.order?.money,
    ).toBeUndefined();
    expect(reasonOf(send(report('o', opened)))).toBe('INVALID_REQUEST');
    expect(reasonOf(send(follow('confirm', 'o')))).toBe('done');
  });
});
