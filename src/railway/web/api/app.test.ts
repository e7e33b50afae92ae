import type { Hono } from 'hono';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { flatFares } from '../../../../test/sim/order-services.js';
import { runOf } from '../../../../test/sim/split-world.js';
import { checkedBody } from '../../../../test/web/openapi-check.js';
import { FARE, headerIdentity, type SimGateway, simGateway } from '../../../../test/web/sim-gateway.js';
import { formatOrderReference, RailkvError } from '../../../client/index.js';
import { pb } from '../../../proto/index.js';
import { offerIdOf, orderIdOf, tripOfOfferId } from '../../sales/ids.js';
import { BODY_TOO_LARGE, BUSY, RequestGuard } from '../http/request-guard.js';
import { Sales } from '../sales/sales.js';
import { apiApp, refusalProblem } from './app.js';
import type { Json } from './resources.js';

const SEARCH = '/offers?from=VNP&to=AOH&date=2026-12-02';

let sim: SimGateway;
let app: Pick<Hono, 'request'>;
let offer: string;
beforeEach(async () => {
  sim = await simGateway({ publicUrl: 'https://tickets.example/shop' });
  app = apiApp(sim.gateway, sim.sales, headerIdentity);
  offer = (await get<'offerList'>(SEARCH)).data[0]!.id;
});

interface Sent {
  readonly body?: unknown;
  readonly headers?: Record<string, string>;
}

/** Sends a request, and checks the response against the OpenAPI document. A text is sent as it is, and any other body as JSON. */
async function send<Body = Json<'problem'>>(method: string, path: string, { body, headers }: Sent = {}) {
  const response = await app.request(`/v1${path}`, {
    method,
    headers: { ...(body !== undefined && { 'content-type': 'application/json' }), ...headers },
    ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  });
  const checked = (await checkedBody(method, path, response)) as Body;
  return { status: response.status, headers: Object.fromEntries(response.headers), body: checked };
}

async function get<
  Name extends 'offerList' | 'offerDetail' | 'seatMap' | 'order' | 'orderPage' | 'refundQuote',
>(path: string): Promise<Json<Name>> {
  const { status, body } = await send<Json<Name>>('GET', path);
  expect(status, JSON.stringify(body)).toBe(200);
  return body;
}

const place = (changes: object = {}, headers: Record<string, string> = {}) =>
  send<Json<'order'>>('POST', '/orders', {
    body: { offer, class: 'second', passengers: [{ id: 'p1' }], price: FARE, ...changes },
    headers: { 'idempotency-key': sim.gateway.newKey(), ...headers },
  });

async function buy(changes: object = {}): Promise<Json<'order'>> {
  const { id } = (await place(changes)).body;
  await sim.payAtBank((await send<Json<'payment'>>('POST', `/orders/${id}/payment`)).body.url);
  return await get<'order'>(`/orders/${id}`);
}

const refusal = (status: number, reason: string, more: object = {}) => ({
  status,
  body: { status, reason, ...more },
});

describe('public reads', () => {
  it("show stations, trains, stops and seats, with times in the station's zone", async () => {
    expect((await send('GET', '/stations?q=VN')).body).toMatchObject({ data: [{ code: 'VNP' }] });
    const [first] = (await get<'offerList'>(SEARCH)).data;
    expect(first).toMatchObject({
      train: 'G1',
      from: { station: 'VNP', time: expect.stringMatching(/^2026-12-02T\d\d:02:00\+08:00$/) },
      sale: { state: 'open' },
      classes: [
        { seatsLeft: 25, price: FARE, reducedFares: [{ kind: 'child' }, { kind: 'infant', price: 0 }] },
      ],
    });
    const [part] = (await get<'offerList'>(SEARCH.replace('AOH', 'NKH'))).data;
    const { stops } = await get<'offerDetail'>(`/offers/${part?.id}`);
    expect(stops.map(({ onJourney }) => onJourney)).toEqual([true, true, true, false]);
    expect((await get<'seatMap'>(`/offers/${offer}/seats`)).coaches[0]?.free).toHaveLength(25);
  });

  it('keep their ETag until the content changes', async () => {
    const { headers } = await send('GET', SEARCH);
    expect(headers['cache-control']).toBe('public, max-age=1, stale-while-revalidate=5');
    const again = () => send('GET', SEARCH, { headers: { 'if-none-match': `"other", ${headers['etag']}` } });
    await sim.cluster.run(1_500);
    expect(await again()).toMatchObject({ status: 304, headers: { etag: headers['etag'] } });
    await place();
    await sim.cluster.run(1_500);
    expect((await again()).status).toBe(200);
  });

  it('are the only operations that other origins may call', async () => {
    const origins = async (method: string, path: string) =>
      (await app.request(`/v1${path}`, { method })).headers.get('access-control-allow-origin');
    for (const path of [SEARCH, '/offers', `/offers/${offer}`, '/openapi.json'])
      for (const method of ['GET', 'OPTIONS']) expect(await origins(method, path), path).toBe('*');
    for (const path of ['/orders', '/orders/x', '/contact', '/orders/x/cancel'])
      for (const method of ['GET', 'POST', 'OPTIONS']) expect(await origins(method, path), path).toBeNull();
    expect((await send('GET', '/orders')).headers['cache-control']).toBe('no-store');
  });

  it("let other origins read the listener's 429 and 503, so that their pages can back off", () => {
    const settings = { ...sim.gateway, loopback: false, trustedProxies: [], requestsPerAddress: 1 };
    const guard = new RequestGuard(settings, sim.gateway.clock);
    const request = { method: 'GET', peer: '192.0.2.1', headers: {} };
    const tooFast = Array.from({ length: 10 }, () => guard.check(request, true)).at(-1)!;
    const responses = [tooFast, BUSY, BODY_TOO_LARGE].map((each) => refusalProblem(sim.gateway, each));
    expect(
      responses.map(({ status, headers }) => [status, headers.get('access-control-allow-origin')]),
    ).toEqual([
      [429, '*'],
      [503, '*'],
      [413, null],
    ]);
  });

  it.each([SEARCH, SEARCH.replace('VNP', 'Nowhere')])(
    'cause at most two loads for 10,000 equal searches within a second: %s',
    async (path) => {
      const { sales } = sim;
      await sim.sleep(3_000);
      const queries = vi.spyOn(sim.cluster.nodes[0]!.services.placement, 'findStations');
      const responses: Promise<Response>[] = [];
      for (let batch = 0; batch < 10; batch += 1) {
        for (let each = 0; each < 1_000; each += 1)
          responses.push(Promise.resolve(app.request(`/v1${path}`)));
        await responses.at(-1);
        await sim.cluster.run(100);
      }
      const statuses = (await Promise.all(responses)).map(({ status }) => status);
      expect(new Set(statuses)).toEqual(new Set([path === SEARCH ? 200 : 404]));
      expect(sales.catalogue.counters().loads).toBeLessThanOrEqual(2);
      // Only an unknown name is looked up.
      expect(queries.mock.calls.length).toBeLessThanOrEqual(path === SEARCH ? 0 : 2);
    },
  );
});

describe('an order', () => {
  it('is placed, paid, read with its barcodes, and refunded ticket by ticket', async () => {
    const passengers = [
      { document: 'e1234-123x', seat: '1-5A' },
      { id: 'kid', kind: 'child', seat: '1-5B' },
    ];
    const { id, ...sold } = await buy({ passengers, price: 1.5 * FARE });
    expect(sold).toMatchObject({
      state: 'sold',
      paidAmount: 1.5 * FARE,
      tickets: [
        { passenger: expect.stringMatching(/^123X~/), seat: '1-5A', price: FARE },
        { passenger: 'kid', seat: '1-5B', price: FARE / 2, barcode: expect.stringMatching(/^RK1\./) },
      ],
    });
    const { refundAmount } = await get<'refundQuote'>(`/orders/${id}/refund-quote?passenger=kid`);
    const refund = (amount: number) =>
      send('POST', `/orders/${id}/refund`, { body: { passengers: ['kid'], refundAmount: amount } });
    expect(await refund(1)).toMatchObject(refusal(409, 'PRICE_CHANGED', { refundAmount }));
    for (let time = 0; time < 2; time += 1)
      expect((await refund(refundAmount)).body).toMatchObject({
        tickets: [{ state: 'sold' }, { state: 'refunded' }],
        refunds: [{ amount: refundAmount, state: 'pending' }],
      });
    expect(await send('POST', `/orders/${id}/cancel`)).toMatchObject(refusal(409, 'NOT_A_HOLD'));
    expect(await send('POST', `/orders/${id}/payment`)).toMatchObject({ body: { state: 'paid' } });
  });

  it('is made once for one key, at any gateway, and is then shown as it is now', async () => {
    const key = { 'idempotency-key': 'one-key-1' };
    const first = await place({}, key);
    const { id } = first.body;
    expect(first).toMatchObject({
      status: 201,
      headers: { location: `https://tickets.example/shop/v1/orders/${id}` },
    });
    await send('POST', `/orders/${id}/cancel`);
    app = apiApp(sim.gateway, new Sales(sim.gateway, sim.catalogue), headerIdentity);
    expect((await place({}, { 'idempotency-key': '"one-key-1"' })).body).toMatchObject({
      id,
      state: 'cancelled',
    });
    expect(await place({ passengers: [{ id: 'p2' }] }, key)).toMatchObject(refusal(422, 'REQUEST_ID_REUSED'));
    expect(await send('POST', `/orders/${id}/payment`)).toMatchObject(refusal(409, 'ALREADY_CANCELLED'));
  });

  it('is not found by another buyer, in any operation', async () => {
    const { id } = await buy();
    const headers = { 'x-railkv-caller': 'bob' };
    for (const [method, path, body] of [
      ['GET', ''],
      ['POST', '/payment'],
      ['POST', '/cancel'],
      ['GET', '/refund-quote'],
      ['POST', '/refund', { refundAmount: FARE }],
    ] as const)
      expect(await send(method, `/orders/${id}${path}`, { headers, body })).toMatchObject(
        refusal(404, 'ORDER_NOT_FOUND'),
      );
    expect((await send('GET', '/orders', { headers })).body).toEqual({ data: [], unanswered: [] });
  });

  it('is refused with the facts that the caller needs for the next attempt', async () => {
    const { id } = (await place({ passengers: [{ id: 'p1', seat: '1-1A' }] })).body;
    const bob = { 'x-railkv-caller': 'bob' };
    expect(await place({}, bob)).toMatchObject(refusal(409, 'PASSENGER_HOLDS_TRAIN', { passenger: 'p1' }));
    const taken = { passengers: [{ id: 'p2', seat: '1-1A' }] };
    expect(await place(taken, bob)).toMatchObject(refusal(409, 'SEAT_TAKEN', { seat: '1-1A' }));
    expect(await place({ class: 'first' }, bob)).toMatchObject(refusal(404, 'CLASS_NOT_FOUND'));
    expect(await place({ offer: 'x' }, bob)).toMatchObject(refusal(404, 'RUN_NOT_FOUND'));
    expect(await place({ passengers: [{ id: 'p2', kind: 'dog' }] }, bob)).toMatchObject(
      refusal(400, 'INVALID_REQUEST', { detail: expect.stringContaining('it has child, infant') }),
    );
    expect(await place({ passengers: [{ id: 'p2' }] })).toMatchObject(
      refusal(409, 'ORDER_LIMIT', { orderId: id }),
    );
    expect(await send('GET', `/orders/${id}/refund-quote`)).toMatchObject(refusal(409, 'NOT_SOLD'));
    sim.services.fares = flatFares(60_000);
    expect(await place({}, bob)).toMatchObject(
      refusal(409, 'PRICE_CHANGED', { price: 60_000, currency: 'CNY' }),
    );
  });

  it('shows what the railway has done to its train', async () => {
    const { id, from } = await buy();
    const late = { arrivalS: 1_200, departureS: 1_200 };
    await sim.railway.tickets.setDelays(runOf('G1'), { stops: [late, late, late, late], reason: 'snow' });
    const delayed = await get<'order'>(`/orders/${id}`);
    expect(Date.parse(delayed.from.expectedTime ?? '') - Date.parse(from.time)).toBe(1_200_000);
    await sim.railway.tickets.cancelRun({ run: runOf('G1'), baseVersion: 0, reason: 'more snow' });
    await sim.cluster.run(31_000);
    expect(await get(`/orders/${id}`)).toMatchObject({
      withdrawalReason: 'more snow',
      refunds: [{ amount: FARE }],
    });
    expect((await get<'offerList'>(SEARCH)).cancelled).toMatchObject([{ train: 'G1', departure: from.time }]);
    expect(await send('GET', `/offers/${offer}/seats`)).toMatchObject(
      refusal(409, 'RUN_CANCELLED', { cancellationReason: 'more snow' }),
    );
  });

  it('is listed in pages', async () => {
    sim.services.rules = { ...sim.services.rules, freeNeedsPaying: false };
    const ids: string[] = [];
    for (const id of ['a', 'b', 'c'])
      ids.unshift((await place({ passengers: [{ id, kind: 'infant' }], price: 0 })).body.id);
    const first = await get<'orderPage'>('/orders?limit=2');
    const second = await get<'orderPage'>(`/orders?limit=2&cursor=${first.next}`);
    expect([...first.data, ...second.data].map(({ id }) => id)).toEqual(ids);
    expect(second.next).toBeUndefined();
  });

  it('leads back to another site only for a seller', async () => {
    const { id } = (await place()).body;
    const pay = (returnUrl: string) => send('POST', `/orders/${id}/payment`, { body: { returnUrl } });
    const begin = vi.spyOn(sim.services.payments, 'begin');
    expect(await pay('https://tickets.example.org/')).toMatchObject(refusal(403, 'PERMISSION_DENIED'));
    expect((await pay('http://localhost:3000/done')).status).toBe(200);
    const seller = { ...headerIdentity, buyerOfHeaders: async () => ({ name: 'alice', seller: 'agency' }) };
    app = apiApp(sim.gateway, sim.sales, seller);
    expect((await pay('https://agency.example/')).status).toBe(200);
    expect(begin.mock.lastCall?.[1].returnUrl).toBe('https://agency.example/');
  });
});

describe('a waiting room', () => {
  beforeEach(async () => {
    await sim.railway.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_PAID });
    const opensMs = sim.gateway.clock.wallMs() + 10_000;
    const times = { opensMs, endsMs: opensMs + 600_000 };
    await sim.railway.rooms.create({ id: 'spring', date: '2026-12-02', ...times, sellers: ['agency'] });
    sim.services.rooms.start();
    await sim.cluster.run(3_000);
  });
  const join = () => send<Json<'standing'>>('POST', '/rooms/spring/passes');

  it('is shown in offers, and admits an order only with a pass and at its turn', async () => {
    expect((await get<'offerList'>(SEARCH)).data[0]?.room?.id).toBe('spring');
    const { body: room } = await send('GET', '/rooms/spring');
    expect(room).toMatchObject({ state: 'early' });
    expect(JSON.stringify(room)).not.toContain('agency');
    const key = { 'idempotency-key': 'one-key-1' };
    expect(await place({}, key)).toMatchObject(refusal(409, 'PASS_REQUIRED', { room: 'spring' }));
    const { pass, state } = (await join()).body;
    expect(state).toBe('early');
    expect(await place({ pass }, key)).toMatchObject({
      ...refusal(429, 'NOT_YOUR_TURN', { retry: 'later' }),
      headers: { 'retry-after': expect.any(String) },
    });
    await sim.cluster.run(12_000);
    expect((await send('GET', `/rooms/spring/standing?pass=${pass}`)).body).toEqual({
      pass,
      state: 'admitted',
      place: 1,
    });
    expect(await place({ pass }, { 'x-railkv-caller': 'bob' })).toMatchObject(refusal(409, 'PASS_REQUIRED'));
    expect((await place({ pass }, key)).status).toBe(201);
    expect(await send('GET', '/rooms/spring/standing?pass=x')).toMatchObject(refusal(409, 'PASS_REQUIRED'));
    for (const [method, path] of [
      ['GET', '/rooms/autumn'],
      ['POST', '/rooms/autumn/passes'],
    ] as const)
      expect(await send(method, path)).toMatchObject(refusal(404, 'ROOM_NOT_FOUND'));
  });

  it("admits a seller only if it is listed, even with the buyer's own pass", async () => {
    const { pass } = (await join()).body;
    await sim.cluster.run(12_000);
    const actAs = (seller: string): void => {
      app = apiApp(sim.gateway, sim.sales, {
        ...headerIdentity,
        buyerOfHeaders: async () => ({ name: 'alice', seller }),
      });
    };
    actAs('tout');
    expect(await join()).toMatchObject(refusal(403, 'PERMISSION_DENIED'));
    expect(await place({ pass })).toMatchObject(refusal(403, 'PERMISSION_DENIED'));
    expect(await place()).toMatchObject(refusal(409, 'PASS_REQUIRED'));
    const ofUnknownRoom = pass.replace('spring', 'autumn');
    expect(await place({ pass: ofUnknownRoom })).toMatchObject(refusal(409, 'PASS_REQUIRED'));
    actAs('agency');
    expect((await place({ pass: (await join()).body.pass })).status).toBe(201);
  });
});

it('a change of the contact keeps the fields that it omits', async () => {
  const put = async (body: object) => (await send('PUT', '/contact', { body })).body;
  expect(await put({ email: 'alice@example.com', webhook: 'https://agency.example/hook' })).toMatchObject({
    webhookSecret: expect.stringMatching(/^whsec_/),
  });
  await put({ language: 'en', webhook: null });
  expect((await send('GET', '/contact')).body).toEqual({ email: 'alice@example.com', language: 'en' });
  expect(await put({ email: 'alice' })).toMatchObject({ status: 400, errors: [{ field: 'email' }] });
});

describe('a problem', () => {
  it('names each invalid part of a request', async () => {
    const detailOf = async (sent: Promise<{ status: number; body: object }>) => {
      const { status, body } = await sent;
      return `${status} ${(body as Json<'problem'>).detail}`;
    };
    const post = (body: unknown, headers = {}) => send('POST', '/orders/x/refund', { body, headers });
    for (const [sent, detail] of [
      [
        () => send('GET', '/offers?from=&date=2026-02-30&x=1'),
        '400 from must not be empty. to is required. date must be a date such as 2026-12-02. x is not a known field.',
      ],
      [() => send('GET', `${SEARCH}&to=NKH`), '400 to is given more than once.'],
      [() => send('GET', '/stations?q=%00'), '400 q must not contain control characters.'],
      [() => send('GET', '/orders?limit=101'), '400 limit must be at most 100.'],
      [() => send('GET', '/orders?cursor=-1'), '400 the cursor must be'],
      [() => send('POST', '/orders', { body: {} }), '400 Idempotency-Key is required'],
      [() => place({}, { 'idempotency-key': '..' }), '400 Idempotency-Key is invalid'],
      [
        () => place({ price: 553.5, passengers: [{}] }),
        '400 passengers[0] needs either document or id. price must be a whole number.',
      ],
      [() => place({ passengers: [{ document: '12' }] }), '400 a document number has'],
      [() => place({ passengers: [{ id: 'p' }, { id: 'p' }], price: 2 * FARE }), '400 '],
      [() => place({ passengers: [{ id: 'p', seat: 'window' }] }), '400 '],
      [() => post({ refundAmount: 1, passengers: [] }), '400 passengers must not be empty.'],
      [() => post(null), '400 body must be an object.'],
      [() => post('{"refundAmount":'), '400 The body is not valid JSON'],
      [() => post('a=1', { 'content-type': 'text/plain' }), '415 The body must be'],
    ] as const)
      expect(await detailOf(sent())).toContain(detail);
  });

  it('is a documented refusal for any id, name or date that is well-formed but names nothing', async () => {
    const trip = tripOfOfferId(offer);
    const runs = [
      { line: 'none' },
      { train: 'G9' },
      { date: '2026-13-45' },
      { date: '0000-01-01' },
      { train: '车'.repeat(64) },
    ].map((other) => ({ ...trip.run, ...other }));
    const trips = [
      ...runs.map((run) => ({ ...trip, run })),
      { ...trip, from: trip.to, to: trip.from },
      { ...trip, to: trip.from },
      { ...trip, to: { stop: 999, station: 'AOH' } },
    ];
    const statuses = new Set<number>();
    for (const id of trips.map(offerIdOf)) {
      statuses.add((await send('GET', `/offers/${id}/seats`)).status);
      statuses.add((await place({ offer: id })).status);
    }
    const addresses = [
      ...runs.map((run) => ({ ...run, orderId: 'a' })),
      { ...trip.run, orderId: '\0'.repeat(99) },
    ];
    for (const id of addresses.map(formatOrderReference).map(orderIdOf)) {
      statuses.add((await send('GET', `/orders/${id}`)).status);
      for (const action of ['payment', 'cancel'])
        statuses.add((await send('POST', `/orders/${id}/${action}`)).status);
    }
    statuses.add((await place({ passengers: [{ id: '\ud800' }] })).status);
    expect([...statuses].sort()).toEqual([400, 404, 409]);
    for (const query of [
      'from=VNP&to=VNP&date=2026-12-02',
      'from=VNP&to=AOH&date=0000-01-01',
      'from=VNP&to=AOH&date=9999-12-31',
      'from=+&to=%FF&date=2026-12-02',
    ])
      expect((await send('GET', `/offers?${query}`)).status, query).toBeLessThan(500);
  });

  it('answers an unknown path and a wrong method', async () => {
    expect(await send('GET', '/trains')).toMatchObject(refusal(404, 'NOT_IMPLEMENTED'));
    expect(await send('DELETE', '/orders/x')).toMatchObject({
      status: 405,
      headers: { allow: 'GET, HEAD, OPTIONS' },
    });
    expect(await send('GET', '/orders/x/cancel')).toMatchObject({
      status: 405,
      headers: { allow: 'POST, OPTIONS' },
    });
  });

  it("tells the caller's credentials from the gateway's", async () => {
    const expired = new RailkvError('TOKEN_EXPIRED', 'the token expired yesterday');
    vi.spyOn(sim.services.orders, 'list').mockRejectedValue(expired);
    expect(await send('GET', '/orders')).toMatchObject(refusal(503, 'UNREACHABLE'));
    app = apiApp(sim.gateway, sim.sales, {
      ...headerIdentity,
      buyerOfHeaders: () => Promise.reject(expired),
    });
    expect(await send('GET', '/orders')).toMatchObject({
      ...refusal(401, 'TOKEN_EXPIRED', { detail: expired.message }),
      headers: { 'www-authenticate': 'Bearer' },
    });
  });

  it('gives the id of an order whose outcome is unknown', async () => {
    const { orders } = sim.services;
    const real = orders.place.bind(orders);
    vi.spyOn(orders, 'place').mockImplementation(async (...call) => {
      await real(...call);
      throw new RailkvError('UNKNOWN', 'the response was lost');
    });
    const { status, body } = await place();
    expect({ status, body }).toMatchObject(refusal(504, 'UNKNOWN', { retry: 'same-id' }));
    expect(await get(`/orders/${(body as { orderId?: string }).orderId}`)).toMatchObject({ state: 'held' });
  });
});

describe('a step that was taken before', () => {
  it('is marked as a replay, and shows the order as it is now', async () => {
    const headers = { 'idempotency-key': 'key-of-the-buyer' };
    const first = (await place({}, headers)).body;
    const cancel = async () => (await send<Json<'order'>>('POST', `/orders/${first.id}/cancel`)).body;
    expect([first.replayed, (await cancel()).replayed, (await cancel()).replayed]).toEqual([
      undefined,
      undefined,
      true,
    ]);
    expect((await place({}, headers)).body).toMatchObject({
      id: first.id,
      state: 'cancelled',
      replayed: true,
    });
    expect(await get<'order'>(`/orders/${first.id}`)).not.toHaveProperty('replayed');
  });

  it('is refused with the order', async () => {
    const { id } = await buy();
    expect(await send('POST', `/orders/${id}/cancel`)).toMatchObject(
      refusal(409, 'NOT_A_HOLD', { order: { id, state: 'sold' } }),
    );
    const { refundAmount } = await get<'refundQuote'>(`/orders/${id}/refund-quote`);
    const refund = async () =>
      (await send<Json<'order'>>('POST', `/orders/${id}/refund`, { body: { refundAmount } })).body;
    expect([(await refund()).replayed, (await refund()).replayed]).toEqual([undefined, true]);
    const refunded = refusal(409, 'ALREADY_REFUNDED', { order: { id, state: 'refunded' } });
    expect(await send('GET', `/orders/${id}/refund-quote`)).toMatchObject(refunded);
  });

  it('is refused with the order if a cancelled order is to be paid', async () => {
    const { id } = (await place()).body;
    await send('POST', `/orders/${id}/cancel`);
    const cancelled = refusal(409, 'ALREADY_CANCELLED', { order: { id, state: 'cancelled' } });
    expect(await send('POST', `/orders/${id}/payment`)).toMatchObject(cancelled);
  });
});
