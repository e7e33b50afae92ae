/**
 * Tests that replicas compare digests of their rows. A replica that a majority contradicts stops, and the group continues without
 * it.
 */
import { describe, expect, it } from 'vitest';
import type { pb } from '../../src/proto/index.js';
import { lineBucket } from '../../src/store/tickets/buckets.js';
import { changeGroup } from '../sim/change-group.js';
import type { Cluster, ClusterOptions, SimNode } from '../sim/cluster.js';
import { pauseScheduling } from '../sim/operators.js';
import { purchase, RUN } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';

let cluster: Cluster;

const LIMITS = { digestAgeMs: 1_000 };

async function withTrain(options: Partial<ClusterOptions> = {}): Promise<number> {
  const made = await trainOnSale({ limits: LIMITS, ...options });
  cluster = made.cluster;
  return made.group;
}

const buy = (group: number, id: string): Promise<pb.Outcome.$Properties> =>
  cluster.execute(group, purchase(cluster.time.nowMs, id));

/** Adds a row that no log entry wrote, to simulate a bit flip in the replica's memory. */
function plant(node: SimNode, group: number, row = 'planted'): void {
  node.replica(group)!.state.put(lineBucket(RUN.line ?? ''), row, new TextEncoder().encode(row));
}

const damage = (node: SimNode, group: number): string => node.running.core.damaged.get(group) ?? '';
const followers = (group: number): SimNode[] =>
  cluster.live().filter((node) => node !== cluster.leaderOf(group));

/** Makes purchases about a second apart, so that the replicas get new log positions at which to compare digests. */
async function sell(group: number, from: number, count: number): Promise<void> {
  for (let at = from; at < from + count; at += 1) {
    expect((await buy(group, `order-${at}`)).answer?.order?.tickets?.[0]?.seat).toBeTruthy();
    await cluster.run(1_100);
  }
}

describe('digests', () => {
  it('are compared while a group works, and equal ones change nothing', async () => {
    const group = await withTrain();
    await sell(group, 1, 4);
    for (const node of cluster.live()) {
      const { digests, damaged } = node.running.core;
      expect(digests.taken).toBeGreaterThan(0);
      expect(digests.differences).toBe(0);
      expect(damaged.size).toBe(0);
    }
  });

  it('of group 0 are compared too, even without commands', async () => {
    await withTrain();
    await cluster.run(5_000);
    for (const node of cluster.live()) expect(node.running.core.digests.taken).toBeGreaterThan(0);
  });

  it('stop a follower with a wrong row, even across a restart, while the group keeps selling', async () => {
    const group = await withTrain();
    // Turn on maintenance, because the placement driver would otherwise replace the corrupt replica.
    await pauseScheduling(cluster);
    await sell(group, 1, 1);
    const [wrong] = followers(group);
    plant(wrong!, group);
    await sell(group, 2, 3);
    expect(damage(wrong!, group)).toContain('majority');
    expect(wrong!.running.core.stats().groupsDamaged).toBe(1);
    for (const node of cluster.live()) if (node !== wrong) expect(node.running.core.damaged.size).toBe(0);
    const status = await wrong!.running.status(true);
    expect(status.groups?.find((each) => each.group === group)).toMatchObject({ role: 'damaged' });
    await sell(group, 5, 1);
    wrong!.kill();
    await cluster.finish(wrong!.start());
    expect(damage(wrong!, group)).toContain('majority');
  });

  it('stop a leader with a wrong row, and another one takes over', async () => {
    const group = await withTrain();
    await sell(group, 1, 1);
    const wrong = cluster.leaderOf(group)!;
    plant(wrong, group);
    await cluster.execute(group, purchase(cluster.time.nowMs, 'order-2'));
    await cluster.until(() => damage(wrong, group) !== '', 'the leader stops');
    await cluster.until(() => cluster.leaderOf(group) !== undefined, 'another leads');
    expect(cluster.leaderOf(group)).not.toBe(wrong);
    await sell(group, 3, 1);
  });

  it('that differ without a majority stop sales, until a third replica decides', async () => {
    const group = await withTrain();
    await sell(group, 1, 1);
    const [wrong, away] = followers(group);
    away!.kill();
    await cluster.run(2_000);
    plant(wrong!, group);
    await buy(group, 'order-2');
    await cluster.until(() => cluster.leaderOf(group)?.replica(group)?.divergence !== undefined, 'a dispute');
    const leader = cluster.leaderOf(group)!;
    const refused = await buy(group, 'order-3');
    expect(refused.failure?.reason).toBe('REPLICA_DAMAGED');
    expect(leader.running.core.stats().groupsDisputed).toBe(1);
    const status = await leader.running.status(true);
    expect(status.groups?.find((each) => each.group === group)?.dispute).toContain('no majority');
    await cluster.finish(away!.start());
    await cluster.until(() => damage(wrong!, group) !== '', 'the wrong one stops');
    await cluster.until(() => leader.replica(group)?.divergence === undefined, 'the dispute ends');
    await sell(group, 3, 1);
  });

  it('that differ do not lengthen a log that cannot commit, because a recovery plan names its end', async () => {
    const group = await withTrain({ nodes: 2, replicas: 2, ackQuorum: 2 });
    await sell(group, 1, 1);
    const [wrong] = followers(group);
    const leader = cluster.leaderOf(group)!.replica(group)!;
    plant(wrong!, group);
    await buy(group, 'order-2');
    await cluster.until(() => leader.divergence !== undefined, 'a dispute');
    wrong!.kill();
    await cluster.run(15_000);
    const { lastIndex } = leader.raft;
    await cluster.run(60_000);
    expect(leader.raft.lastIndex).toBe(lastIndex);
  });

  it('that differ while the third replica is still empty wait for an administrator to choose the replica to remove', async () => {
    const group = await withTrain({ limits: { ...LIMITS, logKeepEntries: 1, checkpointAgeMs: 500 } });
    await pauseScheduling(cluster);
    const [wrong, late] = followers(group);
    late!.kill();
    for (const id of ['order-1', 'order-2', 'order-3']) {
      await buy(group, id);
      await cluster.run(1_100);
    }
    await cluster.run(3_000); // until the log is compacted past the stopped replica's position
    plant(wrong!, group);
    await buy(group, 'order-4');
    const disputed = (): boolean => cluster.leaderOf(group)?.replica(group)?.divergence !== undefined;
    await cluster.until(disputed, 'a dispute');
    await cluster.finish(late!.start());
    await cluster.run(60_000);
    expect(disputed()).toBe(true); // a snapshot from either replica could spread the wrong rows
    const first = cluster.leaderOf(group)!.replica(group)!.log.firstIndex();
    expect(late!.replica(group)!.applied.index).toBeLessThan(first - 1);
    for (const node of cluster.live()) expect(node.running.core.damaged.size).toBe(0);

    await changeGroup(cluster, group, { removeReplica: { nodeId: wrong!.id }, ackQuorum: 1 });
    await cluster.until(() => !disputed(), 'the dispute ends');
    const has = (node: SimNode): boolean => (node.replica(group)?.applied.index ?? 0) >= 5;
    await cluster.until(() => has(late!), 'the third copy has its rows');
    await changeGroup(cluster, group, { setAckQuorum: { ackQuorum: 2 } });
    await changeGroup(cluster, group, { addReplica: { nodeId: wrong!.id } });
    await sell(group, 5, 1);
    expect(wrong!.replica(group)?.divergence).toBeUndefined();
  });
});
