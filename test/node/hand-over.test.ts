/**
 * Tests that a leadership transfer begins only when the target has little left to apply, because nothing is sold until it has
 * caught up.
 */
import { expect, it, vi } from 'vitest';
import { askChange } from '../sim/change-group.js';
import type { SimNode } from '../sim/cluster.js';
import { purchase } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';

/** Ways to delay a replica. Each returns a function that lets the replica continue. */
const DELAYS: Record<string, (node: SimNode, group: number, nowMs: number) => () => void> = {
  write: ({ store }, _, nowMs) => {
    store.stalledUntilMs = nowMs + 12_000;
    return () => undefined;
  },
  apply: (node, group) => {
    const { machine, buckets } = node.running.core.registry.tickets(group)!.replica;
    let loaded = (): void => undefined;
    vi.spyOn(machine, 'missing').mockReturnValueOnce(['a run']);
    vi.spyOn(buckets, 'load').mockReturnValueOnce(
      new Promise((resolve) => {
        loaded = resolve;
      }),
    );
    return loaded;
  },
};

it.each(Object.entries(DELAYS))(
  'a leader keeps selling while its successor has much to %s',
  async (_, delay) => {
    const { cluster, group } = await trainOnSale({}, 200);
    const { time } = cluster;
    const leader = await cluster.waitForLeader(group);
    const next = cluster.live().find((node) => node !== leader)!;
    const goOn = delay(next, group, time.nowMs);
    const buy = (n: number) => cluster.execute(group, purchase(time.nowMs, `order-${n}`));
    for (let n = 0; n < 150; n += 1) await buy(n);
    const change = await askChange(cluster, group, { transferLeader: { nodeId: next.id } });
    await cluster.run(4_000);
    const askedMs = time.nowMs;
    expect((await buy(150)).answer?.order?.tickets).toHaveLength(1);
    expect(time.nowMs - askedMs).toBeLessThan(100);
    expect(change?.doing).toMatch(/takes over once it has caught up/);
    goOn();
    await cluster.until(() => cluster.leaderOf(group) === next, 'it takes over');
  },
);

it('a leader quiesces only once no replica has a large apply backlog, because it could not pick a successor afterwards', async () => {
  const { cluster, group } = await trainOnSale({}, 200);
  const { time } = cluster;
  const leader = await cluster.waitForLeader(group);
  const { raft } = leader.running.core.host.get(group)!;
  const behind = cluster.live().find((node) => node !== leader)!;
  const goOn = DELAYS['apply']!(behind, group, time.nowMs);
  for (let n = 0; n < 150; n += 1) await cluster.execute(group, purchase(time.nowMs, `order-${n}`));
  await cluster.run(6_000);
  expect(raft.asleep).toBe(false);
  goOn();
  await cluster.until(() => raft.asleep, 'it sleeps');
});
