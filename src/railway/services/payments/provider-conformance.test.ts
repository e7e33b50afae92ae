/** The behaviour that every payment provider must show. Stripe and Alipay are driven through their real SDKs, against fakes. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { until } from '../../../../test/until.js';
import { DAY_MS } from '../../../rules/dates.js';
import { type ProviderPayment, providerOf } from './provider.js';
import { disagreements } from './testing/books-agree.js';
import { RIGS, type Rig, sandboxRig } from './testing/fakes/provider-rigs.js';
import { Scene } from './testing/fakes/provider-scene.js';
import { SkippingClock } from './testing/fakes/skipping-clock.js';
import { PAY_MS } from './testing/orders-in-memory.js';
import { termsOf } from './testing/terms.js';

describe.each(RIGS)('the provider %s', (name, open) => {
  let clock: SkippingClock;
  let rig: Rig;
  let scene: Scene;
  beforeEach(async () => {
    clock = new SkippingClock();
    rig = await open(clock);
    scene = new Scene(clock, [rig.provider]);
  });
  afterEach(() => rig.close());

  const expectBooksToAgree = (): void =>
    expect(disagreements(scene.orders.all(), rig.accounts())).toEqual([]);

  async function sold(id?: string, card?: string): Promise<ProviderPayment> {
    const payment = await scene.order(id);
    await rig.pay(payment, card);
    expect((await scene.look(payment)).state).toBe('sold');
    return payment;
  }

  it('passes its probe, and gives a payment an id that the store accepts and that names the provider', async () => {
    await rig.provider.probe();
    const payment = await scene.order();
    expect(payment).toMatchObject({ state: 'open', amount: 55_300, currency: 'CNY', refunds: [] });
    expect(payment.id).toMatch(/^[!-~]{1,128}$/);
    expect(providerOf(payment.id)).toBe(name);
  });

  it('returns the same payment for the same terms, and another for another buyer', async () => {
    const terms = (buyer: string) =>
      termsOf({ cluster: 'main', reference: 'a/b/2026-12-01/c', buyer }, 100, clock.wallMs() + PAY_MS);
    const alice = terms('alice');
    const { id } = await rig.provider.create(alice, 'alice c');
    await clock.advance(60_000);
    expect((await rig.provider.create(alice, 'alice c')).id).toBe(id);
    expect((await rig.provider.create(terms('bob'), 'bob c')).id).not.toBe(id);
  });

  it('stores an order whose names have Chinese and reserved characters', async () => {
    const order = {
      cluster: 'main',
      reference: `京沪 线/G1/2026-12-01/${'%2F&='.repeat(30)}`,
      buyer: 'a+b@example.com',
    };
    const terms = { ...termsOf(order, 1_005, clock.wallMs() + PAY_MS), title: 'A/B & C=D 100%' };
    const payment = await rig.provider.create(terms, `${order.buyer} ${order.reference}`);
    await rig.pay(payment);
    expect(await rig.provider.get(payment.id)).toMatchObject({
      order,
      state: 'paid',
      paid: { amount: 1_005, currency: 'CNY', atMs: clock.wallMs() },
    });
  });

  it('does not find a payment that it never had', async () => {
    const { id } = await scene.order();
    expect(await rig.provider.get(`${id}0`)).toBeUndefined();
  });

  it('returns a working link again, also after a declined card, and then leads the buyer back to the order', async () => {
    const { id, order } = await scene.order();
    await rig.pay(await scene.begin(order.reference), 'declined');
    const again = await scene.begin(order.reference);
    expect(again).toMatchObject({ id, state: 'open' });
    expect((await rig.pay(again)).headers['location']).toBe(
      'http://shop.invalid/orders/jinghu%2FG1%2F2026-12-01%2Fo1',
    );
    expect((await scene.begin(order.reference)).state).toBe('paid');
  });

  it('returns no link for an order that is cancelled, past its deadline or departed', async () => {
    const [cancelled, late] = [await scene.order('o1'), await scene.order('o2')];
    scene.orders.cancel(cancelled.order.reference);
    await expect(scene.begin(cancelled.order.reference)).rejects.toMatchObject({
      reason: 'ALREADY_CANCELLED',
    });
    const departed = scene.service.payments.begin(late.order.reference, 'alice', clock.wallMs() + DAY_MS);
    await expect(departed).rejects.toMatchObject({ reason: 'DEPARTED' });
    await clock.advance(PAY_MS);
    await expect(scene.begin(late.order.reference)).rejects.toMatchObject({ reason: 'HOLD_EXPIRED' });
  });

  it('sells the tickets on a genuine webhook, and rejects an altered one before it takes a slot', async () => {
    const payment = await scene.order();
    await rig.pay(payment);
    await until(() => rig.webhooks.length > 0);
    const webhook = { provider: name, ...rig.webhooks[0]! };
    const admit = vi.fn();
    const altered = Buffer.from(Buffer.from(webhook.body).toString().replace(/pay/, 'pax'));
    for (const forged of [{ body: altered }, { headers: {}, body: Buffer.from('{}') }])
      await expect(scene.service.takeWebhook({ ...webhook, ...forged }, admit)).rejects.toMatchObject({
        reason: 'UNAUTHENTICATED',
      });
    expect([admit.mock.calls.length, (await scene.stored(payment)).state]).toEqual([0, 'held']);
    expect(await scene.service.takeWebhook(webhook, admit)).toBe(rig.provider.webhookReply);
    expect([admit.mock.calls.length, (await scene.stored(payment)).state]).toEqual([1, 'sold']);
  });

  it.each(['never opened', 'opened'])('closes a link that was %s, which then takes no money', async (how) => {
    const payment = await scene.order();
    if (how === 'opened') await rig.pay(payment, 'declined');
    await clock.advance(PAY_MS + 120_000);
    await scene.settle();
    expect(await scene.stored(payment)).toMatchObject({ state: 'expired', money: { state: 'unpaid' } });
    expect((await rig.pay(payment)).status).toBeGreaterThanOrEqual(400);
    expectBooksToAgree();
  });

  it('reports at the deadline that the buyer has paid, if the webhook was lost', async () => {
    const payment = await scene.order();
    await rig.pay(payment, 'lost').catch(() => undefined);
    await clock.advance(PAY_MS);
    await scene.settle();
    expect((await scene.stored(payment)).state).toBe('sold');
  });

  it('pays out each of several refunds once, however often and late the task is repeated', async () => {
    const { order } = await sold();
    scene.orders.refund(order.reference, 55_000);
    const task = { order: scene.orders.refund(order.reference, 300), buyer: 'alice' };
    for (const pauseMs of [0, 0, 2 * DAY_MS]) {
      await clock.advance(pauseMs);
      const { money } = await scene.service.payments.settle(task);
      expect(money?.debts).toMatchObject([
        { amount: 300, state: 'back' },
        { amount: 55_000, state: 'back' },
      ]);
    }
    expectBooksToAgree();
    expect(await scene.reconcile()).toEqual([]);
  });

  it('returns the same refund for the same key, and a failure for more than is left', async () => {
    const { id } = await sold();
    const refund = await rig.provider.refund(id, 300, `${id}#1`);
    expect(refund).toMatchObject({ state: 'made', amount: 300, key: `${id}#1` });
    expect(await rig.provider.refund(id, 300, `${id}#1`)).toEqual(refund);
    expect(await rig.provider.refund(id, 55_001, `${id}#2`)).toMatchObject({
      state: 'failed',
      failure: expect.any(String),
    });
    expect(rig.accounts()[0]?.refunds).toHaveLength(1);
  });

  it('reports a refund that does not reach the buyer, and pays it out when an operator retries it', async () => {
    const payment = await sold('o1', 'unreturnable');
    scene.orders.refund(payment.order.reference);
    await scene.settle();
    await rig.forward(4 * DAY_MS, payment.id);
    await scene.reconcile();
    expect((await scene.stored(payment)).money?.debts).toMatchObject([{ state: 'failed' }]);
    const { money } = await scene.service.payments.refunds.payBackAgain(payment.order.reference, 'alice');
    expect(money?.debts).toMatchObject([{ state: 'back' }]);
    expectBooksToAgree();
  });

  it('lets reconciliation sell an unreported payment, refund a lost order once, and report a foreign refund', async () => {
    const [unreported, lost, refunded] = [await scene.order('o1'), await sold('o2'), await sold('o3')];
    await rig.pay(unreported);
    scene.orders.lose(lost.order.reference);
    await rig.provider.refund(refunded.id, 100, 'in the dashboard');
    const outcome = async () =>
      Object.fromEntries((await scene.reconcile()).map(({ payment, mended }) => [payment, mended]));
    expect(await outcome()).toEqual({ [unreported.id]: true, [lost.id]: true, [refunded.id]: false });
    expect(await outcome()).toEqual({ [refunded.id]: false });
    expect((await scene.stored(unreported)).state).toBe('sold');
  });

  it('moves no money and returns no link for a restored copy of the cluster, until that replaces the original', async () => {
    const [unpaid, paid] = [await scene.order('o1'), await sold('o2')];
    scene.orders.refund(paid.order.reference);
    const copy = (...formerly: string[]) =>
      new Scene(clock, [rig.provider], scene.orders, { own: 'copy', formerly });
    await expect(copy().begin(unpaid.order.reference)).rejects.toMatchObject({ reason: 'WRONG_CLUSTER' });
    await expect(copy().settle()).rejects.toMatchObject({ reason: 'WRONG_CLUSTER' });
    expect(await copy('main').begin(unpaid.order.reference)).toMatchObject({
      id: unpaid.id,
      order: { cluster: 'main' },
    });
    await copy('main').settle();
    expectBooksToAgree();
  });

  it('refunds its own payments after another provider has taken over, and waits while it is not configured', async () => {
    const next = await (name === 'sandbox' ? RIGS[1]![1] : sandboxRig)(clock);
    try {
      const old = await sold('o1');
      scene.orders.refund(old.order.reference);
      await expect(new Scene(clock, [next.provider], scene.orders).settle()).rejects.toThrow(
        `${name}, which is not configured`,
      );
      const changed = new Scene(clock, [next.provider, rig.provider], scene.orders);
      await changed.settle();
      expect(providerOf((await changed.order('o2')).id)).toBe(next.provider.name);
      expect(rig.accounts()).toMatchObject([{ id: old.id, refunds: [{ amount: 55_300, state: 'made' }] }]);
    } finally {
      next.close();
    }
  });
});
