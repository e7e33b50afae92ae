/** Tests the stop of sales after a recovery that has lost sales: what `status` reports, and how an operator ends it. */

import { expect, it, vi } from 'vitest';
import { endLosses, surveyLosses } from '../../src/client/admin/possible-losses.js';
import type { RailkvClient, ReconcileOptions } from '../../src/client/index.js';
import { sleep } from '../../src/env/sleep.js';
import { pb } from '../../src/proto/index.js';
import { salesToWire } from '../../src/proto/placement-names.js';
import { returnedBy } from '../../src/railway/services/payments/refund-coverage.js';
import { DAY_MS } from '../../src/rules/dates.js';
import { dial } from '../sim/connect-over.js';
import { OPERATOR } from '../sim/operators.js';
import { OrderServices } from '../sim/order-services.js';
import { apply, planned } from '../sim/recover.js';
import { runOn } from '../sim/site/cli.js';
import { at, connect, runOf } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { lose } from './answered-sales.js';

const FARE = 55_300;
const buyer = (id: string) => ({ id, role: 'buyer' }) as const;
const STOPPED = { reason: 'SALE_CLOSED', metadata: { cause: 'recovery' } };

/** Recovers a cluster from a node that has the hold `kept`. It lacks the paid order `lost`, and the hold `open` with its payment. */
async function recovered() {
  const { cluster, group } = await trainOnSale({}, 5, [runOf('G1'), runOf('G5')]);
  const operator = await connect(cluster, 'operator');
  await cluster.finish(
    operator.operations.setSettings({ sales: salesToWire('paid'), trustedAgencies: { names: ['north'] } }),
  );
  const shop = await OrderServices.start(cluster);
  const begin = async (key: string) => {
    const reference = `jinghu/G1/2026-12-02/${key}`;
    await shop.finish(shop.place(key, { caller: buyer(key) }));
    return {
      reference,
      payment:
        (await shop.finish(shop.payments.begin(buyer(key), new pb.GetPlacedRequest({ reference }))))
          .payment ?? '',
    };
  };
  const kept = await begin('kept');
  await cluster.run(2_000);
  const [survivor, ...others] = cluster.nodes;
  survivor!.kill();
  await cluster.run(10_000);
  const [lost, open] = [await begin('lost'), await begin('open')];
  await shop.finish(shop.bank.pay(lost.payment));
  await shop.finish(shop.get(lost.reference, buyer('lost')));
  const gone = lose(...others);
  await cluster.finish(survivor!.start());
  await cluster.run(5_000);
  await apply(cluster, await planned(cluster, gone));
  await cluster.run(10_000);

  const { provider } = shop.bank;
  const reconcile = async (request: pb.ReconcileRequest.$Properties = {}) => {
    const reports: pb.ReconcileProgress.$Properties[] = [];
    const run = async () => {
      for await (const report of shop.payments.reconcile(
        OPERATOR,
        new pb.ReconcileRequest({ singleCopy: true, ...request }),
      ))
        reports.push(report);
    };
    await cluster.finish(run());
    return { ...reports.at(-1), differences: reports.flatMap(({ differences }) => differences ?? []) };
  };
  return {
    ...{ cluster, group, shop, kept, lost, open, reconcile },
    order: (key: string, train = 'G1') =>
      shop.finish(shop.place(key, { caller: buyer(key), run: runOf(train) })),
    returned: async (payment: string) => returnedBy((await shop.finish(provider.get(payment)))!),
    losses: async () => (await shop.finish(surveyLosses(shop.railkv))).losses,
    status: async () => JSON.parse((await runOn(cluster, 'status -o json')).out),
    /** Takes a payment for an order that the store does not have. */
    paidWithoutOrder: async (reference: string) => {
      const order = { cluster: 'sim', reference, buyer: 'bob' };
      const terms = { order, amount: 100, currency: 'CNY', title: 'G1', payByMs: shop.byMs };
      const { id } = await shop.finish(provider.create(terms, reference));
      await shop.finish(shop.bank.pay(id));
      return id;
    },
    /** Lets days pass for the payment service alone, because simulating them would be slow. */
    age: (days: number) => {
      const wallMs = shop.clock.wallMs.bind(shop.clock);
      vi.spyOn(shop.clock, 'wallMs').mockImplementation(() => wallMs() + days * DAY_MS);
    },
  };
}

it('reconciliation reaches back to the loss, refunds it, closes open payments and resumes the sale', async () => {
  const { shop, group, kept, lost, open, order, reconcile, returned, losses, status } = await recovered();
  await expect(order('early')).rejects.toMatchObject(STOPPED);
  expect((await status()).problems).toContainEqual(
    expect.objectContaining({
      kind: 'recovery-stops-sales',
      step: expect.objectContaining({
        action: 'reconcile',
        otherwise: { action: 'resume-sales', nodes: [], groups: [group] },
      }),
    }),
  );
  await shop.finish(shop.bank.pay(kept.payment));
  expect((await shop.finish(shop.payments.payments.look(kept.reference, 'kept'))).state).toBe('sold');

  const sinceMs = shop.clock.wallMs() + 1;
  const dry = await reconcile({ sinceMs, onlyLook: true });
  expect(dry).toMatchObject({ recoveryReconciled: false, differences: [{}, {}] });
  await expect(order('early')).rejects.toMatchObject(STOPPED);

  expect(await reconcile({ sinceMs })).toMatchObject({
    recoveredGroups: [0, 1, group],
    recoveryReconciled: true,
  });
  expect([await returned(lost.payment), await returned(kept.payment)]).toEqual([FARE, 0]);
  expect((await shop.finish(shop.bank.provider.get(open.payment)))?.state).toBe('closed');
  expect(await losses()).toEqual([]);
  await order('later');
});

it.each([
  ['waits for the reconciliation if a line has fares', ['jinghu'], 'reconcile'],
  ['waits only for an operator if no line has fares', [], 'resume-sales'],
])('in the sales mode notify, a recovery without running services %s', async (_, withFares, action) => {
  const { cluster } = await trainOnSale();
  const operator = await connect(cluster, 'operator');
  await cluster.finish(operator.operations.setSettings({ sales: salesToWire('notify') }));
  await cluster.finish(
    operator.tickets.recordFares({ report: { withFares, withoutFares: [], othersAssumed: false } }),
  );
  await cluster.run(2_000);
  const [survivor, ...others] = cluster.nodes;
  survivor!.kill();
  const gone = lose(...others);
  await cluster.finish(survivor!.start());
  await cluster.run(5_000);
  await apply(cluster, await planned(cluster, gone));
  await cluster.run(10_000);
  const { problems } = JSON.parse((await runOn(cluster, 'status -o json')).out);
  expect(problems.find(({ kind }: { kind: string }) => kind === 'recovery-stops-sales')).toMatchObject({
    step: { action },
  });
});

it('the stop remains if a payment cannot be compared', async () => {
  const { shop, order, reconcile } = await recovered();
  vi.spyOn(shop.bank.provider, 'refund').mockRejectedValue(new Error('the bank is down'));
  expect(await reconcile()).toMatchObject({ recoveryReconciled: false });
  await expect(order('early')).rejects.toMatchObject(STOPPED);
});

it('an old lost order waits for the archive, and no other old payment is refunded', async () => {
  const { shop, lost, reconcile, returned, losses, paidWithoutOrder, age } = await recovered();
  const outside = await paidWithoutOrder('forgotten/G1/2026-12-02/lost');
  expect(
    await shop.finish(shop.payments.resumeSales(OPERATOR, { reason: 'outage', singleCopy: true })),
  ).toEqual({
    unreconciled: true,
  });
  const later = await paidWithoutOrder('jinghu/G1/2026-12-02/deleted');
  age(5);
  const first = await reconcile();
  expect(first.differences.filter(({ mayBeArchived }) => mayBeArchived)).toMatchObject([
    { payment: lost.payment },
  ]);
  expect([first.recoveryReconciled, await returned(lost.payment)]).toEqual([false, 0]);
  expect(await reconcile({ archiveChecked: true })).toMatchObject({ recoveryReconciled: true });
  expect([await returned(lost.payment), await returned(outside), await returned(later)]).toEqual([
    FARE,
    0,
    0,
  ]);
  const { differences } = await shop.finish(
    shop.payments.listDifferences(OPERATOR, new pb.ListDifferencesRequest({})),
  );
  expect(differences?.map(({ payment }) => payment).sort()).toEqual([outside, later].sort());
  expect(await losses()).toEqual([]);
});

it('a recovered group 0 trusts no agency until an operator lists it again', async () => {
  const { cluster, shop } = await recovered();
  const trusted = async () => (await shop.finish(shop.railkv.cluster.describe())).trustedAgencies;
  expect(await trusted()).toEqual([]);
  await runOn(cluster, 'sales --trusted-agencies north');
  await cluster.run(10_000);
  expect(await trusted()).toEqual(['north']);
});

it('the sale does not resume on one disk, but does once the group has its ack quorum again', async () => {
  const { cluster, group, order } = await recovered();
  for (const command of ['resume-sales --reason outage', 'reconcile']) {
    const { code, err } = await runOn(cluster, `payments ${command}`);
    expect([code, err]).toEqual([
      1,
      expect.stringMatching(new RegExp(`group ${group} .*--single-copy`, 's')),
    ]);
  }
  await expect(order('early')).rejects.toMatchObject(STOPPED);
  await cluster.run(20_000);
  for (const { id } of cluster.nodes.slice(1))
    await runOn(cluster, `node decommission ${id} --lost --yes --no-wait`);
  for (const id of ['n4', 'n5']) await cluster.join(id);
  await cluster.run(60_000);
  expect(await runOn(cluster, 'payments resume-sales --reason outage')).toMatchObject({ code: 0 });
  await order('later');
});

it('a node resumes the sale on one disk only with consent, whichever program asks', async () => {
  const { shop, order } = await recovered();
  const resume = (singleCopy: boolean) =>
    shop.finish(
      shop.payments.resumeSales(OPERATOR, new pb.ResumeSalesRequest({ reason: 'outage', singleCopy })),
    );
  await expect(resume(false)).rejects.toMatchObject({ reason: 'ACK_QUORUM_INVALID' });
  await expect(order('early')).rejects.toMatchObject(STOPPED);
  await resume(true);
  await order('later');
});

it('a node seals no run until the recovery is reconciled, whichever program asks', async () => {
  const { cluster, shop, reconcile } = await recovered();
  const { tickets } = await connect(cluster, 'archiver');
  const seal = () => shop.finish(tickets.seal(runOf('G5'))).catch((error: Error) => error.message);
  expect(await seal()).toContain('may have lost refunds');
  await reconcile();
  expect(await seal()).not.toContain('may have lost refunds');
});

it('a reconciled recovery may still have lost the closing note of a refund', async () => {
  const { shop, kept, reconcile } = await recovered();
  await shop.finish(shop.bank.pay(kept.payment));
  await reconcile();
  const { ledger } = shop.railkv;
  const asked = { reference: kept.reference, buyer: 'kept' };
  vi.spyOn(shop.bank.provider, 'refund').mockResolvedValue({
    ...{ id: 'r1', key: 'k', amount: FARE },
    ...{ state: 'failed', failure: 'the account is closed' },
  });
  await shop.finish(ledger.refund(kept.reference, { owed: FARE }, asked));
  await shop.finish(
    ledger.recordRefund(kept.reference, { debt: 1, failure: 'the account is closed' }, asked),
  );
  await expect(
    shop.finish(shop.payments.payBackAgain(OPERATOR, new pb.GetPlacedRequest(asked))),
  ).rejects.toThrow('--not-paid');
});

it('resume-sales needs no service, and status then asks only for the reconciliation', async () => {
  const { cluster, order, status } = await recovered();
  expect((await runOn(cluster, 'payments resume-sales --reason outage --single-copy')).out).toBe(
    'the stop of sales has ended, but buyers cannot order until an order service runs\n',
  );
  await order('early');
  const kinds = (await status()).problems.map(({ kind }: { kind: string }) => kind);
  expect(kinds.filter((kind: string) => kind.startsWith('recovery-'))).toEqual(['recovery-unreconciled']);
});

it('resume-sales fails and names the group while it has no leader', async () => {
  const { cluster, group } = await recovered();
  const withoutLeader = (client: RailkvClient): void => {
    const nodeStatus = client.cluster.nodeStatus.bind(client.cluster);
    client.cluster.nodeStatus = async (...call) => {
      const status = await nodeStatus(...call);
      return { ...status, groups: status.groups.map((each) => ({ ...each, role: 'candidate' })) };
    };
  };
  const { code, err } = await runOn(cluster, 'payments resume-sales --reason outage', {
    alter: withoutLeader,
  });
  expect([code === 0, err]).toEqual([false, expect.stringContaining(`stays stopped in groups 0, ${group}`)]);
});

it('ending a loss includes the child of a later split, but no loss that the survey lacks', async () => {
  const { cluster, group, shop, order, losses } = await recovered();
  const survey = await shop.finish(surveyLosses(shop.railkv));
  await shop.finish(shop.railkv.cluster.changeGroup(group, { kind: 'split', key: at('G5') }));
  await cluster.run(3_000);
  await expect(order('early', 'G5')).rejects.toMatchObject(STOPPED);
  const timing = {
    now: () => 0,
    pause: (ms: number) => sleep(shop.clock, ms),
  };
  const ofLine = { ...survey, losses: survey.losses.filter((loss) => loss.group === group) };
  expect(
    await shop.finish(endLosses(shop.railkv, ofLine, { reconciled: true, singleCopy: true }, timing)),
  ).toEqual([]);
  expect((await losses()).map((loss) => loss.group)).toEqual([0, 1]);
  await order('later', 'G5');
});

it('the CLI reports a recovery or a restore that the payment service has not reconciled', async () => {
  const { cluster, shop } = await recovered();
  const { payments } = await cluster.finish(dial(cluster, OPERATOR.id, { services: () => shop }));
  const alter = (client: RailkvClient): void => void Object.assign(client, { payments });
  const dry = await runOn(cluster, 'payments reconcile --dry-run', { alter });
  expect(dry.err).toContain('next: apply the repairs');

  await runOn(cluster, 'payments reconcile --single-copy', { alter });
  vi.spyOn(shop.payments, 'reconcile').mockImplementation(async function* () {
    yield { done: true, restoredFrom: 'former', restoreReconciled: false };
  });
  const { code, out } = await runOn(cluster, 'payments reconcile -o json', { alter });
  expect([code, JSON.parse(out).restore]).toEqual([5, { from: 'former', reconciled: false }]);
});

it('the CLI says that the stop remains if the payment service has not noticed the recovery', async () => {
  const { cluster, group } = await recovered();
  const unaware = (client: RailkvClient): void => {
    client.payments.reconcile = async function* (_?: ReconcileOptions) {
      yield { compared: 3, differences: [] };
    };
  };
  const { code, err } = await runOn(cluster, 'payments reconcile --single-copy', { alter: unaware });
  expect(code).toBe(5);
  expect(err).toContain(`the sale stays stopped in group ${group}`);
  expect(err).toContain('has not noticed that recovery');
});
