/**
 * Tests that a group's leader can be moved, be removed or die during a membership change in a sale. Another replica must take
 * over, and nothing may be lost.
 */

import { describe, expect, it, vi } from 'vitest';
import { askChange, changeGroup, move } from '../sim/change-group.js';
import type { Cluster, ClusterOptions, SimNode } from '../sim/cluster.js';
import { pauseScheduling } from '../sim/operators.js';
import { SteadySale } from './steady-sale.js';

let cluster: Cluster;

async function selling(options: Partial<ClusterOptions> = {}): Promise<SteadySale> {
  const sale = await SteadySale.start(options);
  cluster = sale.cluster;
  return sale;
}

const FIVE: Partial<ClusterOptions> = { nodes: 5, replicas: 3 };

describe('a crash of the leader', () => {
  /** The times, in ms after the request, at which the leader dies. They fall before, during and after each step of the move. */
  it.each([1, 10, 40, 80, 120, 180, 250, 350, 500, 800])(
    'in a move, %i ms after it began, delays it and loses nothing',
    async (afterMs) => {
      const sale = await selling({ ...FIVE, seed: afterMs });
      const { group } = sale;
      await cluster.waitForLeader(group);
      const leader = cluster.leaderOf(group)!;
      const from = sale.carriers().find((id) => id !== leader.id) ?? '';
      const [to = ''] = sale.others();
      await askChange(cluster, group, move(from, to));
      await cluster.run(afterMs);
      (cluster.leaderOf(group) ?? leader).kill();
      await cluster.run(500);
      await changeGroup(cluster, group, move(from, to));
      expect(sale.carriers()).toContain(to);
      expect(sale.carriers()).not.toContain(from);
      await sale.expectBooks();
    },
  );

  it.each([1, 20, 60, 150, 300, 600])(
    'that is being moved itself, %i ms after it began, delays it and loses nothing',
    async (afterMs) => {
      const sale = await selling({ ...FIVE, seed: 100 + afterMs });
      const { group } = sale;
      const leader = await cluster.waitForLeader(group);
      const [to = ''] = sale.others();
      await askChange(cluster, group, move(leader.id, to));
      await cluster.run(afterMs);
      leader.kill();
      await cluster.run(1_500);
      await cluster.finish(leader.start());
      await changeGroup(cluster, group, move(leader.id, to));
      await sale.expectBooks();
    },
  );
});

describe('a leader', () => {
  it('that is moved hands over first', async () => {
    const sale = await selling(FIVE);
    const { group } = sale;
    const leader = await cluster.waitForLeader(group);
    const [to = ''] = sale.others();
    await changeGroup(cluster, group, move(leader.id, to));
    expect(sale.carriers()).not.toContain(leader.id);
    await sale.expectBooks();
  });

  it.each([1, 2, 3])(
    'that removes itself steps down, and the others go on, ack quorum %i',
    async (ackQuorum) => {
      const sale = await selling({ nodes: 4, replicas: 4, ackQuorum });
      const { group } = sale;
      const leader = await cluster.waitForLeader(group);
      const replica = leader.running.core.host.get(group)!;
      const changes = [{ type: 'remove', replica: replica.id }] as const;
      const context = new Uint8Array(0);
      const proposed = replica.proposeConfChange({ transition: 'auto', changes, ackQuorum: 0, context });
      expect(proposed.result).toBe('ok');
      await cluster.until(
        () => leader.running.core.host.get(group) === undefined,
        'it learns that it is no member, and goes',
      );
      await cluster.waitForLeader(group);
      expect(sale.carriers()).toHaveLength(3);
      await sale.expectBooks();
    },
  );

  it('that is the only replica can be moved', async () => {
    const sale = await selling({ nodes: 3, replicas: 1, ackQuorum: 1 });
    const { group } = sale;
    const leader: SimNode = await cluster.waitForLeader(group);
    const [to = ''] = sale.others();
    await changeGroup(cluster, group, move(leader.id, to));
    expect(sale.carriers()).toEqual([to]);
    await sale.expectBooks();
  });

  it('that was the only replica is replaced without an election timeout', async () => {
    const sale = await selling({ nodes: 3, replicas: 1, ackQuorum: 1 });
    const { group } = sale;
    const leader: SimNode = await cluster.waitForLeader(group);
    const [to = ''] = sale.others();
    const leads = (id: string): boolean => cluster.node(id).replica(group)?.isLeader === true;
    await askChange(cluster, group, move(leader.id, to));
    for (let steps = 0; leads(leader.id) && steps < 1_000; steps += 1) await cluster.run(10);
    await cluster.run(400);
    expect(leads(to)).toBe(true);
    await sale.expectBooks();
  });

  it('is transferred on demand, and stays there', async () => {
    const sale = await selling();
    const { group } = sale;
    const leader = await cluster.waitForLeader(group);
    const nodeId = sale.carriers().find((id) => id !== leader.id) ?? '';
    // Turn on maintenance, because the placement driver would otherwise rebalance the leaders.
    await pauseScheduling(cluster);
    await changeGroup(cluster, group, { transferLeader: { nodeId } });
    await cluster.run(40_000);
    expect((await cluster.waitForLeader(group)).id).toBe(nodeId);
    await sale.expectBooks();
  });
});

it('a change ends with its term, even if its node leads again before the next tick', async () => {
  const sale = await selling();
  const { group } = sale;
  const leader = await cluster.waitForLeader(group);
  const other = cluster.nodes.find((node) => node !== leader)!;
  const { changes } = leader.running.core;
  const replica = leader.replica(group)!;
  changes.ask(replica, { kind: 'transferLeader', node: other.id }, { by: 'person' });
  const advance = vi.spyOn(changes, 'advance').mockReturnValue();
  for (const [from, to] of [
    [leader, other],
    [other, leader],
  ] as const) {
    from.replica(group)!.transferLeader(to.replica(group)!.id);
    await cluster.until(() => to.replica(group)!.isCurrentLeader, `${to.id} leads`);
  }
  advance.mockRestore();
  expect(changes.size).toBe(1);
  changes.tick();
  expect(changes.size).toBe(0);
});
