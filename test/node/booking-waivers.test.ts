/** Tests that refunds and waivers are recorded when they arise, whatever the sales mode. */

import { describe, expect, vi } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { salesToWire } from '../../src/proto/placement-names.js';
import { Recoveries } from '../../src/railway/services/payments/recoveries.js';
import { type BookingOffice, change, FARE, ride, runOf, scene } from './booking-office.js';

const passengers = ['ann'];
const legs = [ride('G1', 0, 1), ride('D1', 1, 3)];
const RULES = '{ freeRefund: false, changeFee: 10% }';

describe.each(['open', 'paid'] as const)('in the sales mode %s', (mode) => {
  async function book(office: BookingOffice, ways: object = {}): Promise<[string, string]> {
    await office.operator.operations.setSettings({ sales: salesToWire(mode) });
    await office.pass(2_000);
    const { booking } = await office.paid(office.orders.placeItinerary({ legs, passengers, ...ways }));
    return [booking!.orders[0]!.reference, booking!.orders[1]!.reference];
  }
  const refund = async ({ orders }: BookingOffice, reference: string) =>
    (await orders.refund(reference, await orders.quoteRefund(reference))).order;

  scene(
    'a refund records its tickets, fee and waiver',
    async (office) => {
      const [first, second] = await book(office);
      const { money, changes = [], told } = await refund(office, first);
      expect(money?.debts).toMatchObject([{ passengers, fee: FARE / 10, waiver: 'none' }]);
      expect(changes.map(({ kind }) => kind)).toEqual(['held', 'payment opened', 'sold', 'refunded']);
      expect(told).toBeLessThan(changes.length);
      await office.delay('G1', 50);
      expect((await office.orders.quoteRefund(second)).fee).toBe(FARE / 5);
    },
    RULES,
  );

  scene(
    'the second leg stays free after the suspended first one is refunded',
    async (office) => {
      const [first, second] = await book(office);
      await office.operator.tickets.suspendRun({ run: runOf('G1'), reason: 'storm' });
      expect((await refund(office, first)).money?.debts[0]?.waiver).toBe('suspended');
      expect((await refund(office, second)).money?.debts).toMatchObject([{ fee: 0, waiver: 'connection' }]);
    },
    RULES,
  );

  scene(
    'both legs move without a fee, even if the outbox has not reviewed them',
    async (office) => {
      const [first, second] = await book(office);
      await office.services.payments.stop();
      await office.delay('G1', 30);
      await change(office, second, ride('D3', 1, 3));
      expect(await office.orders.quoteChange(first, ride('G5', 0, 1))).toMatchObject({ fee: 0 });
    },
    RULES,
  );

  scene(
    'a connection that breaks because its second train recovers is announced once, and stays free',
    async (office) => {
      const [first, second] = await book(office, { passengers: ['ann', 'bob'] });
      const announced = async () =>
        (await office.orders.get(first))
          .booking!.orders.flatMap(({ changes = [] }) => changes)
          .filter(({ kind }) => kind === 'connection broken').length;
      await office.delay('D1', 35);
      await office.delay('G1', 35);
      expect(await announced()).toBe(0);
      await office.delay('D1', 0);
      expect(await announced()).toBe(1);
      await office.delay('G1', 50);
      await office.delay('G1', 0);
      expect(await announced()).toBe(1);
      expect((await office.orders.get(first)).booking?.broken).toBeUndefined();
      expect(await office.orders.quoteRefund(second)).toMatchObject({ fee: 0, waiver: 'connection' });
      expect((await office.operator.ledger.listOutbox({ kinds: ['money'] })).waiting).toBe(0);
    },
    RULES,
  );

  scene(
    'a connection that was sold during a delay is broken when the delay ends',
    async (office) => {
      await office.delay('G3', 30);
      const [, second] = await book(office, { legs: [legs[0], ride('G3', 1, 3)] });
      await office.delay('G3', 0);
      expect((await office.orders.quoteRefund(second)).fee).toBe(0);
    },
    RULES,
  );

  scene(
    'the ticket home is free once the late outward journey is given up',
    async (office) => {
      const [out, home] = await book(office, { legs: [legs[0]], returnLegs: [ride('D5', 1, 2)] });
      await office.delay('G1', 300);
      expect((await office.orders.quoteRefund(home)).fee).toBe(FARE / 10);
      await refund(office, out);
      expect((await office.orders.quoteRefund(home)).fee).toBe(0);
    },
    RULES,
  );
});

scene('an erasure leaves no key that names the buyer, once its empty list has expired', async (office) => {
  const { orders, operator, services } = office;
  const { order } = await office.paid(orders.place({ ...legs[0]!, passengers }));
  await change(office, order.reference, ride('G3', 0, 1));
  await orders.setContact({ email: 'alice@example.org' });
  await operator.kv.put('railkv/changes/alice2 other', '');
  await services.orders.eraseBuyer(
    { id: 'olga', role: 'operator' },
    new pb.EraseBuyerRequest({ buyer: 'alice', force: true }),
    Infinity,
  );
  await office.pass(16 * 60_000);
  const left: string[] = [];
  for await (const { key } of operator.kv.scan({ prefix: 'railkv/', read: 'linearizable' })) left.push(key);
  expect(left.filter((key) => key.includes('alice'))).toEqual(['railkv/changes/alice2 other']);
});

scene(
  'the first reconciliation after a recovery ends a leg whose primary is lost',
  async ({ operator, services }) => {
    const { ledger, tickets, cluster } = operator;
    const links = [
      { kind: 'leg', role: 'secondary', reference: 'jinghu/G1/2026-12-02/lost', share: FARE },
    ] as const;
    const { reference } = await ledger.hold({
      ...legs[1]!,
      passengers,
      fares: [FARE],
      currency: 'CNY',
      holdMs: 60_000,
      links,
    });
    await ledger.paid(reference, { payment: 'pay_lost', amount: FARE, currency: 'CNY' });
    const reconciled = async () => {
      for await (const _ of services.payments.reconcile(
        { id: 'olga', role: 'operator' },
        new pb.ReconcileRequest(),
      ));
      return (await tickets.order(reference, { read: 'linearizable' })).state;
    };
    expect(await reconciled()).toBe('sold');
    vi.spyOn(services.railkv.cluster, 'nodeStatus').mockResolvedValue({
      ...(await cluster.nodeStatus('n1')),
      recoveryEpoch: 1,
    });
    expect(await reconciled()).toBe('refunded');
    const recoveries = new Recoveries(services.railkv, services.clock);
    expect(await recoveries.needsSearch(await recoveries.survey())).toBe(false);
  },
);
