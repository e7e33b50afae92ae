/** Tests reconciliation after the restore of a snapshot that saved a secondary's group after its sale, and its primary's group before. */
import { describe, expect, it, vi } from 'vitest';
import { silentLogger } from '../../src/env/env.js';
import { pb } from '../../src/proto/index.js';
import { ProviderPayments } from '../../src/railway/services/payments/payments-service.js';
import { returnedBy } from '../../src/railway/services/payments/refund-coverage.js';
import { RIGS } from '../../src/railway/services/payments/testing/fakes/provider-rigs.js';
import { OPERATOR } from '../../src/railway/services/payments/testing/restorable-shop.js';
import { restoreKey } from '../../src/rules/cluster/restore-record.js';
import { FARES, type Line, MINUTE_MS, type Sale, World } from './linked-sale.js';

/** Writes the orders of the snapshot. `sell` records the payment in one order. */
type Snapshot = (sale: Sale, sell: (line: Line) => Promise<unknown>) => Promise<unknown>;
/** Each title is followed by the amounts that the former cluster took and refunded, and by the final states and the bank's balance. */
type Scenario = readonly [title: string, paid: number, refunded: number, outcome: string, snapshot: Snapshot];

const changed: Snapshot = async (sale, sell) => {
  await sale.hold('a');
  await sell('a');
  await sale.change('a', 'b');
  await sell('b');
};

const SCENARIOS: readonly Scenario[] = [
  [
    'a leg without its first leg ends',
    110_000,
    0,
    'none refunded none: 0',
    (sale, sell) => sale.book(['b']).then(() => sell('b')),
  ],
  [
    'a leg whose first leg is still held stays sold',
    110_000,
    0,
    'sold sold sold: 110000',
    (sale, sell) => sale.book().then(() => sell('b')),
  ],
  [
    'a leg ends if its held first leg can no longer be sold',
    110_000,
    50_000,
    'cancelled refunded expired: 0',
    (sale, sell) => sale.book().then(() => sell('b')),
  ],
  ['a change ends the old ticket again', 50_000, 20_000, 'refunded sold none: 30000', changed],
  [
    'a change ends if the old ticket has been refunded since',
    50_000,
    20_000,
    'refunded refunded none: 0',
    (sale, sell) => changed(sale, sell).then(() => sale.refund('a')),
  ],
  [
    'a choice ends its waitlist request again',
    50_000,
    20_000,
    'cancelled sold expired: 30000',
    async (sale, sell) => {
      await sale.wait();
      await sell('a');
      await sale.freeSeats('b');
      await sell('b');
    },
  ],
  [
    'a second change ends with the first',
    50_000,
    20_000,
    'none refunded refunded: 0',
    async (sale, sell) => {
      await sale.change('a', 'b');
      await sell('b');
      await sale.change('b', 'c');
      await sell('c');
    },
  ],
];

async function restoredService(sale: Sale, [, amount, refunded, , snapshot]: Scenario) {
  const {
    buyer,
    world: { store, bank, clock, cluster },
  } = sale;
  const { provider } = bank;
  const order = { cluster: 'main', reference: sale.reference('a'), buyer };
  const payment = await provider.create(
    { order, amount, currency: 'CNY', title: 'G0', payByMs: clock.wallMs() + MINUTE_MS },
    'key',
  );
  const { id } = payment;
  await bank.pay(payment);
  if (refunded > 0) await provider.refund(id, refunded, `${id}#1`);
  sale.isStopped = true;
  await snapshot(sale, (line) =>
    store.ledger.paid(sale.reference(line), { payment: id, amount: FARES[line], currency: 'CNY' }, { buyer }),
  );
  const record = { from: 'main', savedMs: clock.wallMs(), restoredMs: clock.wallMs(), addresses: [] };
  await store.kv.put(restoreKey('restored'), JSON.stringify(record));

  const service = new ProviderPayments({
    store,
    allOrders: store,
    provider,
    clusters: { own: 'restored', formerly: ['main'] },
    env: { clock, random: cluster.random.fork(), log: silentLogger },
  });
  const reconcile = async (onlyLook: boolean): Promise<pb.Difference.$Properties[]> => {
    const found: pb.Difference.$Properties[] = [];
    for await (const { differences } of service.reconcile(OPERATOR, new pb.ReconcileRequest({ onlyLook })))
      found.push(...(differences ?? []));
    return found;
  };
  return { service, reconcile, id };
}

async function restore(sale: Sale, scenario: Scenario): Promise<string> {
  const { service, reconcile, id } = await restoredService(sale, scenario);
  const [[, amount], { provider }] = [scenario, sale.world.bank];
  const restored = await sale.states();
  expect(await reconcile(true)).not.toEqual([]);
  expect(await sale.states()).toBe(restored);
  expect((await reconcile(false)).filter(({ mended }) => !mended)).toEqual([]);
  await service.checkSalesOpen();
  sale.isStopped = false;
  await sale.settled();
  expect(await reconcile(true)).toEqual([]);
  return `${await sale.states()}: ${amount - returnedBy((await provider.get(id))!)}`;
}

describe('after the restore of a sold secondary whose primary has not paid for it', () => {
  it.each(SCENARIOS)('%s', async (...scenario) => {
    const world = await World.open(...RIGS.find(([name]) => name === 'sandbox')!);
    try {
      expect(await world.cluster.finish(restore(await world.sale(), scenario), 30 * MINUTE_MS)).toBe(
        scenario[3],
      );
    } finally {
      await world.close();
    }
  });

  it.each(['closed', 'paid'])(
    'an orphan whose payment is not listed is a difference until it is %s',
    async (end) => {
      const world = await World.open(...RIGS.find(([name]) => name === 'sandbox')!);
      const check = async (sale: Sale): Promise<void> => {
        const { service, reconcile } = await restoredService(sale, SCENARIOS[1]!);
        const listed = async () =>
          (await service.listDifferences(OPERATOR, new pb.ListDifferencesRequest())).differences ?? [];
        const list = vi.spyOn(world.bank.provider, 'list').mockImplementation(async function* () {});
        expect(await reconcile(false)).toMatchObject([{ reference: sale.reference('b'), mended: false }]);
        const open = await listed();
        expect(open).toMatchObject([{ payment: expect.stringMatching(/^orphan:/) }]);
        if (end === 'paid') list.mockRestore();
        else await service.closeDifference(OPERATOR, { payment: open[0]!.payment, note: 'done' });
        expect((await reconcile(false)).filter(({ mended }) => !mended)).toEqual([]);
        expect(await listed()).toEqual([]);
      };
      try {
        await world.cluster.finish(check(await world.sale()), 30 * MINUTE_MS);
      } finally {
        await world.close();
      }
    },
  );
});
