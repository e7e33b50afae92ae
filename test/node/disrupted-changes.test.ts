/** Tests that cancellations, delays and new times reach changed tickets, unpaid changes and waiters. */

import { join } from 'node:path';
import { describe, expect, vi } from 'vitest';
import { type PlacedOrder, RailkvError } from '../../src/client/index.js';
import { runsLinkedToYounger } from '../../src/ops/backup/linked-runs.js';
import { pb } from '../../src/proto/index.js';
import { viewOrder } from '../../src/railway/sales/order-view.js';
import { readTemplates } from '../../src/railway/services/main/template-files.js';
import { messagesOf } from '../../src/railway/services/notifications/message.js';
import { keyOfRecord } from '../../src/railway/services/payments/refund-keys.js';
import { projectRoot } from '../cluster/project-root.js';
import { type BookingOffice, change, FARE, refusalOf, ride, runOf, scene } from './booking-office.js';

const FEE = FARE / 10;
/** The nodes deliver a failed task again within this time. */
const REDELIVERY_MS = 120_000;
const OLGA = { id: 'olga', role: 'operator' } as const;
const passengers = ['ann', 'bob'];
const ANN = { passengers: ['ann'] };

/** Runs a scene with a change fee, and checks that it leaves no task behind. */
const withFee = (title: string, test: (office: BookingOffice) => Promise<void>, fee = '10%'): void =>
  scene(
    title,
    async (office) => {
      await test(office);
      await office.pass(3_000);
      expect((await office.operator.ledger.listOutbox({ kinds: ['money'] })).waiting).toBe(0);
    },
    `{ freeRefund: false, changeFee: ${fee}, droppedADay: 1 }`,
  );

const buy = (office: BookingOffice, to = 1): Promise<PlacedOrder> =>
  office.paid(office.orders.place({ ...ride('G1', 0, to), passengers }));
const viewOf = async ({ orders, services }: BookingOffice, { order }: PlacedOrder) =>
  viewOrder(await orders.get(order.reference), services.clock.wallMs());
const refund = async ({ orders }: BookingOffice, { order }: PlacedOrder, who = {}) =>
  orders.refund(order.reference, await orders.quoteRefund(order.reference, who), who);

async function changed(office: BookingOffice, who = {}): Promise<[PlacedOrder, PlacedOrder]> {
  const old = await buy(office);
  return [old, await office.paid(change(office, old.order.reference, { ...ride('D1', 0, 1), ...who }))];
}

describe('a change fee', () => {
  withFee(
    'keeps every earlier run of its booking from the archive while the last run is young',
    async (office) => {
      const [, next] = await changed(office);
      await office.delay('D1', 70);
      await change(office, next.order.reference, ride('D3', 0, 1));
      const kept = async (...trains: Parameters<typeof runOf>[0][]): Promise<number> =>
        (
          await runsLinkedToYounger(
            office.operator,
            trains.map(runOf).map((run) => ({ ...run, runs: [run] })),
            {},
          )
        ).size;
      expect([await kept('G1', 'D1'), await kept('G1', 'D1', 'D3')]).toEqual([2, 0]);
    },
  );

  withFee(
    'and the refund of the new order are no difference once the old order is archived',
    async (office) => {
      const old = await buy(office, 3);
      const next = await change(office, old.order.reference, ride('G1', 0, 1));
      await refund(office, next);
      await office.pass(3_000);
      const { payments, railkv } = office.services;
      const read = railkv.tickets.order.bind(railkv.tickets);
      const spy = vi
        .spyOn(railkv.tickets, 'order')
        .mockImplementation((reference, options) =>
          reference === old.order.reference
            ? Promise.reject(new RailkvError('RUN_RETIRED', 'archived'))
            : read(reference, options),
        );
      const found = [];
      for await (const { differences } of payments.reconcile(OLGA, new pb.ReconcileRequest()))
        found.push(...(differences ?? []));
      expect(spy.mock.calls.map(([reference]) => reference)).toContain(next.order.reference);
      spy.mockRestore();
      expect(found).toEqual([]);
    },
  );

  withFee('becomes a difference if the old order is archived', async (office) => {
    const [old, next] = await changed(office);
    const { payments, orders } = office.services;
    const { tickets } = office.services.railkv;
    const read = tickets.order.bind(tickets);
    const spy = vi
      .spyOn(tickets, 'order')
      .mockImplementation((reference, options) =>
        reference === old.order.reference
          ? Promise.reject(new RailkvError('RUN_RETIRED', 'archived'))
          : read(reference, options),
      );
    await orders.refundInFull(
      OLGA,
      new pb.RefundInFullRequest({
        reference: next.order.reference,
        buyer: 'alice',
        allPassengers: true,
        reason: 'claim',
      }),
      Infinity,
    );
    await office.pass(3_000);
    spy.mockRestore();
    expect((await payments.listDifferences(OLGA, new pb.ListDifferencesRequest())).differences).toMatchObject(
      [{ what: expect.stringContaining(`change fee, but the old order ${old.order.reference}`) }],
    );
  });

  withFee(
    'returns for the one passenger whose new train is cancelled, and the message says so',
    async (office) => {
      const [old, next] = await changed(office, ANN);
      expect(await office.kept(old, next)).toBe(2 * FARE + FEE);
      await office.cancel('D1');
      expect(await office.kept(old, next)).toBe(FARE);
      expect((await viewOf(office, old)).refunds[1]).toMatchObject({
        ...ANN,
        amount: FEE,
        waiver: 'change-fee',
      });
      const message = messagesOf((await viewOf(office, next)).order, 'alice').find(
        ({ kind }) => kind === 'withdrawn',
      );
      expect(readTemplates(join(projectRoot, 'examples/messages')).render(message!, 'en').text).toContain(
        'fee for your change from G1',
      );
    },
  );

  withFee('stays for a passenger who had returned the ticket', async (office) => {
    const [old, next] = await changed(office);
    await refund(office, next, ANN);
    await office.cancel('D1');
    expect(await office.kept(old, next)).toBe(2 * FEE);
  });

  withFee(
    'returns to the cent in shares, through staff and after a delay',
    async (office) => {
      const [old, next] = await changed(office);
      expect(await office.kept(old, next)).toBe(2 * FARE + 667);
      const request = new pb.RefundInFullRequest({
        reference: next.order.reference,
        buyer: 'alice',
        passengerIds: ['bob'],
        reason: 'ill',
      });
      await office.services.orders.refundInFull(OLGA, request, Infinity);
      expect([FARE + 333, FARE + 334]).toContain(await office.kept(old, next));
      await office.delay('D1', 70);
      await refund(office, next);
      expect(await office.kept(old, next)).toBe(0);
    },
    '3.335%',
  );

  withFee('of an exchange returns after a further, forced change', async (office) => {
    const old = await buy(office, 3);
    const next = await change(office, old.order.reference, ride('G1', 0, 1));
    await office.delay('G1', 70);
    await change(office, next.order.reference, { ...ride('D3', 0, 1), ...ANN });
    const before = await office.kept(old);
    await office.cancel('D3');
    expect(await office.kept(old)).toBe(before / 2);
    await office.cancel('G1');
    expect(await office.kept(old)).toBe(0);
  });

  for (const isApplied of [false, true])
    withFee(
      `returns once if a process fails ${isApplied ? 'after' : 'before'} recording it, and another continues`,
      async (office) => {
        const orders = await changed(office);
        const { ledger } = office.services.railkv;
        const review = ledger.review.bind(ledger);
        const failing = vi.spyOn(ledger, 'review').mockImplementation(async (...call) => {
          if (isApplied) await Promise.all([review(...call), review(...call)]);
          throw new RailkvError('UNREACHABLE', 'no response');
        });
        await office.cancel('D1');
        expect(failing).toHaveBeenCalled();
        (await office.beside()).services.payments.start();
        await office.services.payments.stop();
        await office.pass(REDELIVERY_MS);
        expect(await office.kept(...orders)).toBe(0);
      },
    );

  withFee('returns if the new train is cancelled before the old tickets have ended', async (office) => {
    const down = vi
      .spyOn(office.services.railkv.ledger, 'transfer')
      .mockRejectedValue(new RailkvError('NO_LEADER', 'the group is down'));
    const orders = await changed(office);
    await office.cancel('D1');
    down.mockRestore();
    await office.pass(REDELIVERY_MS);
    expect(await office.kept(...orders)).toBe(0);
  });

  withFee('whose refund the store has lost is recorded again, and ends no ticket', async (office) => {
    const [old, next] = await changed(office, ANN);
    const payment = old.order.money!.payment!;
    await office.pass(3_000);
    await office.services.bank.provider.refund(payment, FEE, keyOfRecord(payment, old.order, 2));
    for await (const _ of office.services.payments.reconcile(OLGA, new pb.ReconcileRequest()));
    expect(await viewOf(office, old)).toMatchObject({ status: 'sold', refunded: FARE });
    await office.cancel('D1');
    expect(await office.kept(old, next)).toBe(FARE);
  });
});

describe('a forced change', () => {
  withFee('neither uses up the one change nor gives another', async (office) => {
    const old = await buy(office);
    await office.delay('G1', 70);
    const forced = await change(office, old.order.reference, ride('D1', 0, 1));
    expect((await viewOf(office, forced)).can.change).toBe(true);
    const chosen = await office.paid(change(office, forced.order.reference, ride('D3', 0, 1)));
    await office.shift('D3', 5);
    const last = await change(office, chosen.order.reference, ride('D5', 0, 1));
    expect((await viewOf(office, last)).can.change).toBe(false);
    expect(await refusalOf(change(office, last.order.reference, ride('G5', 0, 1)))).toMatchObject({
      reason: 'ALREADY_CHANGED',
    });
    expect(await office.kept(old, chosen)).toBe(2 * (FARE + FEE));
  });

  withFee('includes the leg after a train that was moved earlier, but not the way home', async (office) => {
    const { orders } = office;
    const sold = await office.paid(
      orders.placeItinerary({
        legs: [ride('G1', 0, 1), ride('D1', 1, 2)],
        returnLegs: [ride('D5', 0, 1)],
        passengers,
      }),
    );
    const [first, second, home] = sold.booking!.orders.map(({ reference }) => reference);
    await office.shift('G1', -180);
    expect((await orders.quoteChange(home!, ride('D5', 1, 2))).fee).toBe(2 * FEE);
    expect((await orders.quoteRefund(second!)).fee).toBe(2 * FEE);
    await change(office, second!, ride('D3', 1, 2));
    await change(office, first!, ride('G5', 0, 1));
    expect(await office.kept(sold)).toBe(6 * FARE);
  });
});

describe('an unpaid change whose old train is cancelled', () => {
  withFee('is paid as an order of its own', async (office) => {
    const old = await office.paid(
      office.orders.placeItinerary({ legs: [ride('G1', 0, 1), ride('D3', 1, 2)], passengers }),
    );
    const held = await change(office, old.order.reference, { ...ride('D1', 0, 1), ...ANN });
    await office.cancel('G1');
    expect(await office.kept(old, await office.paid(held))).toBe(3 * FARE);
    const { status, can, booking } = await viewOf(office, held);
    expect([status, can.change, booking]).toEqual(['sold', true, undefined]);
    expect((await office.orders.quoteChange(held.order.reference, ride('G3', 0, 1))).fee).toBe(FEE);
  });

  withFee('is cancelled without counting against its buyer', async (office) => {
    const held = await change(office, (await buy(office)).order.reference, ride('D1', 0, 1));
    await office.cancel('G1');
    await office.orders.cancel(held.order.reference);
    expect((await office.orders.place({ ...ride('D1', 0, 1), passengers })).order.state).toBe('held');
  });
});

describe('a waitlist request', () => {
  async function wait(office: BookingOffice) {
    await office.fill('G1');
    const free = await office.fill('D1');
    return {
      free,
      held: await office.orders.placeWaiting({ choices: [ride('G1', 0, 2), ride('D1', 0, 1)], passengers }),
    };
  }

  for (const isPaid of [true, false])
    withFee(`that is ${isPaid ? 'paid' : 'unpaid'} continues without its dearest choice`, async (office) => {
      const { free, held } = await wait(office);
      if (isPaid) await office.paid(held);
      await office.cancel('G1');
      if (!isPaid) await office.paid(held);
      const view = await viewOf(office, held);
      expect(view).toMatchObject({ status: 'waiting', refunded: 0, order: { waiting: { closed: true } } });
      await free();
      expect([await office.kept(view), await office.free('D1')]).toEqual([2 * FARE, [3]]);
      expect((await viewOf(office, held)).status).toBe('served');
    });

  withFee('continues without a further choice', async (office) => {
    const paid = await office.paid((await wait(office)).held);
    await office.cancel('D1');
    expect([await office.kept(paid), (await viewOf(office, paid)).status]).toEqual([4 * FARE, 'waiting']);
  });

  for (const trains of [
    ['G1', 'D1'],
    ['D1', 'G1'],
  ] as const)
    withFee(`is refunded after ${trains.join(' and ')} are cancelled`, async (office) => {
      const paid = await office.paid((await wait(office)).held);
      for (const train of trains) await office.cancel(train);
      expect([await office.kept(paid), (await viewOf(office, paid)).status]).toEqual([0, 'unserved']);
    });
});
