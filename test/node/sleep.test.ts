/** Tests that groups quiesce although a node is down for a long time, and that nothing is lost when it returns. */

import { describe, expect, it } from 'vitest';
import { changeGroup } from '../sim/change-group.js';
import type { Cluster, ClusterOptions, SimNode } from '../sim/cluster.js';
import { pauseScheduling } from '../sim/operators.js';
import { purchase } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';

let cluster: Cluster;
let group: number;

/** Kills a follower, and then makes a sale that the follower misses. */
async function withDeadFollower(options: Partial<ClusterOptions> = {}): Promise<SimNode> {
  ({ cluster, group } = await trainOnSale(options));
  const dead = cluster.live().find((node) => node !== cluster.leaderOf(group))!;
  dead.kill();
  await cluster.run(2_000);
  await buy('order-1');
  return dead;
}

async function buy(id: string): Promise<void> {
  const outcome = await cluster.execute(group, purchase(cluster.time.nowMs, id));
  expect(outcome.answer?.order?.tickets?.[0]?.seat).toBeTruthy();
}

const allAsleep = (): boolean => cluster.live().every((node) => node.replica(group)?.asleep === true);
const applied = (node: SimNode): number => node.replica(group)?.applied.index ?? 0;

describe('a group with a dead replica', () => {
  it('stays awake for a while, then quiesces', async () => {
    await withDeadFollower();
    await cluster.run(20_000);
    expect(allAsleep()).toBe(false);
    await cluster.until(allAsleep, 'the group sleeps', 40_000);
    await cluster.run(10_000);
    for (const node of cluster.live()) expect(node.running.core.host.awakeCount).toBe(1); // group 0
  });

  it('wakes to sell, and quiesces again', async () => {
    await withDeadFollower();
    await cluster.until(allAsleep, 'the group sleeps', 60_000);
    await buy('order-2');
    expect(allAsleep()).toBe(false);
    await cluster.until(allAsleep, 'it sleeps again', 60_000);
  });

  it.each([3_000, 3_300, 3_600])(
    'reports the replica as caught up, if its entries arrive %i ms after its return',
    async (delayMs) => {
      // The group can then quiesce between two samples of its statistics.
      const dead = await withDeadFollower({ limits: { quiesceAfterTicks: 2 } });
      await cluster.until(allAsleep, 'the group sleeps', 60_000);
      const leader = cluster.leaderOf(group)!;
      const lagging = () => leader.running.core.receivedReports.group(group)?.figures.notCaughtUp;
      cluster.network.filter(leader.id, dead.id, 'app');
      await cluster.finish(dead.start());
      await cluster.run(delayMs);
      expect(lagging()).toHaveLength(1);
      cluster.network.heal();
      await cluster.until(allAsleep, 'all three sleep', 60_000);
      await cluster.run(2_000);
      expect(lagging()).toEqual([]);
    },
  );

  it('catches the replica up when its node returns, and then all quiesce', async () => {
    const dead = await withDeadFollower();
    await cluster.until(allAsleep, 'the group sleeps', 60_000);
    await cluster.finish(dead.start());
    const leader = cluster.leaderOf(group)!;
    await cluster.until(() => applied(dead) === applied(leader), 'it is caught up');
    await cluster.until(allAsleep, 'all three sleep', 60_000);
    leader.kill();
    await buy('order-2');
  });

  it('catches the replica up when it was only partitioned', async () => {
    ({ cluster, group } = await trainOnSale({ seed: 2 }));
    const leader = cluster.leaderOf(group)!;
    const cut = cluster.live().find((node) => node !== leader)!;
    cluster.network.isolate(
      cut.id,
      cluster.nodes.map(({ id }) => id),
    );
    await cluster.run(3_000);
    await buy('order-1');
    const others = cluster.live().filter((node) => node !== cut);
    await cluster.until(() => others.every((node) => node.replica(group)?.asleep), 'they sleep', 60_000);
    cluster.network.heal();
    await cluster.until(() => applied(cut) === applied(leader), 'it is caught up');
  });

  it('elects another leader when the quiesced one dies, although the dead replica is still down', async () => {
    const dead = await withDeadFollower();
    await cluster.until(allAsleep, 'the group sleeps', 60_000);
    const leader = cluster.leaderOf(group)!;
    leader.kill();
    await cluster.run(3_000);
    expect(cluster.leaderOf(group)).toBeUndefined(); // only one of three replicas runs
    await cluster.finish(dead.start());
    await buy('order-2');
    expect(cluster.leaderOf(group)).not.toBe(leader);
  });
});

describe('a group with an unresponsive replica on a live node', () => {
  async function withMaintenance(nodes: number): Promise<void> {
    ({ cluster, group } = await trainOnSale({ nodes }));
    await pauseScheduling(cluster);
  }

  it('keeps contacting a replica that could not start for minutes, until it starts', async () => {
    await withMaintenance(4);
    const free = cluster.live().find((node) => node.replica(group) === undefined)!;
    const { installs } = free.running.core;
    const begin = installs.begin.bind(installs);
    installs.begin = async () => 'ended'; // as if another replica still owned its keys
    await changeGroup(cluster, group, { addReplica: { nodeId: free.id, learner: true } });
    await cluster.run(120_000);
    expect(free.replica(group)).toBeUndefined();
    installs.begin = begin;
    await cluster.until(() => free.replica(group) !== undefined, 'the copy begins');
    await cluster.until(allAsleep, 'all four sleep', 60_000);
  });

  it('quiesces if that replica is corrupt, because it will never respond again', async () => {
    await withMaintenance(3);
    const leader = cluster.leaderOf(group)!;
    const damaged = cluster.live().find((node) => node !== leader)!;
    damaged.replica(group)?.halt('a test says so');
    await buy('order-1');
    await cluster.until(() => leader.replica(group)?.asleep === true, 'its leader sleeps', 60_000);
  });
});
