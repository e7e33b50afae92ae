import { generateKeyPairSync } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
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
      const ids: string[] = [];
      for await (const { id } of rig.provider.list(clock.wallMs())) ids.push(id);
      return ids;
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

  it('converts amounts exactly', () => {
    expect([1, 1_005, 10_000_000_000].map(toYuan)).toEqual(['0.01', '10.05', '100000000.00']);
    expect(['0.07', '8.2', '553'].map(fromYuan)).toEqual([7, 820, 55_300]);
    expect(() => fromYuan('1e3')).toThrow('invalid amount');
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
