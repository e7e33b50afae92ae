/** Tests that the entries which a replica keeps behind its checkpoint are bounded by their size too. */
import { expect, it } from 'vitest';
import { PLAIN_GROUP } from '../../src/shard/descriptor.js';
import { Cluster } from '../sim/cluster.js';
import { connect } from '../sim/split-world.js';

it('a follower keeps fewer than logKeep entries if they are large', async () => {
  const cluster = await Cluster.start({ seed: 1, limits: { logKeepEntries: 100, checkpointAgeMs: 500 } });
  const { kv } = await connect(cluster, 'writer');
  for (let at = 0; at < 90; at += 1) await cluster.finish(kv.put('large', 'x'.repeat(60_000)));
  await cluster.run(3_000);
  const logs = cluster.nodes.map((node) => node.replica(PLAIN_GROUP)!).filter(({ isLeader }) => !isLeader);
  expect(logs).toHaveLength(2);
  for (const { log } of logs) {
    expect(log.bytes).toBeGreaterThan(1.5 * 2 ** 20);
    expect(log.bytes).toBeLessThan(4 * 2 ** 20);
  }
});
