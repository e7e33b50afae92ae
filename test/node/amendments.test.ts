/** Tests amendments and sale times on three whole nodes, through the SDK and the order service. */

import { describe, expect, it } from 'vitest';
import { planHash, type RunDetail } from '../../src/client/index.js';
import { sleep } from '../../src/env/sleep.js';
import { pb } from '../../src/proto/index.js';
import type { Cluster, ClusterOptions } from '../sim/cluster.js';
import { ALICE, OrderServices } from '../sim/order-services.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const RUN = { line: 'jinghu', train: 'G1', date: '2026-12-02' };
const JOURNEY = { from: 'VNP', to: 'AOH', date: RUN.date, read: 'linearizable' } as const;
const STORM = { run: RUN, reason: 'storm' };
const FARE = 55_300;

let cluster: Cluster;
let group: number;
let shop: OrderServices;

async function start(options: Partial<ClusterOptions> = {}): Promise<void> {
  ({ cluster, group } = await trainOnSale(options, 100));
  shop = await OrderServices.start(cluster);
}

const read = (): Promise<RunDetail> => cluster.finish(shop.railkv.tickets.run(RUN, { read: 'linearizable' }));
const offers = async () => (await cluster.finish(shop.railkv.tickets.search(JOURNEY))).offers;
const reasonOf = (call: Promise<unknown>): Promise<string> =>
  cluster.finish(
    call.then(
      () => 'done',
      ({ reason }: { readonly reason: string }) => reason,
    ),
  );
const buy = (passenger: string) =>
  shop.railkv.tickets.buy({ ...JOURNEY, train: RUN.train, class: 'second', passengers: [passenger] });
const wait = (ms: number): Promise<void> => cluster.finish(sleep(shop.clock, ms));

async function adjusted(): Promise<RunDetail> {
  for (;;) {
    const run = await read();
    if (!run.adjusting) return run;
    await wait(50);
  }
}

describe('cancelling a run', () => {
  it('does what its preview said, although the leader dies during the pass', async () => {
    await start();
    const { tickets } = shop.railkv;
    const reference = (await cluster.finish(shop.place('paid'))).order?.reference ?? '';
    await cluster.finish(shop.pay(reference));
    await cluster.finish(Promise.all(Array.from({ length: 299 }, (_, at) => buy(`p${at}`))));
    const preview = await cluster.finish(tickets.previewCancelRun(STORM));
    expect(preview).toMatchObject({
      planVersion: 1,
      changesPlan: true,
      withdrawn: { orders: 300 },
      refunds: [{ currency: 'CNY', amount: FARE }],
    });

    expect(await cluster.finish(tickets.cancelRun(STORM))).toEqual({ planVersion: 2 });
    cluster.leaderOf(group)!.kill();
    const run = await adjusted();
    expect(preview).toMatchObject(run.effects ?? { effects: 'missing' });
    expect(run).toMatchObject({
      cancelled: true,
      open: false,
      amendments: [{ version: 2, reason: 'storm' }],
    });
    expect(await offers()).toEqual([]);
    expect(
      await cluster.finish(tickets.order(reference, { buyer: 'alice', read: 'linearizable' })),
    ).toMatchObject({
      state: 'refunded',
      withdrawn: 'storm',
      money: { debts: [{ amount: FARE }] },
    });
    expect(await reasonOf(shop.place('late'))).toBe('RUN_CANCELLED');
  });

  it('is not given to a service of a release that is too old', async () => {
    await start();
    const stream = cluster.leaderOf(group)!.services.owed.follow(() => {});
    const hello = pb.FollowRequest.create({
      kinds: [pb.OwedKind.OWED_KIND_MESSAGES],
      name: 'old',
      level: 30,
    });
    expect(() => stream.take(hello)).toThrow('upgrade the service');
    expect(cluster.leaderOf(group)!.running.core.outbox.consumers.all.size).toBe(0);
    expect(await reasonOf(shop.railkv.tickets.cancelRun(STORM))).toBe('done');
  });
});

describe('an amendment', () => {
  it('replaces cached offers, and is listed with its hash', async () => {
    await start();
    const { tickets } = shop.railkv;
    const [before] = await offers();
    const plan = await read();
    const stops = plan.stops.map((stop) => ({
      ...stop,
      arrivalS: stop.arrivalS + 600,
      departureS: stop.departureS + 600,
    }));
    await cluster.finish(tickets.amend({ ...STORM, baseVersion: 1, stops }));
    expect(await offers()).toMatchObject([
      { departureMs: (before?.departureMs ?? 0) + 600_000, planVersion: 2 },
    ]);
    const listed = await cluster.finish(
      tickets.runs(RUN.line, { read: 'linearizable' })[Symbol.asyncIterator]().next(),
    );
    expect(listed.value).toMatchObject({
      planHash: planHash({ ...plan, stops }),
      publishedHash: planHash(plan),
    });
    expect(await reasonOf(tickets.amend({ ...STORM, baseVersion: 1, stops }))).toBe('PLAN_CHANGED');
  });
});

describe('the order service', () => {
  it('does not count a withdrawn hold against its buyer', async () => {
    await start();
    shop.rules = { ...shop.rules, droppedADay: 1 };
    await cluster.finish(shop.place('withdrawn'));
    const stops = (await read()).stops.slice(0, -1);
    await cluster.finish(shop.railkv.tickets.amend({ ...STORM, baseVersion: 1, stops }));
    await adjusted();
    expect(await reasonOf(shop.place('shorter', { toStop: 2 }))).toBe('done');
  });

  it('prices an offer of an amended run by the amended plan', async () => {
    await start();
    const classes = async (planVersion: number) => {
      const journeys = [{ run: RUN, toStop: 3, planVersion }];
      return (await cluster.finish(shop.orders.fares(ALICE, new pb.FaresRequest({ journeys }), shop.byMs)))
        .journeys?.[0]?.classes;
    };
    expect(await classes(0)).toMatchObject([{ class: 'second' }]);
    const addCoaches = [{ number: 1, class: 'unpriced', rows: 1, letters: 'A' }];
    await cluster.finish(
      shop.railkv.tickets.amend({ ...STORM, baseVersion: 1, removeCoaches: [1], addCoaches }),
    );
    await wait(1_000);
    expect(await classes(2)).toEqual([]);
  });
});

describe('a sale that has not opened', () => {
  it('refuses buyers without a log entry, and opens by itself in a quiesced group', async () => {
    await start();
    const opensMs = Math.round(shop.clock.wallMs()) + 60_000;
    await cluster.finish(shop.railkv.tickets.setSaleTimes(RUN, { opensMs }));
    const { asOf, sale } = await read();
    expect(sale).toEqual({ opensMs });
    expect(await offers()).toMatchObject([{ open: false, opensMs }]);
    await expect(cluster.finish(buy('early'))).rejects.toMatchObject({
      reason: 'NOT_YET_ON_SALE',
      metadata: { opensMs: String(opensMs) },
    });
    expect(await reasonOf(shop.place('key'))).toBe('NOT_YET_ON_SALE');
    expect((await read()).asOf.index).toBe(asOf.index);
    await wait(60_000);
    expect(await offers()).toMatchObject([{ open: true }]);
    expect(await reasonOf(shop.place('key'))).toBe('done');
  });

  it('is opened for the order service as soon as its time is removed', async () => {
    await start();
    const { tickets } = shop.railkv;
    await cluster.finish(tickets.setSaleTimes(RUN, { opensMs: Math.round(shop.clock.wallMs()) + 3_600_000 }));
    expect(await reasonOf(shop.place('key'))).toBe('NOT_YET_ON_SALE');
    await cluster.finish(tickets.setSaleTimes(RUN, {}));
    await wait(1_000);
    expect(await reasonOf(shop.place('key'))).toBe('done');
  });
});
