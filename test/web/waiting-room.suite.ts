/** Tests on a secure cluster that no caller gets a seat before its turn, by the SDK, by plain gRPC, by HTTP or by the CLI. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { GrpcTransport } from '../../src/client/grpc/grpc-transport.js';
import { type Offer, passStanding, type RailkvClient, type RailkvError } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import type { CallerRole } from '../../src/proto/principal.js';
import { ORDERS, ROOMS, TICKETS } from '../../src/proto/services.js';
import { addDays } from '../../src/rules/dates.js';
import { dateIn } from '../../src/text/time-zones.js';
import { cluster, tokenOf } from './shared-cluster.js';

const DATE = addDays(dateIn('Asia/Shanghai', Date.now()), 8);
const JOURNEY = { from: 'VNP', to: 'AOH', date: DATE };
const ATTEMPT = { metadata: { caller: 'plain' }, timeoutMs: 30_000 };

let operator: RailkvClient;
let buyer: RailkvClient;
let seller: RailkvClient;
let shop: RailkvClient;
let offer: Offer;
let offerId: string;
let price: number;
const transports: GrpcTransport[] = [];

const file = (name: string): string => readFileSync(join(cluster.directory, name), 'utf8');

function plainGrpc(role: CallerRole): GrpcTransport {
  const [ca = '', certificate = '', key = ''] = ['client-ca.crt', `${role}.crt`, `${role}.key`].map((name) =>
    file(`certs/${name}`),
  );
  const transport = new GrpcTransport({ tls: { ca, certificate, key } });
  transports.push(transport);
  return transport;
}

async function run(...args: string[]): Promise<string> {
  const { code, out, err } = await cluster.run(...args);
  expect({ code, out, err }).toMatchObject({ code: 0 });
  return out;
}

/** The first room opens long after the tests have ended. */
beforeAll(async () => {
  operator = await cluster.connect('operator');
  buyer = await cluster.connect('buyer');
  seller = await cluster.connect('seller');
  shop = await cluster.connect('shop');
  offer = (await buyer.tickets.search(JOURNEY)).offers[0]!;
  const [fares] = await buyer.orders.fares([offer]);
  price = fares!.classes.find((each) => each.class === 'second')!.amount;
  const offers = await fetch(`${cluster.shop}/v1/offers?${new URLSearchParams(JOURNEY)}`);
  offerId = ((await offers.json()) as { data: { id: string }[] }).data[0]!.id;
  await run('room', 'create', 'spring', '--date', DATE, '--opens', '+1h');
});

afterAll(async () => {
  await Promise.all(transports.map((transport) => transport.close()));
});

const order = (passenger: string) => ({ offer, class: 'second', passengers: [passenger] });
const reasonOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'accepted',
    ({ reason }: RailkvError) => reason,
  );

const purchase = (): pb.Purchase.$Properties => ({
  run: offer.run,
  fromStop: offer.from.stop,
  toStop: offer.to.stop,
  fromStation: offer.from.station,
  toStation: offer.to.station,
  class: 'second',
  passengers: [{ passengerId: 'P1' }],
});

describe('before its turn', () => {
  it('no caller of the SDK gets a seat', async () => {
    const { pass } = await buyer.rooms.join('spring');
    const other = { buyer: 'invented' };
    expect({
      noPass: await reasonOf(buyer.orders.place(order('P1'))),
      early: await reasonOf(buyer.orders.place({ ...order('P1'), pass })),
      passOfAnother: await reasonOf(shop.orders.place({ ...order('P1'), ...other, pass })),
      sellerJoins: await reasonOf(seller.rooms.join('spring', other)),
      sellerOrders: await reasonOf(seller.orders.place({ ...order('P1'), buyer: 'buyer', pass })),
      buyerAtNode: await reasonOf(buyer.tickets.buy(order('P1'))),
      sellerAtNode: await reasonOf(seller.tickets.buy({ ...order('P1'), ...other, noPrice: true })),
      sellerHolds: await reasonOf(
        seller.tickets.hold({ ...order('P1'), ...other, holdMs: 60_000, noPrice: true }),
      ),
      shopAtNode: await reasonOf(shop.tickets.buy({ ...order('P1'), ...other })),
      sellerEnds: await reasonOf(seller.rooms.end('spring')),
      salesOpen: await reasonOf(operator.operations.setSettings({ sales: pb.SalesMode.SALES_MODE_OPEN })),
    }).toEqual({
      noPass: 'PASS_REQUIRED',
      early: 'NOT_YOUR_TURN',
      passOfAnother: 'PASS_REQUIRED',
      sellerJoins: 'PERMISSION_DENIED',
      sellerOrders: 'PERMISSION_DENIED',
      buyerAtNode: 'PAYMENT_REQUIRED',
      sellerAtNode: 'PAYMENT_REQUIRED',
      sellerHolds: 'PAYMENT_REQUIRED',
      shopAtNode: 'PERMISSION_DENIED',
      sellerEnds: 'PERMISSION_DENIED',
      salesOpen: 'INVALID_REQUEST',
    });
  });

  it('no plain gRPC call gets a seat, even if it names the room to a node', async () => {
    const { services, nodes } = await operator.cluster.describe();
    const [service = ''] = services;
    const grpc = plainGrpc('buyer');
    const { pass, room } = await grpc.unary(service, ROOMS.join, { room: 'spring' }, ATTEMPT);
    const place = (more: object) =>
      reasonOf(grpc.unary(service, ORDERS.place, { key: 'k1', purchase: purchase(), ...more }, ATTEMPT));
    expect([await place({}), await place({ pass })]).toEqual(['PASS_REQUIRED', 'NOT_YOUR_TURN']);

    const { group } = (await operator.tickets.lines()).find(({ line }) => line === offer.run.line)!;
    const command = { requestId: 'k2', notAfterMs: Date.now() + 120_000, purchase: purchase() };
    const request = {
      routed: { group, noPrice: true, buyer: 'invented', room: room?.settings?.serial ?? 0 },
      command: pb.Command.encode(command).finish(),
    };
    const direct = plainGrpc('seller').unary(nodes[0]!.clientAddress, TICKETS.execute, request, ATTEMPT);
    await expect(direct).rejects.toMatchObject({ reason: 'PAYMENT_REQUIRED', metadata: { room: 'spring' } });
  });

  it('no HTTP request gets a seat', async () => {
    const post = async (role: string, path: string, body: object) => {
      const response = await fetch(`${cluster.shop}/v1${path}`, {
        method: 'POST',
        headers: {
          authorization: `Bearer ${tokens[role]}`,
          'content-type': 'application/json',
          'idempotency-key': 'http-key-1',
          ...(role === 'seller' && { 'railkv-buyer': 'alice' }),
        },
        body: JSON.stringify(body),
      });
      return { status: response.status, ...((await response.json()) as { reason?: string; pass?: string }) };
    };
    const tokens = {
      buyer: tokenOf('alice', 'buyer'),
      seller: tokenOf('kiosk', 'seller'),
    } as Record<string, string>;
    const body = { offer: offerId, class: 'second', passengers: [{ id: 'P1' }], price };
    const { pass } = await post('buyer', '/rooms/spring/passes', {});
    expect(await post('buyer', '/orders', body)).toMatchObject({ reason: 'PASS_REQUIRED' });
    expect(await post('buyer', '/orders', { ...body, pass })).toMatchObject({
      status: 429,
      reason: 'NOT_YOUR_TURN',
    });
    expect(await post('seller', '/rooms/spring/passes', {})).toMatchObject({ status: 403 });
    expect(await post('seller', '/orders', { ...body, pass })).toMatchObject({ status: 403 });
  });

  it.each(['reader', 'seller', 'railway'] as const)(
    'a %s sees the room, but not its signing key',
    async (role) => {
      const stored = [];
      for await (const pair of operator.kv.scan({ from: 'railkv/rooms/', to: 'railkv/rooms0' }))
        stored.push(pair);
      const { key, value } = stored.find((pair) => pair.key.endsWith('/state'))!;
      const { secret } = JSON.parse(Buffer.from(value).toString()) as { secret: string };
      const client = await cluster.connect(role);
      const room = await client.rooms.get('spring');
      expect(room).toMatchObject({ date: DATE, serving: 0 });
      expect(JSON.stringify(room)).not.toContain(secret);
      expect(await reasonOf(client.kv.get(key))).toBe('PERMISSION_DENIED');
      for await (const pair of client.kv.scan()) expect(pair.key).not.toMatch(/^railkv\//);
    },
  );

  it('has sold nothing', async () => {
    const { inventory } = await operator.tickets.run(offer.run, { read: 'linearizable' });
    expect(inventory.flatMap(({ sold, held }) => [...sold, ...held]).filter((count) => count > 0)).toEqual(
      [],
    );
  });
});

describe('at its turn', () => {
  it('an account with 1,000 early joins has one place and gets one order', async () => {
    await run('room', 'end', 'spring', '--sell-now', '--yes');
    const opensMs = Date.now() + 5_000;
    await operator.rooms.create({ id: 'spring', date: DATE, opensMs, endsMs: opensMs + 600_000 });
    await buyer.rooms.get('spring', { fresh: true });
    const first = await buyer.rooms.join('spring');
    const more = await Promise.all(
      Array.from({ length: 999 }, () => buyer.rooms.join('spring', { timeoutMs: 60_000 })),
    );
    await buyer.rooms.waitForTurn(first.pass);
    const room = await buyer.rooms.get('spring');
    const standings = [first, ...more].map(({ pass }) =>
      JSON.stringify(passStanding(room, pass, Date.now())),
    );
    expect([...new Set(standings)]).toEqual(['{"state":"admitted","place":1}']);

    const altered = first.pass.replace(/^(\w+\.\d+)\.1\./, '$1.2.');
    expect(await reasonOf(buyer.orders.place({ ...order('P1'), pass: altered }))).toBe('PASS_REQUIRED');
    const orders = more
      .slice(0, 10)
      .map(({ pass }, at) => reasonOf(buyer.orders.place({ ...order(`P${at}`), pass })));
    expect((await Promise.all(orders)).sort()).toEqual([...Array<string>(9).fill('ORDER_LIMIT'), 'accepted']);
  });

  it('railkv hold joins the room by itself, and the changes to the room are audited', async () => {
    const journey = [
      '--train',
      offer.run.train,
      '--date',
      DATE,
      '--from',
      'VNP',
      '--to',
      'AOH',
      '--class',
      'second',
    ];
    const { code, out, err } = await cluster.run('hold', ...journey, '--passenger', 'Q1');
    expect({ code, out, err }).toMatchObject({
      code: 0,
      out: expect.stringContaining('held'),
      err: expect.stringContaining('joined waiting room spring'),
    });
    expect(JSON.parse(await run('room', 'show', 'spring', '-o', 'json'))).toMatchObject({
      queue: { joined: 2 },
    });
    const log = readdirSync(cluster.directory, { recursive: true }).find((name) =>
      String(name).endsWith('audit.log'),
    );
    const changes = file(String(log))
      .split('\n')
      .filter((line) => line.includes('Placement/ChangeRoom'));
    expect(changes.map((line) => (JSON.parse(line) as { result: string }).result)).toEqual([
      'DONE',
      'PERMISSION_DENIED',
      'DONE',
      'DONE',
    ]);
  });
});
