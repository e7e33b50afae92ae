/** Repairs a cluster in which a recovery by release 0.8 has left two groups that have sold one seat, each for money. */
import { existsSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { balanceOf } from '../../src/railway/services/payments/sandbox/book.js';
import { readLedgerFile } from '../../src/railway/services/payments/sandbox/main/ledger-file.js';
import { Cluster } from '../rig/cluster/cluster.js';
import { OlderFixture, scriptOf, setClock, start, useRealClock } from './older-fixture.js';
import { START_MS_MAX } from './server-process.js';

interface Sold {
  readonly reference: string;
  readonly tickets: readonly { readonly passenger: string; readonly seat: string }[];
}

const FOLDER = '193552e1/recovered';
const script = scriptOf(FOLDER) as { readonly sold: readonly Sold[]; readonly endedMs: number };
const RUN = 'jinghu/G5/2090-05-01';
const HOLD =
  'hold --train G5 --date 2090-05-01 --from 北京南 --to 上海虹桥 --class second --passenger erin --as erin';
const POLL = { timeout: START_MS_MAX, interval: 250 };

afterEach(useRealClock);

it('saves and refunds the paid order of the group that gives way, and leaves each seat one owner', async () => {
  setClock(script.endedMs);
  const old = await OlderFixture.unpackFor(5, FOLDER, ['data', 'ledger']);
  const { cluster, directory } = old;
  const survivors = cluster.nodes.map(({ id }) => id).filter((id) => existsSync(cluster.dataDirectory(id)));
  for (const id of survivors) cluster.start(id);
  await cluster.ready(survivors);
  const problems = async (): Promise<{ kind: string }[]> =>
    ((await old.run('status')).json as { problems: { kind: string }[] }).problems;
  await expect.poll(problems, POLL).toContainEqual(
    expect.objectContaining({
      kind: 'range-overlap',
      next: expect.stringContaining('railkv recover plan'),
    }),
  );

  const plan = join(directory, 'plan.json');
  await old.done(`recover plan --out ${plan}`);
  const { lostOrders } = (await old.done(`recover apply ${plan} --yes`)) as { lostOrders: string };
  const [first, before, child, parent] = script.sold as [Sold, Sold, Sold, Sold];
  expect(parent.tickets[0]?.seat).toBe(child.tickets[0]?.seat);
  expect(JSON.parse(readFileSync(lostOrders, 'utf8'))).toMatchObject({
    reference: parent.reference,
    buyer: 'dave',
  });

  const railway = await Cluster.around(cluster, {
    directory,
    services: ['orders,payments'],
    trouble: 0,
    queue: false,
  });
  onTestFinished(() => railway.end());
  renameSync(join(directory, 'ledger'), join(directory, 'bank', 'ledger'));
  await start(railway.bank, ...railway.services);
  await expect.poll(() => railway.railkv.orders.available(), POLL).toBe(true);
  await old.done('payments reconcile --single-copy');
  const paidFor = async (): Promise<string[]> =>
    [...(await readLedgerFile(join(directory, 'bank'))).accounts.values()]
      .filter((account) => balanceOf(account) > 0)
      .map(({ order }) => order.reference);
  await expect.poll(paidFor, POLL).toEqual([first.reference, before.reference, child.reference]);

  for (const { reference, tickets } of [first, before, child])
    expect(await old.done(`order ${reference} --as ${tickets[0]?.passenger}`)).toMatchObject({
      order: { state: 'sold', tickets },
    });
  expect(await old.run(`order ${RUN}/parent --as dave`)).toMatchObject({
    json: { error: { reason: 'ORDER_NOT_FOUND' } },
  });
  expect(await old.done(HOLD)).toMatchObject({ order: { tickets: [{ seat: '1C' }] } });
  expect((await problems()).filter(({ kind }) => /^(range|recovery|group-behind)-/.test(kind))).toEqual([]);
});
