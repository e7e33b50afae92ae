/** Tests groups whose disks run out of space. They refuse new data, finish what they have begun, and resume by themselves. */

import { describe, expect, it } from 'vitest';
import { askStatus } from '../../src/health/status.js';
import type { Step } from '../../src/health/step.js';
import { pb } from '../../src/proto/index.js';
import { KEYS as TYPED_KEYS } from '../../src/proto/services.js';
import { VERSIONS } from '../../src/proto/versions.js';
import { spaceThresholds } from '../../src/store/space-budget.js';
import type { Cluster, ClusterOptions, SimNode } from '../sim/cluster.js';
import { notAfter, publish, purchase, RUN } from '../sim/sample-commands.js';
import { runOn } from '../sim/site/cli.js';
import { connect } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { typedCaller } from './typed-caller.js';

/** The disks of these tests are all small enough for the smallest write buffer, so they have the same thresholds. */
const SCALE = 1 / 64;
const { exhaustedBytes, fullBytes, resumeBytes } = spaceThresholds(0, SCALE);
const FULL = (exhaustedBytes + fullBytes) / 2;
const EXHAUSTED = 0.9 * exhaustedBytes;
const PLENTY = 4 * resumeBytes;
/** The group of the plain keys. */
const KEYS = 1;

let cluster: Cluster;
let group: number;
let requests = 0;

async function start(options: Partial<ClusterOptions> = {}): Promise<void> {
  ({ cluster, group } = await trainOnSale(
    { storeLimits: { spaceScale: SCALE }, limits: { lowDiskBytes: 0 }, ...options },
    40,
  ));
}

/** Leaves this much free space on each of the nodes, and waits until all nodes have noticed. */
async function leave(freeBytes: number, nodes: readonly SimNode[] = cluster.nodes): Promise<void> {
  for (const { disk } of nodes) disk.capacityBytes = disk.usedBytes + freeBytes;
  await cluster.run(8_000);
}

/** @returns the reason of the failure or refusal, or 'ok' */
async function send(body: pb.Command.$Properties, to = group): Promise<string> {
  requests += 1;
  const command = { requestId: `request-${requests}`, notAfterMs: notAfter(cluster.time.nowMs), ...body };
  const { failure, answer } = await cluster.execute(to, command);
  return failure?.reason ?? answer?.refusal?.reason ?? 'ok';
}

/** Sends the commands together to the leader of the plain keys. */
function sendToKeys(leader: SimNode, bodies: pb.Command.$Properties[]): Promise<pb.Outcome.$Properties[]> {
  const calls = bodies.map((body) => {
    requests += 1;
    const command = { requestId: `request-${requests}`, notAfterMs: notAfter(cluster.time.nowMs), ...body };
    return leader.services.tickets.execute(
      { id: 'tests', role: 'operator' },
      new pb.ExecuteRequest({ routed: { group: KEYS }, command: pb.Command.encode(command).finish() }),
      leader.clock.wallMs() + 30_000,
    );
  });
  return Promise.all(calls);
}

const buy = (id = `order-${requests}`, holdMs = 0): Promise<string> =>
  send(purchase(cluster.time.nowMs, id, { holdMs }));
const put = (key: string, bytes = 1): Promise<string> =>
  send({ kvPut: { key, value: Buffer.alloc(bytes, 1) } }, KEYS);
const followers = (): SimNode[] => cluster.live().filter((node) => node !== cluster.leaderOf(group));
const lastIndex = (node: SimNode): number => node.replica(group)?.raft.lastIndex ?? 0;

describe('a group whose disks are all full', () => {
  it('refuses sales without a log entry, says why, and resumes once there is space', async () => {
    await start();
    await leave(FULL);
    const leader = await cluster.waitForLeader(group);
    const before = lastIndex(leader);
    const { failure } = await cluster.execute(group, purchase(cluster.time.nowMs, 'new'));
    expect(failure).toMatchObject({ reason: 'ACK_QUORUM_AWAY', metadata: { fullDisks: 'n1,n2,n3' } });
    expect(failure?.message).toMatch(/are full: nothing was done$/);
    expect(await send(publish(cluster.time.nowMs, { ...RUN, train: 'G2' }))).toBe('ACK_QUORUM_AWAY');
    expect(lastIndex(leader)).toBe(before);
    const status = await leader.running.status(true);
    expect(status).toMatchObject({ diskFull: true, diskExhausted: false, diskNeededBytes: resumeBytes });
    expect(status.groups?.find((each) => each.group === group)?.spaceRefusal).toBe(failure?.message);

    await leave((fullBytes + resumeBytes) / 2);
    expect(await buy('new')).toBe('ACK_QUORUM_AWAY');
    await leave(PLENTY);
    expect(await buy('new')).toBe('ok');
  });

  it('says why to a typed call that runs out of time as the last user of its client', async () => {
    await start();
    await leave(FULL);
    const call = typedCaller(() => cluster);
    const request = { key: 'k', text: 'value', requestId: 'own' };
    await expect(call(cluster.nodes[0]!, TYPED_KEYS.put, request)).rejects.toMatchObject({
      reason: 'ACK_QUORUM_AWAY',
    });
  });

  it('still confirms holds, refunds, answers retries of stored orders, and closes sales', async () => {
    await start();
    expect([await buy('held', 600_000), await buy('sold')]).toEqual(['ok', 'ok']);
    await leave(FULL);
    expect(await buy('sold')).toBe('ok');
    expect(await send({ confirm: { order: { run: RUN, orderId: 'held' } } })).toBe('ok');
    expect(await send({ refund: { order: { run: RUN, orderId: 'sold' } } })).toBe('ok');
    expect(await send({ setSale: { run: RUN, open: false } })).toBe('ok');
  });

  it('refuses new values, but deletes keys, renews locks and writes the keys of the services', async () => {
    await start();
    const value = Buffer.from('1');
    const txn = (operation: pb.KvOperation.$Properties) => send({ kvTxn: { success: [operation] } }, KEYS);
    expect([await put('a'), await put('b'), await put('lock')]).toEqual(['ok', 'ok', 'ok']);
    await leave(FULL);
    for (const refused of [
      await put('a'),
      await send({ kvCompareAndSet: { key: 'c', expectAbsent: true, value } }, KEYS),
      await txn({ key: 'c', put: { value } }),
      await txn({ key: 'c', add: { by: 1 } }),
      await txn({ key: 'c', acquire: { ticket: 'large', ttlMs: 60_000, value: Buffer.alloc(2_000) } }),
      await send(
        { kvTxn: { success: [{ key: 'c', get: {} }], failure: [{ key: 'c', put: { value } }] } },
        KEYS,
      ),
    ])
      expect(refused).toBe('ACK_QUORUM_AWAY');
    for (const done of [
      await send({ kvDelete: { key: 'a' } }, KEYS),
      await send({ kvCompareAndSet: { key: 'b', expected: Buffer.of(1), remove: true } }, KEYS),
      await txn({ key: 'lock', renew: { ttlMs: 60_000 } }),
      await txn({ key: 'lock', acquire: { ticket: 'waiter', ttlMs: 60_000, value, wait: true } }),
      await put('railkv/orders/someone'),
      await put('railkv-jobs/archive'),
    ])
      expect(done).toBe('ok');
  });

  it('fills up between two polls without ending a node, and resumes after deletions', async () => {
    await start();
    await leave(PLENTY);
    let stored = 0;
    while (stored < 1_000 && (await put(`blob/${stored}`, 60_000)) === 'ok') stored += 1;
    expect(cluster.live().filter((node) => !node.running.core.disk.exhausted)).toHaveLength(3);
    // The nodes truncate their logs, which makes space for more.
    for (let refusals = 0; refusals < 5;)
      if ((await put(`blob/${stored}`, 60_000)) === 'ok') [stored, refusals] = [stored + 1, 0];
      else refusals += await cluster.run(2_000).then(() => 1);
    expect(stored * 60_000).toBeGreaterThan(0.8 * (PLENTY - resumeBytes));
    for (let at = 0; at < stored / 10; at += 1)
      expect(await send({ kvDelete: { key: `blob/${at}` } }, KEYS)).toBe('ok');
    await cluster.run(5_000);
    expect([await buy(), cluster.live().length]).toEqual(['ok', 3]);
  });
});

describe('a group whose disks are low', () => {
  it.each([32, 33])('renews more large keys than its disks have space for, at level %i', async (level) => {
    await start({ versions: { ...VERSIONS, level } });
    const keys = Array.from({ length: 40 }, (_, at) => `session/${at}`);
    const session = { value: Buffer.alloc(60_000, 1), ttlMs: 3_600_000 };
    for (const key of keys)
      expect(await send({ kvTxn: { success: [{ key, put: session }] } }, KEYS)).toBe('ok');
    await cluster.run(70_000); // A checkpoint writes the rows while there is space.
    await leave(1.3 * fullBytes);
    const renewals = keys.map((key) => ({ kvTxn: { success: [{ key, renew: { ttlMs: 7_200_000 } }] } }));
    const outcomes = await cluster.finish(sendToKeys(await cluster.waitForLeader(KEYS), renewals));
    expect(outcomes.filter(({ answer }) => answer && !answer.refusal)).toHaveLength(keys.length);
    await cluster.run(70_000);
    expect([await buy(), cluster.live().length]).toEqual(['ok', 3]);
  });
});

describe('a follower whose disk is low', () => {
  it('catches up on renewals that rewrite more than its disk has space for', async () => {
    await start();
    const keys = Array.from({ length: 40 }, (_, at) => `session/${at}`);
    const session = { value: Buffer.alloc(60_000, 1), ttlMs: 3_600_000 };
    const onEach = async (operation: pb.KvOperation.$Properties): Promise<void> => {
      for (const key of keys)
        expect(await send({ kvTxn: { success: [{ key, ...operation }] } }, KEYS)).toBe('ok');
    };
    await onEach({ put: session });
    await cluster.run(70_000); // A checkpoint writes the rows while there is space.
    const follower = cluster.nodes.find((node) => node !== cluster.leaderOf(KEYS))!;
    follower.kill();
    await onEach({ renew: { ttlMs: 7_200_000 } });
    follower.disk.capacityBytes = follower.disk.usedBytes + 1.3 * fullBytes;
    await cluster.finish(follower.start());
    await cluster.run(70_000);
    const { applied } = cluster.leaderOf(KEYS)!.replica(KEYS)!;
    expect(follower.replica(KEYS)?.state.meta.applied).toEqual(applied);
  });
});

describe('nodes that join a full cluster', () => {
  const votersOf = (id: number): string[] =>
    (cluster.leaderOf(id)?.replica(id)?.meta.members ?? []).flatMap(({ node, learner }) =>
      learner ? [] : [node],
    );
  const hasMoved = (id: number, ...to: string[]): boolean => to.every((node) => votersOf(id).includes(node));

  async function output(line: string): Promise<string> {
    const { out, err } = await runOn(cluster, line);
    return (out + err).replace(/\n {4,}/g, ' ');
  }

  /** Returns the step that the status names for refused writes if no space can be freed. */
  async function alternative(): Promise<Step | undefined> {
    const { problems } = await cluster.finish(askStatus(await connect(cluster, 'operator'), {}));
    return problems.find(({ kind }) => kind === 'writes-refused')?.step?.otherwise;
  }

  it.each([
    { nodes: 1, ackQuorum: 1, added: ['n4'] },
    { nodes: 2, ackQuorum: 2, added: ['n4', 'n5'] },
    { nodes: 3, ackQuorum: 2, added: ['n4', 'n5'] },
  ])('take an ack quorum of each group, which then sells: %j', async ({ nodes, ackQuorum, added }) => {
    await start({ nodes, replicas: nodes, ackQuorum });
    await leave(FULL);
    for (const id of added) await cluster.join(id);
    await cluster.until(() => hasMoved(group, ...added) && hasMoved(KEYS, ...added), 'the voters have moved');
    await cluster.run(5_000);
    expect([await buy(), await put('a')]).toEqual(['ok', 'ok']);
  });

  it('are not filled by a replica that is too large, which goes to another node', async () => {
    await start();
    for (let key = 0; key < 6; key += 1) expect(await put(`key-${key}`, 60_000)).toBe('ok');
    await cluster.run(70_000); // A checkpoint writes the rows while there is space.
    expect((await runOn(cluster, 'maintenance on')).code).toBe(0);
    await leave(FULL);
    await leave(FULL); // The full nodes have freed their logs meanwhile.
    const [small] = [await cluster.join('n4'), await cluster.join('n5')];
    await leave(1.6 * fullBytes, [small]);
    expect(await output(`group why ${KEYS}`)).toMatch(/space +waits .*railkv maintenance off/);
    expect(await alternative()).toMatchObject({ action: 'end-maintenance' });
    await runOn(cluster, 'maintenance off');
    await cluster.run(40_000);
    expect(await output(`group why ${KEYS}`)).toMatch(/space +blocked .*does not fit on the disk of n4/);
    expect(small.running.core.disk.full).toBe(false);
    expect(await alternative()).toMatchObject({ action: 'add-nodes', count: 1 });
    await cluster.join('n6');
    await cluster.until(() => hasMoved(KEYS, 'n5', 'n6'), 'the keys have moved');
    await cluster.run(5_000);
    expect([await buy(), await put('a')]).toEqual(['ok', 'ok']);
  });

  it('get no replica while the voters store nothing, and the waiting commands say so', async () => {
    await start();
    await leave(EXHAUSTED);
    for (const id of ['n4', 'n5']) await cluster.join(id);
    await cluster.run(5_000);
    const from = followers().find(({ id }) => votersOf(group).includes(id))!.id;
    for (const line of [
      `group why ${group}`,
      `group move-replica ${group} --from ${from} --to n4 --timeout 5s`,
      `node decommission ${from} --yes --timeout 20s`,
    ]) {
      expect(await output(line), line).toContain('stopped appending to their logs');
    }
    await leave(FULL, cluster.nodes.slice(0, 3));
    await cluster.until(() => hasMoved(group, 'n4', 'n5'), 'the voters have moved');
    await cluster.run(5_000);
    expect(await buy()).toBe('ok');
  });
});

describe('a group with one full disk', () => {
  it('sells through another leader', async () => {
    await start();
    const full = await cluster.waitForLeader(group);
    await leave(1.2 * resumeBytes, followers()); // low, like the leader
    await leave(FULL, [full]);
    expect(await buy()).toBe('ok');
    expect(cluster.leaderOf(group)).not.toBe(full);
  });

  it('refuses sales while a node with space is down', async () => {
    await start();
    const [full, down] = followers();
    await leave(FULL, [full!]);
    down!.kill();
    await cluster.run(3_000);
    expect(await buy()).toBe('ACK_QUORUM_AWAY');
  });

  it('does not count a voter that has space but acknowledges nothing', async () => {
    await start();
    const [full, stalled] = followers();
    await leave(FULL, [full!]);
    stalled!.store.stalledUntilMs = cluster.time.nowMs + 60_000;
    expect(await buy()).toBe('ok');
    await cluster.run(2_500);
    expect(await buy()).toBe('ACK_QUORUM_AWAY');
  });
});

describe('a node at its last reserve', () => {
  it('stops appending, stays up, and catches up once there is space', async () => {
    await start();
    const [node] = followers();
    await leave(EXHAUSTED, [node!]);
    const before = lastIndex(node!);
    for (let sales = 0; sales < 5; sales += 1) expect(await buy()).toBe('ok');
    expect([node!.up, lastIndex(node!)]).toEqual([true, before]);
    await leave(PLENTY, [node!]);
    expect(lastIndex(node!)).toBe(lastIndex(cluster.leaderOf(group)!));
  });

  it('replaces its uncommitted entries, which frees the space that it needs to catch up', async () => {
    await start();
    const old = await cluster.waitForLeader(KEYS);
    const others = cluster.nodes.filter((node) => node !== old);
    for (const node of others) node.kill();
    const lastKey = (node: SimNode): number | undefined => node.replica(KEYS)?.raft.lastIndex;
    const before = lastKey(old);
    const puts = ['a', 'b', 'c'].map((key) => ({ kvPut: { key, value: Buffer.alloc(60_000, 1) } }));
    void sendToKeys(old, puts);
    await cluster.run(300);
    expect(lastKey(old)).toBeGreaterThan(before!);
    old.kill();
    for (const node of others) await cluster.finish(node.start());
    await cluster.run(5_000);
    expect(await put('later')).toBe('ok');
    old.disk.capacityBytes = old.disk.usedBytes + exhaustedBytes + 30_000;
    await cluster.finish(old.start());
    await cluster.run(8_000);
    expect(old.replica(KEYS)?.applied).toEqual(cluster.leaderOf(KEYS)?.replica(KEYS)?.applied);
  });

  it('makes a group that needs it refuse every command, but still elect a leader and serve reads', async () => {
    await start();
    expect(await buy('held', 10_000)).toBe('ok');
    await leave(EXHAUSTED);
    expect(await send({ cancel: { order: { run: RUN, orderId: 'held' } } })).toBe('ACK_QUORUM_AWAY');
    await cluster.run(10_000); // The hold is due now.
    const old = await cluster.waitForLeader(group);
    old.kill();
    await cluster.until(
      () => cluster.leaderOf(group)?.replica(group)?.isCurrentLeader === true,
      'a new leader',
    );
    const request = { routed: { group }, run: RUN, read: { level: 2 } };
    expect((await cluster.readRun(cluster.leaderOf(group)!, request)).run).toBeTruthy();
    expect(cluster.live()).toHaveLength(2);
  });
});
