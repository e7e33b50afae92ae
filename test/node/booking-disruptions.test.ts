/** Tests bookings whose trains or tickets change between two of the buyer's steps. */
import { describe, expect, vi } from 'vitest';
import { RailkvError } from '../../src/client/index.js';
import { change, FARE, refusalOf, ride, runOf, scene } from './booking-office.js';

const passengers = ['ann'];
const legs = [ride('G1', 0, 1), ride('D1', 1, 3)];

describe('a ticket change', () => {
  scene(
    'that is paid after one old ticket was refunded still ends and refunds the others',
    async (office) => {
      const { orders } = office;
      const sold = await office.paid(orders.place({ ...ride('G1', 0, 1), passengers: ['ann', 'bob'] }));
      const { reference } = sold.order;
      const held = await change(office, reference, ride('D1', 0, 2));
      const { payment } = await orders.pay(held.order.reference);
      // The order service cannot reach the change, which it would otherwise cancel.
      vi.spyOn(office.services.railkv.tickets, 'cancel').mockRejectedValueOnce(
        new RailkvError('NO_LEADER', 'no leader'),
      );
      await orders.refund(reference, { back: FARE }, { passengers: ['bob'] });
      expect(await refusalOf(orders.pay(held.order.reference))).toMatchObject({ reason: 'TRANSFER_REFUSED' });
      await office.services.bank.pay(payment);
      expect(await office.kept(sold, await orders.get(held.order.reference))).toBe(4 * FARE + 500);
      expect(await office.free('G1', 'D1')).toEqual([5, 3]);
    },
    'changeFee: 5%',
  );

  scene(
    'to a train that is already late does not avoid the refund fee',
    async (office) => {
      const { orders } = office;
      const sold = await office.paid(orders.place({ ...ride('G1', 0, 1), passengers }));
      await office.delay('D1', 70);
      const { reference } = (await change(office, sold.order.reference, ride('D1', 0, 1))).order;
      expect(await orders.quoteRefund(reference)).toMatchObject({ fee: 1_000 });
      await office.delay('D1', 130);
      expect(await orders.quoteRefund(reference)).toMatchObject({ fee: 0, waiver: 'delayed' });
    },
    'freeRefundFromDelay: 1h',
  );

  scene('that was refused does not exempt its key from the limit on unpaid orders', async (office) => {
    const { orders } = office;
    const { reference } = (await office.paid(orders.place({ ...ride('G1', 0, 1), passengers }))).order;
    await orders.place({ ...ride('G3', 0, 1), passengers });
    const covered = change(office, reference, { ...ride('D1', 0, 1), seats: ['window'], key: 'k' });
    expect(await refusalOf(covered)).toMatchObject({ reason: 'INVALID_REQUEST' });
    const dearer = change(office, reference, { ...ride('D1', 0, 3), key: 'k' });
    expect(await refusalOf(dearer)).toMatchObject({ reason: 'REQUEST_ID_REUSED' });
    expect(await office.free('D1')).toEqual([5]);
  });

  scene('that costs more can be repeated with its key, before and after the payment', async (office) => {
    const { orders } = office;
    const sold = await office.paid(orders.place({ ...ride('G1', 0, 1), passengers }));
    const again = () =>
      orders.change(sold.order.reference, { toPay: 2 * FARE, back: FARE }, { ...ride('D1', 0, 2), key: 'k' });
    await again();
    await office.paid(again());
    expect(await office.kept(sold, await again())).toBe(2 * FARE);
  });
});

describe('an unpaid change', () => {
  scene(
    'ends with the refund of its own tickets only, and a later payment for it is returned',
    async (office) => {
      const { orders } = office;
      const sold = await office.paid(orders.place({ ...ride('G1', 0, 1), passengers: ['ann', 'bob'] }));
      const { reference } = sold.order;
      const held = await change(office, reference, { ...ride('D1', 0, 2), passengers });
      const { payment } = await orders.pay(held.order.reference);
      await orders.refund(reference, { back: FARE }, { passengers: ['bob'] });
      expect(await refusalOf(orders.refund(reference, { back: 1 }))).toMatchObject({
        reason: 'PRICE_CHANGED',
      });
      expect((await orders.get(held.order.reference)).order.state).toBe('held');
      await office.services.bank.pay(payment);
      await orders.refund(reference, { back: FARE });
      const ended = await orders.get(held.order.reference);
      expect([ended.order.state, await office.kept(sold, ended), await office.free('G1', 'D1')]).toEqual([
        'cancelled',
        0,
        [5, 5],
      ]);
    },
  );

  scene('that has just been paid holds up the refund of its old ticket', async (office) => {
    const { orders, services } = office;
    const { reference } = (await office.paid(orders.place({ ...ride('G1', 0, 1), passengers }))).order;
    const held = await change(office, reference, ride('D1', 0, 2));
    vi.spyOn(services.railkv.ledger, 'transfer').mockRejectedValue(new RailkvError('NO_LEADER', 'no leader'));
    await services.bank.pay((await orders.pay(held.order.reference)).payment);
    await orders.get(held.order.reference);
    expect(await refusalOf(orders.refund(reference, { back: FARE }))).toMatchObject({
      reason: 'SERVER_BUSY',
    });
    expect((await orders.get(reference)).order.state).toBe('sold');
  });

  scene('blocks a change of the next leg, which might not connect with it', async (office) => {
    const { order, booking } = await office.paid(
      office.orders.placeItinerary({ legs: [ride('G1', 1, 2), ride('D3', 2, 3)], passengers }),
    );
    const held = await change(office, order.reference, ride('G5', 0, 2));
    const earlier = () => refusalOf(change(office, booking!.orders[1]!.reference, ride('D1', 2, 3)));
    expect(await earlier()).toMatchObject({ reason: 'ORDER_LIMIT', reference: held.order.reference });
    await office.paid(held);
    expect(await earlier()).toMatchObject({ reason: 'BAD_CONNECTION' });
  });

  scene(
    'blocks another change of its ticket until it is cancelled, and of no other ticket',
    async (office) => {
      const { orders } = office;
      const { order } = await office.paid(orders.place({ ...ride('G1', 0, 1), passengers: ['ann', 'bob'] }));
      const other = await office.paid(orders.place({ ...ride('D5', 0, 1), passengers }));
      const move = (id: string, to: number) =>
        change(office, order.reference, { ...ride('G3', 0, to), passengers: [id] });
      const { reference } = (await change(office, order.reference, { ...ride('D1', 0, 2), passengers }))
        .order;
      for (const to of [1, 3])
        expect(await refusalOf(move('ann', to))).toMatchObject({ reason: 'ORDER_LIMIT', reference });
      await move('bob', 1);
      await change(office, other.order.reference, ride('D3', 0, 1));
      await orders.cancel(reference);
      expect((await move('ann', 1)).order.state).toBe('sold');
    },
    'unpaidOrders: 2',
  );
});

describe('of two simultaneous changes at different service processes', () => {
  const earlier = ride('D1', 2, 3);
  for (const [title, first, leg, second] of [
    ['that both cost more', ride('G5', 0, 2), 0, ride('G3', 0, 2)],
    ['of which one costs more', ride('G5', 0, 2), 0, ride('G3', 1, 2)],
    ['to legs that do not connect', ride('G5', 1, 2), 1, earlier],
  ] as const)
    scene(
      `${title}, one is refused`,
      async (office) => {
        const other = await office.beside();
        const { order, booking } = await office.paid(
          office.orders.placeItinerary({ legs: [ride('G1', 1, 2), ride('D3', 2, 3)], passengers }),
        );
        const results = await Promise.allSettled([
          change(office, order.reference, first),
          change(other, booking!.orders[leg]!.reference, second),
        ]);
        expect(results.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
        expect((await office.free('G3', 'G5', 'D1')).sort()).toEqual([4, 5, 5]);
      },
      'unpaidOrders: 2',
    );

  scene('the one that stalls before its hold can no longer take seats', async (office) => {
    const other = await office.beside();
    const { reference } = (await office.paid(office.orders.place({ ...ride('G1', 0, 1), passengers }))).order;
    const { ledger } = office.services.railkv;
    vi.spyOn(ledger, 'hold').mockImplementationOnce(async (request) => {
      await change(other, reference, ride('G3', 0, 1));
      return await ledger.hold(request);
    });
    expect(await refusalOf(change(office, reference, ride('D1', 0, 2)))).toMatchObject({
      reason: 'ABANDONED',
    });
    expect(await office.free('G1', 'G3', 'D1')).toEqual([5, 4, 5]);
  });
});

describe('an itinerary', () => {
  for (const isBroken of [false, true])
    scene(
      `whose late leg was refunded free ${isBroken ? 'after the delay stays' : 'before the delay is not'} broken`,
      async (office) => {
        const { orders } = office;
        const { order, booking } = await office.paid(orders.placeItinerary({ legs, passengers }));
        if (isBroken) await office.delay('G1', 25);
        await orders.refund(order.reference, { back: FARE });
        await office.pass(1_000);
        await office.delay('G1', 30);
        const { waiver } = await orders.quoteRefund(booking!.orders[1]!.reference);
        expect(waiver).toBe(isBroken ? 'connection' : 'just-paid');
      },
    );

  for (const party of [['ann'], ['ann', 'bob']])
    scene(
      `of ${party.join(' and ')} is not broken for a passenger who gave up the late leg`,
      async (office) => {
        const { orders } = office;
        const { order, booking } = await office.paid(orders.placeItinerary({ legs, passengers: party }));
        const second = booking!.orders[1]!.reference;
        await orders.refund(order.reference, { back: 9_000 }, { passengers });
        await office.delay('G1', 30);
        expect(await orders.quoteRefund(second, { passengers })).toMatchObject({ feePercent: 10 });
        expect((await orders.get(second)).booking?.broken !== undefined).toBe(party.length > 1);
        for (const id of party.slice(1)) {
          await orders.refund(order.reference, { back: FARE }, { passengers: [id] });
          expect(await orders.quoteRefund(second, { passengers: [id] })).toMatchObject({
            waiver: 'connection',
          });
        }
      },
      'freeRefund: off',
    );

  scene('cannot be paid while a later leg is suspended', async ({ orders, operator }) => {
    const { order } = await orders.placeItinerary({ legs, passengers });
    await operator.tickets.suspendRun({ run: runOf('D1'), reason: 'storm' });
    expect(await refusalOf(orders.pay(order.reference))).toMatchObject({
      reason: 'SALE_CLOSED',
      suspended: 'storm',
    });
  });
});

describe('a waitlist request', () => {
  scene(
    'has no ticket until an added coach serves it, and does not wait again after a refund',
    async (office) => {
      const { orders, operator } = office;
      await office.fill('G1');
      const request = { choices: [ride('G1', 0, 1)], passengers: ['ann', 'bob'], key: 'w' };
      const waiting = await office.paid(orders.placeWaiting(request));
      const { reference } = waiting.order;
      expect((await orders.placeWaiting(request)).order).toMatchObject({
        state: 'held',
        waiting: { place: 1 },
      });
      expect(await refusalOf(change(office, reference, ride('D1', 0, 1)))).toMatchObject({
        reason: 'NOT_SOLD',
      });
      const { run, coaches, planVersion } = await operator.tickets.run(runOf('G1'));
      await operator.tickets.amend({
        run,
        baseVersion: planVersion,
        reason: 'demand',
        addCoaches: [{ ...coaches[0]!, number: 9 }],
      });
      expect(await office.free('G1')).toEqual([3]);
      await orders.refund(reference, await orders.quoteRefund(reference));
      expect([await office.kept(waiting), await office.free('G1')]).toEqual([0, [5]]);
    },
  );

  scene('buys one choice if two get seats together', async (office) => {
    await office.fill('G3');
    const releases = [await office.fill('G1'), await office.fill('D1')];
    const choices = [ride('G1', 0, 1), ride('D1', 0, 1), ride('G3', 0, 3)];
    const waiting = await office.paid(office.orders.placeWaiting({ choices, passengers }));
    await Promise.all(releases.map((release) => release()));
    expect(await office.kept(waiting)).toBe(FARE);
    expect((await office.free('G1', 'D1')).sort()).toEqual([4, 5]);
  });
});

scene(
  'a further choice counts as paid even if the webhook of its request is lost',
  async (office) => {
    const { orders } = office;
    await office.fill('G1');
    const free = await office.fill('D1');
    await orders.placeWaiting({ choices: [ride('D1', 0, 1)], passengers: [...'abcde'] });
    const { order, booking } = await orders.placeWaiting({
      choices: [ride('G1', 0, 2), ride('D1', 0, 1)],
      passengers,
    });
    const further = booking!.orders[1]!.reference;
    await office.services.bank.pay((await orders.pay(order.reference)).payment);
    await orders.get(further);
    await free();
    await office.pass(3_000);
    expect((await orders.get(further)).order.state).toBe('sold');
  },
  'unpaidOrders: 2',
);
