/**
 * Tests that a node with a large apply backlog, as after a restart, is still available when another node fails at that moment.
 */
import { expect, it, vi } from 'vitest';
import { DEFERRED_MAX } from '../../src/server/host/replica/apply-turn.js';
import { BACKLOG_MS_MIN } from '../../src/server/host/replica/backlog-time.js';
import type { HostedReplica } from '../../src/server/host/replica/hosted-replica.js';
import type { Place } from '../../src/server/host/replica/load-queue.js';
import type { SimNode } from '../sim/cluster.js';
import { purchase } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';

const SALES = 4 * DEFERRED_MAX.entries;
const NEVER_LOADED: Place = { taken: new Promise(() => undefined), raisePriority() {}, leave() {} };

/**
 * Restarts a follower that has missed many sales.
 * @param which the index of that follower, 0 or 1
 */
async function afterItsStart(which = 0) {
  const { cluster, group } = await trainOnSale({}, SALES);
  const leader = await cluster.waitForLeader(group);
  const node = cluster.live().filter((each) => each !== leader)[which]!;
  node.kill();
  for (let sale = 0; sale < SALES; sale += 1)
    await cluster.execute(group, purchase(cluster.time.nowMs, `order-${sale}`));
  await cluster.finish(node.start());
  return { cluster, group, leader, node, replica: node.replica(group)! };
}

/**
 * Makes each entry take one millisecond to apply, by the node's clock.
 * @returns a live list of how many entries each call of `pump` applied, leaving out calls that applied none
 */
function slowToApply({ clock }: SimNode, replica: HostedReplica): readonly number[] {
  const monotonicMs = clock.monotonicMs.bind(clock);
  const first = replica.applied.index;
  clock.monotonicMs = () => monotonicMs() + replica.applied.index - first;
  const runs: number[] = [];
  const pump = replica.pump.bind(replica);
  replica.pump = () => {
    const from = replica.applied.index;
    pump();
    if (replica.applied.index > from) runs.push(replica.applied.index - from);
  };
  return runs;
}

it('a node applies a backlog in short consecutive turns', async () => {
  const { cluster, group, leader, node, replica } = await afterItsStart();
  const runs = slowToApply(node, replica);
  vi.spyOn(replica, 'tick').mockImplementation(() => {});
  await cluster.until(() => replica.applied.index === leader.replica(group)?.raft.commit, 'all is applied');
  expect(Math.max(...runs.slice(0, -1))).toBe(BACKLOG_MS_MIN);
  expect(runs.at(-1)).toBeLessThanOrEqual(DEFERRED_MAX.entries);
});

it.each([0, 1])(
  'leaves the leadership to a replica that can sell immediately (follower %i)',
  async (which) => {
    const { cluster, group, leader, node, replica } = await afterItsStart(which);
    vi.spyOn(node.running.core.host.loads, 'enter').mockReturnValue(NEVER_LOADED);
    await cluster.until(() => replica.raft.commit === leader.replica(group)?.raft.commit, 'it holds all');
    leader.kill();
    await cluster.until(() => cluster.live().some((each) => each.replica(group)?.isLeader), 'one leads');
    expect(node.replica(group)?.isLeader).toBe(false);
  },
);
