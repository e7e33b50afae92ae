import { beforeEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../client/testing/virtual-clock.js';
import { seededRandom } from '../../../../env/seeded-random.js';
import { HOUR_MS } from '../../../../rules/dates.js';
import type { HttpRequest } from '../../http-exchange.js';
import type { PaidOrder, ProviderPayment } from '../provider.js';
import { BankInMemory, SECRET } from '../testing/bank-in-memory.js';
import { termsOf } from '../testing/terms.js';
import { KEY_LIFE_MS } from './bank.js';
import { balanceOf } from './book.js';
import { seededFaults } from './fault-profile.js';

const order: PaidOrder = { cluster: 'main', reference: 'jinghu/G1/2026-12-01/o1', buyer: 'alice' };

let clock: VirtualClock;
let heard: HttpRequest[];
let bank: BankInMemory;
beforeEach(() => {
  clock = new VirtualClock();
  heard = [];
  bank = new BankInMemory(clock, (request) => {
    heard.push(request);
    return Promise.resolve({ status: 200, headers: {}, body: '' });
  });
});

const open = (key = order.reference): Promise<ProviderPayment> => bank.provider.create(termsOf(order), key);
const now = async (id: string): Promise<ProviderPayment> => (await bank.provider.get(id))!;

async function paidWith(card: string): Promise<ProviderPayment> {
  const { id } = await open();
  await bank.pay(id, card).catch(() => undefined);
  return await now(id);
}

describe('the sandbox bank', () => {
  it('makes one payment for a key, until it forgets the key', async () => {
    const { id } = await open();
    expect((await open()).id).toBe(id);
    await expect(bank.provider.create(termsOf(order, 1), order.reference)).rejects.toThrow('409');
    await clock.advance(KEY_LIFE_MS);
    expect((await open()).id).not.toBe(id);
  });

  it('keeps everything that it acknowledged after kill -9', async () => {
    const paid = await paidWith('good');
    const refund = await bank.provider.refund(paid.id, 300, 'r1');
    bank.restart();
    expect(await now(paid.id)).toMatchObject({ state: 'paid', refunds: [refund] });
    expect(await bank.provider.refund(paid.id, 300, 'r1')).toEqual(refund);
  });

  it.each([
    ['good', 'paid', 55_300],
    ['declined', 'open', 0],
    ['slow', 'pending', 0],
    ['lost', 'paid', 55_300],
    ['late', 'open', 0],
    ['short', 'paid', 55_299],
  ])('with the card %s has a payment that is %s, and %i came in', async (card, state, balance) => {
    const payment = await paidWith(card);
    expect([payment.state, balanceOf(payment)]).toEqual([state, balance]);
  });

  it('takes a good card after one that was declined, and none after that', async () => {
    const { id } = await paidWith('declined');
    expect(JSON.parse((await bank.pay(id)).body)).toMatchObject({ state: 'paid' });
    expect((await bank.pay(id)).status).toBe(409);
  });

  it('does not close a pending payment, and applies a late payment even after a restart', async () => {
    const slow = await paidWith('slow');
    expect((await bank.provider.close(slow.id)).state).toBe('pending');
    await clock.advance(10_000);
    expect((await now(slow.id)).state).toBe('paid');

    const late = await open('another');
    await bank.pay(late.id, 'late');
    expect((await bank.provider.close(late.id)).state).toBe('closed');
    bank.restart();
    await bank.bank.forward(HOUR_MS);
    expect((await now(late.id)).state).toBe('paid');
  });

  it('charges twice: a payment of its own, for the same order', async () => {
    const first = await paidWith('twice');
    const all = await Array.fromAsync(bank.provider.list(0));
    expect(all.map(({ id, order, state }) => [id === first.id, order, state])).toEqual([
      [true, order, 'paid'],
      [false, order, 'paid'],
    ]);
  });

  it('refunds no more than it received, and a refund can fail days later', async () => {
    const { id } = await paidWith('unreturnable');
    expect(await bank.provider.refund(id, 55_301, 'r0')).toMatchObject({ state: 'failed' });
    expect(await bank.provider.refund(id, 55_300, 'r1')).toMatchObject({ state: 'made' });
    await bank.bank.forward(72 * HOUR_MS);
    expect((await now(id)).refunds).toMatchObject([
      { key: 'r1', state: 'failed', failure: expect.any(String) },
    ]);
    expect(await bank.provider.refund(id, 55_300, 'r2')).toMatchObject({ state: 'made' });
    expect(balanceOf(await now(id))).toBe(0);
  });

  it('sends one signed webhook for a paid payment, and none for opening it or for a declined card', async () => {
    const { id } = await paidWith('declined');
    await bank.pay(id);
    await clock.advance(0);
    const webhooks = heard.map(({ headers, body }) => ({ headers, body: Buffer.from(body) }));
    expect(webhooks.map((webhook) => bank.provider.verify(webhook))).toEqual([id]);
    bank.restart();
    await clock.advance(HOUR_MS);
    expect(heard).toHaveLength(1);
  });

  it('shows the payment page to anyone, but merchant data only with the secret', async () => {
    const { id, url } = await open();
    const page = await bank.call({ method: 'GET', url, headers: {}, body: '' });
    expect(page.body).toContain('CNY 553.00');
    const asked = { method: 'GET', url: `http://bank/payments/${id}`, body: '' };
    expect((await bank.call({ ...asked, headers: {} })).status).toBe(401);
    expect((await bank.call({ ...asked, headers: { authorization: `Bearer ${SECRET}` } })).status).toBe(200);
  });

  it('injects the same faults for the same seed', () => {
    const draw = (seed: number): unknown[] => {
      const faults = seededFaults(seededRandom(seed), 0.5);
      return Array.from({ length: 50 }, () => [faults.call(), faults.card(), faults.webhook()]);
    };
    expect(draw(7)).toEqual(draw(7));
    expect(new Set(draw(7).map((each) => JSON.stringify(each))).size).toBeGreaterThan(5);
  });
});
