import { generateKeyPairSync } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { pb } from '../../../../proto/index.js';
import { DAY_MS } from '../../../../rules/dates.js';
import { type ProviderPayment, UNKNOWN_ORDER } from '../provider.js';
import { ALIPAY_APP_ID } from '../testing/fakes/fake-alipay.js';
import { alipayRig } from '../testing/fakes/provider-rigs.js';
import { Scene } from '../testing/fakes/provider-scene.js';
import { SkippingClock } from '../testing/fakes/skipping-clock.js';
import { PAY_MS } from '../testing/orders-in-memory.js';
import { termsOf } from '../testing/terms.js';
import { fromYuan, toYuan } from './alipay-fields.js';

let clock: SkippingClock;
let rig: Awaited<ReturnType<typeof alipayRig>>;
let scene: Scene;
beforeEach(async () => {
  clock = new SkippingClock();
  rig = await alipayRig(clock);
  scene = new Scene(clock, [rig.provider]);
});
afterEach(() => rig.close());

async function sold(): Promise<ProviderPayment> {
  const payment = await scene.order();
  await rig.pay(payment);
  await scene.look(payment);
  return payment;
}

async function listed(sinceMs: number): Promise<ProviderPayment[]> {
  return await Array.fromAsync(rig.provider.list(sinceMs));
}

describe('an Alipay link', () => {
  it('is made without a call, and can be opened until the last moment before the deadline', async () => {
    const payment = await scene.order();
    expect(rig.fake.calls).toBe(0);
    await clock.advance(PAY_MS - 1);
    await rig.pay(payment);
    expect((await scene.look(payment)).state).toBe('sold');
  });

  it('that was not opened keeps the seats until it has expired', async () => {
    const payment = await scene.order();
    await clock.advance(PAY_MS);
    await expect(scene.settle()).rejects.toThrow('still pending');
    await clock.advance(90_000);
    await scene.settle();
    expect((await scene.stored(payment)).state).toBe('expired');
  });

  it('is listed for as long as it can be paid, although its trade was created earlier', async () => {
    const payment = await scene.order();
    await rig.pay(payment, 'declined');
    const listedAfter = async (ms: number): Promise<string[]> => {
      await clock.advance(ms);
      return (await listed(clock.wallMs())).map(({ id }) => id);
    };
    expect([await listedAfter(PAY_MS), await listedAfter(PAY_MS)]).toEqual([[payment.id], []]);
  });

  it('of a cancelled order leaves no pending task, and money that still arrives is refunded', async () => {
    const payment = await scene.order();
    scene.orders.cancel(payment.order.reference);
    await scene.settle();
    expect(scene.orders.owed()).toEqual([]);
    await rig.pay(payment, 'lost');
    await scene.reconcile();
    await scene.settle();
    expect(await scene.stored(payment)).toMatchObject({
      state: 'cancelled',
      money: { debts: [{ amount: 55_300, state: 'back' }] },
    });
  });

  it('is refused for another currency, and for names that Alipay cannot store', async () => {
    expect(scene.service.priceProblem('EUR')).toContain('only in CNY');
    await expect(scene.order('o1', [10 ** 11])).rejects.toMatchObject({ reason: 'NO_FARE' });
    const order = { cluster: 'main', reference: '线'.repeat(128), buyer: 'alice' };
    await expect(rig.provider.create(termsOf(order), 'k')).rejects.toThrow('384 bytes');
  });

  it.each([
    [true, true, 'alipay.trade.wap.pay'],
    [true, false, 'alipay.trade.page.pay'],
    [false, true, 'alipay.trade.page.pay'],
  ])('with the mobile product %s and a phone %s uses %s', async (mobileWebsite, onPhone, method) => {
    scene = new Scene(clock, [rig.providerWith({ mobileWebsite })]);
    const { reference } = scene.orders.place('o1');
    const begin = async () =>
      (
        await scene.service.begin(
          { id: 'alice', role: 'buyer' },
          new pb.GetPlacedRequest({ reference, onPhone }),
        )
      ).url ?? '';
    const urls = [await begin(), await begin()];
    expect(urls.map((url) => new URL(url).searchParams.get('method'))).toEqual([method, method]);
    expect((await rig.pay({ url: urls[0] ?? '' })).status).toBe(302);
  });

  it('is refused with a return address that is too long for Alipay', async () => {
    const { reference } = scene.orders.place('o1');
    const begin = (length: number) =>
      scene.service.payments.begin(reference, 'alice', clock.wallMs(), {
        returnUrl: 'https://shop.invalid/'.padEnd(length, 'x'),
      });
    await expect(begin(257)).rejects.toMatchObject({ reason: 'INVALID_REQUEST' });
    expect((await rig.pay(await begin(256))).status).toBe(302);
  });

  it('converts amounts exactly', () => {
    expect([1, 1_005, 10_000_000_000].map(toYuan)).toEqual(['0.01', '10.05', '100000000.00']);
    expect(['0.07', '8.2', '553'].map(fromYuan)).toEqual([7, 820, 55_300]);
    expect(() => fromYuan('1e3')).toThrow('invalid amount');
  });
});

describe('an Alipay trade whose query does not name its order', () => {
  it('is sold by its notification, and listed with an unknown order', async () => {
    rig.fake.hidesPassback = true;
    const payment = await scene.order();
    await rig.pay(payment);
    expect(await scene.service.takeWebhook({ provider: 'alipay', ...rig.webhooks[0]! })).toBe('success');
    expect((await scene.stored(payment)).state).toBe('sold');
    expect(await listed(0)).toMatchObject([{ id: payment.id, order: UNKNOWN_ORDER, state: 'paid' }]);
  });
});

describe('a refund at Alipay', () => {
  it.each(['ACQ.BUYER_ENABLE_STATUS_FORBID', 'ACQ.NOT_ALLOW_PARTIAL_REFUND'])(
    'fails after %s, and can be retried',
    async (code) => {
      const { id } = await sold();
      rig.fake.refundRefusal = code;
      expect(await rig.provider.refund(id, 100, 'r')).toMatchObject({
        state: 'failed',
        failure: expect.stringContaining(code),
      });
      rig.fake.refundRefusal = undefined;
      expect((await rig.provider.refund(id, 100, 'r')).state).toBe('made');
    },
  );

  it('has an unknown outcome after a system error', async () => {
    const { id } = await sold();
    rig.fake.refundRefusal = 'ACQ.SYSTEM_ERROR';
    await expect(rig.provider.refund(id, 100, 'r')).rejects.toMatchObject({ reason: 'SERVER_BUSY' });
  });

  it('waits three seconds after the response to the previous one', async () => {
    const { id } = await sold();
    const paced = rig.providerWith({ callsPerSecond: 1 });
    await paced.get(id); // The rate limit then delays the first refund by a second.
    const refunds = await Promise.all(['a', 'b', 'c'].map((key) => paced.refund(id, 100, key)));
    expect(refunds.map(({ state }) => state)).toEqual(['made', 'made', 'made']);
  });

  it.each([2 * 3_600_000, 20 * DAY_MS])(
    'that is made %d ms after the payment is listed within a day, and then left out',
    async (ms) => {
      const { id } = await sold();
      await clock.advance(ms);
      await rig.provider.refund(id, 100, 'console');
      const days: number[] = [];
      for (let pass = 0; pass < 12; pass += 1) {
        const sinceMs = clock.wallMs();
        await clock.advance(DAY_MS / 4);
        if ((await listed(sinceMs)).some(({ refunded }) => refunded === 100)) days.push(Math.floor(pass / 4));
      }
      expect(days[0]).toBe(0);
      expect(days).not.toContain(2);
    },
  );
});

describe('the calls to Alipay', () => {
  it.each(['trade/query', 'refund/query', 'trade/close', 'bill/sell/query'])(
    'fail the probe without the permission for %s',
    async (path) => {
      rig.fake.denied = new RegExp(path);
      await expect(rig.provider.probe()).rejects.toThrow('insufficient-isv-permissions');
      expect(scene.service.faults()).toMatchObject([
        { kind: 'provider-refuses', cause: expect.stringContaining(path) },
      ]);
      rig.fake.denied = undefined;
      await rig.provider.probe();
      expect(scene.service.faults()).toEqual([]);
    },
  );

  it.each(['SYSTEM_BUSY', 'SYSTEM_RATE_LIMIT'])('are repeated after %s', async (code) => {
    await sold();
    rig.fake.billError = code;
    expect(await listed(0)).toHaveLength(1);
  });
});

describe('an Alipay trade that is closed by a full refund', () => {
  it.each([false, true])(
    'counts as paid, also if the response was lost (pay date hidden: %s)',
    async (hides) => {
      rig.fake.hidesPayDate = hides;
      const payment = await scene.order();
      await rig.pay(payment);
      await scene.look(payment);
      scene.orders.refund(payment.order.reference);
      rig.fake.faults.push(undefined, undefined, 'lost', 503);
      await expect(scene.settle()).rejects.toMatchObject({ reason: 'SERVER_BUSY' });
      rig.fake.faults.length = 0;
      await scene.settle();
      expect((await scene.stored(payment)).money).toMatchObject({
        state: 'paid',
        debts: [{ state: 'back' }],
      });
      expect((await scene.begin(payment.order.reference)).state).toBe('paid');
      expect([rig.accounts()[0]?.refunds.length, await scene.reconcile()]).toEqual([1, []]);
    },
  );
});

describe("Alipay's signatures", () => {
  it('are checked on responses, and a wrong application key is reported', async () => {
    const payment = await scene.order();
    await rig.pay(payment);
    const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 1_024 });
    await expect(rig.providerWith({ alipayPublicKey: publicKey }).get(payment.id)).rejects.toThrow(
      "check Alipay's public key",
    );
    await expect(rig.providerWith({ privateKey }).probe()).rejects.toThrow('invalid-signature');
  });

  it('on notifications of another application or another shop are acknowledged and ignored', async () => {
    const number = (await scene.order()).id.replace('alipay:', '');
    for (const fields of [
      { app_id: '2021999', out_trade_no: number },
      { app_id: ALIPAY_APP_ID, out_trade_no: 'cart_17' },
    ]) {
      const body = Buffer.from(rig.fake.notification(fields));
      expect(await scene.service.takeWebhook({ provider: 'alipay', headers: {}, body })).toBe('success');
    }
    expect(rig.fake.calls).toBe(0);
  });
});

it('lists the refund of a payment that is older than the span of one query', async () => {
  const { id } = await sold();
  await clock.advance(100 * 86_400_000);
  await rig.provider.refund(id, 1, 'in the console');
  expect(await listed(clock.wallMs() - 86_400_000)).toMatchObject([{ id, refunded: 1 }]);
});
