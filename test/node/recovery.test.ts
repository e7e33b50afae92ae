/**
 * Tests recovery from permanently lost quorum. Groups continue from the survivor with the most advanced log, and keep the
 * guarantee of their ack quorum.
 */

import { describe, expect, it } from 'vitest';
import { applyToStores, surveyStores } from '../../src/ops/recovery/offline.js';
import { planRecovery } from '../../src/ops/recovery/plan.js';
import { pb } from '../../src/proto/index.js';
import { replicaId } from '../../src/raft/ids.js';
import { MemoryDisk } from '../../src/store/memory/memory-disk.js';
import { NodeStore } from '../../src/store/node-store.js';
import { testEnv } from '../../src/store/testing/world.js';
import { changeGroup } from '../sim/change-group.js';
import { Cluster, type ClusterOptions } from '../sim/cluster.js';
import { ask, pauseScheduling } from '../sim/operators.js';
import { apply, planned, resumeSales } from '../sim/recover.js';
import { LINE, lineEntry, purchase } from '../sim/sample-commands.js';
import { AnsweredSales, lose } from './answered-sales.js';

let cluster: Cluster;
let group: number;
let sale: AnsweredSales;

async function withTrain(options: Partial<ClusterOptions> = {}): Promise<void> {
  sale = await AnsweredSales.start(options);
  ({ cluster, group } = sale);
}

const FIVE = { nodes: 5, replicas: 3, ackQuorum: 3 };

it('a plan stays valid while the survivor of two nodes still leads group 0', async () => {
  await withTrain({ nodes: 2, replicas: 2, ackQuorum: 2 });
  await sale.buy(2);
  const survivor = await cluster.waitForLeader(0);
  const lost = lose(...cluster.nodes.filter((node) => node !== survivor));
  await cluster.run(5_000);
  const plan = await planned(cluster, lost);
  await cluster.run(120_000);
  expect(survivor.replica(0)?.isLeader).toBe(true);
  await apply(cluster, plan);
  await sale.expectKept();
  await sale.buy(1);
});

it('a plan stays valid when a hold expires at a leader that cannot commit', async () => {
  await withTrain({ nodes: 2, replicas: 2, ackQuorum: 2 });
  const held = await cluster.execute(group, purchase(cluster.time.nowMs, 'held', { holdMs: 60_000 }));
  expect(held.answer?.order).toBeTruthy();
  const survivor = await cluster.waitForLeader(group);
  const lost = lose(...cluster.nodes.filter((node) => node !== survivor));
  await cluster.run(5_000);
  const plan = await planned(cluster, lost);
  await cluster.run(120_000);
  const deadline = () => survivor.replica(group)!.machine.nextDeadlineMs();
  const before = deadline();
  await apply(cluster, plan);
  await cluster.run(10_000);
  expect(deadline()).not.toBe(before);
});

describe('a line that lost two of three disks', () => {
  it('continues from the third with every sale that all three acknowledged, and grows back', async () => {
    await withTrain(FIVE);
    await sale.buy(7);
    const [survivor, ...others] = sale.carriers();
    const lost = lose(...others);
    await cluster.run(5_000);
    expect(cluster.leaderOf(group)).toBeUndefined();
    const plan = await planned(cluster, lost);
    expect(plan.groups.find((each) => each.group === group)).toMatchObject({
      survivor: { node: survivor!.id },
      successor: replicaId(1, 1),
      loss: { voters: 3, ackQuorum: 3, lostCopies: 2, mayLose: false },
      verdict: expect.stringContaining(
        'ack quorum 3, 2 replicas lost: no acknowledged sale can be lost, unless',
      ),
    });
    expect(plan.groups.map((each) => each.group)).not.toContain(0);
    await apply(cluster, plan);
    await sale.expectVerified(plan);
    await sale.expectKept();
    for (const { id } of cluster.live()) {
      if (sale.carriers().some((node) => node.id === id)) continue;
      await changeGroup(cluster, group, { addReplica: { nodeId: id }, ackQuorum: 2 });
    }
    await cluster.until(() => sale.carriers().length === 3, 'it has three copies again');
    const { meta } = cluster.leaderOf(group)!.replica(group)!;
    expect(meta).toMatchObject({ recoveryEpoch: 1, configuration: { ackQuorum: 2 } });
    expect(meta.members.every(({ replica }) => replica >= replicaId(1, 1))).toBe(true);
    await resumeSales(cluster);
    await sale.buy(3);
    await sale.expectKept();
    survivor!.kill();
    await sale.expectKept();
    await cluster.until(
      () => cluster.live().every((node) => node.running.core.view.group(group)?.replicas.length === 3),
      'placement follows',
    );
  });

  it('regains its replicas and its ack quorum automatically, and sells meanwhile', async () => {
    await withTrain({ ...FIVE, seed: 3 });
    await sale.buy(2);
    const [survivor, ...others] = sale.carriers();
    const lost = lose(...others);
    await cluster.run(5_000);
    const settings = { disconnectedAfterMs: 2_000, downAfterMs: 6_000 };
    await ask(cluster, (operations, caller) =>
      operations.setSettings(caller, new pb.SetSettingsRequest({ settings }), 1e15),
    );
    const plan = await planned(cluster, lost);
    await apply(cluster, plan);
    await sale.expectVerified(plan);
    await resumeSales(cluster);
    await sale.buy(1);
    await cluster.until(
      () => cluster.leaderOf(group)?.replica(group)?.meta.configuration.ackQuorum === 3,
      'a sale waits for three again',
      120_000,
    );
    const { meta } = cluster.leaderOf(group)!.replica(group)!;
    expect(meta.configuration.voters).toHaveLength(3);
    await sale.buy(2);
    await cluster.until(
      () => cluster.live().every(({ running }) => running.core.view.group(group)?.ackQuorum === 3),
      'placement follows',
    );
    expect(survivor!.up).toBe(true);
    await changeGroup(cluster, group, { setAckQuorum: { ackQuorum: 1 } });
    await cluster.run(20_000);
    expect(cluster.leaderOf(group)?.replica(group)?.meta.configuration.ackQuorum).toBe(1);
    await sale.expectKept();
  });

  it('is left alone while its leader still sells without the others, until that leader is lost too', async () => {
    await withTrain({ ...FIVE, ackQuorum: 1 });
    await sale.buy(2);
    const leader = await cluster.waitForLeader(group);
    const lost = lose(...sale.carriers().filter((node) => node !== leader));
    await cluster.run(10_000);
    await sale.buy(1);
    const plan = await planned(cluster, lost);
    expect(plan.groups.map((each) => each.group)).not.toContain(group);
    expect(plan.led).toContainEqual({ group, leader: leader.id, voters: 3, votersLeft: 1, ackQuorum: 1 });
    leader.kill();
    await cluster.finish(leader.start());
    await cluster.run(5_000);
    const later = await planned(cluster, lost);
    expect(later.led?.map((each) => each.group)).not.toContain(group);
    expect(later.groups.map((each) => each.group)).toContain(group);
    await apply(cluster, later);
    await sale.expectVerified(later);
    await sale.expectKept();
  });

  it('makes no promise about changes that others may have made while the survivor was down', async () => {
    await withTrain({ ackQuorum: 3 });
    await sale.buy(2);
    const leader = await cluster.waitForLeader(group);
    const away = cluster.live().find((node) => node !== leader)!;
    away.kill();
    await cluster.run(3_000);
    await changeGroup(cluster, group, { setAckQuorum: { ackQuorum: 2 } });
    await sale.buy(3);
    const lost = lose(...cluster.live());
    await cluster.finish(away.start());
    const plan = await planned(cluster, lost);
    expect(plan.groups.find((each) => each.group === group)).toMatchObject({
      loss: { voters: 3, ackQuorum: 3, lostCopies: 2, mayLose: false, unlessLowered: true },
      verdict: `ack quorum 3, 2 replicas lost: no acknowledged sale can be lost, unless the ack quorum was lowered or the members changed while ${away.id} was unavailable`,
    });
    await apply(cluster, plan);
    await sale.expectVerified(plan);
    await expect(sale.expectKept()).rejects.toThrow(); // the three sales made under ack quorum 2 are lost
  });

  it('warns that acknowledged sales may be lost if the ack quorum was two', async () => {
    await withTrain({ ...FIVE, ackQuorum: 2 });
    await sale.buy(2);
    const [, ...others] = sale.carriers();
    const lost = lose(...others);
    const plan = await planned(cluster, lost);
    expect(plan.groups.find((each) => each.group === group)?.verdict).toBe(
      'ack quorum 2, 2 replicas lost: the last sales may be lost',
    );
  });

  it('keeps the most advanced log, and the other replica keeps its data until it is replaced', async () => {
    await withTrain({ nodes: 5, replicas: 5, ackQuorum: 3 });
    // Turn on maintenance, because the placement driver would otherwise replace the replica with the shorter log.
    await pauseScheduling(cluster);
    await sale.buy(2);
    const leader = cluster.leaderOf(group)!;
    const [behind, ahead, ...rest] = cluster.live().filter((node) => node !== leader);
    const replica = behind!.running.core.host.get(group)!;
    const receive = replica.receive.bind(replica);
    replica.receive = (message, sentMs) => {
      if (message.type !== 'app') receive(message, sentMs);
    };
    await sale.buy(4);
    const lost = lose(leader, ...rest);
    await cluster.run(5_000);
    const plan = await planned(cluster, lost);
    const mine = plan.groups.find((each) => each.group === group)!;
    expect(mine.survivor.node).toBe(ahead!.id);
    expect(mine.others).toHaveLength(1);
    expect(mine.others[0]?.behind).toBeGreaterThan(0);
    await apply(cluster, plan);
    await sale.expectVerified(plan);
    await resumeSales(cluster);
    await sale.buy(2);
    await cluster.run(5_000);
    const rows = (): number =>
      behind!.disk.keys('state').filter((key) => Buffer.from(key).includes(LINE)).length;
    expect(behind!.running.core.damaged.has(group)).toBe(true);
    expect(rows()).toBeGreaterThan(0);
    behind!.kill();
    await cluster.finish(behind!.start());
    expect(behind!.running.core.damaged.has(group)).toBe(true);
    await changeGroup(cluster, group, { addReplica: { nodeId: behind!.id }, ackQuorum: 2 });
    await cluster.until(() => behind!.replica(group) !== undefined, 'it has a new copy');
    expect(behind!.running.core.damaged.has(group)).toBe(false);
    await sale.buy(2);
    await sale.expectKept();
  });
});

describe('a node that joined after a recovery', () => {
  it('refuses lost nodes as the others do, and nodes that were recovered separately', async () => {
    await withTrain(FIVE);
    const [, ...others] = sale.carriers();
    const lost = lose(...others);
    await cluster.run(5_000);
    const plan = await planned(cluster, lost);
    await apply(cluster, plan);
    await sale.expectVerified(plan);
    const joined = await cluster.join('n9');
    const { neighbours, config } = joined.running.core;
    await cluster.until(() => neighbours.recoveries.length > 0, 'it hears of the recovery');
    expect(neighbours.recoveries).toEqual([{ epoch: 1, id: plan.recoveryId, lostNodes: lost }]);
    expect(joined.running.core.store.recoveries.size).toBe(0);
    const { clusterId, nodeId: toNodeId } = config;
    const from = (nodeId: string) => new pb.Hello({ clusterId, nodeId, toNodeId });
    expect(neighbours.checkHello(from(lost[0]!))?.reason).toBe('NODE_LOST');
    const [peer] = cluster.live();
    const apart = { recoveries: [{ recoveryEpoch: 1, recoveryId: 'another' }] };
    const refusal = neighbours.checkHello(new pb.Hello({ ...from(peer!.id), ...apart }));
    expect(refusal?.reason).toBe('RECOVERED_APART');
    expect(refusal?.message).toContain('Decide which half to keep');
  });
});

describe('placement that was recovered', () => {
  it('creates no group for a new line until every surviving node has reported its groups', async () => {
    cluster = await Cluster.start({ seed: 1, nodes: 5, replicas: 3 });
    const [survivor, other, ...rest] = cluster.live();
    const lost = lose(...rest);
    await cluster.run(3_000);
    const plan = await planned(cluster, lost);
    expect(plan.groups.map((each) => each.group)).toContain(0);
    await apply(cluster, plan);
    const leader = plan.groups.find((each) => each.group === 0)?.survivor.node;
    const silent = [survivor!, other!].find(({ id }) => id !== leader)!;
    silent.kill();
    const leads = await cluster.waitForLeader(0);
    const register = () =>
      cluster.finish(
        leads.services.placement.registerLines(
          { id: 'tests', role: 'operator' },
          new pb.RegisterLinesRequest({ lines: [lineEntry()] }),
          Infinity,
        ),
      );
    await cluster.run(5_000);
    await expect(register()).rejects.toMatchObject({
      reason: 'RECOVERY_PENDING',
      message: expect.stringContaining(`waiting for reports from: ${silent.id}`),
    });
    await cluster.finish(silent.start());
    await cluster.until(
      () => (leads.running.core.placement?.machine.reconciledEpoch ?? 0) === 1,
      'all were heard',
    );
    await cluster.join('n6'); // Otherwise the line would need the lost nodes.
    await cluster.run(3_000);
    expect(await register()).toMatchObject({ created: 1 });
  });
});

describe('a cluster that lost two of three disks', () => {
  it('continues on one node, including placement, and can publish and sell', async () => {
    await withTrain({ ackQuorum: 3 });
    await sale.buy(5);
    const [survivor, ...others] = cluster.live();
    const lost = lose(...others);
    await cluster.run(3_000);
    const plan = await planned(cluster, lost);
    expect(plan.groups.map((each) => each.group)).toEqual([0, 1, group]);
    expect(plan.healthy).toBe(0);
    await apply(cluster, plan);
    await sale.expectVerified(plan);
    await sale.expectKept();
    await resumeSales(cluster);
    await sale.buy(2);
    expect(cluster.leaderOf(0)).toBe(survivor);
    await cluster.until(
      () => survivor!.running.core.view.group(group)?.replicas.length === 1,
      'placement learns who carries the line',
    );
    survivor!.kill();
    await cluster.finish(survivor!.start());
    await sale.expectKept();
    await sale.buy(1);
  });
});

describe('placement that lost two of three disks', () => {
  it('continues from the directory of a stopped node, and the lines are then recovered online', async () => {
    await withTrain({ ackQuorum: 3 });
    await sale.buy(3);
    const [survivor, ...others] = cluster.live();
    const lost = lose(...others);
    await cluster.finish(survivor!.stop());
    const { clusterId, nodeId } = survivor!.config;
    const options = { cluster: clusterId, node: nodeId, env: testEnv(), limits: cluster.storeLimits };
    const disk = new MemoryDisk();
    disk.restore(survivor!.disk.image());
    const store = await NodeStore.open(disk, options);
    const found = planRecovery(surveyStores([store], [0]), lost, testEnv().random);
    if ('refused' in found) throw new Error(found.refused.join('; '));
    expect(found.groups.map((each) => each.group)).toEqual([0]);
    await applyToStores([store], found);
    expect(planRecovery(surveyStores([store], [0]), lost, testEnv().random)).toMatchObject({
      groups: [],
      healthy: 1,
    });
    await store.close();
    survivor!.disk.restore(disk.image());
    await cluster.finish(survivor!.start());
    expect(await cluster.waitForLeader(0)).toBe(survivor);
    expect(cluster.leaderOf(group)).toBeUndefined();
    const plan = await planned(cluster, lost);
    expect(plan.recoveryEpoch).toBe(2);
    expect(plan.groups.map((each) => each.group)).toEqual([1, group]);
    await apply(cluster, plan);
    await sale.expectVerified(plan);
    await sale.expectKept();
    await resumeSales(cluster);
    await sale.buy(1);
  });
});

describe('a lost node that comes back', () => {
  it('is refused, is told that it must be wiped, and exits, and its vote is never counted', async () => {
    await withTrain({ nodes: 5, replicas: 5, ackQuorum: 3 });
    await sale.buy(3);
    const [one, two, ...others] = cluster.live();
    for (const node of others) node.kill();
    await cluster.run(3_000);
    const plan = await planned(
      cluster,
      others.map(({ id }) => id),
    );
    await apply(cluster, plan);
    await sale.expectVerified(plan);
    for (const node of others) {
      await cluster.finish(node.start());
      await cluster.until(() => !node.up, 'it ends');
      expect(node.exitReason).toContain('declared lost in recovery epoch 1');
      expect(node.exitReason).toContain('join as a new node');
    }
    await resumeSales(cluster);
    await sale.buy(2);
    for (const node of [one!, two!]) node.kill();
    for (const node of [one!, two!]) await cluster.finish(node.start());
    await cluster.finish(others[0]!.start());
    await cluster.until(() => !others[0]!.up, 'it is refused after a restart too');
    await sale.expectKept();
  });
});
