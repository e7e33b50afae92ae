/** Tests what happens outside railkv to a payment: refunds by staff at the provider, chargebacks, and transfers by hand. */

import { beforeEach, describe, expect, it } from 'vitest';
import type { Order } from '../../../client/index.js';
import { pb } from '../../../proto/index.js';
import { DAY_MS } from '../../../rules/dates.js';
import { ALICE, OPERATOR, RestorableShop } from './testing/restorable-shop.js';

const NO_ARCHIVE = { archiveChecked: true };

let shop: RestorableShop;
let order: Order;
beforeEach(() => {
  shop = new RestorableShop();
  order = shop.orders.place('o1', [200, 100]);
});

const debts = async () => (await shop.orders.tickets.order(order.reference)).money?.debts;

describe('a refund by staff at the provider', () => {
  it.each([50, 300])('of %i is reported, and counts when two processes refund the order', async (amount) => {
    const payment = await shop.pay(order);
    await shop.bank.provider.refund(payment, amount, 'by hand');
    expect(await shop.reconcile()).toMatchObject([{ mended: false }]);
    expect(await shop.ticketStates(order)).toEqual(['sold', 'sold']);
    shop.orders.refund(order.reference);
    await Promise.all([shop.settle(), shop.settle()]);
    expect([await shop.reconcile(), await shop.returned(payment)]).toEqual([[], 300]);
    expect(await debts()).toMatchObject([{ state: 'back' }]);
  });
});

describe('a failed refund that was paid by bank transfer', () => {
  async function refundByTransfer(owed: number, passengers?: string[]): Promise<void> {
    await shop.refund(order, owed, passengers);
    await shop.bank.bank.forward(4 * DAY_MS);
    await shop.reconcile();
    await shop.service.closeRefunds(OPERATOR, {
      reference: order.reference,
      buyer: 'alice',
      note: 'transfer',
    });
  }

  it('is reported if the provider pays it too', async () => {
    const payment = await shop.pay(order, 'unreturnable');
    await refundByTransfer(300);
    await shop.bank.provider.refund(payment, 300, `${payment}#1/2`);
    expect((await shop.reconcile()).at(-1)?.what).toContain('may have been paid twice');
    expect(await shop.faults()).toEqual(['payments-differ']);
  });

  it('is not paid again after a restore has lost its order', async () => {
    shop.orders.lose(order.reference);
    const restore = shop.save();
    order = shop.orders.place('o1', [200, 100]);
    const payment = await shop.pay(order, 'unreturnable');
    await refundByTransfer(300);
    await restore('second');
    expect(await shop.reconcile(NO_ARCHIVE)).toMatchObject([
      { mended: false, what: expect.stringContaining('paid another way') },
    ]);
    expect([await shop.returned(payment), await shop.faults()]).toEqual([0, ['payments-differ']]);
    await shop.service.closeDifference(OPERATOR, { payment, note: 'transfer' });
    expect([await shop.reconcile(NO_ARCHIVE), await shop.returned(payment)]).toEqual([[], 0]);
  });

  it('ends its ticket and is a failed refund again after a restore has lost it', async () => {
    const payment = await shop.pay(order, 'unreturnable');
    const restore = shop.save();
    await refundByTransfer(100, ['P1']);
    await restore('second');
    expect(await shop.reconcile()).toMatchObject([{ mended: true }]);
    await shop.settle();
    expect([await shop.ticketStates(order), await shop.returned(payment)]).toEqual([['sold', 'refunded'], 0]);
    expect(await debts()).toMatchObject([{ state: 'failed', amount: 100 }]);
  });

  it('is left to an operator if the restore has lost another refund of the order too', async () => {
    const payment = await shop.pay(order, 'unreturnable');
    const restore = shop.save();
    await refundByTransfer(100, ['P1']);
    await shop.refund(order, 200, ['P0']);
    await restore('second');
    expect(await shop.reconcile()).toMatchObject([{ mended: false }, { mended: false }]);
    await shop.settle();
    expect(await shop.returned(payment)).toBe(200);
  });
});

describe('a chargeback', () => {
  it('of a lost order is not refunded, and names the loss, because the railway may win the dispute', async () => {
    const payment = await shop.pay(order);
    shop.orders.lose(order.reference);
    shop.report({ isDisputed: true });
    expect(await shop.reconcile()).toMatchObject([
      { what: expect.stringMatching(/no such order.*chargeback/), mended: false },
    ]);
    expect([await shop.returned(payment), await shop.faults()]).toEqual([0, ['chargeback']]);
    await shop.service.closeDifference(OPERATOR, { payment, note: 'dispute lost' });
    expect(await shop.reconcile()).toEqual([]);
  });

  it.each([
    ['keep-tickets', 'sold'],
    [undefined, 'refunded'],
  ] as const)('under the rule %s leaves the order %s, and refunds nothing', async (rule, state) => {
    shop.restart(rule);
    const payment = await shop.pay(order);
    shop.report({ isDisputed: true });
    for (const _ of ['first', 'again']) expect(await shop.reconcile()).toHaveLength(1);
    expect([(await shop.orders.tickets.order(order.reference)).state, await shop.returned(payment)]).toEqual([
      state,
      0,
    ]);
  });

  it('that is won after it has ended tickets is a difference, although an operator had closed it', async () => {
    const payment = await shop.pay(order);
    shop.report({ isDisputed: true });
    await shop.reconcile();
    await shop.service.closeDifference(OPERATOR, { payment, note: 'responded' });
    shop.report({ keepsTickets: true, isDisputeWon: true });
    expect(await shop.reconcile()).toMatchObject([{ what: expect.stringContaining('has won the dispute') }]);
    expect(await shop.faults()).toEqual(['payments-differ']);
    await shop.service.closeDifference(OPERATOR, { payment, note: 'paid by transfer' });
    expect([await shop.reconcile(), await shop.faults()]).toEqual([[], []]);
  });

  it('that was won does not keep the order from being refunded', async () => {
    const payment = await shop.pay(order);
    shop.report({ isDisputed: true, keepsTickets: true, isDisputeWon: true });
    await shop.reconcile();
    await shop.service.closeDifference(OPERATOR, { payment, note: 'dispute won' });
    await shop.refund(order, 300);
    expect([await shop.reconcile(), await shop.returned(payment)]).toEqual([[], 300]);
  });
});

it('a link of a lost order that is paid after the reconciliation is reported, and then refunded', async () => {
  const restore = shop.save();
  const { reference } = shop.orders.place('lost', [200]);
  const payment = (await shop.service.begin(ALICE, new pb.GetPlacedRequest({ reference }))).payment ?? '';
  await restore('second');
  await shop.reconcile(NO_ARCHIVE);
  await shop.bank.pay(payment);
  shop.service.start();
  await shop.clock.advance(120_000);
  await shop.service.stop();
  expect(await shop.faults()).toEqual(['payments-differ']);
  await shop.reconcile(NO_ARCHIVE);
  expect([await shop.returned(payment), await shop.faults()]).toEqual([200, []]);
});
