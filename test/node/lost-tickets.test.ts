/** Tests a railway with its own payments after a restore or a recovery: the stop of sales, entering lost tickets, and resuming. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { surveyLosses } from '../../src/client/admin/possible-losses.js';
import { makeOrderId } from '../../src/client/delivery/request-id.js';
import { restoreRecords } from '../../src/client/kv/restore-records.js';
import { requireReconciled } from '../../src/ops/backup/archiver.js';
import { pb } from '../../src/proto/index.js';
import { Cluster, type ClusterOptions } from '../sim/cluster.js';
import { OrderServices } from '../sim/order-services.js';
import { apply, planned } from '../sim/recover.js';
import { lineEntry, purchase } from '../sim/sample-commands.js';
import { runOn } from '../sim/site/cli.js';
import { connect, runOf } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { EPOCH_MS } from '../sim/virtual-clock.js';
import { lose } from './answered-sales.js';
import { restoreFiles, saveFiles } from './snapshot-files.js';

const offer = { run: runOf('G1'), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
const trip = (passenger: string) => ({
  offer,
  class: 'second',
  passengers: [passenger],
  requestId: passenger,
});
const lostOrder = (id: string, seat: string) => ({
  offer,
  class: 'second',
  orderId: id,
  passengers: [{ id, seat }],
});
const referenceOf = (id: string): string => `jinghu/G1/2026-12-02/${id}`;
const CLOSED = { reason: 'SALE_CLOSED' };

/** The result has the order `kept` on 1-1A, which was a hold first, and the hold `held` on 1-1B. It lacks the order `lost` on 1-1C. */
async function afterLoss(event: 'restore' | 'recovery', options: Partial<ClusterOptions> = {}) {
  const { cluster: former, group } = await trainOnSale(options);
  onTestFinished(() => former.shutDown());
  const before = await connect(former, 'orders');
  for (const id of ['kept', 'held'])
    await former.finish(before.tickets.hold({ ...trip(id), holdMs: 600_000 }));
  await former.finish(before.tickets.confirm(referenceOf('kept'), { requestId: 'confirmation' }));
  let cluster = former;
  if (event === 'restore')
    cluster = await restoreFiles(former, (await saveFiles(former, before)).directory, 3);
  else {
    await former.run(2_000);
    const [survivor, ...others] = former.nodes;
    survivor!.kill();
    await former.run(5_000);
    await former.finish(before.tickets.buy(trip('lost')));
    const gone = lose(...others);
    await former.finish(survivor!.start());
    await former.run(5_000);
    await apply(former, await planned(former, gone));
  }
  await cluster.run(5_000);
  const railkv = await connect(cluster, 'orders');
  const problems = async (): Promise<{ kind: string; next: string }[]> =>
    JSON.parse((await runOn(cluster, 'status -o json')).out).problems.filter(({ kind }: { kind: string }) =>
      kind.startsWith(`${event}-`),
    );
  return { cluster, group, railkv, tickets: railkv.tickets, problems };
}

it('a waitlist gets no seat during the stop, whether a hold expires or is cancelled', async () => {
  const { cluster: former } = await trainOnSale({}, 1);
  onTestFinished(() => former.shutDown());
  const shop = await OrderServices.start(former);
  const hold = (requestId: string, passengers: string[], holdMs: number) =>
    former.finish(shop.railkv.tickets.hold({ offer, class: 'second', requestId, passengers, holdMs }));
  await hold('expires', ['a', 'b'], 30_000);
  await hold('cancelled', ['c', 'd', 'e'], 600_000);
  const waiter = { holdMs: 600_000, currency: 'CNY', fares: [100], waitUntilMs: EPOCH_MS + 3_600_000 };
  const { group } = former.node('n1').running.core.view.groupForLine('jinghu')!;
  const command = purchase(former.time.nowMs, 'waits');
  await former.execute(
    group,
    { ...command, purchase: { ...command.purchase, ...waiter } },
    { caller: 'orders' },
  );
  const cluster = await restoreFiles(former, (await saveFiles(former, shop.railkv)).directory, 3);
  const { tickets } = await connect(cluster, 'orders');
  const order = (id: string) => cluster.finish(tickets.order(referenceOf(id), { read: 'linearizable' }));
  await cluster.run(60_000);
  await cluster.finish(tickets.cancel(referenceOf('cancelled')));
  expect((await order('expires')).state).toBe('expired');
  expect((await order('waits')).waiting).toBeDefined();
  await cluster.finish(tickets.enterLost(lostOrder('lost', '1-1A')));
  await runOn(cluster, 'payments resume-sales --reason entered');
  await cluster.run(2_000);
  await cluster.finish(tickets.buy({ ...trip('next'), noPrice: true }));
  expect((await order('waits')).tickets).toMatchObject([{ seat: expect.not.stringMatching(/^1A$|^$/) }]);
  expect((await order('waits')).waiting).toBeUndefined();
});

describe.each(['restore', 'recovery'] as const)('after a %s without payments', (event) => {
  it('no role gets a seat, and a confirmation that has run still gets its result', async () => {
    const { cluster, group, tickets } = await afterLoss(event);
    for (const role of ['buyer', 'seller', 'service', 'operator'] as const) {
      const { failure } = await cluster.execute(group, purchase(cluster.time.nowMs, role), { role });
      expect(failure, role).toMatchObject(CLOSED);
    }
    await expect(cluster.finish(tickets.buy({ ...trip('p'), noPrice: true }))).rejects.toMatchObject(CLOSED);
    await expect(cluster.finish(tickets.confirm(referenceOf('held')))).rejects.toMatchObject(CLOSED);
    const repeated = tickets.confirm(referenceOf('kept'), { requestId: 'confirmation' });
    expect((await cluster.finish(repeated)).state).toBe('sold');
  });

  it('an operator enters the lost ticket and resumes the sale, which completes the reconciliation', async () => {
    const { cluster, railkv, tickets, problems } = await afterLoss(event);
    await cluster.finish(railkv.kv.put('plain', 'writable'));
    const [problem, ...others] = await problems();
    expect([problem?.kind, others]).toEqual([`${event}-stops-sales`, []]);
    expect(problem?.next).toContain('resume-sales');
    expect(problem?.next).not.toMatch(/reconcile|services/);
    const enter = `sale enter-lost --order-id lost --train G1 --date 2026-12-02 --from VNP --to AOH --class second --passenger lost --seat 1-1C -o json`;
    for (const _attempt of ['first', 'repeated']) {
      const { code, out } = await runOn(cluster, enter);
      expect([code, JSON.parse(out).order]).toMatchObject([
        0,
        { reference: referenceOf('lost'), state: 'sold' },
      ]);
    }
    await expect(cluster.finish(tickets.buy(trip('early')))).rejects.toMatchObject(CLOSED);

    await expect(cluster.finish(requireReconciled(railkv))).rejects.toMatchObject({ reason: 'UNRECONCILED' });

    const resumed = await runOn(cluster, 'payments resume-sales --single-copy --reason entered');
    expect([resumed.out, resumed.err]).toEqual([
      'orders are taken again\n',
      expect.not.stringContaining('reconcile'),
    ]);
    expect((await cluster.finish(tickets.buy(trip('next')))).tickets).toMatchObject([{ seat: '1D' }]);
    expect(await problems()).toEqual([]);
    await cluster.finish(requireReconciled(railkv));
    expect((await cluster.finish(surveyLosses(railkv))).losses).toEqual([]);
    for (const restore of (await cluster.finish(restoreRecords(railkv.kv).all())).values())
      expect(restore.reconciledMs).toBeDefined();
  });
});

describe('entering a lost ticket', () => {
  it('confirms a hold that has survived, returns a sold order, and refuses an order that differs', async () => {
    const { cluster, tickets } = await afterLoss('restore');
    const enter = (id: string, seat: string) => cluster.finish(tickets.enterLost(lostOrder(id, seat)));
    expect([(await enter('held', '1-1B')).state, (await enter('kept', '1-1A')).state]).toEqual([
      'sold',
      'sold',
    ]);
    await expect(enter('kept', '1-2A')).rejects.toMatchObject({ reason: 'REQUEST_ID_REUSED' });
    await expect(enter('other', '1-1A')).rejects.toMatchObject({ reason: 'SEAT_TAKEN' });
    await expect(enter('unseated', '')).rejects.toMatchObject({ reason: 'INVALID_REQUEST' });
    await expect(enter('two words', '1-2A')).rejects.toThrow('orderId must be');
  });

  it('takes a generated order id that has expired, and a corrected entry two minutes after a refusal', async () => {
    const { cluster, tickets } = await afterLoss('restore');
    const enter = (id: string, seat: string) => cluster.finish(tickets.enterLost(lostOrder(id, seat)));
    expect((await enter(makeOrderId(cluster.random, EPOCH_MS - 3_600_000), '1-2A')).state).toBe('sold');
    // A command deletes only a few expired refusals, and the oldest first.
    for (const id of [...'abcdefghijklmnopqrst', 'other'])
      await expect(enter(id, '1-1A')).rejects.toMatchObject({ reason: 'SEAT_TAKEN' });
    await cluster.run(120_000);
    expect((await enter('other', '1-2B')).state).toBe('sold');
  });

  it('works on a line with fares, where resuming the sale leaves the reconciliation open', async () => {
    const { cluster, railkv, tickets } = await afterLoss('restore');
    await cluster.finish(
      tickets.recordFares({ report: { withFares: ['jinghu'], withoutFares: [], othersAssumed: false } }),
    );
    await cluster.run(2_000);
    expect(
      (await cluster.finish(tickets.enterLost({ ...lostOrder('lost', '1-1C'), buyer: 'ana' }))).state,
    ).toBe('sold');
    expect((await runOn(cluster, 'payments resume-sales --reason outage')).err).toContain(
      'railkv payments reconcile',
    );
    const [restore] = (await cluster.finish(restoreRecords(railkv.kv).all())).values();
    expect([restore?.resumedMs !== undefined, restore?.reconciledMs]).toEqual([true, undefined]);
  });

  it('needs the role operator', async () => {
    const { cluster, group } = await afterLoss('restore');
    const { services } = await cluster.waitForLeader(group);
    const { purchase: plain, ...ids } = purchase(cluster.time.nowMs, 'lost');
    const named = { ...plain, passengers: [{ passengerId: 'p', seat: '1-1C' }] };
    const request = new pb.ExecuteRequest({
      routed: { group, lostTicket: true, noPrice: true },
      command: pb.Command.encode({ ...ids, purchase: named }).finish(),
    });
    const { failure } = await cluster.finish(
      services.tickets.execute({ id: 'kiosk', role: 'seller' }, request, Infinity),
    );
    expect(failure?.reason).toBe('PERMISSION_DENIED');
  });
});

it('a recovered group 0 registers no line until the sale is resumed, because it may have forgotten one', async () => {
  const { cluster } = await afterLoss('recovery');
  await cluster.run(20_000);
  for (const { id } of cluster.nodes.slice(1))
    await runOn(cluster, `node decommission ${id} --lost --yes --no-wait`);
  await cluster.join('n4');
  await cluster.run(30_000);
  await expect(cluster.registerLines([lineEntry('forgotten')])).rejects.toThrow('may have lost lines');
  await cluster.registerLines([lineEntry()]);
  await runOn(cluster, 'payments resume-sales --reason entered');
  expect(await cluster.registerLines([lineEntry('forgotten')])).toHaveLength(1);
});

it('a restored node sells nothing before it has the state of group 0', async () => {
  const { cluster: former, group } = await trainOnSale({ nodes: 5, replicas: 5, ackQuorum: 3 });
  onTestFinished(() => former.shutDown());
  const { directory } = await saveFiles(former, await connect(former, 'orders'));
  const cluster = await restoreFiles(former, directory, 5, 4);
  cluster.shutDown();
  for (const node of cluster.nodes.slice(1)) await cluster.finish(node.start());
  const { services, running } = await cluster.waitForLeader(group);
  await cluster.run(1_000);
  expect(running.core.view.revision).toBe(0);
  const command = pb.Command.encode(purchase(cluster.time.nowMs, 'early')).finish();
  const { failure } = await cluster.finish(
    services.tickets.execute(
      { id: 'shop', role: 'operator' },
      new pb.ExecuteRequest({ routed: { group, noPrice: true }, command }),
      Infinity,
    ),
  );
  expect(failure).toMatchObject({ reason: 'NO_LEADER', message: expect.stringContaining('group 0') });
});

it('a cluster with only plain keys needs no step after a restore or a recovery', async () => {
  const former = await Cluster.start({ seed: 1 });
  onTestFinished(() => former.shutDown());
  const { directory } = await saveFiles(former, await connect(former, 'orders'));
  const cluster = await restoreFiles(former, directory, 3);
  await cluster.run(3_000);
  await apply(cluster, await planned(cluster, await lostNodes(cluster)));
  await cluster.run(5_000);
  const railkv = await connect(cluster, 'orders');
  await cluster.finish(railkv.kv.put('plain', 'writable'));
  expect((await cluster.finish(railkv.cluster.describe())).salesStopped).toBeUndefined();
  expect((await cluster.finish(surveyLosses(railkv))).losses).toEqual([]);
});

async function lostNodes(cluster: Cluster): Promise<string[]> {
  const gone = lose(...cluster.nodes.slice(1));
  await cluster.run(10_000);
  return gone;
}
