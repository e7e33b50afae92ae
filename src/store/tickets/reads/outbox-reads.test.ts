/**
 * Tests that any leader finds the pending outbox tasks without reading other orders: after a start, a split or trimming of runs.
 */
import { describe, expect, it } from 'vitest';
import { trainKey } from '../../../proto/keys.js';
import { LEVEL_32_ENTRY_FORMAT } from '../../../proto/versions.js';
import { runBucket } from '../buckets.js';
import { ENDED_ORDER_KEPT_MS, GIVEN_UP_KEPT_MS, REFUNDED_ORDER_KEPT_MS } from '../limits.js';
import { countOf, type OwedKind, sinceMsOf } from '../orders/outbox.js';
import { follow, LARGE_TRAIN, MINUTE, publish, purchase, RUN, report, T0 } from '../testing/commands.js';
import { cut } from '../testing/cut.js';
import { Replica } from '../testing/replica.js';
import { closed, FARE, opened, PAY_BY, Sale } from '../testing/sale.js';
import { listOwed, owedOfRun, owedOrder, owedOrders, owedTally, runsToList } from './outbox-reads.js';

const BUCKET = runBucket(RUN.line, RUN.train, RUN.date);

const owed = ({ machine }: Replica, kind: OwedKind, after = 0): string[] =>
  owedOrders(machine, kind, after, 100).map(({ order }) => order.ref?.orderId ?? '');

const toList = ({ machine }: Replica, kind: OwedKind): string[] =>
  Array.from(runsToList(machine, kind), ({ run }) => run);

/** Queues every order that has a task of the kind. */
function loadOwing(replica: Replica, kind: OwedKind): void {
  replica.load(() => replica.machine.missing(new Uint8Array()));
  for (let runs = toList(replica, kind); runs.length > 0; runs = toList(replica, kind))
    for (const run of runs) listOwed(replica.machine, run);
}

function onSale(): Replica {
  const replica = new Replica();
  replica.notes = true;
  replica.one(T0, publish({}, { requestId: 'publish' }));
  return replica;
}

const told = (id: string, revision: number, failure = '') => report(id, { told: { revision, failure } });

describe('pending notifications', () => {
  it('are queued in the order of their changes, and again only when the order changes', () => {
    const replica = onSale();
    for (const id of ['a', 'b', 'c']) replica.one(T0, purchase({ passengers: [id] }, { requestId: id }));
    const [first, second] = owedOrders(replica.machine, 'messages', 0, 2);
    expect([first?.buyer, first?.sinceMs, first?.index, first?.order.changes?.length]).toEqual([
      'ann',
      T0,
      3,
      1,
    ]);
    expect(owed(replica, 'messages', second?.number)).toEqual(['c']);
    replica.one(T0, follow('refund', 'a'));
    expect(owed(replica, 'messages', second?.number)).toEqual(['c', 'a']);
    replica.one(T0, told('c', 1));
    expect(owed(replica, 'messages')).toEqual(['b', 'a']);
    expect(countOf(owedTally(replica.machine), 'messages')).toBe(2);
    expect(owedOrder(replica.machine, 'messages', first!)?.order.changes).toHaveLength(2);
    replica.one(T0, told('a', 2));
    expect(owedOrder(replica.machine, 'messages', first!)).toBeUndefined();
  });

  it('are found after a start, and once their queue was evicted', () => {
    const replica = onSale();
    replica.one(T0, purchase({}, { requestId: 'a' }));
    replica.restart();
    expect(owed(replica, 'messages')).toEqual([]);
    expect(toList(replica, 'messages')).toEqual([BUCKET]);
    expect(toList(replica, 'money')).toEqual([]);
    loadOwing(replica, 'messages');
    expect(owed(replica, 'messages')).toEqual(['a']);
    replica.cache.trim(0);
    expect(owed(replica, 'messages')).toEqual([]);
    loadOwing(replica, 'messages');
    expect(owed(replica, 'messages')).toEqual(['a']);
    replica.one(T0, told('a', 1));
    replica.restart();
    expect(toList(replica, 'messages')).toEqual([]);
  });

  it('keep their place in the queue when only their run is evicted', () => {
    const replica = onSale();
    replica.one(T0, purchase({}, { requestId: 'a' }));
    const [before] = owedOrders(replica.machine, 'messages', 0, 1);
    replica.cache.pools.rows.trim(0);
    expect(replica.machine.state.runs.peek(BUCKET)).toBeUndefined();
    expect(owedOrders(replica.machine, 'messages', 0, 10)).toEqual([before]);
  });

  it('are queued a part at a time when a run has very many, each once', () => {
    const replica = new Replica();
    replica.notes = true;
    replica.one(T0, publish({ coaches: LARGE_TRAIN }));
    const ids = Array.from({ length: 2_500 }, (_, n) => `r${n}`);
    replica.send(
      T0,
      ...ids.map((requestId) => ({ command: purchase({ passengers: [requestId] }, { requestId }) })),
    );
    replica.restart();
    replica.one(T0, follow('refund', 'r2400'));
    listOwed(replica.machine, BUCKET);
    const queued = (): unknown[] =>
      owedOrders(replica.machine, 'messages', 0, 5_000).map(({ order }) => order.ref?.orderId);
    expect(queued().length).toBeLessThan(ids.length);
    loadOwing(replica, 'messages');
    expect(queued()).toEqual(['r2400', ...ids.filter((id) => id !== 'r2400')]);
  });

  it('are counted with the time of the oldest, whether their runs are loaded or not', () => {
    const replica = onSale();
    replica.one(T0 + 5, purchase({ passengers: ['a'] }, { requestId: 'a' }));
    replica.one(T0 + 9, purchase({ passengers: ['b'] }, { requestId: 'b' }));
    const tally = (): number[] => {
      const found = owedTally(replica.machine);
      return [countOf(found, 'messages'), sinceMsOf(found, 'messages'), countOf(found, 'money')];
    };
    expect(tally()).toEqual([2, T0 + 5, 0]);
    replica.restart();
    expect(replica.machine.state.runs.peek(BUCKET)).toBeUndefined();
    expect(tally()).toEqual([2, T0 + 5, 0]);
    replica.one(T0 + 9, told('a', 1));
    expect(tally()).toEqual([1, T0 + 9, 0]);
  });

  it('move with their run in a split, as does the notification setting', () => {
    const replica = onSale();
    replica.one(T0, purchase({}, { requestId: 'a' }));
    const { left, right } = cut(replica, trainKey(RUN.line, 'G0'));
    loadOwing(left, 'messages');
    loadOwing(right, 'messages');
    expect([owed(left, 'messages'), owed(right, 'messages')]).toEqual([[], ['a']]);
    expect([left.machine.state.notifiesAll, right.machine.state.notifiesAll]).toEqual([true, true]);
    right.send(T0, { command: told('a', 1), rangeVersion: 2 });
    expect(owed(right, 'messages')).toEqual([]);
  });

  it('are recorded under a leader that has not yet learned the notification setting', () => {
    const replica = onSale();
    replica.apply(replica.machine.expireEntry(T0));
    expect(replica.machine.state.notifiesAll).toBe(true);
  });

  it('are dropped at the next change of the order once notifications are off', () => {
    const replica = onSale();
    replica.one(T0, purchase({}, { requestId: 'a' }));
    replica.notes = false;
    replica.one(T0, follow('refund', 'a'));
    expect(owed(replica, 'messages')).toEqual([]);
  });
});

describe('pending payment tasks', () => {
  it('include an overdue payment, until the provider has closed it', () => {
    const sale = new Sale();
    sale.say(T0, opened);
    expect(owed(sale.replica, 'money')).toEqual([]);
    sale.say(PAY_BY + 1, opened);
    const [closing] = owedOrders(sale.replica.machine, 'money', 0, 1);
    expect([closing?.sinceMs, closing?.order.money?.state]).toEqual([PAY_BY + 1, 'closing']);
    sale.say(PAY_BY + 11 * MINUTE, opened);
    expect(owedOrders(sale.replica.machine, 'money', 0, 1)[0]?.sinceMs).toBe(PAY_BY + 1);
    sale.say(PAY_BY + 11 * MINUTE, closed);
    expect(owed(sale.replica, 'money')).toEqual([]);
  });

  it('include refunds, and a failed refund waits for an operator', () => {
    const sale = new Sale();
    sale.pay(T0, 'p1', FARE + 1);
    expect(owed(sale.replica, 'money')).toEqual(['o']);
    sale.say(T0, { moneyBack: { debt: 1, refund: 'r1', failure: 'account closed' } });
    expect(owed(sale.replica, 'money')).toEqual([]);
    expect(owedOfRun(sale.replica.run(), 'failedMoney', 10).map(({ order }) => order.ref?.orderId)).toEqual([
      'o',
    ]);
  });
});

describe('an order that has ended', () => {
  /** Sweeps what may go. @returns whether the order is still there */
  function isKept(sale: Sale, timeMs: number): boolean {
    sale.send(timeMs, follow('refund', 'none', { notAfterMs: timeMs }));
    sale.replica.restart();
    return sale.replica.run().requests.get(`rann\0\0o\0\0`) !== undefined;
  }
  const YEAR = 365 * 24 * 60 * MINUTE;

  it('stays as long as its payment is open, and a day longer', () => {
    const sale = new Sale();
    sale.say(T0, opened);
    sale.send(T0, follow('cancel', 'o'));
    expect(isKept(sale, T0 + YEAR)).toBe(true);
    sale.say(T0 + YEAR, closed);
    expect(isKept(sale, T0 + YEAR + ENDED_ORDER_KEPT_MS)).toBe(true);
    expect(isKept(sale, T0 + YEAR + ENDED_ORDER_KEPT_MS + 1)).toBe(false);
  });

  it('is kept again if a late payment arrives for it', () => {
    const sale = new Sale();
    sale.send(T0, follow('cancel', 'o'));
    sale.pay(T0 + 1);
    expect(isKept(sale, T0 + YEAR)).toBe(true);
  });

  it('is kept for half a year after a refund by the format of 0.9, because the refund may still bounce', () => {
    const sale = new Sale([FARE], LEVEL_32_ENTRY_FORMAT - 1);
    sale.send(T0, follow('cancel', 'o'));
    sale.pay(T0);
    const back = { debt: 1, refund: 'r1' };
    sale.say(T0, { moneyBack: back }, { told: { revision: 4 } });
    expect(isKept(sale, T0 + REFUNDED_ORDER_KEPT_MS)).toBe(true);
    expect(sale.say(T0 + REFUNDED_ORDER_KEPT_MS, { moneyBack: { ...back, failure: 'account closed' } })).toBe(
      `cancelled unpaid, ${FARE} CNY failed`,
    );
    sale.say(
      T0 + REFUNDED_ORDER_KEPT_MS,
      { moneyBack: { debt: 1, refund: 'r2' } },
      { told: { revision: 6 } },
    );
    expect(isKept(sale, T0 + 2 * REFUNDED_ORDER_KEPT_MS)).toBe(true);
    expect(isKept(sale, T0 + 2 * REFUNDED_ORDER_KEPT_MS + 1)).toBe(false);
  });

  it('is kept for as long as a failed refund needs an operator', () => {
    const sale = new Sale();
    sale.pay(T0);
    const refund = follow('refund', 'o');
    sale.send(T0, { ...refund, refund: { ...refund.refund, owed: 1 } });
    sale.say(T0, { moneyBack: { debt: 1, failure: 'account closed' } });
    expect(isKept(sale, T0 + 4 * GIVEN_UP_KEPT_MS)).toBe(true);
  });

  it('is kept for half a year with an abandoned task by the format of 0.9, and for a day once that is resolved', () => {
    const givenUp = { told: { revision: 3, failure: 'no such mailbox' } };
    for (const settles of [false, true]) {
      const sale = new Sale([FARE], LEVEL_32_ENTRY_FORMAT - 1);
      sale.pay(T0);
      const refund = follow('refund', 'o');
      sale.send(T0, { ...refund, refund: { ...refund.refund, owed: 0 } });
      sale.say(T0, givenUp);
      if (settles) sale.say(T0, { told: { revision: 2 } }, { told: { revision: 3 } });
      const keptMs = settles ? ENDED_ORDER_KEPT_MS : GIVEN_UP_KEPT_MS;
      expect(isKept(sale, T0 + keptMs)).toBe(true);
      expect(isKept(sale, T0 + keptMs + 1)).toBe(false);
      expect(countOf(owedTally(sale.replica.machine), 'untold')).toBe(0);
    }
  });
});
