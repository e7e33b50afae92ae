/** Sales without a price, which run before the lines have fares. A size of 1 has 100 purchases, 10 holds and 10 refunds. */
import { SALES_CALLS } from '../../src/proto/services.js';
import { CLASS, type Railway, rideOptionsOf } from './railway.js';

const HOLD_MS = 600_000;

export async function measureSales({ meter, site, timetable, size }: Railway): Promise<void> {
  const { tickets } = site.client;
  const trips = timetable.journeys(50 * size);
  const wanted = (n: number, passenger: string) => ({
    offer: trips[n]!,
    class: CLASS,
    passengers: [passenger],
  });
  const [ofSdk, ofGrpc, held]: [string[], string[], string[]] = [[], [], []];
  await meter.alwaysCalls('sales: fill', trips.length, {
    async SDK(n) {
      ofSdk[n] = (await tickets.buy(wanted(n, `s${n}`))).reference;
    },
    async gRPC(n, name) {
      const { run, from, to } = trips[n]!;
      const where = { train: run.train, date: run.date, fromStation: from.station, toStation: to.station };
      const order = { ...where, seatClass: CLASS, passengers: [{ passengerId: name }], requestId: name };
      ofGrpc[n] = (await site.grpc(SALES_CALLS.buy, order)).reference;
    },
  });
  if (!meter.wants('sales')) return;
  await meter.calls('sales: one purchase', 1, {
    CLI: (n, passenger) => site.cli('buy', { ...rideOptionsOf(trips[n]!), passenger }),
  });
  await meter.calls('sales: refund a tenth', 5 * size, {
    SDK: (n) => tickets.refund(ofSdk.at(-1 - n)!),
    gRPC: (n) => site.grpc(SALES_CALLS.refund, { reference: ofGrpc[n]!, allPassengers: true }),
  });
  await meter.alwaysCalls('sales: hold', 10 * size, {
    async SDK(n, name) {
      held[n] = (await tickets.hold({ ...wanted(n, name), holdMs: HOLD_MS })).reference;
    },
  });
  await meter.calls('sales: extend the holds', held.length, {
    SDK: (n) => tickets.extendHold(held[n]!, { holdMs: 2 * HOLD_MS }),
  });
  await meter.calls('sales: extend one hold', 1, {
    CLI: (n) => site.cli('extend --for 1h --as bench', held[n]!),
  });
  await meter.alwaysCalls('sales: confirm the holds', held.length, { SDK: (n) => tickets.confirm(held[n]!) });
}
