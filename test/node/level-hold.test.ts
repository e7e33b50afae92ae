/** Tests that an operator's hold keeps the cluster level from rising, so that upgraded nodes can be downgraded. */
import { describe, expect, it } from 'vitest';
import type { Caller } from '../../src/proto/principal.js';
import { KEYS } from '../../src/proto/services.js';
import { VERSIONS, type Versions } from '../../src/proto/versions.js';
import { LEVEL_HOLD_KEY } from '../../src/rules/cluster/level-hold.js';
import { PLAIN_GROUP } from '../../src/shard/descriptor.js';
import { Cluster } from '../sim/cluster.js';
import { Crowd, connect, onSale, runOf, soldOf } from '../sim/split-world.js';

const OLD: Versions = { ...VERSIONS, level: VERSIONS.level - 1 };
/** Far longer than a rise takes. */
const LONG_MS = 10_000;
/** The newest directory format that release 0.10 opens. */
const FORMAT_OF_0_10 = 17;

let cluster: Cluster;

async function restart(id: string, versions: Versions): Promise<void> {
  const node = cluster.node(id);
  await cluster.finish(node.stop());
  node.install(versions);
  await cluster.finish(node.start());
  await cluster.until(() => node.up && node.running.notReady() === undefined, `${id} is back`);
}

async function restartAll(versions: Versions): Promise<void> {
  for (const { id } of cluster.nodes) await restart(id, versions);
}

async function hold(): Promise<void> {
  await cluster.finish((await connect(cluster, 'holder')).kv.put(LEVEL_HOLD_KEY, 'held'));
}

async function releaseAndRise(): Promise<void> {
  await cluster.finish((await connect(cluster, 'releaser')).kv.delete(LEVEL_HOLD_KEY));
  await cluster.until(() => levels().every((level) => level === VERSIONS.level), 'the level has risen');
}

const levels = (): number[] => cluster.live().map((node) => node.running.core.view.level);

async function expectToStayAt(level: number): Promise<void> {
  await cluster.run(LONG_MS);
  expect(levels()).toEqual(cluster.nodes.map(() => level));
}

describe('a held cluster level', () => {
  it('lets a selling cluster be upgraded, downgraded and upgraded, and rises when it is released', async () => {
    cluster = (await onSale({ versions: OLD })).cluster;
    const crowd = new Crowd(cluster, [await connect(cluster, 'c0')]);
    await hold();
    for (const versions of [VERSIONS, OLD, VERSIONS]) {
      const before = crowd.count;
      await restartAll(versions);
      await expectToStayAt(OLD.level);
      expect(crowd.count).toBeGreaterThan(before);
    }
    await releaseAndRise();
    await crowd.end();
    expect(crowd.failures).toEqual([]);
    const client = await connect(cluster, 'auditor');
    for (const [run, sold] of crowd.sold) {
      const [train = '', date = ''] = run.split('/');
      expect(await soldOf(cluster, client, runOf(train, date))).toBe(sold.size);
    }
  });

  it('keeps the format of every directory until it rises, also on a node without group 0', async () => {
    cluster = await Cluster.start({
      seed: 1,
      nodes: 4,
      withoutPlacement: 1,
      versions: OLD,
    });
    const formats = (): number[] => cluster.live().map(({ running }) => running.core.store.identity.format);
    await hold();
    await restartAll(VERSIONS);
    await expectToStayAt(OLD.level);
    expect(cluster.nodes.some((node) => node.replica(0) === undefined)).toBe(true);
    expect(Math.max(...formats())).toBe(FORMAT_OF_0_10);
    await releaseAndRise();
    await cluster.run(1_000);
    expect(Math.min(...formats())).toBeGreaterThan(FORMAT_OF_0_10);
  });

  it('can be set during an upgrade, and outlasts a crash of the leader of group 0 and of all nodes', async () => {
    cluster = await Cluster.start({ seed: 1, versions: OLD });
    for (const id of ['n1', 'n2']) await restart(id, VERSIONS);
    await hold();
    await restart('n3', VERSIONS);
    for (const victims of [[cluster.leaderOf(0)!], cluster.nodes]) {
      for (const node of victims) node.kill();
      await cluster.run(5_000);
      for (const node of victims) await cluster.finish(node.start());
      await expectToStayAt(OLD.level);
    }
    await releaseAndRise();
  });

  it('is read by a leader of group 0 that has no replica of its key', async () => {
    cluster = await Cluster.start({ seed: 1, versions: OLD, replicas: 1, ackQuorum: 1 });
    await hold();
    await restartAll(VERSIONS);
    const hasKey = (): boolean => cluster.leaderOf(0)?.running.core.host.get(PLAIN_GROUP) !== undefined;
    await cluster.waitForLeader(0);
    if (hasKey()) await restart(cluster.leaderOf(0)!.id, VERSIONS);
    await expectToStayAt(OLD.level);
    expect(hasKey()).toBe(false);
    await releaseAndRise();
  });

  it('admits a new node of the older version', async () => {
    cluster = await Cluster.start({ seed: 1, versions: OLD });
    await hold();
    await restartAll(VERSIONS);
    await cluster.join('n4', { versions: OLD });
    await expectToStayAt(OLD.level);
    await restart('n4', VERSIONS);
    await expectToStayAt(OLD.level);
    await releaseAndRise();
  });

  it('changes nothing if it comes after the rise', async () => {
    cluster = await Cluster.start({ seed: 1 });
    await hold();
    await restartAll(VERSIONS);
    await cluster.join('n4');
    await expectToStayAt(VERSIONS.level);
  });

  it('can be read, but not released, by a caller that is no operator', async () => {
    cluster = await Cluster.start({ seed: 1 });
    await hold();
    const caller: Caller = { id: 'importer', role: 'railway' };
    const call = (path: string, key: string): Promise<unknown> =>
      cluster.finish(
        cluster
          .node('n1')
          .running.services.typed.call(path, caller, '', { key, requestId: '' }, Number.POSITIVE_INFINITY),
      );
    const denied = { reason: 'PERMISSION_DENIED' };
    await expect(call(KEYS.delete.path, LEVEL_HOLD_KEY)).rejects.toMatchObject(denied);
    await expect(call(KEYS.get.path, `${LEVEL_HOLD_KEY}2`)).rejects.toMatchObject(denied);
    expect(await call(KEYS.get.path, LEVEL_HOLD_KEY)).toMatchObject({ found: true });
  });
});
