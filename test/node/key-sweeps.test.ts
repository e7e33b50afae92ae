/** Tests that time, and not new writes, deletes the tombstones and request records of plain keys. */

import { expect, it } from 'vitest';
import { spaceThresholds } from '../../src/store/space-budget.js';
import { Cluster, type ClusterOptions } from '../sim/cluster.js';
import { connect } from '../sim/split-world.js';
import { EPOCH_MS } from '../sim/virtual-clock.js';

const KEYS = 1;
const [MINUTE, DAY] = [60_000, 86_400_000];
const SCALE = 1 / 64;

let cluster: Cluster;

async function withKeys(options: Partial<ClusterOptions> = {}) {
  cluster = await Cluster.start({
    seed: 1,
    storeLimits: { spaceScale: SCALE },
    limits: { lowDiskBytes: 0 },
    ...options,
  });
  const { kv } = await connect(cluster, 'operator');
  await cluster.finish(Promise.all(Array.from({ length: 600 }, (_, n) => kv.put(`seen/${n}`, '1'))));
  return kv;
}

/** Returns how many tombstones and request records each node has. */
function leftovers(): string[] {
  return cluster.live().map((node) => {
    const { tree } = node.running.core.registry.tickets(KEYS)!.replica.machine.state.keys;
    // The tests begin at EPOCH_MS, so only a request record expires within the first day.
    const tombstones = [...tree!.plainKeys('', '', 1)].length;
    const hasRecords = tree!.firstSweepMs > 0 && tree!.firstSweepMs < EPOCH_MS + DAY;
    return `${tombstones} tombstones, ${hasRecords ? 'some' : 'no'} records`;
  });
}

async function skip(ms: number): Promise<void> {
  cluster.time.skipTo(cluster.time.nowMs + ms);
  await cluster.run(20_000);
}

const lastIndex = (): number | undefined => cluster.leaderOf(KEYS)?.replica(KEYS)?.raft.lastIndex;

it('an idle group deletes records and tombstones at their time, also after a restart, and then writes nothing', async () => {
  const kv = await withKeys();
  await cluster.finish(kv.deletePrefix('seen/'));
  await cluster.run(1_000);
  expect(leftovers()).toEqual(Array(3).fill('600 tombstones, some records'));
  await skip(20 * MINUTE);
  expect(leftovers()).toEqual(Array(3).fill('600 tombstones, no records'));
  for (const node of cluster.nodes) node.kill();
  await cluster.finish(Promise.all(cluster.nodes.map((node) => node.start())));
  await skip(DAY);
  expect(leftovers()).toEqual(Array(3).fill('0 tombstones, no records'));
  const index = lastIndex();
  await cluster.run(2 * MINUTE);
  expect(lastIndex()).toBe(index);
});

it('a full group drops its tombstones after a minute, but no request record early, and expires the cursors that missed them', async () => {
  const kv = await withKeys();
  const catchUp = async (cursor?: string): Promise<string> => {
    for await (const batch of kv.watch({ prefix: 'seen/', ...(cursor && { cursor }) }))
      if (batch.caughtUp) return batch.cursor;
    return '';
  };
  const cursor = await cluster.finish(catchUp());
  const { exhaustedBytes, fullBytes } = spaceThresholds(0, SCALE);
  await cluster.finish(kv.deletePrefix('seen/'));
  // This request record lasts for ten minutes.
  await cluster.finish(kv.delete('seen/1', { timeoutMs: 10 * MINUTE }));
  for (const { disk } of cluster.nodes)
    disk.capacityBytes = disk.usedBytes + (exhaustedBytes + fullBytes) / 2;
  await cluster.run(30_000);
  expect(leftovers()).toEqual(Array(3).fill('600 tombstones, some records'));
  await cluster.run(MINUTE);
  expect(leftovers()).toEqual(Array(3).fill('0 tombstones, some records'));
  await expect(cluster.finish(catchUp(cursor))).rejects.toMatchObject({ reason: 'CURSOR_EXPIRED' });
});
