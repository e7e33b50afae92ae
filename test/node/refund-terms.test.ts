/**
 * Tests refunds on three whole nodes: the refund terms in force at the sale, the upgrade to the cluster level that stores those
 * terms, and refunds by staff.
 */
import { describe, expect, it } from 'vitest';
import type { Order } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import { VERSIONS, type Versions } from '../../src/proto/versions.js';
import { readRules } from '../../src/railway/sales/rules/rules.js';
import type { Cluster } from '../sim/cluster.js';
import { ALICE, OrderServices } from '../sim/order-services.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const FARE = 55_300;
const HOUR = 3_600_000;
const STAFF = { id: 'dora', role: 'operator' } as const;
const flatFee = (percent: number) =>
  readRules(`{ refundFee: [{ before: 0, percent: ${percent} }], freeRefund: off }`, 'r');

let cluster: Cluster;
let shop: OrderServices;

async function start(versions: Versions = VERSIONS): Promise<void> {
  ({ cluster } = await trainOnSale({ versions }));
  shop = await OrderServices.start(cluster);
  shop.rules = flatFee(10);
}

async function bought(key: string, ids = [key]): Promise<string> {
  const { order } = await shop.finish(
    shop.place(key, { passengers: ids.map((passengerId) => ({ passengerId })) }),
  );
  await shop.finish(shop.pay(order?.reference ?? ''));
  return order?.reference ?? '';
}

const feeOf = async (reference: string) => (await shop.finish(shop.quote(reference))).fee;
const stored = (reference: string): Promise<Order> =>
  shop.finish(shop.railkv.tickets.order(reference, { buyer: ALICE.id, read: 'linearizable' }));
const statesOf = async (reference: string) => (await stored(reference)).tickets.map(({ state }) => state);

describe('a ticket', () => {
  it('is refunded with the fee and the free refund that it was sold with', async () => {
    await start();
    const atTen = await bought('k1');
    shop.rules = readRules('{}', 'r');
    const withFreeRefund = await bought('k2');
    shop.rules = flatFee(50);
    const atFifty = await bought('k3');
    expect([await feeOf(atTen), await feeOf(withFreeRefund), await feeOf(atFifty)]).toEqual([
      5_530, 0, 27_650,
    ]);
    await shop.finish(shop.refund(atTen, FARE - 5_530));
    expect(await stored(atTen)).toMatchObject({
      state: 'refunded',
      money: { debts: [{ amount: FARE - 5_530 }] },
    });
  });

  it.each([[[]], [null as never]])('is not refunded for the passengers %j', async (passengers) => {
    await start();
    const reference = await bought('k1', ['ann', 'ben']);
    const { tickets, ledger, orders } = shop.railkv;
    const nobody = { buyer: ALICE.id, passengers };
    for (const call of [
      () => tickets.refund(reference, nobody),
      () => ledger.refund(reference, { owed: 0, passengers }, nobody),
      () => orders.quoteRefund(reference, nobody),
      () => orders.refund(reference, { back: 0 }, nobody),
      () => orders.refundInFull(reference, 'late', nobody),
    ])
      await expect(shop.finish<unknown>(call())).rejects.toMatchObject({ metadata: { field: 'passengers' } });
    expect(await statesOf(reference)).toEqual(['sold', 'sold']);
  });
});

describe('a refund in full', () => {
  const inFull = (reference: string, request: pb.RefundInFullRequest.$Properties) =>
    shop.finish(
      shop.orders.refundInFull(
        STAFF,
        new pb.RefundInFullRequest({ reference, buyer: ALICE.id, reason: 'late', ...request }),
        shop.byMs,
      ),
    );

  it('returns the whole fare of each ticket once, also after departure', async () => {
    await start();
    const reference = await bought('k1', ['ann', 'ben', 'cem']);
    await inFull(reference, { passengerIds: ['ben'] });
    expect(await statesOf(reference)).toEqual(['sold', 'refunded', 'sold']);
    shop.clock.offsetMs += 35 * HOUR;
    await expect(feeOf(reference)).rejects.toMatchObject({ reason: 'DEPARTED' });
    await inFull(reference, { allPassengers: true });
    await expect(inFull(reference, { allPassengers: true })).rejects.toMatchObject({
      reason: 'ALREADY_REFUNDED',
    });
    const debts = [{ amount: FARE }, { amount: 2 * FARE }];
    expect(await stored(reference)).toMatchObject({ state: 'refunded', money: { debts } });
  });

  it('needs a reason, and exactly one selection of passengers', async () => {
    await start();
    const reference = await bought('k1', ['ann']);
    for (const [request, field] of [
      [{ allPassengers: true, reason: ' ' }, 'reason'],
      [{ allPassengers: true, reason: 'x'.repeat(201) }, 'reason'],
      [{ passengerIds: [] }, 'passenger_ids'],
      [{ allPassengers: true, passengerIds: ['ann'] }, 'passenger_ids'],
    ] satisfies [pb.RefundInFullRequest.$Properties, string][])
      await expect(inFull(reference, request)).rejects.toMatchObject({
        reason: 'INVALID_REQUEST',
        metadata: { field },
      });
    expect(await statesOf(reference)).toEqual(['sold']);
  });
});
