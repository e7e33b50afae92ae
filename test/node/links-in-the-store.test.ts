/** Tests linked and waiting orders through the SDK's ledger: their place in reports and archives, and their protection from older programs. */
import { expect, it } from 'vitest';
import type { LinkOptions, Order, RailkvClient } from '../../src/client/index.js';
import { withoutPassengers } from '../../src/ops/backup/archiver.js';
import { formatOrderReference } from '../../src/rules/orders/order-reference.js';
import type { Cluster, ClusterOptions } from '../sim/cluster.js';
import { connect, onSale, runOf } from '../sim/split-world.js';
import { EPOCH_MS } from '../sim/virtual-clock.js';

let cluster: Cluster;
let client: RailkvClient;

async function start(options: Partial<ClusterOptions> = {}): Promise<void> {
  ({ cluster } = await onSale({ sales: 'notify', ...options }));
  client = await connect(cluster, 'alice');
}

const on = (train: string): string => formatOrderReference({ ...runOf(train), orderId: 'o' });

function hold(train: string, fare: number, options: LinkOptions = {}): Promise<Order> {
  const offer = { run: runOf(train), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
  const request = { offer, class: 'second', passengers: ['passport'], fares: [fare], currency: 'CNY' };
  return cluster.finish(client.ledger.hold({ ...request, holdMs: 60_000, requestId: 'o', ...options }));
}

const holdFirstLeg = (): Promise<Order> =>
  hold('G1', 100, { links: [{ reference: on('G3'), kind: 'leg', role: 'primary', share: 50 }] });

const pay = (train: string, amount: number): Promise<Order> =>
  cluster.finish(client.ledger.paid(on(train), { payment: 'p', amount, currency: 'CNY' }));

async function books(): Promise<unknown> {
  const read = 'linearizable';
  const { totals } = await cluster.finish(client.staff.report({ date: runOf('G1').date, read }));
  const cash = await cluster.finish(
    client.staff.cashReport({ fromMs: EPOCH_MS, untilMs: EPOCH_MS + 3_600_000, read }),
  );
  expect(cash.undatedOrders).toBe(0);
  return { ...totals, ...totals.money[0], received: cash.money[0]?.received };
}

it('reports count the payment of an itinerary once, also after a change, and archives hide the passengers of links', async () => {
  await start();
  await holdFirstLeg();
  await hold('G3', 50, { links: [{ reference: on('G1'), kind: 'leg', role: 'secondary', share: 50 }] });
  await pay('G1', 150);
  await pay('G3', 50);
  const { departureMs } = await hold('G5', 30, {
    links: [{ reference: on('G3'), kind: 'change', role: 'secondary', share: 30 }],
  });
  const old = await cluster.finish(
    client.ledger.transfer(on('G3'), {
      to: on('G5'),
      passengers: ['passport'],
      amount: 30,
      refund: 15,
      departureMs,
    }),
  );
  await pay('G5', 30);
  expect(await books()).toMatchObject({ received: 150, paid: 150, fares: 130, fees: 5, refunds: 15 });
  expect(old.links?.[1]).toMatchObject({ amount: 30, pending: true, passengers: ['passport'] });
  expect(JSON.stringify(withoutPassengers({ ...old, buyer: 'alice' }))).not.toContain('passport');
});

it('the share of a lost leg is a refund, and no second receipt', async () => {
  await start();
  await holdFirstLeg();
  await pay('G1', 150);
  await cluster.finish(client.ledger.linked(on('G1'), { reference: on('G3'), amount: 50, missing: true }));
  expect(await books()).toMatchObject({ received: 150, paid: 150, revenue: 100, refunds: 50 });
});

it('a prepayment becomes revenue only when its waiter is served', async () => {
  await start();
  const run = runOf('G1');
  const seats = (await cluster.finish(client.tickets.run(run, { read: 'linearizable' }))).inventory[0]!
    .published;
  const untilMs = EPOCH_MS + Math.ceil(cluster.time.nowMs) + 5_000;
  await cluster.finish(
    client.tickets.block({ run, name: 'all', class: 'second', fromStop: 0, toStop: 3, seats, untilMs }),
  );
  const waitUntilMs = untilMs + 600_000;
  await hold('G1', 100, { waitUntilMs });
  expect(await pay('G1', 100)).toMatchObject({
    holdUntilMs: waitUntilMs,
    waiting: { untilMs: waitUntilMs, place: 1 },
  });
  expect(await books()).toMatchObject({
    received: 100,
    prepaid: 100,
    revenue: 0,
    fees: 0,
    waiting: 1,
    held: 0,
  });
  await cluster.run(6_000);
  expect(await books()).toMatchObject({ received: 100, prepaid: 0, revenue: 100, waiting: 0, sold: 1 });
});
