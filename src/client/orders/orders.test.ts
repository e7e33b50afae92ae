import { beforeEach, describe, expect, it } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { ORDERS, PAYMENTS, PLACEMENT } from '../../proto/services.js';
import { addressOf, NODES } from '../testing/fake-cluster.js';
import { PURCHASE, type TestClient, testClient } from '../testing/test-client.js';

const REFERENCE = 'jinghu/G1/2026-12-01/k1';
const HELD = { order: { reference: REFERENCE, state: 'held' }, price: 55_300, payByMs: 7 };

let client: TestClient;
let services: string[];
beforeEach(async () => {
  client = await testClient();
  services = ['a.test:1', 'b.test:1'];
  client.cluster.answer(PLACEMENT.getCluster, () => ({
    clusterId: 'test',
    revision: 1,
    nodes: NODES.map((nodeId) => ({ nodeId, clientAddress: addressOf(nodeId), placement: true })),
    services,
  }));
});

/** Answers in turn, one for each attempt; the last one stays. */
function script<R>(...answers: readonly (R | RailkvError)[]): () => R {
  let at = 0;
  return () => {
    const answer = answers[Math.min(at, answers.length - 1)];
    at += 1;
    if (answer instanceof RailkvError) throw answer;
    return answer as R;
  };
}
const lost = new RailkvError('UNREACHABLE', 'the connection broke');
const orders = () => client.railkv.orders;
const placed = (): pb.PlaceRequest[] =>
  client.cluster.calls
    .filter(({ path }) => path === ORDERS.place.path)
    .map(({ request }) => request as pb.PlaceRequest);

describe('a checkout', () => {
  const LINK = { payment: 'p1', url: 'http://bank/pay/p1', amount: 55_300, currency: 'CNY', state: 'open' };
  const PAGE = { returnUrl: 'https://shop.example/', onPhone: true };
  const checkout = () => client.run(orders().checkout({ ...PURCHASE, ...PAGE, buyer: 'bob' }));
  const begun = () => client.cluster.calls.filter(({ path }) => path === PAYMENTS.begin.path);

  it('is one call', async () => {
    client.cluster.answer(ORDERS.place, () => ({ ...HELD, payment: LINK }));
    expect((await checkout()).payment).toEqual(LINK);
    expect([placed(), begun()]).toMatchObject([[{ pay: PAGE }], []]);
  });

  it('begins the payment itself if the service has not', async () => {
    client.cluster.answer(ORDERS.place, () => HELD);
    client.cluster.answer(PAYMENTS.begin, () => LINK);
    expect((await checkout()).payment).toEqual(LINK);
    expect(begun()).toMatchObject([{ request: { reference: REFERENCE, buyer: 'bob', ...PAGE } }]);
  });

  it('begins no payment for a free order', async () => {
    client.cluster.answer(ORDERS.place, () => ({ order: { reference: REFERENCE, state: 'sold' } }));
    expect([(await checkout()).payment, begun()]).toEqual([undefined, []]);
  });

  it('names the order if only the payment fails', async () => {
    client.cluster.answer(ORDERS.place, () => HELD);
    client.cluster.answer(
      PAYMENTS.begin,
      script<pb.PaymentWay.$Properties>(new RailkvError('SALE_CLOSED', 'the run is suspended')),
    );
    await expect(checkout()).rejects.toMatchObject({
      reason: 'SALE_CLOSED',
      metadata: { placed: REFERENCE },
    });
  });
});

describe('an order through the service', () => {
  it('is placed with the same key when the first answer is lost', async () => {
    client.cluster.answer(ORDERS.place, script<pb.PlacedOrder.$Properties>(lost, HELD));
    const order = await client.run(orders().place({ ...PURCHASE, price: 55_300 }));
    expect(order).toMatchObject({
      price: 55_300,
      payByMs: 7,
      order: { reference: REFERENCE, state: 'held' },
    });
    const [first, second] = placed();
    expect({ ...second, keyUse: first?.keyUse }).toEqual({ ...first });
    expect(first).toMatchObject({
      price: 55_300,
      purchase: { toStop: 3, toStation: 'SHQ', passengers: [{ passengerId: 'alice' }] },
    });
  });

  it('fails with UNKNOWN and its key when no response arrives', async () => {
    client.cluster.answer(ORDERS.place, script<pb.PlacedOrder.$Properties>(lost));
    await expect(client.run(orders().place({ ...PURCHASE, key: 'k1' }))).rejects.toMatchObject({
      reason: 'UNKNOWN',
      metadata: { requestId: 'k1', reference: REFERENCE },
    });
  });

  it('throws the service’s rejection', async () => {
    const refusal = new RailkvError('PRICE_CHANGED', 'it costs more now', { metadata: { price: '60000' } });
    client.cluster.answer(ORDERS.place, script<pb.PlacedOrder.$Properties>(lost, refusal));
    await expect(client.run(orders().place(PURCHASE))).rejects.toMatchObject({ reason: 'PRICE_CHANGED' });
  });

  it('is paid at the process that placed it, unless that process is down', async () => {
    const { cluster, run } = client;
    const at = (key: string) => `jinghu/G1/2026-12-01/${key}`;
    const placedAt = new Map<string, string>();
    cluster.answer(ORDERS.place, ({ key }, address) => {
      placedAt.set(key, address);
      return { ...HELD, order: { reference: at(key), state: 'held' } };
    });
    cluster.answer(PAYMENTS.begin, (_, address) => ({ url: address }));
    for (const key of ['k1', 'k2', 'k3', 'k4']) await run(orders().place({ ...PURCHASE, key }));
    expect(new Set(placedAt.values()).size).toBe(2);
    for (const key of ['k2', 'k4', 'k1'])
      expect((await run(orders().pay(at(key)))).url).toBe(placedAt.get(key));
    cluster.down.add(placedAt.get('k3') ?? '');
    expect((await run(orders().pay(at('k3')))).url).not.toBe(placedAt.get('k3'));
  });

  it('returns the payment link', async () => {
    client.cluster.answer(PAYMENTS.begin, () => ({
      payment: 'p1',
      url: 'http://bank/pay/p1',
      amount: 55_300,
      currency: 'CNY',
      state: 'open',
    }));
    expect(await client.run(orders().pay(REFERENCE))).toMatchObject({
      url: 'http://bank/pay/p1',
      amount: 55_300,
    });
  });
});

describe('the key use that is sent to the service', () => {
  const { KEY_USE_NEW: NEW, KEY_USE_SETTLED: SETTLED, KEY_USE_OPEN: OPEN } = pb.KeyUse;
  const busy = new RailkvError('SERVER_BUSY', 'wait');
  const late = new RailkvError('DEADLINE_EXCEEDED', 'no answer in time');
  const soldOut = new RailkvError('SOLD_OUT', 'no seat');
  const uses = () => placed().map(({ keyUse }) => keyUse);
  const answer = (...answers: (typeof HELD | RailkvError)[]) =>
    client.cluster.answer(ORDERS.place, script<pb.PlacedOrder.$Properties>(...answers));
  const place = (options: object = {}) =>
    client.run(
      orders()
        .place({ ...PURCHASE, ...options })
        .catch((error: RailkvError) => error),
    );

  it.each([lost, late])(
    'is new at the first attempt only, and open for good after $reason',
    async (failure) => {
      answer(busy, failure, busy, HELD);
      await place();
      expect(uses()).toEqual([NEW, SETTLED, OPEN, OPEN]);
    },
  );

  it('is open for every key that the application passes, because it may have sent it before a crash', async () => {
    answer(HELD, HELD, soldOut);
    await place();
    await place({ key: placed()[0]?.key });
    for (let call = 0; call < 2; call += 1) await place({ key: 'k1' });
    expect(uses()).toEqual([NEW, OPEN, OPEN, OPEN]);
  });

  it('leaves the outcome unknown when the token expires after an attempt was lost', async () => {
    answer(lost, new RailkvError('TOKEN_EXPIRED', 'the token has expired'));
    expect(await place()).toMatchObject({ reason: 'UNKNOWN' });
  });
});

describe('a cancellation or refund', () => {
  const gone = { order: { reference: REFERENCE, state: 'cancelled' } };
  const already = new RailkvError('ALREADY_CANCELLED', 'it is cancelled');

  it('is no error when the answer to the first attempt was lost', async () => {
    client.cluster.answer(ORDERS.cancel, script<pb.PlacedOrder.$Properties>(lost, already));
    client.cluster.answer(ORDERS.get, () => gone);
    expect(await client.run(orders().cancel(REFERENCE))).toMatchObject({ order: { state: 'cancelled' } });
  });

  it('is UNKNOWN when no answer comes', async () => {
    client.cluster.answer(ORDERS.refund, script<pb.PlacedOrder.$Properties>(lost));
    await expect(client.run(orders().refund(REFERENCE, { back: 1 }))).rejects.toMatchObject({
      reason: 'UNKNOWN',
      metadata: { reference: REFERENCE },
    });
  });

  it('is rejected if another call already did it', async () => {
    client.cluster.answer(ORDERS.cancel, script<pb.PlacedOrder.$Properties>(already));
    await expect(client.run(orders().cancel(REFERENCE))).rejects.toMatchObject({
      reason: 'ALREADY_CANCELLED',
    });
  });
});

it('fares are requested 256 trips at a time, and returned in order', async () => {
  client.cluster.answer(ORDERS.fares, ({ journeys }) => ({
    currency: 'CNY',
    journeys: journeys.map(({ toStop }) => ({ classes: [{ class: 'second', amount: (toStop ?? 0) + 1 }] })),
  }));
  const trips = Array.from({ length: 300 }, (_, stop) => ({
    ...PURCHASE.offer,
    to: { station: 'SHQ', stop },
  }));
  const fares = await client.run(orders().fares(trips));
  expect(fares.map(({ classes }) => classes[0]?.amount)).toEqual(trips.map((_, at) => at + 1));
});

it('available() returns immediately', async () => {
  client.cluster.answer(ORDERS.fares, () => ({ currency: 'CNY' }));
  expect(await client.run(orders().available())).toBe(true);
  services = [];
  client.cluster.answer(
    ORDERS.fares,
    script<pb.FaresResponse.$Properties>(new RailkvError('NOT_IMPLEMENTED', 'only messages are here')),
  );
  expect(await client.run(orders().available())).toBe(false);
});

describe('an update of a contact', () => {
  const sent = () =>
    client.cluster.calls.filter(({ path }) => path === ORDERS.setContact.path).map(({ request }) => request);

  it('asks to keep the other settings', async () => {
    client.cluster.answer(ORDERS.setContact, () => ({}));
    await client.run(orders().updateContact({ webhook: '' }));
    expect(sent()).toMatchObject([{ keepEmail: true, webhook: '', keepWebhook: false }]);
  });

  it('replaces a stored value that is corrupt', async () => {
    const corrupt = new RailkvError('INTERNAL', 'no contact', { metadata: { field: 'contact' } });
    client.cluster.answer(ORDERS.getContact, script<pb.Contact.$Properties>(corrupt));
    client.cluster.answer(ORDERS.setContact, () => ({ email: 'alice@a.example' }));
    expect(await client.run(orders().updateContact({ email: 'alice@a.example' }))).toEqual({
      email: 'alice@a.example',
    });
  });
});
