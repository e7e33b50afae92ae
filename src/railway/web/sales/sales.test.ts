import { beforeEach, describe, expect, it, vi } from 'vitest';
import { flatFares } from '../../../../test/sim/order-services.js';
import { runOf } from '../../../../test/sim/split-world.js';
import { FARE, JOURNEY, type SimGateway, simGateway } from '../../../../test/web/sim-gateway.js';
import { RailkvError, type TicketsApi } from '../../../client/index.js';
import { offerIdOf, orderIdOf, referenceOfOrderId, tripOfOfferId } from '../../sales/ids.js';
import { Catalogue } from './catalogue.js';
import { type BuyerOrder, type OrderRequest, Sales } from './sales.js';

const ALICE = { name: 'alice' };

let sim: SimGateway;
let offer: string;
beforeEach(async () => {
  sim = await simGateway();
  offer = (await sim.catalogue.search(JOURNEY)).offers[0]!.id;
});

const place = (request: Partial<OrderRequest> = {}): Promise<BuyerOrder> =>
  sim.sales.place(ALICE, {
    key: sim.gateway.newKey(),
    offer,
    class: 'second',
    passengers: [{ id: 'p1' }],
    price: FARE,
    ...request,
  });

async function buy(request: Partial<OrderRequest> = {}): Promise<BuyerOrder> {
  const { id } = await place(request);
  await sim.payAtBank((await sim.sales.pay(ALICE, id)).url);
  return await sim.sales.order(ALICE, id);
}

describe('ids', () => {
  it('keep names that a URL would change, and have one spelling', () => {
    const run = { line: '京沪', train: 'C2909/C2912', date: '2026-12-02' };
    const trip = { run, from: { stop: 0, station: '..' }, to: { stop: 12, station: '50%' } };
    expect(tripOfOfferId(offerIdOf(trip))).toEqual(trip);
    expect(referenceOfOrderId(orderIdOf('a/b/2026-12-02/..'))).toBe('a/b/2026-12-02/..');
    for (const id of ['', 'x', `${offerIdOf(trip)}=`]) {
      expect(() => tripOfOfferId(id)).toThrow('no offer has this id');
      expect(() => referenceOfOrderId(id)).toThrow('no order has this id');
    }
  });
});

describe('a search', () => {
  it('has seats, prices and reduced fares', async () => {
    const reduced = [
      { kind: 'child', amount: FARE / 2 },
      { kind: 'infant', amount: 0 },
    ];
    expect((await sim.catalogue.search(JOURNEY)).offers[0]).toMatchObject({
      sale: 'open',
      currency: 'CNY',
      classes: [{ class: 'second', seatsLeft: 25, price: FARE, reduced }],
    });
  });

  it('reloads seats after a second, and fares within two', async () => {
    await place();
    sim.services.fares = flatFares(60_000);
    const second = async () => (await sim.catalogue.search(JOURNEY)).offers[0]?.classes[0];
    expect(await second()).toMatchObject({ seatsLeft: 25, price: FARE });
    await sim.cluster.run(1_000);
    expect(await second()).toMatchObject({ seatsLeft: 24 });
    await sim.cluster.run(1_000);
    expect(await second()).toMatchObject({ price: 60_000 });
  });

  it('shows the trains without prices if the order service fails', async () => {
    for (const method of ['fares', 'fareTables'] as const)
      vi.spyOn(sim.services.orders, method).mockRejectedValue(new RailkvError('SERVER_BUSY', 'busy'));
    const view = sim.newView();
    await sim.drive(view.start());
    const { offers, pricesMissing } = await new Catalogue(sim.gateway, view).search(JOURNEY);
    expect(pricesMissing).toBe(true);
    expect(offers.map(({ classes }) => classes[0]?.price)).toEqual([undefined, undefined]);
  });

  it('shows opening times, delays and cancelled trains', async () => {
    const { tickets } = sim.railway;
    const opensMs = sim.gateway.clock.wallMs() + 3_600_000;
    await tickets.setSaleTimes(runOf('G1'), { opensMs });
    const late = { arrivalS: 600, departureS: 600 };
    await tickets.setDelays(runOf('G1'), { stops: [late, late, late, late] });
    const cancelledOffer = (await sim.catalogue.search(JOURNEY)).offers[1]!.id;
    await tickets.cancelRun({ run: runOf('G3'), baseVersion: 0, reason: 'snow' });
    await sim.cluster.run(30_000);
    expect(await sim.catalogue.search(JOURNEY)).toMatchObject({
      offers: [{ sale: 'not-yet-open', opensMs, delay: late }],
      cancelled: [{ run: runOf('G3'), reason: 'snow' }],
    });
    expect((await sim.catalogue.offer(offer)).stops[1]).toMatchObject({ station: 'JNK', delay: late });
    await expect(sim.catalogue.offer(cancelledOffer)).rejects.toMatchObject({
      reason: 'RUN_CANCELLED',
      metadata: { why: 'snow' },
    });
  });
});

describe('a replica that is a minute behind', () => {
  /** Returns a gateway with an empty view, whose stale reads return the present state from now on. With `isLeaderless`, all other reads fail. */
  async function lagging(isLeaderless = false): Promise<Sales> {
    const { railkv } = sim.gateway;
    const { tickets } = railkv;
    const ageMs = 60_000;
    const found = { ...(await tickets.search(JOURNEY)), ageMs };
    const map = await tickets.seats(found.offers[0]!);
    const atLeader = <Result>(read: () => Promise<Result>): Promise<Result> =>
      isLeaderless ? Promise.reject(new RailkvError('NO_LEADER', 'no leader')) : read();
    const reads: Partial<TicketsApi> = {
      search: async (request) =>
        request.read === 'linearizable' ? atLeader(() => tickets.search(request)) : found,
      seats: async (trip, options) =>
        options?.read === 'linearizable'
          ? atLeader(() => tickets.seats(trip, options))
          : { ...map, asOf: { ...map.asOf, ageMs } },
    };
    const replaced = new Proxy(tickets, {
      get: (target, name): unknown => Reflect.get(reads, name) ?? Reflect.get(target, name),
    });
    const gateway = { ...sim.gateway, railkv: { ...railkv, tickets: replaced } };
    return new Sales(gateway, new Catalogue(gateway, sim.newView()));
  }

  it.each([
    ['is replaced by the leader', false, 24],
    ['is still used while the group has no leader', true, 25],
  ])('%s', async (_, isLeaderless, seatsLeft) => {
    const sales = await lagging(isLeaderless);
    await place();
    expect((await sales.catalogue.search(JOURNEY)).offers[0]?.classes).toMatchObject([{ seatsLeft }]);
    expect((await sales.catalogue.offer(offer)).classes).toMatchObject([{ seatsLeft }]);
    expect((await sales.catalogue.seats(offer)).coaches[0]?.free).toHaveLength(seatsLeft);
  });
});

describe('an order', () => {
  it('has its chosen seat and a signed barcode, and only its buyer can read it', async () => {
    const [seat = ''] = (await sim.catalogue.seats(offer)).coaches[0]!.free.slice(-1);
    const { id, order, barcodes } = await buy({ passengers: [{ id: 'p1', seat }] });
    expect(order).toMatchObject({ state: 'sold', tickets: [{ chosenSeat: seat }] });
    expect(sim.barcodes.verify(barcodes?.[0]?.code ?? '').ticket).toMatchObject({ buyer: 'alice' });
    await expect(sim.sales.order({ name: 'bob' }, id)).rejects.toMatchObject({ reason: 'ORDER_NOT_FOUND' });
  });

  it('is refused at a stale price, after which the new price is shown immediately', async () => {
    await sim.catalogue.offer(offer);
    sim.services.fares = flatFares(60_000);
    await expect(place()).rejects.toMatchObject({ reason: 'PRICE_CHANGED', metadata: { price: '60000' } });
    expect((await sim.catalogue.offer(offer)).classes[0]?.price).toBe(60_000);
  });

  it('with a wrong price leaves the fares of other journeys in the cache', async () => {
    const other = { ...JOURNEY, to: 'NKH' };
    await sim.catalogue.search(other);
    await expect(place({ price: 1 })).rejects.toMatchObject({ reason: 'PRICE_CHANGED' });
    await sim.cluster.run(1_000);
    const fares = vi.spyOn(sim.services.orders, 'fares');
    await sim.catalogue.search(other);
    expect(fares).not.toHaveBeenCalled();
  });

  it('that was free is returned to a retry, although the ticket has a price by then', async () => {
    sim.services.rules = { ...sim.services.rules, freeNeedsPaying: false };
    const request = { key: 'free-key', price: 0, passengers: [{ id: 'baby', kind: 'infant' }] };
    const { id } = await place(request);
    const { rules } = sim.services;
    const halfFare = rules.reducedFares.get('child')!;
    sim.services.rules = { ...rules, reducedFares: new Map([['infant', halfFare]]) };
    expect(await place(request)).toMatchObject({ id, order: { state: 'sold' } });
    await expect(place({ ...request, key: 'other-key' })).rejects.toMatchObject({ reason: 'PRICE_CHANGED' });
  });

  it('is paid and read separately from the order of another buyer with the same key and id', async () => {
    const bob = { name: 'bob' };
    const request = { key: 'same-key', offer, class: 'second', passengers: [{ id: 'p2' }], price: FARE };
    const unpaid = await sim.sales.place(bob, request);
    await sim.sales.pay(bob, unpaid.id);
    const { id, order } = await buy({ key: 'same-key' });
    expect(id).toBe(unpaid.id);
    expect(order).toMatchObject({ state: 'sold', tickets: [{ passengerId: 'p1' }] });
    expect((await sim.sales.order(bob, id)).order).toMatchObject({
      state: 'held',
      tickets: [{ passengerId: 'p2' }],
    });
  });

  it('is accepted at the price 0 only if it is free', async () => {
    sim.services.rules = { ...sim.services.rules, freeNeedsPaying: false };
    await expect(place({ price: 0 })).rejects.toMatchObject({ reason: 'PRICE_CHANGED' });
    const { order } = await place({ price: 0, passengers: [{ id: 'baby', kind: 'infant' }] });
    expect(order.state).toBe('sold');
  });

  it('is refused at the price 0 by the order service itself, if the fare rises after the check', async () => {
    const request = { offer: tripOfOfferId(offer), class: 'second', passengers: ['p1'], buyer: 'alice' };
    const { orders } = sim.gateway.railkv;
    await expect(orders.place({ ...request, price: 0 })).rejects.toMatchObject({ reason: 'PRICE_CHANGED' });
    expect(await orders.place(request)).toMatchObject({ price: FARE });
  });

  it('is checked with the provider at most every 3 s, and is still read from the store each time', async () => {
    const { id, order } = await place();
    await sim.sales.order(ALICE, id);
    await sim.sales.pay(ALICE, id);
    const look = vi.spyOn(sim.services.payments, 'checkPayment');
    await Promise.all([1, 2, 3].map(() => sim.sales.order(ALICE, id)));
    expect(look).toHaveBeenCalledTimes(1);
    await sim.cluster.run(3_000);
    await sim.sales.order(ALICE, id);
    await sim.gateway.railkv.orders.cancel(order.reference, { buyer: 'alice' });
    expect((await sim.sales.order(ALICE, id)).order.state).toBe('cancelled');
    expect(look).toHaveBeenCalledTimes(2);
  });

  it('can be cancelled twice', async () => {
    const { id } = await place();
    for (let time = 0; time < 2; time += 1)
      expect((await sim.sales.cancel(ALICE, id)).order.state).toBe('cancelled');
  });

  it('can be refunded twice, but not together with a ticket that is still sold', async () => {
    const { id } = await buy({ passengers: [{ id: 'p1' }, { id: 'p2' }], price: 2 * FARE });
    const { back } = await sim.sales.quoteRefund(ALICE, id, ['p1']);
    for (let time = 0; time < 2; time += 1)
      expect((await sim.sales.refund(ALICE, id, back, ['p1'])).order.money?.debts).toHaveLength(1);
    await expect(sim.sales.refund(ALICE, id, back, ['p1', 'p2'])).rejects.toMatchObject({
      reason: 'ALREADY_REFUNDED',
    });
  });
});
