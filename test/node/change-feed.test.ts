/** Tests the change feed on whole nodes, with the SDK as its consumer. */
import { expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { plainPrefixRange } from '../../src/rules/cluster/changes.js';
import { PLAIN_GROUP } from '../../src/shard/descriptor.js';
import { Cluster, type SimNode } from '../sim/cluster.js';
import { OPERATOR } from '../sim/operators.js';
import { readFeed } from '../sim/read-feed.js';
import { apply, planned, resumeSales } from '../sim/recover.js';
import { lineEntry, notAfter, publish, purchase, RUN } from '../sim/sample-commands.js';
import { connect } from '../sim/split-world.js';
import { AnsweredSales, lose } from './answered-sales.js';

let cluster: Cluster;

it('wakes no group while it follows 455 idle lines, and then delivers a sale', async () => {
  cluster = await Cluster.start({ seed: 1 });
  const lines = Array.from({ length: 455 }, (_, at) => lineEntry(at === 0 ? undefined : `line${at}`));
  const groups = [
    ...(await cluster.registerLines(lines.slice(0, 256))),
    ...(await cluster.registerLines(lines.slice(256))),
  ];
  for (const [at, group] of groups.slice(0, 20).entries())
    await cluster.execute(group, publish(cluster.time.nowMs, { ...RUN, line: lines[at]?.line ?? '' }));
  const { staff } = await connect(cluster, 'warehouse');
  await cluster.waitForLeader(groups.at(-1)!);
  // Group 0 never quiesces.
  const isAnyAwake = (): boolean => cluster.nodes.some(({ running }) => running.core.host.awakeCount > 1);
  await cluster.until(() => !isAnyAwake(), 'all groups quiesce', 120_000);
  const firstOrder = async (): Promise<string | undefined> => {
    for await (const { changes } of staff.changes())
      if (changes.length > 0) return changes[0]?.order.reference;
    return undefined;
  };
  const following = firstOrder();
  await cluster.time.runUntil(cluster.time.nowMs + 15_000, isAnyAwake); // longer than one waiting read
  expect(isAnyAwake()).toBe(false);
  expect(cluster.nodes.reduce((sum, { running }) => sum + running.stats().waitingReads, 0)).toBe(
    lines.length,
  );
  await cluster.execute(groups[0]!, purchase(cluster.time.nowMs, 'sale'));
  expect(await cluster.finish(following, 1_000)).toMatch(/\/sale$/);
});

it('expires a cursor from before the recovery of its group, and starts again without one', async () => {
  const sale = await AnsweredSales.start({ nodes: 5, replicas: 3, ackQuorum: 3 });
  ({ cluster } = sale);
  await sale.buy(2);
  const { staff } = await connect(cluster, 'warehouse');
  const read = (from: { readonly cursor?: string } = {}) =>
    cluster.finish(readFeed(staff.changes({ follow: false, ...from })));
  const { cursor } = await read();
  const lost = lose(...sale.carriers().slice(1));
  await cluster.run(5_000);
  const plan = await planned(cluster, lost);
  await apply(cluster, plan);
  await sale.expectVerified(plan);
  await resumeSales(cluster);
  await sale.buy(1);
  await expect(read({ cursor })).rejects.toMatchObject({ reason: 'CURSOR_EXPIRED' });
  const again = await read();
  expect(again.changes).toHaveLength(3);
  expect((await read({ cursor: again.cursor })).changes).toEqual([]);
});

it('refuses a cursor at a replica that has not reached it, so that no key goes back', async () => {
  cluster = await Cluster.start({ seed: 1 });
  const put = (requestId: string, key: string) =>
    cluster.execute(PLAIN_GROUP, {
      requestId,
      notAfterMs: notAfter(cluster.time.nowMs),
      kvPut: { key, value: Buffer.from(requestId) },
    });
  const page = ({ services }: SimNode, cursor: Uint8Array | null = null) => {
    const read = { level: pb.ReadLevel.READ_LEVEL_STALE };
    const request = new pb.ChangesRequest({
      routed: { group: PLAIN_GROUP },
      read,
      range: plainPrefixRange(''),
      cursor,
      limit: 1,
    });
    return cluster.finish(services.changes.keys(OPERATOR, request, Number.POSITIVE_INFINITY));
  };
  await put('first', 'a');
  await put('second', 'b');
  const leader = await cluster.waitForLeader(PLAIN_GROUP);
  const lagging = cluster.nodes.find((node) => node !== leader)!;
  const begun = await page(leader);
  await put('older', 'b');
  await cluster.run(1_000);
  cluster.network.isolate(
    lagging.id,
    cluster.nodes.map(({ id }) => id),
  );
  await put('newer', 'b');
  const { keys, cursor } = await page(leader, begun.cursor);
  expect(keys).toMatchObject([{ key: 'b', value: Buffer.from('newer') }]);
  await expect(page(lagging, cursor)).rejects.toMatchObject({ reason: 'READ_TOO_OLD' });
  cluster.network.heal();
  await cluster.run(5_000);
  expect((await page(lagging, cursor)).keys).toEqual(keys);
});
