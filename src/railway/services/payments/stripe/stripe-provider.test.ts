import { inspect } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { pb } from '../../../../proto/index.js';
import { DAY_MS } from '../../../../rules/dates.js';
import type { ProviderPayment } from '../provider.js';
import { stripeRig } from '../testing/fakes/provider-rigs.js';
import { Scene } from '../testing/fakes/provider-scene.js';
import { SkippingClock } from '../testing/fakes/skipping-clock.js';
import { PAY_MS } from '../testing/orders-in-memory.js';
import { termsOf } from '../testing/terms.js';
import { refundOf } from './stripe-objects.js';

const ORDER = { cluster: 'main', reference: 'a/b/2026-12-01/c', buyer: 'alice' };
const BUSY = { reason: 'SERVER_BUSY' };

let clock: SkippingClock;
let rig: Awaited<ReturnType<typeof stripeRig>>;
let scene: Scene;
beforeEach(async () => {
  clock = new SkippingClock();
  rig = await stripeRig(clock);
  scene = new Scene(clock, [rig.provider]);
});
afterEach(() => rig.close());

async function sold(card?: string, id?: string): Promise<ProviderPayment> {
  const payment = await scene.order(id);
  await rig.pay(payment, card);
  await scene.look(payment);
  return payment;
}

const takeLastWebhook = () => scene.service.takeWebhook({ provider: 'stripe', ...rig.webhooks.at(-1)! });

describe('a Checkout Session', () => {
  it.each([
    ['ISK', 1_500, 150_000],
    ['MGA', 500_000, 5_000],
    ['JPY', 1_500, 1_500],
    ['KWD', 1_250, 1_250],
  ])('in %s is charged and refunded in the units of Stripe', async (currency, amount, atStripe) => {
    const payment = await rig.provider.create({ ...termsOf(ORDER, amount), currency }, 'k');
    await rig.pay(payment);
    await rig.provider.refund(payment.id, amount, 'r');
    expect(rig.accounts()).toMatchObject([{ amount: atStripe, refunds: [{ amount: atStripe }] }]);
    expect(await rig.provider.get(payment.id)).toMatchObject({
      paid: { amount, currency },
      refunds: [{ amount }],
    });
  });

  it('may cost a million rupiah', () => {
    expect(scene.service.priceProblem('IDR', 100_000_000)).toBeUndefined();
  });

  it.each([
    ['EUR', 49, 'at least EUR 0.50'],
    ['KWD', 1_255, 'multiples of KWD 0.010'],
    ['MGA', 150, 'multiples of MGA 1.00'],
    ['ISK', 10_000_000_000, '12 digits'],
  ])('is refused for %s %d without a call', (currency, amount, problem) => {
    expect(scene.service.priceProblem(currency, amount)).toContain(problem);
    expect(rig.fake.calls).toBe(0);
  });

  it('is refused if one of its fares could not be refunded alone', () => {
    expect(scene.service.priceProblem('KWD', 2_510, [1_255, 1_255])).toContain('the amount is KWD 1.255');
    expect(scene.service.priceProblem('EUR', 60, [30, 30, 0])).toBeUndefined();
  });

  it('stores a reference that exceeds the limit of a metadata value', async () => {
    const order = { ...ORDER, reference: '🚄%2F'.repeat(150) };
    const { id } = await rig.provider.create(termsOf(order), 'k');
    expect((await rig.provider.get(id))?.order).toEqual(order);
  });

  it('passes its order on to the payment', async () => {
    const { id } = await rig.provider.create(termsOf(ORDER), 'k');
    expect(rig.fake.accounts.rows.get(id)?.intentMetadata).toMatchObject({
      railkv_reference: ORDER.reference,
    });
  });

  it('that Stripe refuses is not retried, and is a fault until another is created', async () => {
    rig.fake.amountMin = 60_000;
    await expect(scene.order()).rejects.toMatchObject({
      reason: 'NO_FARE',
      retry: 'never',
      message: expect.stringContaining('at least 50 cents'),
    });
    expect([rig.fake.calls, scene.service.faults()]).toMatchObject([1, [{ kind: 'provider-refuses' }]]);
    await scene.order('o2', [60_000]);
    expect(scene.service.faults()).toEqual([]);
  });

  it('is reported in its present state when its creation is replayed', async () => {
    await rig.pay(await rig.provider.create(termsOf(ORDER), 'k'));
    expect((await rig.provider.create(termsOf(ORDER), 'k')).state).toBe('paid');
  });

  it('is created on a retry although Stripe has stored a server error, or the return URL has changed', async () => {
    rig.fake.crashes = 'before';
    await expect(rig.provider.create(termsOf(ORDER), 'k')).rejects.toMatchObject(BUSY);
    expect((await rig.provider.create(termsOf(ORDER), 'k')).state).toBe('open');
    const moved = rig.providerWith({ returnUrl: 'http://new.invalid/{reference}' });
    expect((await moved.create(termsOf(ORDER), 'k')).state).toBe('open');
  });

  it.each([
    ['slow', 'sold'],
    ['bounces', 'expired'],
  ])('that the card %s has completed unpaid keeps the seats until the bank decides', async (card, state) => {
    const payment = await scene.order();
    await clock.advance(PAY_MS - 1);
    await rig.pay(payment, card);
    await clock.advance(1);
    await expect(scene.settle()).rejects.toMatchObject(BUSY);
    await clock.advance(10_000);
    await scene.settle();
    expect((await scene.stored(payment)).state).toBe(state);
  });
});

describe('a refund at Stripe', () => {
  it('stays owed while it is pending, and is recorded when a webhook reports that it was paid out', async () => {
    const payment = await sold('overdrawn');
    scene.orders.refund(payment.order.reference, 50_000);
    for (let round = 0; round < 2; round += 1) await expect(scene.settle()).rejects.toThrow('still pending');
    await takeLastWebhook();
    expect((await scene.stored(payment)).money?.debts).toMatchObject([{ state: 'owed' }]);
    await rig.forward(DAY_MS, payment.id);
    await takeLastWebhook();
    expect((await scene.stored(payment)).money?.debts).toMatchObject([{ state: 'back' }]);
    expect(rig.accounts()[0]?.refunds).toHaveLength(1);
  });

  it('fails for an operator to close if the payment was charged back', async () => {
    const payment = await sold();
    rig.fake.dispute(payment.id);
    scene.orders.refund(payment.order.reference);
    await scene.settle();
    expect((await scene.stored(payment)).money?.debts).toMatchObject([
      { state: 'failed', failure: expect.stringContaining('charged back') },
    ]);
    expect(rig.accounts()[0]?.refunds).toEqual([]);
  });

  it('is not sent under a new key after a server error, because it may have been made', async () => {
    const { id } = await sold();
    rig.fake.crashes = 'after';
    for (let round = 0; round < 2; round += 1)
      await expect(rig.provider.refund(id, 100, 'r')).rejects.toMatchObject(BUSY);
    expect((await rig.provider.get(id))?.refunds).toMatchObject([{ key: 'r', state: 'made' }]);
  });

  it('is made on a retry although Stripe has stored its refusal', async () => {
    const { id } = await sold('unreturnable');
    await rig.provider.refund(id, 55_300, 'r1');
    expect((await rig.provider.refund(id, 100, 'r2')).state).toBe('failed');
    await rig.forward(4 * DAY_MS, id);
    for (let round = 0; round < 2; round += 1)
      expect((await rig.provider.refund(id, 100, 'r2')).state).toBe('made');
    expect(rig.accounts()[0]?.refunds).toHaveLength(2);
  });

  it('is listed oldest first, across pages', async () => {
    rig.fake.pageMax = 2;
    const { id } = await sold();
    for (const key of ['a', 'b', 'c']) await rig.provider.refund(id, 100, key);
    expect((await rig.provider.get(id))?.refunds.map(({ key }) => key)).toEqual(['a', 'b', 'c']);
  });
});

describe("Stripe's events", () => {
  it('are read across pages and failed calls, and reveal a chargeback', async () => {
    rig.fake.pageMax = 2;
    const [disputed] = [await sold('good', 'o1'), await sold('good', 'o2'), await sold('good', 'o3')];
    rig.fake.dispute(disputed.id);
    expect(await takeLastWebhook()).toBe('ok\n');
    rig.fake.faults.push(503, undefined, 429);
    expect(await scene.reconcile()).toMatchObject([
      { payment: disputed.id, what: expect.stringContaining('chargeback'), mended: false },
    ]);
  });

  it('reveal no chargeback in an inquiry, until the bank withdraws the money', async () => {
    const { id } = await sold();
    rig.fake.dispute(id, 'warning_needs_response');
    expect(await scene.reconcile()).toEqual([]);
    rig.fake.dispute(id);
    expect(await takeLastWebhook()).toBe('ok\n');
    expect(await scene.reconcile()).toMatchObject([{ what: expect.stringContaining('chargeback') }]);
    expect(await rig.provider.get(id)).not.toHaveProperty('keepsTickets');
  });

  it.each([
    ['a part of the amount', 'needs_response', 1, []],
    ['a dispute that the railway has won', 'won', undefined, []],
    ['a status that Stripe has added since', 'escalated', undefined, []],
    ['a dispute that the key may not read', 'needs_response', undefined, [undefined, undefined, 403]],
  ] as const)('keep the tickets after %s', async (_, status, amount, faults) => {
    const { id } = await sold();
    rig.fake.dispute(id, status, amount);
    rig.fake.faults.push(...faults);
    expect(await rig.provider.get(id)).toMatchObject({ isDisputed: true, keepsTickets: true });
  });

  it('reveal no chargeback in a dispute that Stripe has blocked', async () => {
    const payment = await sold();
    rig.fake.dispute(payment.id, 'prevented');
    expect([await scene.reconcile(), (await scene.stored(payment)).state]).toEqual([[], 'sold']);
  });

  it('end the tickets after a chargeback that an exchange rate has made smaller, and report that it was won', async () => {
    const payment = await sold();
    rig.fake.dispute(payment.id, 'needs_response', payment.amount - 1);
    await scene.reconcile();
    expect((await scene.stored(payment)).state).toBe('refunded');
    rig.fake.dispute(payment.id, 'won');
    expect(await scene.reconcile()).toMatchObject([{ what: expect.stringContaining('has won the dispute') }]);
  });

  it('name the payment of a dispute, unless it belongs to another shop', async () => {
    const { id } = await sold();
    rig.fake.dispute(id);
    const webhook = rig.webhooks.at(-1)!;
    const notified = () => rig.provider.getNotified?.(rig.provider.verify(webhook) ?? '', webhook);
    expect(await notified()).toMatchObject({ id, isDisputed: true });
    Object.assign(rig.fake.accounts.rows.get(id)!, { metadata: { cart: '17' } });
    expect([await notified(), await takeLastWebhook()]).toEqual([undefined, 'ok\n']);
  });

  it('are rejected after five minutes', async () => {
    await sold();
    await clock.advance(301_000);
    await expect(takeLastWebhook()).rejects.toMatchObject({ reason: 'UNAUTHENTICATED' });
  });

  it('of another shop on the same account are acknowledged and ignored', async () => {
    const payment = await scene.order();
    Object.assign(rig.fake.accounts.rows.get(payment.id)!, { metadata: { cart: '17' } });
    await rig.pay(payment);
    expect(await takeLastWebhook()).toBe('ok\n');
    expect(await scene.reconcile()).toEqual([]);
    expect((await scene.stored(payment)).state).toBe('held');
  });
});

describe('the calls to Stripe', () => {
  it('stay within its rate limit, and pause after status 429', async () => {
    rig.fake.callsPerSecond = 5;
    const paced = rig.providerWith({ callsPerSecond: 4 });
    for (let call = 0; call < 12; call += 1) await paced.probe();
    rig.fake.faults.push(429);
    await expect(paced.probe()).rejects.toMatchObject({ ...BUSY, retryAfterMs: 1_000 });
    const rejectedMs = clock.monotonicMs();
    await paced.probe();
    expect(clock.monotonicMs() - rejectedMs).toBe(1_000);
  });

  it('are not repeated for each poll of an unpaid order', async () => {
    scene = new Scene(clock, [rig.providerWith({ callsPerSecond: 20 })]);
    const payment = await scene.order();
    const poll = async () =>
      (await scene.service.look({ id: 'alice', role: 'buyer' }, new pb.GetPlacedRequest(payment.order))).order
        ?.state;
    for (let polls = 0; polls < 10; polls += 1) await poll();
    expect(rig.fake.calls).toBe(2);
    await rig.pay(payment, 'lost');
    await clock.advance(2_000);
    expect(await poll()).toBe('sold');
  });

  it.each(['checkout/sessions', 'payment_intents', 'charges', 'refunds', 'events'])(
    'fail the probe if the key may not read %s',
    async (resource) => {
      rig.fake.denied = new RegExp(`^GET /v1/${resource}`);
      await expect(rig.provider.probe()).rejects.toThrow('403');
      rig.fake.denied = undefined;
      await rig.provider.probe();
      const { calls } = rig.fake;
      await rig.provider.probe();
      expect([rig.fake.calls - calls, scene.service.faults()]).toEqual([1, []]);
    },
  );

  it('are a fault if the key may not write, which no probe shows', async () => {
    const { id } = await sold();
    rig.fake.denied = /^POST/;
    await expect(rig.provider.refund(id, 100, 'r')).rejects.toThrow('403');
    await rig.provider.probe();
    expect(scene.service.faults()).toMatchObject([
      { kind: 'provider-refuses', cause: expect.stringContaining('create a refund') },
    ]);
    await expect(scene.order('o2')).rejects.toMatchObject({ ...BUSY, retryAfterMs: 30_000 });
    await clock.advance(15 * 60_000);
    expect(scene.service.faults()).toEqual([]);
  });

  it('never reveal the secret key in an error', async () => {
    const error: unknown = await rig
      .providerWith({ secretKey: 'sk_test_revoked' })
      .probe()
      .catch((cause: unknown) => cause);
    expect(String(error)).toContain('401');
    expect(inspect(error, { depth: null })).not.toContain('revoked');
  });
});

it('does not pause other calls because one payment is locked', async () => {
  const { id } = await sold();
  rig.fake.faults.push('lock_timeout');
  await expect(rig.provider.refund(id, 1, 'k')).rejects.toMatchObject({
    ...BUSY,
    message: expect.stringContaining('locked'),
  });
  expect(await rig.provider.refund(id, 1, 'k')).toMatchObject({ state: 'made' });
});

it('says that a refund waits for its buyer', () => {
  const refund = refundOf({ id: 're_1', amount: 1, currency: 'eur', status: 'requires_action' } as never);
  expect(refund).toMatchObject({ state: 'pending', awaits: expect.stringContaining('buyer') });
});
