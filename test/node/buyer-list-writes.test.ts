/** Tests the write of a buyer's list, which leaves no request record, across a split and a restart. */
import { expect, it } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { plainKey } from '../../src/proto/keys.js';
import { VERSIONS } from '../../src/proto/versions.js';
import { PLAIN_GROUP } from '../../src/shard/descriptor.js';
import { changeGroup } from '../sim/change-group.js';
import { Cluster } from '../sim/cluster.js';
import { connect } from '../sim/split-world.js';

const LIST = 'railkv/orders/ann/0';

let cluster: Cluster;
let client: RailkvClient;

async function start(versions = VERSIONS): Promise<void> {
  cluster = await Cluster.start({ seed: 1, versions });
  client = await connect(cluster, 'orders');
}

const swap = (expected: string | null, value: string) =>
  cluster.finish(client.kv.compareAndSet(LIST, { expected, value }, { requestId: value }));

it('a retry succeeds after a split and a restart, and does not undo a later write', async () => {
  await start();
  await swap(null, 'A');
  const { child } = await changeGroup(cluster, PLAIN_GROUP, { splitGroup: { key: plainKey('railkv/o') } });
  expect(await swap(null, 'A')).toMatchObject({ swapped: true });
  cluster.shutDown();
  await cluster.finish(Promise.all(cluster.nodes.map((node) => node.start())));
  await cluster.waitForLeader(child?.group ?? 0);
  expect(await swap(null, 'A')).toMatchObject({ swapped: true });
  await swap('A', 'AB');
  const { swapped, value = [] } = await swap(null, 'A');
  expect([swapped, Buffer.from(value).toString()]).toEqual([false, 'AB']);
  expect(cluster.nodes.flatMap((node) => [...node.damaged()])).toEqual([]);
});

it('a write that has run is never reported as not done', async () => {
  await start();
  await swap(null, 'A');
  await expect(cluster.finish(client.kv.settle(LIST, 'A'))).rejects.toMatchObject({
    reason: 'REQUEST_EXPIRED',
  });
});
