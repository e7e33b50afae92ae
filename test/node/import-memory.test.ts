/** Tests that runs which were only published or scanned do not stay in a node's memory. */
import { expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { THIS_NODE } from '../../src/server/node-api.js';
import { Cluster } from '../sim/cluster.js';
import { lineEntry, publish, purchase, RUN } from '../sim/sample-commands.js';

it('keeps few published or scanned runs in a cache that has space for all, and still sells the first', async () => {
  const cluster = await Cluster.start({ seed: 1 });
  const [group = 0] = await cluster.registerLines([lineEntry()]);
  const runs = Array.from({ length: 900 }, (_, at) => ({ ...RUN, train: `G${at}` }));
  for (const run of runs) {
    const command = publish(cluster.time.nowMs, run);
    for (const _ of ['first attempt', 'retry']) await cluster.execute(group, command);
  }
  await cluster.run(1_000);
  const { running, services } = cluster.leaderOf(group)!;
  const { cache } = running.core;
  expect(cache.bytes).toBeLessThanOrEqual(4 * 2 ** 20);
  let scanned = 0;
  for (let cursor: object = { group }; scanned < runs.length;) {
    const { groups } = pb.ReadAvailabilityResponse.decode(
      await services.tickets.readAvailability(
        THIS_NODE,
        new pb.ReadAvailabilityRequest({ cursors: [cursor], dates: [RUN.date!] }),
        Infinity,
      ),
    );
    expect(groups?.[0]?.runs?.length).toBeGreaterThan(0);
    scanned += groups[0]!.runs.length;
    cursor = groups[0]!.next!;
  }
  await cluster.run(1_000);
  expect(cache.bytes).toBeLessThanOrEqual(4 * 2 ** 20);
  const { misses } = cache;
  const { answer } = await cluster.execute(group, purchase(cluster.time.nowMs, 'order', { run: runs[0]! }));
  expect(answer?.order?.tickets).toHaveLength(1);
  expect(cache.misses).toBeGreaterThan(misses);
});
