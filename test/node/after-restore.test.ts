/** Tests what a restored cluster holds back: its sales, the erasures that it must repeat, and the follower's cancellations. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { liftSalesStop } from '../../src/client/admin/sales-stop.js';
import { restoreRecords } from '../../src/client/kv/restore-records.js';
import { silentLogger } from '../../src/env/env.js';
import { sleep } from '../../src/env/sleep.js';
import { type Manifest, writeManifest } from '../../src/ops/backup/manifest.js';
import { pb } from '../../src/proto/index.js';
import { salesToWire } from '../../src/proto/placement-names.js';
import { contactKey } from '../../src/railway/services/contacts.js';
import { lossNotices } from '../../src/railway/services/loss-notices.js';
import { PendingErasures } from '../../src/railway/services/orders/buyers/pending-erasures.js';
import { ProviderPayments } from '../../src/railway/services/payments/payments-service.js';
import { RIGS } from '../../src/railway/services/payments/testing/fakes/provider-rigs.js';
import { OPERATOR } from '../../src/railway/services/payments/testing/restorable-shop.js';
import { isHeldByRestore } from '../../src/railway/timetable/follow/restore-hold.js';
import { ALICE, OrderServices } from '../sim/order-services.js';
import { runOn } from '../sim/site/cli.js';
import { connect } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { NodeClock } from '../sim/virtual-clock.js';
import { restoreFiles, saveFiles } from './snapshot-files.js';

const RUN = { line: 'jinghu', train: 'G1', date: '2026-12-02' };
const STOPPED = { reason: 'SALE_CLOSED', metadata: { cause: 'restore' } };

/** Restores a cluster in which bob and carol have contact details. */
async function restored(
  history: 'an order' | 'the mode paid' | 'no payments' | 'a trusted agency',
  change: Partial<Manifest> = {},
  withoutPlacement = 0,
) {
  const former = (await trainOnSale({})).cluster;
  onTestFinished(() => former.shutDown());
  const shop = await OrderServices.start(former);
  const operator = await connect(former, 'operator');
  for (const id of ['bob', 'carol'])
    await shop.finish(shop.orders.setContact({ ...ALICE, id }, new pb.Contact({ email: 'a@example.com' })));
  if (history === 'an order') await shop.finish(shop.place('first'));
  if (history === 'the mode paid')
    await former.finish(operator.operations.setSettings({ sales: salesToWire('paid') }));
  if (history === 'a trusted agency')
    await former.finish(operator.operations.setSettings({ trustedAgencies: { names: ['north'] } }));
  const { directory, manifest } = await saveFiles(former, operator);
  writeManifest(directory, { ...manifest, ...change });
  const cluster = await restoreFiles(former, directory, 5, withoutPlacement);
  await cluster.run(2_000);
  const railkv = await connect(cluster, 'counter');
  const offer = { run: RUN, from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
  const buy = () =>
    cluster.finish(railkv.tickets.buy({ offer, class: 'second', passengers: ['p'], noPrice: true }));
  return { cluster, railkv, buy, clusterId: manifest.clusterId };
}

it('trusts no agency until an operator lists it again, because it may have been removed since the snapshot', async () => {
  const { cluster, railkv } = await restored('a trusted agency');
  const trusted = async () => (await cluster.finish(railkv.cluster.describe())).trustedAgencies;
  expect(await trusted()).toEqual([]);
  await runOn(cluster, 'sales --trusted-agencies north');
  await cluster.run(2_000);
  expect(await trusted()).toEqual(['north']);
});

it('the followers stay held after the sale is resumed, until they are released', async () => {
  const { cluster, railkv, buy } = await restored('no payments');
  await runOn(cluster, 'payments resume-sales --reason entered');
  expect((await buy()).state).toBe('sold');
  expect(await cluster.finish(isHeldByRestore(railkv.kv))).toBe(true);
  for (const released of [true, false])
    expect(JSON.parse((await runOn(cluster, 'timetable release -o json')).out)).toEqual({ released });
  expect(await cluster.finish(isHeldByRestore(railkv.kv))).toBe(false);
});

it.each(['an order', 'the mode paid', 'no payments'] as const)(
  'a cluster with %s refuses direct purchases until an operator resumes the sale without a service',
  async (history) => {
    const { cluster, buy } = await restored(history);
    expect((await runOn(cluster, 'payments resume-sales --reason _')).err).toContain('give a reason');
    await expect(buy()).rejects.toMatchObject(STOPPED);
    expect((await runOn(cluster, 'status -o json')).out).toContain('restore-stops-sales');
    expect((await runOn(cluster, 'payments resume-sales --reason outage')).out).toContain(
      history === 'the mode paid'
        ? 'buyers cannot order until an order service runs'
        : 'orders are taken again',
    );
    expect((await buy()).state).toBe('sold');
  },
);

it('a hold that has survived begins no payment until the sale is resumed', async () => {
  const { cluster, railkv } = await restored('an order');
  const open = () =>
    cluster.finish(
      railkv.ledger.openPayment(`${RUN.line}/${RUN.train}/${RUN.date}/first`, 'p1', { buyer: ALICE.id }),
    );
  await expect(open()).rejects.toMatchObject(STOPPED);
  await runOn(cluster, 'payments resume-sales --reason outage');
  expect((await open()).money?.payment).toBe('p1');
});

it('a node without a replica of group 0 describes the cluster as the other nodes do', async () => {
  const { cluster } = await restored('the mode paid', {}, 2);
  expect((await runOn(cluster, 'replication set 5 --ack-quorum 3 --yes --no-wait')).code).toBe(0);
  await cluster.run(60_000);
  const responses = await Promise.all(
    cluster.nodes.map(async ({ services }) => ({
      ...(await services.placement.getCluster(OPERATOR, {}, Infinity)),
      answeredBy: '',
    })),
  );
  expect(responses[0]).toMatchObject({ salesStopped: true, defaultReplicas: 5, defaultAckQuorum: 3 });
  expect(cluster.nodes.at(-1)?.replica(0)).toBeUndefined();
  expect(responses.at(-1)).toEqual(responses[0]);
});

it('the stop is lifted although the node that responds does not report it', async () => {
  const { cluster, railkv, buy } = await restored('the mode paid');
  const { salesStopped: _, ...outdated } = await cluster.finish(railkv.cluster.describe());
  await runOn(cluster, 'payments resume-sales --reason outage', {
    alter: (client) => void vi.spyOn(client.cluster, 'describe').mockResolvedValue(outdated),
  });
  expect((await buy()).state).toBe('sold');
});

it.each([true, false])(
  'reconciliation lifts the stop, and the erasures follow the notices (exact: %s)',
  async (exact) => {
    const { cluster, railkv, buy, clusterId } = await restored('an order', {
      exact,
      pendingErasures: ['bob', 'carol'],
    });
    const clock = new NodeClock(cluster.time);
    const bank = await RIGS.find(([name]) => name === 'sandbox')![1](clock);
    const env = { clock, random: cluster.random.fork(), log: silentLogger };
    const clusters = { own: clusterId, formerly: [clusterId] }; // all simulated clusters have one id
    const erasures = new PendingErasures(railkv, clusters, env);
    const pause = (ms: number) => sleep(clock, ms);
    const afterRestore = {
      erasures,
      liftSalesStop: (reason: string) => liftSalesStop(railkv, reason, pause),
    };
    const service = new ProviderPayments({
      store: railkv,
      allOrders: railkv,
      provider: bank.provider,
      clusters,
      afterRestore,
      hasContact: async () => true,
      env,
    });
    const order = {
      cluster: clusterId,
      reference: `${RUN.line}/${RUN.train}/${RUN.date}/lost`,
      buyer: 'bob',
    };
    const lost = await cluster.finish(
      bank.provider.create(
        { order, amount: 100, currency: 'CNY', title: 'G1', payByMs: clock.wallMs() + 60_000 },
        'key',
      ),
    );
    await cluster.finish(bank.pay(lost));
    await cluster.finish(
      restoreRecords(railkv.kv).update(clusterId, (record) => ({ ...record, goneMs: clock.wallMs() })),
    );
    const hasContacts = async (): Promise<boolean[]> => {
      await cluster.run(6_000);
      return await cluster.finish(
        Promise.all(
          ['bob', 'carol'].map(async (buyer) => (await railkv.kv.get(contactKey(buyer))) !== undefined),
        ),
      );
    };
    erasures.start();
    expect(await hasContacts()).toEqual([true, true]);
    await expect(buy()).rejects.toMatchObject(STOPPED);

    const searched = vi.spyOn(railkv.staff, 'orders');
    const reconcile = async (isFirst = true): Promise<void> => {
      for await (const { done, restoreReconciled } of service.reconcile(OPERATOR, new pb.ReconcileRequest()))
        if (done && isFirst) expect(restoreReconciled).toBe(true);
    };
    await cluster.finish(reconcile());
    expect(searched.mock.calls.length > 0, 'the search for orphans').toBe(!exact);
    expect((await buy()).state).toBe('sold');
    expect(await hasContacts()).toEqual([true, false]);
    await cluster.finish(lossNotices(railkv.kv).delete(lost.id));
    expect(await hasContacts()).toEqual([false, false]);
    expect(await cluster.finish(erasures.repeatDue())).toBe(true);

    // Release 0.8 could record the restore as reconciled and leave the stop.
    const lifted = vi.spyOn(railkv.operations, 'liftSalesStop');
    await cluster.finish(reconcile(false));
    expect(lifted).toHaveBeenCalledOnce();
  },
);
