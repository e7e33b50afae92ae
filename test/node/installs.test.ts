/** Tests snapshot transfers that the sender or a power cut interrupts. The receiver must keep the data that it had. */

import { describe, expect, it, vi } from 'vitest';
import { sleep } from '../../src/env/sleep.js';
import { RailkvError } from '../../src/proto/errors.js';
import type { pb } from '../../src/proto/index.js';
import type { Message } from '../../src/raft/message.js';
import { decodeRecordKey } from '../../src/store/log/log-layout.js';
import { scrubbed } from '../../src/store/testing/rows.js';
import { changeGroup } from '../sim/change-group.js';
import type { Cluster, SimNode } from '../sim/cluster.js';
import { setSyncMs } from '../sim/lasting/lasting-faults.js';
import { pauseScheduling } from '../sim/operators.js';
import { publish, purchase } from '../sim/sample-commands.js';
import { connect, onSale, runOf } from '../sim/split-world.js';

const NOTHING = new Uint8Array(0);

let cluster: Cluster;
let group: number;

const hosted = (node: SimNode) => node.running.core.host.get(group);

const buy = (id: string) => cluster.execute(group, purchase(cluster.time.nowMs, id, { run: runOf('G7') }));

/** Sets up a group in which one of three replicas is down, and needs a snapshot because the others have compacted their logs. */
async function oneBehind(between: (leader: SimNode, other: SimNode) => void = () => undefined) {
  const made = await onSale({ limits: { logKeepEntries: 1, checkpointAgeMs: 500 } });
  cluster = made.cluster;
  group = made.group;
  await pauseScheduling(cluster);
  const leader = await cluster.waitForLeader(group);
  const [behind, other] = cluster.live().filter((node) => node !== leader);
  await cluster.run(2_000);
  behind!.kill();
  between(leader, other!);
  for (let day = 10; day < 20; day += 1)
    await cluster.execute(group, publish(cluster.time.nowMs, runOf('G1', `2026-12-${day}`), 40));
  await cluster.run(3_000);
  return { leader, behind: behind!, other: other! };
}

/** From now on the node's replica receives every entry, but never learns that one is committed. */
function hearsOfNoCommit(node: SimNode): void {
  const replica = hosted(node)!;
  const { commit } = replica.raft;
  const receive = replica.receive.bind(replica);
  replica.receive = (message: Message, sentMs: number) =>
    receive({ ...message, commit: Math.min(message.commit, commit) }, sentMs);
}

const wishes = (node: SimNode): boolean =>
  node.disk.keys('log').some((key) => {
    const record = decodeRecordKey(key);
    return record?.kind === 'intent' && record.group === group;
  });

it('a replica that was stopped for a snapshot that it does not need restarts from its checkpoint with empty memory', async () => {
  ({ cluster, group } = await onSale({}));
  await buy('order-1');
  await cluster.run(100);
  const leader = await cluster.waitForLeader(group);
  const follower = cluster.live().find((node) => node !== leader)!;
  const { registry } = follower.running.core;
  hosted(follower)!.machine.flush();
  await cluster.finish(registry.close(hosted(follower)!, new RailkvError('NO_LEADER', 'replaced')));
  const again = registry.open(group);
  expect([...again.state.loadedBuckets()].length).toBe(0);
  await buy('order-2');
  await cluster.until(() => again.applied.index === hosted(leader)!.applied.index, 'it catches up');
  for (const node of [leader, follower]) hosted(node)!.machine.flush();
  expect(again.state.digest()).toEqual(hosted(leader)!.state.digest());
});

describe('a replica that installs a snapshot', () => {
  it('finishes without the sender once it has begun to replace its rows, and its vote elects the replica with the rest of the log', async () => {
    const { leader, behind, other } = await oneBehind((_, third) => hearsOfNoCommit(third));
    const sold = await buy('order-1');
    expect(sold.answer?.order?.tickets).toHaveLength(1);
    await cluster.run(2_000);
    const snapshot = hosted(leader)!.state.meta.applied.index;
    expect(hosted(other)!.applied.index).toBeLessThan(snapshot);
    await cluster.finish(behind.start());
    await cluster.until(() => wishes(behind), 'the copy replaces its rows');
    behind.kill();
    leader.kill();
    leader.lost = true;
    await cluster.finish(behind.start());
    const next = await cluster.waitForLeader(group);
    expect([behind, other]).toContain(next);
    expect((await buy('order-1')).answer?.order?.tickets).toEqual(sold.answer?.order?.tickets);
    expect((await buy('order-2')).answer?.order?.tickets).toHaveLength(1);
  });

  const cases: [
    string,
    (chunks: AsyncIterable<pb.SnapshotChunk.$Properties>) => AsyncIterable<pb.SnapshotChunk.$Properties>,
  ][] = [
    [
      'is cut',
      async function* (chunks) {
        for await (const chunk of chunks) {
          if (chunk.footer) throw new Error('the sender is gone');
          yield chunk;
        }
      },
    ],
    [
      'is not what was sent',
      async function* (chunks) {
        for await (const { rows, ...chunk } of chunks)
          yield {
            ...chunk,
            rows: (rows ?? []).map((row) => ({
              ...row,
              value: (row.value ?? NOTHING).map((byte) => byte ^ 1),
            })),
          };
      },
    ],
  ];

  it.each(cases)('keeps its rows in use while the incoming snapshot %s', async (_, harm) => {
    const { leader, behind } = await oneBehind();
    const { exports } = leader.running.core;
    const serve = exports.serve.bind(exports);
    let pulls = 0;
    exports.serve = (request) => {
      pulls += 1;
      return harm(serve(request));
    };
    await cluster.finish(behind.start());
    const installs = vi.spyOn(behind.running.core.store, 'installStaged');
    const replica = hosted(behind)!;
    const { index } = replica.applied;
    await cluster.until(() => pulls >= 3, 'it is sent again and again');
    await cluster.run(3_000);
    expect(hosted(behind)).toBe(replica);
    expect([replica.closed, replica.applied.index]).toEqual([false, index]);
    await cluster.finish(scrubbed(replica.state));
    exports.serve = serve;
    await cluster.until(() => (hosted(behind)?.applied.index ?? 0) > index, 'a whole one is installed');
    await cluster.until(() => !behind.running.core.installs.isInstalling(group), 'all is done');
    expect(behind.disk.keys('state').filter((key) => key[0] === 4)).toEqual([]);
    expect(installs.mock.calls.filter(([{ meta }]) => meta.group === group)).toHaveLength(1);
  });
});

it.each(['stays away', 'is back at once'])(
  'a copy does not wait for a leader that ended during its snapshot and %s',
  async (then) => {
    const { leader, behind } = await oneBehind();
    await cluster.finish(behind.start());
    const { registry, installs } = behind.running.core;
    const close = registry.close.bind(registry);
    let hasEnded = false;
    registry.close = async (replica, why) => {
      await close(replica, why);
      if (replica.group !== group) return;
      leader.kill();
      hasEnded = true;
      if (then === 'is back at once') void leader.start();
      await sleep(behind.clock, 200);
    };
    const believed = new Set<string | undefined>();
    await cluster.until(() => hasEnded && !installs.isInstalling(group), 'it is in place');
    const isLed = (): boolean => {
      believed.add(hosted(behind)?.leaderNode);
      return cluster.leaderOf(group) !== undefined;
    };
    await cluster.run(1);
    await cluster.until(isLed, 'another leads', 900);
    expect(believed).not.toContain(leader.id);
  },
);

it('a replica that missed fewer entries than the log retains needs no snapshot', async () => {
  ({ cluster, group } = await onSale({ limits: { logKeepEntries: 200, checkpointAgeMs: 500 } }));
  const leader = await cluster.waitForLeader(group);
  const behind = cluster.live().find((node) => node !== leader)!;
  await cluster.run(1_000);
  behind.kill();
  await cluster.run(3_000);
  for (let order = 0; order < 150; order += 1) await buy(`order-${order}`);
  await cluster.run(3_000);
  await cluster.finish(behind.start());
  await cluster.until(() => hosted(behind)?.applied.index === hosted(leader)?.applied.index, 'it catches up');
  expect(behind.running.core.installs.installed).toBe(0);
});

it('a drain does not count on a voter that installs a snapshot, even if the leader is too new to know that', async () => {
  const { leader, behind, other } = await oneBehind();
  const { operations } = await connect(cluster, 'tests');
  await cluster.finish(behind.start());
  setSyncMs(behind, 1_000);
  await cluster.until(() => hosted(behind) === undefined, 'the replica is closed for the install', 120_000);
  await changeGroup(cluster, group, { transferLeader: { nodeId: other.id } });
  await cluster.run(2_000);
  expect([cluster.leaderOf(group)?.id, hosted(behind)]).toEqual([other.id, undefined]);
  const goesOn = async () =>
    (await cluster.finish(operations.drain(leader.id, { dryRun: true }))).arithmetic?.groups.find(
      (each) => each.group === group,
    )?.goesOn;
  expect(await goesOn()).toBe(false);
  setSyncMs(behind, 1);
  await cluster.run(10_000);
  expect(await goesOn()).toBe(true);
});
