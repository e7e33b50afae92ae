/** The defaults of the typed gRPC calls: reads are linearizable, and an addition cannot run twice. */
import { beforeEach, expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { KEYS, SALES_CALLS } from '../../src/proto/services.js';
import { PLAIN_GROUP } from '../../src/shard/descriptor.js';
import type { Cluster } from '../sim/cluster.js';
import type { SimNode } from '../sim/sim-node.js';
import { onSale, runOf } from '../sim/split-world.js';
import { OPERATOR, typedCaller } from './typed-caller.js';

const JOURNEY = { train: 'G5', date: runOf('G5').date, fromStation: 'VNP', toStation: 'AOH' };
const PURCHASE = { ...JOURNEY, seatClass: 'second', passengers: [{ passengerId: 'p' }] };

let cluster: Cluster;
/** A node that does not lead the group of plain keys. */
let node: SimNode;
const call = typedCaller(() => cluster);
beforeEach(async () => {
  ({ cluster } = await onSale({}));
  await cluster.run(5_000);
  const leader = await cluster.waitForLeader(PLAIN_GROUP);
  node = cluster.nodes.find((each) => each !== leader)!;
});

it('an addition needs a request id, or a condition on the revision of its key', async () => {
  const add = [{ key: '{t}n', add: { by: 1 } }];
  const guard = [{ key: '{t}n', revision: 0 }];
  for (const request of [
    { success: add },
    { conditions: [{ key: '{t}other', revision: 0 }], success: add },
    { conditions: guard, failure: add },
  ])
    await expect(call(node, KEYS.txn, request)).rejects.toMatchObject({ metadata: { field: 'request_id' } });
  for (const succeeded of [true, false])
    expect(await call(node, KEYS.txn, { conditions: guard, success: add })).toMatchObject({ succeeded });
});

it('a node that is cut off reads keys and orders only if the caller asks for a stale read', async () => {
  await call(node, KEYS.put, { key: 'k', text: 'v' });
  const { reference } = await call(node, SALES_CALLS.buy, PURCHASE);
  await cluster.run(1_000);
  cluster.network.isolate(
    node.id,
    cluster.nodes.filter((each) => each !== node).map(({ id }) => id),
  );
  await cluster.run(5_000);
  for (const ask of [
    (read: string) => call(node, KEYS.get, { key: 'k', read }),
    (read: string) => call(node, KEYS.scan, { read }),
    (read: string) => call(node, SALES_CALLS.getOrder, { reference, read }),
  ]) {
    await expect(ask('')).rejects.toThrow('set the option read to stale');
    await expect(ask('session')).rejects.toMatchObject({ metadata: { field: 'read' } });
    await ask('stale');
  }
  const raw = (read: pb.ReadOptions.$Properties | null) =>
    cluster.finish(
      node.services.kv.get(
        OPERATOR,
        new pb.KvGetRequest({ routed: { group: PLAIN_GROUP }, key: 'k', read }),
        node.clock.wallMs() + 2_000,
      ),
    );
  await expect(raw(null)).rejects.toMatchObject({ reason: expect.stringMatching(/NO_LEADER|DEADLINE/) });
  expect(await raw({ level: pb.ReadLevel.READ_LEVEL_STALE })).toMatchObject({ found: true });
});
