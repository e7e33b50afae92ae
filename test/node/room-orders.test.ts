/** Tests orders in a waiting room, with two order services on whole nodes. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { RailkvClient, RailkvError } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import { salesToWire } from '../../src/proto/placement-names.js';
import { LISTED_MS } from '../../src/railway/services/rooms/waitlist.js';
import type { Cluster } from '../sim/cluster.js';
import { OrderServices } from '../sim/order-services.js';
import { connect, runOf, soldOf } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const { KEY_USE_NEW: NEW, KEY_USE_SETTLED: SETTLED, KEY_USE_OPEN: OPEN } = pb.KeyUse;
const G1 = runOf('G1');
const OTHER_DATE = runOf('G1', '2026-12-03');

let cluster: Cluster;
let operator: RailkvClient;
let a: OrderServices;
let b: OrderServices;
let passes: Map<string, string>;

/** Each run has five seats. */
beforeEach(async () => {
  ({ cluster } = await trainOnSale({}, 1, [G1, runOf('G3'), OTHER_DATE]));
  operator = await connect(cluster, 'operator');
  await cluster.finish(operator.operations.setSettings({ sales: salesToWire('paid') }));
  a = await OrderServices.start(cluster);
  b = await OrderServices.start(cluster, a);
  passes = new Map();
});

function createRoom(opensAfterMs = 0, lastsMs = 600_000) {
  const opensMs = Math.floor(a.clock.wallMs()) + opensAfterMs;
  const room = { id: 'spring', date: G1.date, opensMs, endsMs: opensMs + lastsMs, sellers: ['listed'] };
  return cluster.finish(operator.rooms.create(room));
}

/** Creates a room that is open, and admits the buyers in this order. */
async function admit(...buyers: string[]): Promise<void> {
  await createRoom();
  await enter(...buyers);
}

async function enter(...buyers: string[]): Promise<void> {
  for (const { rooms } of [a, b]) rooms.start();
  for (const id of buyers) {
    const { pass } = await cluster.finish(
      a.rooms.join({ id, role: 'buyer' }, new pb.JoinRoomRequest({ room: 'spring' })),
    );
    passes.set(id, pass ?? '');
  }
}

type Over = Parameters<OrderServices['place']>[1];

const place = (at: OrderServices, id: string, key: string, over: Over = {}) =>
  at.place(key, { caller: { id, role: 'buyer' }, pass: passes.get(id) ?? '', keyUse: NEW, ...over });

/** The state of the order, or the reason of the refusal. */
const stateOf = (placing: Promise<pb.PlacedOrder.$Properties>): Promise<string> =>
  placing.then(
    ({ order }) => order?.state ?? '',
    ({ reason }: RailkvError) => reason,
  );
const outcome = (...given: Parameters<typeof place>): Promise<string> =>
  cluster.finish(stateOf(place(...given)));
const cancel = (id: string, key: string) =>
  cluster.finish(
    a.orders.cancel(
      { id, role: 'buyer' },
      new pb.GetPlacedRequest({ reference: `jinghu/G1/${G1.date}/${key}` }),
      a.byMs,
    ),
  );

const direct = (passenger: string, run = G1) => ({
  offer: { run, from: { stop: 0, station: 'VNP' }, to: { stop: 3, station: 'AOH' } },
  class: 'second',
  passengers: [passenger],
  buyer: 'alice',
});

describe('the nodes', () => {
  it('refuse every purchase and hold that the room has not admitted, until the room ends', async () => {
    const { serial, unconfirmed } = await createRoom();
    expect(unconfirmed).toEqual([]);
    const { tickets, ledger } = operator;
    const price = { fares: [100], currency: 'CNY', holdMs: 60_000 };
    for (const [reason, purchase] of [
      ['PAYMENT_REQUIRED', () => tickets.buy(direct('p1'))],
      ['PAYMENT_REQUIRED', () => tickets.buy({ ...direct('p1'), noPrice: true, requestId: 'k1' })],
      ['PAYMENT_REQUIRED', () => tickets.hold({ ...direct('p1'), holdMs: 60_000 })],
      // An order service sends these holds until it has noticed the room.
      ['PAYMENT_REQUIRED', () => ledger.hold({ ...direct('p1'), ...price })],
      ['PAYMENT_REQUIRED', () => ledger.hold({ ...direct('p1'), ...price, room: serial - 1 })],
    ] as const)
      await expect(cluster.finish(purchase())).rejects.toMatchObject({
        reason,
        metadata: { room: 'spring' },
      });
    await cluster.finish(tickets.buy(direct('p1', OTHER_DATE)));
    await cluster.finish(operator.rooms.end('spring'));
    await cluster.run(1_000);
    await cluster.finish(tickets.buy({ ...direct('p1'), noPrice: true, requestId: 'k1' }));
    expect(await soldOf(cluster, operator, G1)).toBe(1);
  });

  it('answer the retry of a purchase from before the room with its order', async () => {
    const buy = () => cluster.finish(operator.tickets.buy({ ...direct('p1'), requestId: 'k1' }));
    const { reference } = await buy();
    await createRoom();
    expect(await buy()).toMatchObject({ reference, state: 'sold' });
  });

  it('stop a service that has not noticed the room, which then learns of it', async () => {
    await createRoom();
    expect(await outcome(a, 'alice', 'k1')).toBe('SERVER_BUSY');
    expect(await outcome(a, 'alice', 'k1', { keyUse: SETTLED })).toBe('PASS_REQUIRED');
  });

  it('sell without a pass once the end time has passed', async () => {
    await createRoom(0, 60_000);
    await enter('alice');
    expect(await outcome(a, 'bob', 'k1')).toBe('PASS_REQUIRED');
    await cluster.run(60_000);
    expect(await outcome(a, 'bob', 'k2')).toBe('held');
  });
});

describe('the order service', () => {
  it('refuses an order before its turn, and accepts the same key afterwards', async () => {
    await createRoom(5_000);
    a.rooms.start();
    const { pass } = await cluster.finish(
      a.rooms.join({ id: 'alice', role: 'buyer' }, new pb.JoinRoomRequest({ room: 'spring' })),
    );
    const over = { pass: pass ?? '', keyUse: OPEN };
    expect(await outcome(a, 'alice', 'k1', over)).toBe('NOT_YOUR_TURN');
    expect(await outcome(a, 'alice', 'k2', { run: OTHER_DATE })).toBe('held');
    await cancelOther();
    await cluster.run(5_000);
    expect(await outcome(a, 'alice', 'k1', over)).toBe('held');
  });

  const cancelOther = () =>
    cluster.finish(operator.tickets.cancel('jinghu/G1/2026-12-03/k2', { buyer: 'alice' }));

  it('asks for a pass', async () => {
    await admit('alice');
    expect(await outcome(a, 'bob', 'k1')).toBe('PASS_REQUIRED');
  });

  it('answers the retry of an order from before the room with that order', async () => {
    expect(await outcome(a, 'bob', 'k1')).toBe('held');
    await admit('alice');
    for (const keyUse of [OPEN, SETTLED]) expect(await outcome(b, 'bob', 'k1', { keyUse })).toBe('held');
  });

  it('lets only the listed sellers join and order for buyers', async () => {
    await admit('alice');
    const join = (id: string) =>
      cluster.finish(a.rooms.join({ id, role: 'seller' }, { room: 'spring', buyer: 'invented' }));
    await expect(join('unlisted')).rejects.toMatchObject({ reason: 'PERMISSION_DENIED' });
    const pass = (await join('listed')).pass ?? '';
    const by = (id: string): Over => ({ caller: { id, role: 'seller' }, buyer: 'invented', pass });
    expect(await outcome(a, '', 'k1', by('unlisted'))).toBe('PERMISSION_DENIED');
    expect(await outcome(a, '', 'k2', by('listed'))).toBe('held');
  });
});

describe('one order per buyer', () => {
  beforeEach(() => {
    for (const services of [a, b]) services.rules = { ...services.rules, unpaidOrders: 10, droppedADay: 10 };
  });

  it.each([0, 2, 5, 9, 14, 20])('holds when a second process is asked %i ms later', async (delayMs) => {
    await admit('alice');
    await cluster.run(1_500);
    const first = stateOf(place(a, 'alice', 'k1'));
    await cluster.run(delayMs);
    const second = stateOf(place(b, 'alice', 'k2', { run: runOf('G3') }));
    const [refused, held] = (await cluster.finish(Promise.all([first, second]))).sort();
    expect([refused, held]).toEqual([expect.stringMatching(/^(ORDER_LIMIT|ABANDONED)$/), 'held']);
    const runs = [G1, runOf('G3')].map((run) => operator.tickets.run(run, { read: 'linearizable' }));
    const free = (await cluster.finish(Promise.all(runs))).map(({ inventory }) => inventory[0]?.free[0]);
    expect(free.sort()).toEqual([4, 5]);
  });

  it('allows another order after a refusal, a cancellation or an expiry, but not after a payment', async () => {
    await admit('alice');
    const taken = [{ passengerId: 'p', seat: '9-99Z' }];
    expect(await outcome(a, 'alice', 'k0', { passengers: taken })).toBe('SEAT_NOT_FOUND');
    expect(await outcome(b, 'alice', 'k1')).toBe('held');
    await cancel('alice', 'k1');
    expect(await outcome(a, 'alice', 'k2', { holdMs: 2_000 })).toBe('held');
    await cluster.run(4_000);
    expect(await outcome(b, 'alice', 'k3')).toBe('held');
    const reference = `jinghu/G1/${G1.date}/k3`;
    await cluster.finish(a.pay(reference));
    await expect(cluster.finish(place(a, 'alice', 'k4'))).rejects.toMatchObject({
      reason: 'ORDER_LIMIT',
      metadata: { limit: 'room', room: 'spring', reference },
    });
    expect(await outcome(a, 'alice', 'k3', { keyUse: OPEN })).toBe('sold');
    expect(await outcome(a, 'alice', 'k1', { keyUse: OPEN })).toBe('cancelled');
  });
});

describe('a seat that returns to a sold-out run', () => {
  beforeEach(async () => {
    await admit('h1', 'h2', 'h3', 'h4', 'h5', 'person', 'script');
    for (const id of ['h1', 'h2', 'h3', 'h4']) await outcome(a, id, `key-${id}`);
    await outcome(a, 'h5', 'key-h5', { holdMs: 5_000 });
    expect(await outcome(a, 'script', 's0')).toBe('SOLD_OUT');
    await expect(cluster.finish(place(a, 'person', 'p0'))).rejects.toMatchObject({
      reason: 'SOLD_OUT',
      retryAfterMs: 10_000,
      metadata: { waitlist: '1', room: 'spring' },
    });
    await cluster.run(7_000);
  });

  it('goes to the better place, however fast and with whatever key a script asks', async () => {
    for (const keyUse of [NEW, SETTLED, OPEN])
      expect(await outcome(a, 'script', `s-${keyUse}`, { keyUse })).toBe('SOLD_OUT');
    expect(await outcome(a, 'script', 'shorter', { toStop: 1 })).toBe('SOLD_OUT');
    const person = stateOf(place(a, 'person', 'p1'));
    const script = stateOf(place(a, 'script', 's1'));
    expect(await cluster.finish(Promise.all([person, script]))).toEqual(['held', 'SOLD_OUT']);
  });

  it('goes to the next buyer if the better one has stopped asking', async () => {
    expect(await outcome(a, 'script', 's1', { keyUse: OPEN })).toBe('SOLD_OUT');
    await cluster.run(LISTED_MS);
    expect(await outcome(a, 'script', 's1', { keyUse: OPEN })).toBe('ABANDONED');
    expect(await outcome(a, 'script', 's2')).toBe('held');
  });

  it('is not reserved by the retry of an order, which never gets SOLD_OUT', async () => {
    expect(await outcome(a, 'person', 'p1')).toBe('held');
    for (const keyUse of [SETTLED, OPEN]) expect(await outcome(a, 'h1', 'key-h1', { keyUse })).toBe('held');
    await cancel('h2', 'key-h2');
    expect(await outcome(a, 'script', 's1')).toBe('held');
  });
});
