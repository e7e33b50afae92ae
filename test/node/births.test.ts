/** Tests replicas that a node creates because it receives a message from their group. */

import { describe, expect, it } from 'vitest';
import { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import type { Message } from '../../src/raft/message.js';
import { formatDigest } from '../../src/store/state/digest.js';
import { lineBucket } from '../../src/store/tickets/buckets.js';
import { askChange, changeGroup } from '../sim/change-group.js';
import type { Cluster, ClusterOptions, SimNode } from '../sim/cluster.js';
import { pauseScheduling } from '../sim/operators.js';
import { publish, purchase } from '../sim/sample-commands.js';
import { at, onSale, runOf } from '../sim/split-world.js';

let cluster: Cluster;

const follower = (group: number): SimNode => cluster.live().find((node) => node !== cluster.leaderOf(group))!;

const hosted = (node: SimNode, group: number) => node.running.core.host.get(group);

const asking = (type: Message['type'], to: number): Message => ({
  type,
  from: 1,
  to,
  term: 9,
  index: 9,
  logTerm: 9,
  commit: 0,
  entries: [],
  snapshot: undefined,
  reject: false,
  rejectHint: 0,
  readPosition: 0,
  transfer: false,
});

/** Splits a group while one follower is down, and lets the log be compacted past the split. */
async function splitWithoutOne(
  options: Partial<ClusterOptions>,
): Promise<{ child: number; behind: SimNode }> {
  const made = await onSale({ limits: { logKeepEntries: 1, checkpointAgeMs: 500 }, ...options });
  cluster = made.cluster;
  await pauseScheduling(cluster);
  const { group } = made;
  const behind = follower(group);
  behind.kill();
  await askChange(cluster, group, { splitGroup: { key: at('G5') } });
  const children = () =>
    [...cluster.leaderOf(group)!.running.core.host.replicas()]
      .map((each) => each.group)
      .filter((id) => id > group);
  await cluster.until(() => children().length === 1, 'the leader carries the split out');
  for (let day = 10; day < 20; day += 1)
    await cluster.execute(group, publish(cluster.time.nowMs, runOf('G1', `2026-12-${day}`), 40));
  await cluster.run(3_000);
  return { child: children()[0]!, behind };
}

/** Drops the appends that are sent to the node's replica. Heartbeats still arrive. */
function deafen(node: SimNode, group: number): void {
  const replica = hosted(node, group)!;
  const receive = replica.receive.bind(replica);
  replica.receive = (message: Message, sentMs: number) => {
    if (message.type !== 'app') receive(message, sentMs);
  };
}

describe('the child of a split', () => {
  it('elects a leader although every vote is needed and one voter received the parent in a snapshot from after the split', async () => {
    const { child, behind } = await splitWithoutOne({ ackQuorum: 1 });
    expect(cluster.leaderOf(child)).toBeUndefined();
    await cluster.finish(behind.start());
    await cluster.until(() => cluster.leaderOf(child) !== undefined, 'the child is led');
    expect(behind.running.core.installs.installed).toBeGreaterThanOrEqual(2);
    const bought = await cluster.execute(
      child,
      purchase(cluster.time.nowMs, 'order-1', { run: runOf('G7') }),
    );
    expect(bought.answer?.order?.tickets).toHaveLength(1);
    await cluster.until(() => {
      const ends = cluster.live().map((node) => hosted(node, child)?.applied.index ?? 0);
      return ends.every((end) => end > 0 && end === ends[0]);
    }, 'all replicas of the child have applied the same');
    const digests = cluster.live().map((node) => {
      hosted(node, child)?.machine.flush();
      return formatDigest(hosted(node, child)!.state.digest());
    });
    expect(new Set(digests).size).toBe(1);
  });

  it('waits for an administrator if two replicas differ before the third exists, because the third cannot break the tie', async () => {
    const { child, behind } = await splitWithoutOne({
      limits: { logKeepEntries: 1, checkpointAgeMs: 500, digestAgeMs: 1_000 },
    });
    const leader = await cluster.waitForLeader(child);
    const run = runOf('G7');
    const bucket = lineBucket(run.line ?? '');
    const buy = (id: string) => cluster.execute(child, purchase(cluster.time.nowMs, id, { run }));
    expect((await buy('order-1')).answer?.order?.tickets).toHaveLength(1);
    await cluster.run(1_100); // until the running follower has applied it
    const wrong = cluster.live().find((node) => node !== leader)!;
    hosted(wrong, child)!.state.put(bucket, 'planted', new TextEncoder().encode('planted'));
    await buy('order-2');
    const disputed = (): boolean => cluster.leaderOf(child)?.replica(child)?.divergence !== undefined;
    await cluster.until(disputed, 'a dispute');
    await cluster.finish(behind.start());
    await cluster.run(60_000);
    expect(disputed()).toBe(true);
    expect(hosted(behind, child)?.applied.index ?? 0).toBe(0);
    await changeGroup(cluster, child, { removeReplica: { nodeId: wrong.id }, ackQuorum: 1 });
    await cluster.until(() => (hosted(behind, child)?.applied.index ?? 0) > 0, 'the third copy is born');
    expect(disputed()).toBe(false);
    expect((await buy('order-3')).answer?.order?.tickets).toHaveLength(1);
  });

  it.each([1, 2, 3, 4, 5])(
    'is led by one that holds every answered sale, whoever brought the missing voter to life (seed %i)',
    async (seed) => {
      const { child, behind } = await splitWithoutOne({ seed, nodes: 5, replicas: 5, ackQuorum: 2 });
      const leader = await cluster.waitForLeader(child);
      const [, ...deaf] = cluster.live().filter((node) => node !== leader);
      for (const node of deaf) deafen(node, child);
      const run = runOf('G7');
      const bought = await cluster.execute(child, purchase(cluster.time.nowMs, 'order-1', { run }));
      expect(bought.answer?.order?.tickets).toHaveLength(1);
      leader.kill();
      await cluster.run(5_000);
      expect(cluster.leaderOf(child)).toBeUndefined(); // an election needs four votes, and only three voters run
      await cluster.finish(behind.start());
      const next = await cluster.waitForLeader(child);
      expect(deaf).not.toContain(next);
      expect(hosted(behind, child)).toBeDefined();
      const request = new pb.GetOrderRequest({
        routed: { group: child },
        order: { run, orderId: 'order-1' },
        read: { level: 2 },
      });
      const { tickets } = next.services;
      const found = await cluster.finish(
        tickets.getOrder({ id: 'tests', role: 'operator' }, request, Infinity),
      );
      expect(found.order?.tickets).toEqual(bought.answer?.order?.tickets);
    },
  );
});

describe('a vote request', () => {
  it('does not create a replica that was removed from this node, or one that is temporarily closed', async () => {
    const made = await onSale();
    cluster = made.cluster;
    const { core } = follower(made.group).running;
    const replica = core.host.get(made.group)!;
    core.membership.onRemovalNotices([{ group: 77, replicaId: 3 }]);
    await cluster.run(1_000);
    await cluster.finish(core.registry.close(replica, new RailkvError('NO_LEADER', 'a test says so')));
    for (let turn = 0; turn < 3; turn += 1) {
      for (const type of ['preVote', 'vote', 'heartbeat'] as const) {
        core.membership.onMessageForAbsentReplica(77, asking(type, 3), 'n1');
        core.membership.onMessageForAbsentReplica(made.group, asking(type, replica.id), 'n1');
      }
      expect([core.installs.isInstalling(77), core.installs.isInstalling(made.group)]).toEqual([
        false,
        false,
      ]);
      await cluster.run(1_500);
    }
    expect(core.host.get(made.group)).toBeUndefined();
  });

  it('for another replica id removes no replica, because only a leader may announce a successor', async () => {
    const made = await onSale();
    cluster = made.cluster;
    const { core } = follower(made.group).running;
    const { id } = core.host.get(made.group)!;
    core.membership.onMessageForAbsentReplica(made.group, asking('vote', id + 9), 'n1');
    expect(core.membership.isRemoving(made.group)).toBe(false);
    await cluster.run(500);
    expect(core.host.get(made.group)?.id).toBe(id);
  });
});
