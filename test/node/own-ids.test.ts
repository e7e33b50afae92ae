/** Tests the request ids that callers choose, through the SDK and the typed calls. `test/sim/repeats` adds splits, moves and crashes. */

import { expect, it } from 'vitest';
import type { RailkvError } from '../../src/proto/errors.js';
import { KEYS } from '../../src/proto/services.js';
import { ENTRY_FORMAT_MAX, FLOOR_LEVEL, VERSIONS } from '../../src/proto/versions.js';
import { PLAIN_GROUP } from '../../src/shard/descriptor.js';
import { spaceThresholds } from '../../src/store/space-budget.js';
import type { TicketMachine } from '../../src/store/tickets/ticket-machine.js';
import { Cluster, type ClusterOptions } from '../sim/cluster.js';
import type { SimNode } from '../sim/sim-node.js';
import { connect } from '../sim/split-world.js';

const HOUR = 3_600_000;
const SCALE = 1 / 64;

let cluster: Cluster;

async function start(options: Partial<ClusterOptions> = {}) {
  cluster = await Cluster.start({ seed: 1, ...options });
  const { kv } = await connect(cluster, 'backend');
  await cluster.finish(kv.put('stock', '10'));
  const take = async (requestId: string, timeoutMs = 10_000): Promise<number | string> =>
    await cluster.finish(kv.add('stock', { by: -1, requestId, timeoutMs })).then(
      ({ value }) => value,
      ({ reason }: RailkvError) => reason,
    );
  return { kv, take };
}

async function skip(ms: number): Promise<void> {
  cluster.time.skipTo(cluster.time.nowMs + ms);
  await cluster.run(10_000);
}

it('a decrement that is repeated after 23 hours has no second effect', async () => {
  const { take } = await start();
  expect(await take('basket-7')).toBe(9);
  await skip(23 * HOUR);
  expect(await take('basket-7')).toBe(9);
});

it('a write from before the rise of the level keeps its recorded result', async () => {
  const { kv, take } = await start({ versions: { ...VERSIONS, level: FLOOR_LEVEL } });
  expect(await take('basket-7')).toBe(9);
  for (const node of cluster.nodes) {
    await cluster.finish(node.stop());
    node.install(VERSIONS);
    await cluster.finish(node.start());
  }
  const isRaised = (node: SimNode) =>
    (node.replica(PLAIN_GROUP)?.machine as TicketMachine | undefined)?.markedFormat === ENTRY_FORMAT_MAX;
  await cluster.until(() => cluster.nodes.every(isRaised), 'the group uses the newest format');
  expect(await take('basket-8')).toBe(8);
  expect(await take('basket-7')).toBe(9);
  expect(await cluster.finish(kv.settle('stock', 'basket-7'))).toMatchObject({ outcome: 'done' });
  expect((await cluster.finish(kv.get('stock')))?.text).toBe('8');
});

it('a typed write that is repeated at another node after 23 hours does not overwrite a newer value', async () => {
  const { kv } = await start();
  const put = (at: number) => {
    const node = cluster.nodes[at]!;
    const request = KEYS.put.requestDeserialize(
      KEYS.put.requestSerialize({ key: 'k', text: 'old', requestId: 'w' }),
    );
    const caller = { id: 'app', role: 'operator' } as const;
    const deadlineMs = node.clock.wallMs() + 10_000;
    return cluster.finish(
      node.services.typed.call(KEYS.put.path, caller, '192.0.2.7:1', request, deadlineMs),
    );
  };
  await put(0);
  await cluster.finish(kv.put('k', 'new'));
  await skip(23 * HOUR);
  await put(1);
  expect((await cluster.finish(kv.get('k')))?.text).toBe('new');
});

it('the generated id of an error is refused once it has expired', async () => {
  const { kv, take } = await start();
  const error = await cluster.finish(
    kv.decrement('absent', { by: 1 }).catch((thrown: RailkvError) => thrown),
  );
  const { requestId = '' } = (error as RailkvError).metadata;
  await skip(HOUR);
  expect(await take(requestId)).toBe('REQUEST_EXPIRED');
  expect((await cluster.finish(kv.get('stock')))?.text).toBe('10');
});

it('a full group refuses a write with an id of the caller, forgets no id, and takes the write once it has space', async () => {
  const { kv, take } = await start({ storeLimits: { spaceScale: SCALE }, limits: { lowDiskBytes: 0 } });
  expect(await take('first')).toBe(9);
  await cluster.finish(kv.put('old', 'data'));
  const { exhaustedBytes, fullBytes } = spaceThresholds(0, SCALE);
  const capacities = cluster.nodes.map(({ disk }) => disk.capacityBytes);
  for (const { disk } of cluster.nodes)
    disk.capacityBytes = disk.usedBytes + (exhaustedBytes + fullBytes) / 2;
  await cluster.run(3 * 60_000);
  await expect(cluster.finish(kv.delete('old', { requestId: 'second' }))).rejects.toMatchObject({
    reason: 'ACK_QUORUM_AWAY',
    message: expect.stringContaining('free some space and repeat the call, or send a deletion without an id'),
  });
  expect(await cluster.finish(kv.settle('stock', 'first'))).toMatchObject({ outcome: 'done' });
  expect(await cluster.finish(kv.delete('old'))).toMatchObject({ found: true });
  for (const [at, { disk }] of cluster.nodes.entries()) disk.capacityBytes = capacities[at]!;
  await cluster.run(30_000);
  expect(await cluster.finish(kv.delete('old', { requestId: 'second' }))).toMatchObject({ found: false });
  expect(await take('first')).toBe(9);
});

it('a call that times out leaves its id usable, although the leader answers the query for its outcome', async () => {
  const { take } = await start();
  const leader = await cluster.waitForLeader(PLAIN_GROUP);
  const proposals = leader.running.core.registry.tickets(PLAIN_GROUP)!;
  const submit = proposals.submit.bind(proposals);
  // The SDK marks the write as a possible repeat, but not its query.
  proposals.submit = (submission) => {
    if (submission.commands[0]?.routed?.maybeDone !== true) submit(submission);
  };
  expect(await take('basket-7', 1_000)).toBe('UNKNOWN');
  proposals.submit = submit;
  expect(await take('basket-7')).toBe(9);
});
