/** Tests delays, and the closing of a sale, on three whole nodes through the SDK. */

import { beforeEach, expect, it } from 'vitest';
import { sleep } from '../../src/env/sleep.js';
import type { Cluster } from '../sim/cluster.js';
import { OrderServices } from '../sim/order-services.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const RUN = { line: 'jinghu', train: 'G1', date: '2026-12-02' };
const JOURNEY = { from: 'VNP', to: 'AOH', date: RUN.date, read: 'linearizable' } as const;

let cluster: Cluster;
let group: number;
let shop: OrderServices;

beforeEach(async () => {
  ({ cluster, group } = await trainOnSale({}, 100));
  shop = await OrderServices.start(cluster);
});

const read = () => cluster.finish(shop.railkv.tickets.run(RUN, { read: 'linearizable' }));
const offers = async () => (await cluster.finish(shop.railkv.tickets.search(JOURNEY))).offers;
const wait = (ms: number): Promise<void> => cluster.finish(sleep(shop.clock, ms));
const buy = (passenger: string) =>
  cluster.finish(
    shop.railkv.tickets.buy({ ...JOURNEY, train: RUN.train, class: 'second', passengers: [passenger] }),
  );

it('a delay reaches offers and orders, also if the leader dies', async () => {
  const { tickets } = shop.railkv;
  const { reference } = await buy('ann');
  const stops = (await read()).stops.map(() => ({ arrivalS: 600, departureS: 1200 }));
  await cluster.finish(tickets.setDelays(RUN, { stops, reason: 'snow' }));
  cluster.leaderOf(group)!.kill();
  const delay = { arrivalS: 600, departureS: 1200, reason: 'snow' };
  expect((await read()).delays).toMatchObject({ stops, reason: 'snow' });
  expect(await offers()).toMatchObject([{ open: true, delay }]);
  expect(await cluster.finish(tickets.order(reference, { read: 'linearizable' }))).toMatchObject({ delay });
  await cluster.finish(tickets.setDelays(RUN, { stops: [] }));
  expect((await offers())[0]).not.toHaveProperty('delay');
});

it('a delay is refused if a number is invalid', async () => {
  const report = (arrivalS: number) =>
    cluster.finish(shop.railkv.tickets.setDelays(RUN, { stops: [{ arrivalS, departureS: 0 }] }));
  await expect(report(Number.NaN)).rejects.toMatchObject({ reason: 'INVALID_REQUEST' });
});

it('a sale opens and closes in a quiesced group, whose log does not move meanwhile', async () => {
  const opensMs = Math.round(shop.clock.wallMs()) + 20_000;
  const closesBeforeS = Math.floor(((await offers())[0]!.departureMs - opensMs - 20_000) / 1000);
  await cluster.finish(shop.railkv.tickets.setSaleTimes(RUN, { opensMs, closesBeforeS }));
  await expect(buy('early')).rejects.toMatchObject({ reason: 'NOT_YET_ON_SALE' });
  /** Waits, and checks that the group stayed quiesced, so that no log entry has advanced its time. */
  const idle = async (ms: number): Promise<void> => {
    const { index } = (await read()).asOf;
    await wait(ms);
    expect(cluster.live().map((node) => node.replica(group)?.asleep)).toEqual([true, true, true]);
    expect((await read()).asOf.index).toBe(index);
  };
  await idle(20_000);
  expect(await buy('punctual')).toMatchObject({ state: 'sold' });
  await idle(21_000);
  expect(await offers()).toMatchObject([{ open: false }]);
  await expect(buy('late')).rejects.toMatchObject({ reason: 'SALE_CLOSED' });
});
