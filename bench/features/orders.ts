/** Paid orders: their purchase, reads, tickets and refunds. A size of 1 has three on one train, and two on others. */
import type { RunKey, Trip } from '../../src/client/index.js';
import { SALES_CALLS } from '../../src/proto/services.js';
import { offerIdOf } from '../../src/railway/sales/ids.js';
import {
  checkOut,
  headersOf,
  orderOverHttp,
  type Purchase,
  pathOf,
  priceOf,
  untilSold,
} from './purchases.js';
import { CALLS, CLASS, type Railway, rideOptionsOf } from './railway.js';

/** The fullest train, and one of its orders that stays sold. */
export interface PaidTrain extends Purchase {
  readonly run: RunKey;
}

export async function measureOrders(railway: Railway): Promise<PaidTrain> {
  const { meter, site, timetable, size } = railway;
  const [trip, ...trips] = timetable.journeys(1 + 2 * size) as [Trip, ...Trip[]];
  const [ofTrain, others]: [Purchase[], Purchase[]] = [[], []];
  await meter.alwaysCalls('orders: fill one train with paid ones', 3 * size, {
    async SDK(n, buyer) {
      ofTrain[n] = await checkOut(site, trip, buyer);
      await untilSold(site, ofTrain[n]);
    },
  });
  await meter.alwaysCalls('orders: fill with paid ones', trips.length, {
    async HTTP(n, buyer) {
      const order = { offer: offerIdOf(trips[n]!), class: CLASS, passengers: [{ id: buyer }] };
      others[n] = await orderOverHttp(site, '/v1/orders', buyer, {
        ...order,
        price: await priceOf(site, trips[n]!),
      });
      await untilSold(site, others[n]);
    },
  });
  await meter.calls('orders: one paid purchase', 1, {
    CLI: (n, buyer) => site.cli('buy', { ...rideOptionsOf(trips[n]!), passenger: buyer, buyer }),
  });
  await measureReads(railway, ofTrain);
  await meter.calls('orders: refund a fifth', size, {
    async SDK(n) {
      const [{ orders }, { reference, buyer }] = [site.client, ofTrain[n]!];
      await orders.refund(reference, await orders.quoteRefund(reference, { buyer }), { buyer });
    },
    async HTTP(n) {
      const [path, headers] = [pathOf('/v1', others[n]!), headersOf(others[n]!.buyer)];
      const { refundAmount } = await site.shop.getJson<{ refundAmount: number }>(
        `${path}/refund-quote`,
        headers,
      );
      await site.shop.post(`${path}/refund`, headers, { refundAmount });
    },
  });
  const { reference, buyer } = others.at(-1)!;
  await meter.calls('orders: one refund', 1, { CLI: () => site.cli('refund --yes', reference, { buyer }) });
  return { ...ofTrain.at(-1)!, run: trip.run };
}

async function measureReads({ meter, site }: Railway, purchases: readonly Purchase[]): Promise<void> {
  const at = (n: number): Purchase => purchases[n % purchases.length]!;
  const get =
    (root: '/v1' | '/en', end = '') =>
    (n: number) =>
      site.shop.get(pathOf(root, at(n)) + end, headersOf(at(n).buyer));
  const cli = (line: string) => (n: number) => site.cli(line, at(n).reference, { buyer: at(n).buyer });
  await meter.calls('orders: 500 reads', CALLS, {
    SDK: (n) => site.client.orders.get(at(n).reference, { buyer: at(n).buyer }),
    gRPC: (n) => site.grpc(SALES_CALLS.getOrder, at(n)),
    HTTP: get('/v1'),
    page: get('/en'),
  });
  await meter.calls('orders: one read', 1, { CLI: cli('order') });
  await meter.calls('orders: 500 ticket files', CALLS, { HTTP: get('/v1', '/ticket') });
  await meter.calls('orders: one ticket file', 1, { CLI: cli('ticket --file -') });
  await meter.calls('orders: 100 forms for a change', 100, { page: get('/en', '/change') });
}
