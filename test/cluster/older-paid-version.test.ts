/** Opens what commit 1eea501 wrote: paid orders, pending messages, holds, buyers' lists and contacts, and plain keys in hash buckets. */
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { VERSIONS } from '../../src/proto/versions.js';
import { Cluster } from '../rig/cluster/cluster.js';
import { readReceived } from '../rig/cluster/received.js';
import { OlderFixture, type Step, scriptOf, setClock, start, useRealClock } from './older-fixture.js';
import { START_MS_MAX } from './server-process.js';

const COMMIT = '1eea501';
const script = scriptOf(COMMIT) as Record<'writes' | 'reads', readonly Step[]> & { readonly endedMs: number };
const RUN = 'jinghu/G1/2090-05-01';
const HOLD = 'hold --train G1 --date 2090-05-01 --from 北京南 --to 上海虹桥 --class second';
const BULK = Array.from({ length: 1_500 }, (_, at) => `bulk/${String(at).padStart(4, '0')}=${at}`);
const POLL = { timeout: START_MS_MAX, interval: 250 };

afterEach(useRealClock);

/** Repeats the key commands that had a request id. Each must get its first answer and change nothing. */
async function expectKeys(old: OlderFixture, { railkv }: Cluster): Promise<void> {
  const repeated = script.writes.filter(({ command }) => /^kv .* --request-id /.test(command));
  await old.replay(repeated, ['message', 'next']);
  await old.replay(script.reads.filter(({ command }) => command.startsWith('kv ')));
  const bulk: string[] = [];
  for await (const { key, value } of railkv.kv.scan({ to: 'c', timeoutMs: POLL.timeout }))
    bulk.push(`${key}=${Buffer.from(value).toString()}`);
  expect(bulk).toEqual(BULK);
}

async function expectOrdersGoOn(old: OlderFixture): Promise<void> {
  // Repeat one order that is stored in the checkpoint and one that is only in the log. Each must return the existing order.
  for (const { command } of script.writes.filter((step) => /--request-id (party|last) /.test(step.command)))
    expect(await old.done(command)).toMatchObject({ order: { state: 'sold' } });
  expect(await old.run(`${HOLD} --passenger A1 --as carol`)).toMatchObject({
    json: { error: { reason: 'PASSENGER_HOLDS_TRAIN' } },
  });
  expect(await old.done(`pay ${RUN}/waiting --as alice`)).toMatchObject({ order: { state: 'sold' } });
  await old.done(`${HOLD} --passenger A3 --request-id next --as alice`);
  expect(await old.done('orders --as alice')).toMatchObject({
    orders: ['next', 'waiting', 'returned', 'party'].map((orderId) => ({ orderId })),
  });
}

/** A message is named by its order's revision: 3 is the sale, 4 the refund, and 5 the arrival of the refunded money. */
async function expectMessages({ receiving, railkv }: Cluster): Promise<void> {
  const received = () => new Set(readReceived(receiving.ledger).map(({ id }) => /(\w+#\d+)/.exec(id)?.[1]));
  await expect.poll(async () => (await railkv.ledger.listOutbox()).waiting, POLL).toBe(0);
  expect(received()).toEqual(
    new Set(['party#3', 'returned#3', 'returned#4', 'returned#5', 'last#3', 'waiting#3']),
  );
}

async function expectWhole(old: OlderFixture): Promise<void> {
  await old.serve();
  const services = ['orders,payments', 'notifications'];
  const railway = await Cluster.around(old.cluster, {
    directory: old.directory,
    services,
    trouble: 0,
    queue: false,
  });
  onTestFinished(() => railway.end());
  await expectKeys(old, railway);
  await expect
    .poll(async () => (await old.run('status')).json, POLL)
    .toMatchObject({ level: VERSIONS.level, migratingGroups: [] });
  await expectKeys(old, railway);
  await old.cluster.end('n1', 'SIGKILL');
  await old.serve();
  await expectKeys(old, railway);

  await start(railway.bank, railway.receivers, railway.services[0]!);
  await expect.poll(() => railway.railkv.orders.available(), POLL).toBe(true);
  await old.replay(script.reads);
  await expectOrdersGoOn(old);
  await start(railway.services[1]!);
  await expectMessages(railway);

  for (const each of railway.services) await each.end();
  await old.stopAndAudit();
  setClock(script.endedMs + 3_600_000);
  await old.serve();
  await expect
    .poll(() => old.done(`order ${RUN}/open --as bob`), POLL)
    .toMatchObject({ order: { state: 'expired' } });
  await old.stopAndAudit();
}

describe('of commit 1eea501', () => {
  it('the directory of a node that was killed opens, migrates its keys and loses nothing', async () => {
    setClock(script.endedMs);
    await expectWhole(await OlderFixture.unpack(COMMIT, 'data'));
  });

  it('a snapshot is restored, migrates its keys and loses nothing', { tags: ['campaign'] }, async () => {
    setClock(script.endedMs);
    const old = await OlderFixture.unpack(COMMIT, 'snapshot');
    await old.restoreSnapshot();
    await expectWhole(old);
  });
});
