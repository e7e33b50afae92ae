/** The SDK against the gRPC server of the services, over real sockets: which calls share a stream, and that they behave as unary
 *  calls do. */
import { afterEach, expect, it } from 'vitest';
import { until } from '../../../../test/until.js';
import type { ClientTransport } from '../../../client/client-transport.js';
import { connectOver } from '../../../client/connect.js';
import { GrpcTransport } from '../../../client/grpc/grpc-transport.js';
import { nodeEnv } from '../../../client/grpc/node-env.js';
import { PURCHASE } from '../../../client/testing/test-client.js';
import { Admission } from '../../../edge/admission/admission.js';
import { testEnv } from '../../../edge/grpc/testing.js';
import { RailkvError } from '../../../proto/errors.js';
import { CALLS, ORDERS, PAYMENTS, PLACEMENT } from '../../../proto/services.js';
import type { Fault, OrdersService, PaymentsService } from '../services.js';
import { type ServedHere, ServicesServer } from './services-server.js';
import { LIMITS } from './testing/limits.js';

const ends: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

const ordersWith = (place: OrdersService['place']): ServedHere => ({ orders: { place } as OrdersService });
const ORDERS_ONLY = ordersWith(async ({ id }, { buyer, price }) => {
  if (buyer === 'late') throw new RailkvError('SOLD_OUT', 'no seat', { metadata: { caller: id } });
  return { order: { reference: `${id} for ${buyer}`, state: 'held' }, price: price ?? 0 };
});
const PAYMENTS_ONLY: ServedHere = {
  payments: { begin: async () => ({ url: 'https://bank.test/p1' }) } as unknown as PaymentsService,
};

async function serve(served: ServedHere, faults: readonly Fault[] = []) {
  const ended: string[] = [];
  const admission = new Admission({ limits: LIMITS, nowMs: testEnv.clock.monotonicMs, random: () => 0.5 });
  const parts = { env: testEnv, clusterId: 'c-1', admission, limits: LIMITS, faults: () => faults };
  const server = new ServicesServer(
    { ...parts, ended: (path, reason) => ended.push(`${path} ${reason}`) },
    served,
  );
  const address = await server.start('127.0.0.1:0');
  ends.push(() => server.stop());
  return { server, address, admission, ended };
}

/** A client whose node lists these services. `sent` has the path of every gRPC call that it made to them. */
async function clientOf(services: readonly { readonly address: string }[], callersVary = false) {
  const grpc = new GrpcTransport();
  const sent: string[] = [];
  const cluster = { clusterId: 'c-1', revision: 1, services: services.map(({ address }) => address) };
  const transport: ClientTransport = {
    callersVary,
    unary: async (address, method, ...rest) => {
      if (method.path === PLACEMENT.getCluster.path)
        return method.responseDeserialize(PLACEMENT.getCluster.responseSerialize(cluster));
      sent.push(method.path);
      return await grpc.unary(address, method, ...rest);
    },
    stream: (address, method, ...rest) => {
      sent.push(method.path);
      return grpc.stream(address, method, ...rest);
    },
    serverStream: (...call) => grpc.serverStream(...call),
    close: () => grpc.close(),
  };
  const railkv = await connectOver(transport, nodeEnv(), { seeds: ['node.test:1'], caller: 'shop' });
  ends.push(() => railkv.close());
  const place = (buyer: string, price = 0) => railkv.orders.place({ ...PURCHASE, buyer, price });
  return { railkv, sent, place };
}

it('concurrent orders share one stream, and each is answered and counted as its own call', async () => {
  const service = await serve(ORDERS_ONLY);
  const { place, sent } = await clientOf([service]);
  const buyers = Array.from({ length: 100 }, (_, at) => `b${at}`);
  const refused = place('late').catch((error: unknown) => error);
  const placed = await Promise.all(buyers.map(place));
  expect(placed.map(({ order, price }) => [order.reference, price])).toEqual(
    buyers.map((buyer, at) => [`shop for ${buyer}`, at]),
  );
  expect(await refused).toMatchObject({ reason: 'SOLD_OUT', metadata: { caller: 'shop' } });
  expect(sent).toEqual([CALLS.stream.path]);
  expect(service.ended.filter((each) => each === `${ORDERS.place.path} OK`)).toHaveLength(100);
  expect(service.admission.stats().inFlight).toBe(0);
});

it('only a process that serves payments begins the payment of a checkout', async () => {
  const orders = ordersWith(async (_, { pay }) => ({
    order: { reference: 'o1', state: 'held' },
    payByMs: 7,
    payment: pay ? { url: 'in one call' } : null,
  }));
  const linkFrom = async (...processes: ServedHere[]) => {
    const { railkv } = await clientOf(await Promise.all(processes.map((each) => serve(each))));
    return (await railkv.orders.checkout(PURCHASE)).payment?.url;
  };
  expect(await linkFrom({ ...orders, ...PAYMENTS_ONLY })).toBe('in one call');
  expect(await linkFrom(orders, PAYMENTS_ONLY)).toBe('https://bank.test/p1');
});

it('a refund, a change and their quotes need a passenger or all_passengers', async () => {
  const accept = async () => ({});
  const orders = { refund: accept, quoteRefund: accept, quoteChange: accept, place: accept };
  const { address } = await serve({ orders: orders as unknown as OrdersService });
  const grpc = new GrpcTransport();
  ends.push(async () => grpc.close());
  const outcomes = async (selection: object, pinned = {}): Promise<unknown[]> => {
    const attempt = { metadata: { caller: 'shop', ...pinned }, timeoutMs: 30_000 };
    const settled = await Promise.allSettled([
      grpc.unary(address, ORDERS.refund, selection, attempt),
      grpc.unary(address, ORDERS.quoteRefund, selection, attempt),
      grpc.unary(address, ORDERS.quoteChange, { change: selection }, attempt),
      grpc.unary(address, ORDERS.place, { change: selection }, attempt),
    ]);
    return [...new Set(settled.map((each) => (each.status === 'fulfilled' ? 'OK' : each.reason.reason)))];
  };
  expect(await outcomes({})).toEqual(['INVALID_REQUEST']);
  expect(await outcomes({ allPassengers: true })).toEqual(['OK']);
  expect(await outcomes({ passengerIds: ['p'] })).toEqual(['OK']);
  expect(await outcomes({}, { cluster: 'c-1' })).toEqual(['INVALID_REQUEST']);
});

it('a client whose token may change makes unary calls', async () => {
  const { place, sent } = await clientOf([await serve(ORDERS_ONLY)], true);
  await place('alice');
  expect(sent).toEqual([ORDERS.place.path]);
});

it('calls reach the process that runs their service, and the other is asked only once', async () => {
  const { railkv, place, sent } = await clientOf([await serve(ORDERS_ONLY), await serve(PAYMENTS_ONLY)]);
  for (let round = 0; round < 4; round += 1) {
    const { order } = await place('alice');
    expect((await railkv.orders.pay(order.reference)).url).toBe('https://bank.test/p1');
  }
  const unary = sent.filter((path) => path !== CALLS.stream.path);
  expect(unary.sort()).toEqual([ORDERS.place.path, PAYMENTS.begin.path]);
});

it('a process that stops answers the calls that it has read from a stream', async () => {
  let answer: (() => void) | undefined;
  const service = await serve(
    ordersWith(
      () => new Promise((resolve) => (answer = () => resolve({ order: { state: 'held' }, price: 7 }))),
    ),
  );
  const placing = (await clientOf([service])).place('alice');
  await until(() => answer !== undefined);
  const stopping = service.server.stop();
  answer?.();
  expect((await placing).price).toBe(7);
  await stopping;
});

it('a process reports its services, and each fault for as long as it lasts', async () => {
  const faults: Fault[] = [{ kind: 'fares-rejected', cause: 'fares.csv:2: no fare', next: 'correct it' }];
  const service = await serve(ORDERS_ONLY, faults);
  const { cluster } = (await clientOf([service])).railkv;
  expect(await cluster.serviceStatus(service.address)).toEqual({ services: ['orders'], faults });
  faults.pop();
  expect(await cluster.serviceStatus(service.address)).toEqual({ services: ['orders'], faults: [] });
  await service.server.stop();
  await expect(cluster.serviceStatus(service.address)).rejects.toMatchObject({ reason: 'UNREACHABLE' });
});

it('counts a payment towards the load of the waiting rooms only under a buyer that the caller may name', async () => {
  const watched: string[] = [];
  const watchPayment = <T>(buyer: string, begin: () => Promise<T>): Promise<T> => {
    watched.push(buyer);
    return begin();
  };
  const service = await serve({ ...PAYMENTS_ONLY, rooms: { watchPayment } as ServedHere['rooms'] });
  const { railkv } = await clientOf([service]);
  const pay = (buyer: string) => railkv.orders.pay('jinghu/G1/2026-12-02/key', { buyer });
  await pay('alice');
  await pay('x'.repeat(10_000)).catch(() => {});
  expect(watched).toHaveLength(1);
  expect(watched).toContain('alice');
});
