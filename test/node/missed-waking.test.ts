/** Tests quiesced followers that miss the messages with which their leader wakes them, but never find its node unresponsive. */
import { expect, it } from 'vitest';
import { changeGroup } from '../sim/change-group.js';
import type { Cluster, SimNode } from '../sim/cluster.js';
import { purchase, RUN } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';

let cluster: Cluster;
let group: number;

async function quiescedFollower(): Promise<SimNode> {
  ({ cluster, group } = await trainOnSale());
  await cluster.until(() => cluster.nodes.every((node) => node.replica(group)?.asleep), 'the group quiesces');
  return cluster.nodes.find((node) => node !== cluster.leaderOf(group) && node !== cluster.leaderOf(0))!;
}

it('a follower that was paused and cut off reports its true age as soon as heartbeats arrive again', async () => {
  const follower = await quiescedFollower();
  const leader = cluster.leaderOf(group)!;
  follower.clock.runQueue.pause();
  cluster.network.cut(leader.id, follower.id);
  await cluster.execute(group, purchase(cluster.time.nowMs, 'order-1'));
  await cluster.run(5_000);
  cluster.network.heal();
  cluster.network.mutedGroup = group;
  await cluster.run(500);
  follower.clock.runQueue.resume();
  await cluster.run(600);
  const { asOf } = await cluster.readRun(follower, { routed: { group }, run: RUN });
  expect(asOf?.ageMs).toBeGreaterThan(5_000);
});

it('a follower that missed every message about its removal is deleted', async () => {
  const follower = await quiescedFollower();
  const { handlers } = follower.transport!;
  const { frame } = handlers;
  handlers.frame = (from, incarnation, { messages, ...rest }) =>
    frame(from, incarnation, {
      ...rest,
      removed: [],
      messages: (messages ?? []).filter((each) => each.group !== group),
    });
  await changeGroup(cluster, group, { removeReplica: { nodeId: follower.id } });
  await cluster.run(500);
  handlers.frame = frame;
  await cluster.run(10_000);
  expect(follower.replica(group)?.id).toBeUndefined();
});
