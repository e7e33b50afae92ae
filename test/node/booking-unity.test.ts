/** Tests the rules that must see a whole booking, and not only one of its orders. */

import { expect, vi } from 'vitest';
import type { SignedTicket } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import { bookingIdOf } from '../../src/railway/sales/booking/booking-id.js';
import { claimOrder } from '../../src/railway/services/rooms/order-claims.js';
import { ALICE } from '../sim/order-services.js';
import { change, FARE, refusalOf, ride, runOf, scene } from './booking-office.js';

const passengers = ['ann'];
const legs = [ride('G1', 0, 1), ride('D1', 1, 3)];
const buyer = ALICE.id;

scene(
  'a dearer change of a ticket that was checked meanwhile can be paid only on the same run',
  async (office) => {
    const checkedChange = async (train: 'G1' | 'G3') => {
      const sold = await office.paid(office.orders.place({ ...ride('G1', 0, 1), passengers: [train] }));
      const held = await change(office, sold.order.reference, ride(train, 0, 2));
      const signed = { ...sold.order, buyer, ticket: 0 } as unknown as SignedTicket;
      await office.operator.staff.check(signed);
      return await office.kept(sold, await office.paid(held));
    };
    expect(await checkedChange('G1')).toBe(2 * FARE);
    expect(await refusalOf(checkedChange('G3'))).toMatchObject({ reason: 'ALREADY_CHECKED' });
  },
);

scene(
  'a waitlist request is paid for all its choices, and ends if money is returned at the provider',
  async (office) => {
    const { orders, services } = office;
    for (const train of ['G1', 'D1'] as const) await office.fill(train);
    const paid = await office.paid(
      orders.placeWaiting({ choices: [ride('G1', 0, 2), ride('D1', 0, 1)], passengers }),
    );
    expect(paid.booking?.orders.map(({ waiting }) => waiting && !waiting.unpaid)).toEqual([true, true]);
    await services.bank.provider.refund(paid.order.money!.payment!, FARE, 'dashboard');
    await office.pass(10_000);
    await services.payments.look(ALICE, new pb.GetPlacedRequest({ reference: paid.order.reference }));
    expect(await office.kept(paid)).toBe(0);
    expect((await orders.get(paid.order.reference)).order.state).toBe('cancelled');
  },
);

scene(
  'an unpaid itinerary that loses a leg ends, and counts towards no limit',
  async (office) => {
    await office.orders.placeItinerary({ legs, passengers });
    await office.operator.tickets.cancelRun({ run: runOf('D1'), reason: 'Storm' });
    await office.pass(3_000);
    expect((await office.orders.place({ ...legs[0]!, passengers })).order.state).toBe('held');
  },
  'droppedADay: 1',
);

scene('a changed leg has the id of its booking, and keeps the order that paid', async (office) => {
  const { order: first, booking } = await office.paid(office.orders.placeItinerary({ legs, passengers }));
  const linked = vi.spyOn(office.services.railkv.ledger, 'linked');
  const { order } = await change(office, booking!.orders[1]!.reference, ride('D3', 1, 3));
  const { booking: id, ...olderLink } = order.links![0]!;
  expect(id).toBe(first.reference);
  expect(await bookingIdOf(office.operator, { ...order, links: [olderLink] }, { buyer })).toBe(id);
  expect(linked.mock.calls[0]?.slice(0, 2)).toMatchObject([id, { lastDepartureMs: order.departureMs }]);
});

scene(
  'a waiting room allows the changes of a booking, and one replacement for a withdrawn leg',
  async (office) => {
    const { orders, operator } = office;
    const { booking } = await office.paid(orders.placeItinerary({ legs, passengers }));
    const [first = '', second = ''] = booking!.orders.map(({ reference }) => reference);
    const claim = (references: string[], changed?: string) =>
      claimOrder(operator, 'claim', references, { buyer }, changed);
    const other = 'jinghu/G5/2026-12-02/k';
    await claim([second]);
    expect([await claim([other]), await claim([first], first)]).toEqual([second, undefined]);
    await operator.tickets.cancelRun({ run: runOf('G1'), reason: 'Storm' });
    await office.pass(3_000);
    const { reference } = (await orders.place({ ...ride('G3', 0, 1), passengers })).order;
    expect([await claim([reference]), await claim([other])]).toEqual([undefined, reference]);
  },
);
