/** Replays the logs of a simulated cluster on a base, and compares the result with the live groups. */

import { beforeAll, expect, it } from 'vitest';
import type { RunKey } from '../../src/client/index.js';
import { silentLogger } from '../../src/env/env.js';
import { type Chunk, encodeGroupFile, type GroupWriter } from '../../src/ops/backup/group-file.js';
import { LogTail, type Positions } from '../../src/ops/backup/log/log-tail.js';
import type { Manifest, SavedGroup } from '../../src/ops/backup/manifest.js';
import { changesOf } from '../../src/ops/backup/replay/changes.js';
import { type ReplayParts, replay } from '../../src/ops/backup/replay/replay.js';
import { saveGroups } from '../../src/ops/backup/save-groups.js';
import { pb } from '../../src/proto/index.js';
import { lineKey, plainKey, trainKey } from '../../src/proto/keys.js';
import { savedPassengersKey } from '../../src/railway/services/orders/buyers/saved-passengers.js';
import { MemoryDisk } from '../../src/store/memory/memory-disk.js';
import { testEnv } from '../../src/store/testing/world.js';
import { changeGroup } from '../sim/change-group.js';
import { JOB, streamOf } from '../sim/recover.js';
import { publish } from '../sim/sample-commands.js';
import { connect } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { NodeClock } from '../sim/virtual-clock.js';

const discard: GroupWriter = (group, chunks, seen) => encodeGroupFile(group, chunks, async () => {}, seen);
const RUN: RunKey = { line: 'jinghu', train: 'G1', date: '2026-12-02' };
const TINY = { batchBytes: 1, cacheBytes: 1, dirtyBytes: 1 };

const baseChunks = new Map<number, Chunk[]>();
let manifest: Manifest;
const logs: pb.GroupLog[] = [];
const points: { readonly until: Positions; readonly live: readonly SavedGroup[] }[] = [];

beforeAll(async () => {
  const { cluster, group } = await trainOnSale({ seed: 5 }, 60);
  const client = await connect(cluster, 'operator');
  const { tickets, kv } = client;
  const tail = new LogTail(client, { clock: new NodeClock(cluster.time), log: silentLogger }, 'backup');
  let after = await cluster.finish(tail.begin());
  const runs: RunKey[] = [RUN];
  const sell = async (): Promise<void> => {
    for (const run of runs) {
      const offer = { run, from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
      await cluster.finish(
        tickets.buy({ offer, class: 'second', passengers: [`b${cluster.time.nowMs | 0}`] }),
      );
      await cluster.finish(
        tickets.hold({ offer, class: 'second', passengers: [`h${cluster.time.nowMs | 0}`], holdMs: 2_000 }),
      );
    }
    for (const key of 'az') await cluster.finish(kv.put(key, `${points.length}`));
  };
  const takePoint = async (): Promise<void> => {
    await cluster.run(15_000);
    const live = await cluster.finish(saveGroups(JOB, client, after, discard));
    after = (await cluster.finish(tail.round(after, async (log) => void logs.push(log)))).positions;
    points.push({ until: after, live });
  };
  await sell();
  const keep: GroupWriter = (id, chunks, seen) => {
    baseChunks.set(id, []);
    return discard(id, chunks, (chunk) => {
      baseChunks.get(id)?.push(chunk);
      seen(chunk);
    });
  };
  const groups = await cluster.finish(saveGroups(JOB, client, after, keep));
  manifest = { clusterId: 'sim', savedAt: '', version: '0', replicas: 3, ackQuorum: 2, groups };
  await takePoint();

  const stations = ['VNP', 'AOH'].map((code) => ({ code, name: code }));
  await cluster.finish(
    tickets.registerLines(
      ['x', 'y', 'z'].map((line) => ({ line, name: line, stations })),
      { linesPerGroup: 2 },
    ),
  );
  const shared = group + 1;
  await cluster.waitForLeader(shared);
  for (const [into, run] of [
    [group, { ...RUN, train: 'G2' }],
    [shared, { ...RUN, line: 'x' }],
    [shared, { ...RUN, line: 'y' }],
  ] as const) {
    await cluster.execute(into, publish(cluster.time.nowMs, run, 20));
    runs.push(run);
  }
  await sell();
  await takePoint();

  await changeGroup(cluster, group, { setAckQuorum: { ackQuorum: 3 } });
  await sell();
  for (const [parent, key] of [
    [group, trainKey(RUN.line, 'G2')],
    [shared, lineKey('y')],
    [1, plainKey('m')],
  ] as const)
    await changeGroup(cluster, parent, { splitGroup: { key } });
  await sell();
  await cluster.finish(tickets.cancelRun({ run: RUN, reason: 'storm' }));
  await cluster.finish(kv.delete(savedPassengersKey('alice')));
  await takePoint();
  cluster.shutDown();
});

function replayTo(point: number, shipped = logs, parts: Partial<ReplayParts> = {}): Promise<Manifest> {
  const base = { manifest, chunks: (group: number) => streamOf(baseChunks.get(group) ?? []) };
  const input = { base, logs: streamOf(shipped), until: points[point]!.until, exact: true, atMs: 0 };
  return replay({ job: JOB, env: testEnv(), scratch: new MemoryDisk(), write: discard, ...parts }, input);
}

/** The size and hash of a file are left out, because they depend on the size of its chunks. */
const contents = (groups: readonly SavedGroup[]) =>
  groups.map(({ bytes: _bytes, sha256: _hash, ...rest }) => rest);
const edited = (edit: (log: pb.GroupLog) => pb.GroupLog.$Properties): pb.GroupLog[] =>
  logs.map((log) => (log.group === 2 ? new pb.GroupLog({ ...log, ...edit(log) }) : log));

it.each([
  ['expired holds', 0, 3],
  ['new lines, two of which share a group', 1, 5],
  ['a membership change, three kinds of split and a cancellation', 2, 8],
])('gives every group its live digest after %s', async (_, point, count) => {
  const live = contents(points[point]!.live);
  expect(live).toHaveLength(count);
  expect(contents((await replayTo(point)).groups)).toEqual(live);
  const childrenFirst = logs.toSorted((a, b) => b.group - a.group);
  expect(contents((await replayTo(point, childrenFirst, { limits: TINY })).groups)).toEqual(live);
});

it('refuses a log with a gap, a missing end or a changed entry', async () => {
  const refused = (shipped: pb.GroupLog[]) => expect(replayTo(2, shipped)).rejects;
  await refused(edited(({ entries }) => ({ entries: entries.slice(1) }))).toThrow('group 2 lacks entries');
  await refused(logs.filter(({ group }) => group !== 7)).toThrow('group 7 ends at entry');
  await refused(
    edited(({ entries }) => ({ entries: entries.map((entry) => ({ ...entry, term: 99 })) })),
  ).toThrow('checksum mismatch');
});

it('compares a digest that is shipped after its entry', async () => {
  const checkpointIndex = (points[1]!.until.get(2)?.index ?? 0) - 1;
  const shipped = edited(({ firstIndex }) =>
    firstIndex > checkpointIndex ? { checkpointIndex, checkpointDigest: '0'.repeat(16) } : {},
  );
  await expect(replayTo(2, shipped)).rejects.toMatchObject({ reason: 'RESTORE_DIFFERS' });
});

it('fails without ending the process if the scratch disk is full', async () => {
  await expect(replayTo(2, logs, { scratch: new MemoryDisk({ capacityBytes: 2_000 }) })).rejects.toThrow(
    'could not be written',
  );
});

it('lists the purchases, publications, cancellations and erasures of the entries', () => {
  const changes = logs.map(changesOf);
  expect(changes.reduce((sum, { purchases }) => sum + purchases, 0)).toBe(26);
  expect(changes.reduce((sum, { published }) => sum + published, 0)).toBe(3);
  expect(changes.flatMap(({ cancelled, amended, erased }) => [...cancelled, ...amended, ...erased])).toEqual([
    `${RUN.line}/${RUN.train}/${RUN.date}`,
    'alice',
  ]);
});
