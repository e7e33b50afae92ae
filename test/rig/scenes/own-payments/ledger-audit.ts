/** Compares the provider's ledger, which takes nothing from railkv, with the tickets that the buyers were shown and those in the cluster. */
import { type Booking, soldIn } from '../../../../examples/own-payments/booking.js';
import { connect, type ListedOrder, type RunKey } from '../../../../src/client/index.js';
import { eventually } from '../../../eventually.js';
import type { Stage } from '../../stage.js';
import type { LedgerProvider } from './provider.js';

interface Facts {
  readonly runs: readonly RunKey[];
  readonly cancelled: RunKey;
  readonly provider: LedgerProvider;
  readonly shown: ReadonlyMap<string, readonly string[]>;
}

/** @param finished Returns the backend's bookings once it has no work left. */
export async function auditBookings(
  stage: Stage,
  { runs, cancelled, provider, shown }: Facts,
  finished: () => Promise<Booking[]>,
): Promise<void> {
  const isCancelled = ({ offer }: Booking): boolean => offer.run.train === cancelled.train;
  const bookings = await eventually('the refunds of the cancelled train', async () => {
    const all = await finished();
    return all.some((booking) => isCancelled(booking) && booking.order?.state === 'sold') ? undefined : all;
  });
  const railkv = await connect({ seeds: stage.cluster.nodes.seeds, caller: 'audit', readTimeoutMs: 60_000 });
  const orders: ListedOrder[] = [];
  for (const run of runs) for await (const order of railkv.staff.orders(run)) orders.push(order);
  await railkv.close();

  const valid = new Map<string, string[]>();
  const seats = new Set<string>();
  for (const order of orders) {
    const { buyer, run, from, to, tickets } = order;
    valid.set(buyer, [...(valid.get(buyer) ?? []), ...soldIn(order)]);
    for (const { coach, seat } of tickets.filter(({ state }) => state === 'sold'))
      for (let stop = from.stop; stop < to.stop; stop += 1) {
        const name = `${run.train} ${coach}-${seat} after stop ${stop}`;
        stage.expect(!seats.has(name), `${name} has two owners`);
        seats.add(name);
      }
  }
  const sums = { charged: 0, tickets: 0, refunded: 0 };
  const fates = new Map<string, number>();
  for (const booking of bookings) {
    const { id, buyer, fare, state, order, refusal } = booking;
    const { charged, refunded } = provider.balanceOf(id);
    const has = valid.get(buyer) ?? [];
    const expected = isCancelled(booking) ? [] : (shown.get(id) ?? []);
    stage.expect(`${has}` === `${expected}`, `${id} should have the tickets [${expected}], but has [${has}]`);
    stage.expect(
      charged === fare * has.length + refunded,
      `${id} was charged ${charged}, and has ${has.length} tickets at ${fare} and refunds of ${refunded}`,
    );
    sums.charged += charged;
    sums.tickets += fare * has.length;
    sums.refunded += refunded;
    const fate = `${state} and ${order?.withdrawn ? 'withdrawn' : (order?.state ?? refusal)}`;
    fates.set(fate, (fates.get(fate) ?? 0) + 1);
  }
  stage.say([...fates].map(([fate, count]) => `${count} ${fate}`).join(', '));
  stage.check(
    `${bookings.length} bookings: ${sums.charged} charged = ${sums.tickets} in tickets + ${sums.refunded} refunded`,
    sums.tickets > 0 && sums.refunded > 0 && sums.charged === sums.tickets + sums.refunded,
  );
}
