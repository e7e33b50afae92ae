import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { Order } from '../../../client/index.js';
import { RailkvError } from '../../../proto/errors.js';
import { pb } from '../../../proto/index.js';
import { DAY_MS } from '../../../rules/dates.js';
import { CLOSING_MS, PAY_MS } from './testing/orders-in-memory.js';
import { ALICE, OPERATOR, RestorableShop } from './testing/restorable-shop.js';
import { termsOf } from './testing/terms.js';

const RUN = 'jinghu/G1/2026-12-01';
const LEG = 'coast/D1/2026-12-01/leg';
/** Lost orders are refunded without a look at the archive only before this time. */
const ARCHIVABLE_MS = Date.parse('2026-12-03');
const NO_ARCHIVE = { archiveChecked: true };

let shop: RestorableShop;
beforeEach(() => {
  shop = new RestorableShop();
});

async function sold(id: string, fares = [200]): Promise<{ order: Order; payment: string }> {
  const order = shop.orders.place(id, fares);
  return { order, payment: await shop.pay(order) };
}

/** Saves a snapshot that is only a day old when the run can be archived, so that a reconciliation may begin without the archive. */
async function saveLate(): Promise<(own: string) => Promise<void>> {
  await shop.clock.advance(ARCHIVABLE_MS - DAY_MS - shop.clock.wallMs());
  return shop.save();
}

const unnotified = async () =>
  (await shop.service.listDifferences(OPERATOR, new pb.ListDifferencesRequest())).unnotified;

describe('an order that a restore lost', () => {
  it('is listed by a dry run, and then refunded once, with a notice for its buyer', async () => {
    const restore = shop.save();
    const { order, payment } = await sold('lost', [200, 200, 200]);
    await shop.refund(order, 200, ['P2']);
    await restore('second');
    const what = 'CNY 6.00 was received and CNY 4.00 is left, but there is no such order';
    expect(await shop.reconcile({ onlyLook: true, ...NO_ARCHIVE })).toMatchObject([{ what, mended: false }]);
    expect(await shop.returned(payment)).toBe(200);
    expect(await shop.reconcile(NO_ARCHIVE)).toMatchObject([
      { mended: true, buyer: 'alice', unreachable: true },
    ]);
    expect(await shop.reconcile(NO_ARCHIVE)).toEqual([]);
    expect(await shop.returned(payment)).toBe(600);
    expect(await unnotified()).toMatchObject([{ buyer: 'alice', amount: 400 }]);
    expect(await shop.faults()).toEqual([]);
  });

  it('is refunded at any age and whatever period is asked for, unlike one that was deleted before the snapshot', async () => {
    const deleted = await sold('deleted');
    await shop.refund(deleted.order, 150);
    await shop.clock.advance(200 * DAY_MS);
    shop.orders.lose(deleted.order.reference);
    const restore = shop.save();
    const lost = await sold('lost');
    await shop.refund(lost.order, 150);
    await shop.clock.advance(40 * DAY_MS);
    await restore('second');
    await shop.reconcile({ ...NO_ARCHIVE, sinceMs: shop.clock.wallMs() });
    await shop.reconcile(NO_ARCHIVE);
    expect([await shop.returned(lost.payment), await shop.returned(deleted.payment)]).toEqual([200, 150]);
  });

  it('is not refunded if the former cluster has archived its run, or may have', async () => {
    const restore = await saveLate();
    const { payment } = await sold('travelled');
    await shop.clock.advance(Math.max(0, ARCHIVABLE_MS - shop.clock.wallMs()));
    await restore('second');
    expect(await shop.reconcile()).toMatchObject([{ mended: false, mayBeArchived: true }]);
    expect(await shop.faults()).toEqual(['payments-differ']);
    expect(await shop.reconcile({ archiveChecked: true, archivedRuns: [RUN] })).toEqual([]);
    expect(await shop.reconcile(NO_ARCHIVE)).toEqual([]);
    expect([await shop.returned(payment), await shop.faults()]).toEqual([0, []]);
  });

  it('is refunded only as far as its money has not bought an archived leg, also after a second restore', async () => {
    const restore = shop.save();
    const { payment } = await sold('first-leg', [500]);
    await shop.clock.advance(ARCHIVABLE_MS - shop.clock.wallMs());
    const archive = { archiveChecked: true, archivedShares: [{ payment, reference: LEG, amount: 200 }] };
    await restore('second');
    expect(await shop.reconcile(archive)).toMatchObject([{ mended: true }]);
    expect(await unnotified()).toMatchObject([{ amount: 300 }]);
    expect(await shop.reconcile(NO_ARCHIVE)).toEqual([]);
    await restore('third');
    for (const request of [archive, NO_ARCHIVE]) expect(await shop.reconcile(request)).toEqual([]);
    expect([await shop.returned(payment), await shop.faults()]).toEqual([300, []]);
  });

  it('is left to an operator if it is an archived replacement of tickets that the snapshot has', async () => {
    const { order, payment } = await sold('changed', [500]);
    const restore = shop.save();
    await shop.refund(order, 123);
    await restore('second');
    const archive = { archiveChecked: true, archivedShares: [{ payment, reference: LEG, amount: 377 }] };
    for (const request of [archive, {}]) await shop.reconcile(request);
    expect(await shop.faults()).toEqual(['payments-differ']);
    await shop.service.closeDifference(OPERATOR, { payment, note: 'the passenger has travelled' });
    expect(await shop.reconcile(archive)).toEqual([]);
    await shop.settle();
    expect(await shop.returned(payment)).toBe(123);
  });

  it('is still within reach of a short period when the archive is named in a second call', async () => {
    const restore = await saveLate();
    const { payment } = await sold('lost');
    await shop.clock.advance(ARCHIVABLE_MS - shop.clock.wallMs());
    await restore('second');
    await shop.reconcile({ sinceMs: shop.clock.wallMs() });
    await shop.reconcile({ ...NO_ARCHIVE, sinceMs: shop.clock.wallMs() });
    expect(await shop.returned(payment)).toBe(200);
  });

  it('is named for the search in the archive even if the dry run cannot compare it', async () => {
    const restore = shop.save();
    await sold('travelled');
    await shop.clock.advance(ARCHIVABLE_MS - shop.clock.wallMs());
    await restore('second');
    shop.orders.failure = new RailkvError('SERVER_BUSY', 'no leader');
    expect(await shop.reconcile({ onlyLook: true })).toMatchObject([{ mayBeArchived: true }]);
  });

  it.each(['before', 'after'])(
    'stays a difference if this cluster archives its run %s the first reconciliation',
    async (when) => {
      const restore = await saveLate();
      const { payment } = await sold('lost');
      await shop.clock.advance(ARCHIVABLE_MS - shop.clock.wallMs());
      await restore('second');
      if (when === 'after') await shop.reconcile();
      shop.orders.failure = new RailkvError('RUN_RETIRED', 'the run is archived');
      for (const _ of ['first', 'second']) await shop.reconcile(NO_ARCHIVE);
      expect([await shop.returned(payment), await shop.faults()]).toEqual([0, ['payments-differ']]);
      await shop.bank.provider.refund(payment, 200, 'by hand');
      await shop.reconcile();
      expect(await shop.faults()).toEqual([]);
    },
  );

  it('is not refunded through its expired hold from the snapshot if its run is archived', async () => {
    const order = shop.orders.place('travelled', [200]);
    await shop.service.begin(ALICE, new pb.GetPlacedRequest({ reference: order.reference }));
    const restore = shop.save();
    const payment = await shop.pay(order);
    await shop.clock.advance(ARCHIVABLE_MS - shop.clock.wallMs());
    await restore('second');
    shop.orders.owed();
    await shop.clock.advance(CLOSING_MS);
    await shop.settle();
    await shop.reconcile({ archiveChecked: true, archivedRuns: [RUN] });
    await shop.settle();
    expect([await shop.ticketStates(order), await shop.returned(payment)]).toEqual([['expired'], 0]);
  });

  it('is refunded in one pass if the store deletes its ended hold while the payment is being recorded', async () => {
    const order = shop.orders.place('ended', [200]);
    await shop.service.begin(ALICE, new pb.GetPlacedRequest({ reference: order.reference }));
    const restore = shop.save();
    const payment = await shop.pay(order);
    await restore('second');
    vi.spyOn(shop.orders.ledger, 'paid').mockImplementation(async (reference) => {
      shop.orders.lose(reference);
      throw new RailkvError('ORDER_NOT_FOUND', 'there is no such order');
    });
    shop.restart();
    expect(await shop.reconcile(NO_ARCHIVE)).toMatchObject([{ mended: true }]);
    await shop.service.checkSalesOpen();
    expect(await shop.returned(payment)).toBe(200);
  });

  it('is refunded once and its buyer notified if the response to the refund is lost', async () => {
    const restore = shop.save();
    const { payment } = await sold('lost');
    await restore('second');
    const { provider } = shop.bank;
    const refund = provider.refund.bind(provider);
    provider.refund = async (...call) => {
      await refund(...call);
      throw new RailkvError('SERVER_BUSY', 'the bank did not answer');
    };
    await shop.reconcile(NO_ARCHIVE);
    expect(await shop.faults()).toEqual(['restore-stops-sales', 'payments-differ']);
    expect(await shop.reconcile(NO_ARCHIVE)).toMatchObject([{ mended: true }]);
    expect((await provider.get(payment))?.refunds).toHaveLength(1);
    expect([await unnotified(), await shop.faults()]).toMatchObject([[{ amount: 200 }], []]);
  });

  it('is refunded after a second restore if the first was never reconciled', async () => {
    const restoreFirst = shop.save();
    const ofFirst = await sold('a');
    await shop.clock.advance(3 * DAY_MS);
    await restoreFirst('second');
    const restoreSecond = shop.save();
    const ofSecond = await sold('b');
    await restoreSecond('third');
    await shop.reconcile(NO_ARCHIVE);
    expect([await shop.returned(ofFirst.payment), await shop.returned(ofSecond.payment)]).toEqual([200, 200]);
  });

  it.each(['restore', 'recovery'])(
    'buys no ticket when its key is used again after a %s',
    async (disaster) => {
      const restore = shop.save();
      const lost = await sold('o1');
      if (disaster === 'restore') await restore('second');
      else shop.orders.lose(lost.order.reference);
      await shop.reconcile(NO_ARCHIVE);
      const order = shop.orders.place('o1', [200]);
      expect(await shop.reconcile(NO_ARCHIVE)).toEqual([]);
      expect(
        await shop.service.begin(ALICE, new pb.GetPlacedRequest({ reference: order.reference })),
      ).toMatchObject({
        state: 'open',
      });
      expect(await shop.pay(order)).not.toBe(lost.payment);
      expect(await shop.reconcile(NO_ARCHIVE)).toEqual([]);
      expect(await shop.ticketStates(order)).toEqual(['sold']);
    },
  );
});

describe('a refund that a restore lost', () => {
  async function lostRefund(fares: number[], owed: number, passenger: string) {
    const made = await sold('o1', fares);
    const restore = shop.save();
    await shop.refund(made.order, owed, [passenger]);
    await restore('second');
    return made;
  }

  it('ends the ticket that its amount identifies, and is not paid again', async () => {
    const { order, payment } = await lostRefund([200, 100], 100, 'P1');
    expect(await shop.reconcile({ onlyLook: true })).toMatchObject([
      { remedy: 'the tickets of P1 are ended' },
    ]);
    expect(await shop.reconcile()).toMatchObject([{ mended: true }]);
    await shop.settle();
    expect([await shop.ticketStates(order), await shop.returned(payment)]).toEqual([
      ['sold', 'refunded'],
      100,
    ]);
    expect(await shop.reconcile()).toEqual([]);
  });

  it('ends all tickets and refunds the rest if its amount fits several', async () => {
    const { order, payment } = await lostRefund([200, 200], 200, 'P1');
    await shop.reconcile();
    await shop.settle();
    expect([await shop.ticketStates(order), await shop.returned(payment)]).toEqual([
      ['refunded', 'refunded'],
      400,
    ]);
    expect(await shop.reconcile()).toEqual([]);
  });

  it('counts towards a new refund with the same number, of which only the remainder is paid', async () => {
    const { order, payment } = await lostRefund([200, 100], 100, 'P1');
    await shop.orders.ledger.refund(order.reference, { owed: 300 });
    await shop.reconcile();
    await shop.settle();
    expect(await shop.returned(payment)).toBe(300);
    expect(await shop.reconcile()).toEqual([]);
  });

  it.each([100, 300])('of %i keeps the payment from buying the tickets of a restored hold', async (owed) => {
    const order = shop.orders.place('o1', [200, 100]);
    await shop.service.begin(ALICE, new pb.GetPlacedRequest({ reference: order.reference }));
    const restore = shop.save();
    const payment = await shop.pay(order);
    await shop.refund(order, owed, ['P1']);
    await restore('second');
    await shop.service.look(ALICE, new pb.GetPlacedRequest({ reference: order.reference }));
    await shop.reconcile();
    await shop.settle();
    expect([await shop.ticketStates(order), await shop.returned(payment)]).toEqual([
      ['cancelled', 'cancelled'],
      300,
    ]);
    expect(await shop.reconcile()).toEqual([]);
  });

  it('is reconciled in one pass although the restored hold ends just before it is cancelled', async () => {
    const order = shop.orders.place('o1', [200, 100]);
    await shop.service.begin(ALICE, new pb.GetPlacedRequest({ reference: order.reference }));
    const restore = shop.save();
    const payment = await shop.pay(order);
    await shop.refund(order, 100, ['P1']);
    await restore('second');
    vi.spyOn(shop.orders.tickets, 'cancel').mockImplementation(async (reference) => {
      await shop.orders.ledger.unpaid(reference, payment);
      throw new RailkvError('HOLD_EXPIRED', 'the hold ended at its deadline');
    });
    await shop.reconcile();
    await shop.service.checkSalesOpen();
    await shop.settle();
    expect(await shop.returned(payment)).toBe(300);
  });
});

describe('a failed refund', () => {
  async function failed(id: string) {
    const order = shop.orders.place(id, [200]);
    const payment = await shop.pay(order, 'unreturnable');
    await shop.refund(order, 200);
    await shop.bank.bank.forward(4 * DAY_MS);
    return { payment, asked: { reference: order.reference, buyer: 'alice' } };
  }

  it.each(['before', 'after'])(
    'that was recorded %s the snapshot is retried only if an operator states that it was not paid another way',
    async (when) => {
      const { payment, asked } = await failed('closed');
      if (when === 'before') await shop.reconcile();
      const restore = shop.save();
      await shop.reconcile();
      await shop.service.closeRefunds(OPERATOR, { ...asked, note: 'paid by bank transfer' });
      await restore('second');
      await shop.reconcile(NO_ARCHIVE);
      const refund = vi.spyOn(shop.bank.provider, 'refund');
      await expect(shop.service.payBackAgain(OPERATOR, new pb.GetPlacedRequest(asked))).rejects.toThrow(
        '--not-paid',
      );
      expect(refund).not.toHaveBeenCalled();
      await shop.service.payBackAgain(OPERATOR, new pb.GetPlacedRequest({ ...asked, notPaid: true }));
      expect(refund).toHaveBeenCalledExactlyOnceWith(payment, 200, expect.any(String));
    },
  );

  it('of an order that was placed after the reconciliation is retried without that statement', async () => {
    await shop.save()('second');
    await shop.reconcile();
    await shop.clock.advance(1_000);
    const { asked } = await failed('later');
    await shop.reconcile();
    const refund = vi.spyOn(shop.bank.provider, 'refund');
    await shop.service.payBackAgain(OPERATOR, new pb.GetPlacedRequest(asked));
    expect(refund).toHaveBeenCalledOnce();
  });
});

describe('a restored cluster', () => {
  it('is not reconciled without the archive if a ticket may have been changed to an archived train', async () => {
    const { order, payment } = await sold('changed', [500]);
    const restore = shop.save();
    await shop.refund(order, 123);
    await shop.clock.advance(2 * DAY_MS);
    await restore('second');
    await expect(shop.reconcile()).rejects.toThrow('--archive DIR');
    await shop.settle();
    expect(await shop.returned(payment)).toBe(123);
    await shop.reconcile({
      archiveChecked: true,
      archivedShares: [{ payment, reference: LEG, amount: 377 }],
    });
    await shop.settle();
    expect([await shop.returned(payment), await shop.faults()]).toEqual([123, ['payments-differ']]);
  });

  it('takes no orders until it is reconciled', async () => {
    await shop.save()('second');
    await shop.reconcile({ onlyLook: true });
    await expect(shop.service.checkSalesOpen()).rejects.toMatchObject({ reason: 'SALE_CLOSED' });
    const other = shop.service;
    expect(await shop.faults()).toEqual(['restore-stops-sales']);
    await shop.reconcile();
    await expect(other.checkSalesOpen()).resolves.toBeUndefined();
  });

  it('takes orders once an operator resumes the sale, and still asks for reconciliation', async () => {
    await shop.save()('second');
    await expect(shop.service.resumeSales(OPERATOR, { reason: ' ', singleCopy: false })).rejects.toThrow(
      'give a reason',
    );
    expect(
      await shop.service.resumeSales(OPERATOR, { reason: 'the bank is down', singleCopy: false }),
    ).toEqual({
      unreconciled: true,
    });
    await expect(shop.service.checkSalesOpen()).resolves.toBeUndefined();
    expect(await shop.faults()).toEqual(['restore-unreconciled']);
  });

  it('takes orders if the restore left no record, as those of earlier releases did not', async () => {
    await shop.save()('second');
    shop.keys.clear();
    expect(await shop.faults()).toEqual([]);
    await expect(shop.service.checkSalesOpen()).resolves.toBeUndefined();
  });

  it.each(['listening', 'unknown'] as const)('moves no money while a former node is %s', async (state) => {
    const held = shop.orders.place('held', [200]);
    const restore = shop.save();
    const payments = [await shop.pay(held), (await sold('live')).payment];
    await shop.clock.advance(PAY_MS);
    await restore('copy');
    shop.formerNode = state;
    shop.service.start();
    await shop.clock.advance(120_000);
    await shop.service.stop();
    await expect(shop.settle()).rejects.toThrow('may still be running');
    await expect(shop.reconcile(NO_ARCHIVE)).rejects.toThrow('add --former-gone first');
    await expect(shop.reconcile({ formerGone: 'other' })).rejects.toThrow('not from other');
    for (const payment of payments) expect(await shop.returned(payment)).toBe(0);
    await shop.reconcile({ ...NO_ARCHIVE, formerGone: 'first' });
    await shop.settle();
    for (const payment of payments) expect(await shop.returned(payment)).toBe(200);
  });

  it('is not reconciled while the former cluster sells, whatever the operator declares', async () => {
    await shop.save()('copy');
    await shop.clock.advance(1_000);
    await shop.bank.provider.create(
      termsOf({ cluster: 'first', reference: `${RUN}/live`, buyer: 'bob' }),
      'live',
    );
    await expect(shop.reconcile({ formerGone: 'first' })).rejects.toThrow('it is still selling');
    await shop.clock.advance(3_600_000);
    await expect(shop.reconcile()).rejects.toThrow('after the restore');
  });

  it('reports the restore if services.formerly is not set, and takes orders', async () => {
    await shop.save()('second');
    shop.clusters = { own: 'second', formerly: [] };
    expect(await shop.faults()).toEqual(['restore-unreconciled']);
    await expect(shop.service.checkSalesOpen()).resolves.toBeUndefined();
    shop.keys.clear();
    await shop.service.watch.refresh();
    expect(shop.service.faults()).toEqual([]);
  });

  it('refunds no ticket of a live cluster that was restored from the same snapshot', async () => {
    const held = shop.orders.place('held', [200]);
    const restore = shop.save();
    const payment = await shop.pay(held);
    await restore('second');
    await shop.reconcile();
    await sold('live');
    await shop.clock.advance(PAY_MS);
    await restore('copy');
    shop.clusters = { own: 'copy', formerly: ['first'] };
    shop.restart();
    await expect(shop.reconcile(NO_ARCHIVE)).rejects.toThrow('cluster second has taken payment');
    await shop.settle();
    expect(await shop.returned(payment)).toBe(0);
  });

  it("is not reconciled with the list of former clusters from the original's cluster file", async () => {
    await shop.save()('second');
    await shop.reconcile();
    await shop.save()('copy');
    shop.clusters = { own: 'copy', formerly: ['first'] };
    shop.restart();
    await expect(shop.reconcile()).rejects.toThrow('which services.formerly does not list');
  });
});
