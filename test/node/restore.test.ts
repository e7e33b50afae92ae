/** Saves a snapshot during a sale and restores it as a new cluster, which must have every sale acknowledged before the save. */

import { afterEach, expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { plainKey } from '../../src/proto/keys.js';
import { replicaId } from '../../src/raft/ids.js';
import { restoreKey } from '../../src/rules/cluster/restore-record.js';
import { unadoptedRequestOf } from '../../src/server/host/replica/host-row.js';
import { groupsOfRows, planRestore, takePlacementRows } from '../../src/server/recovery/restore.js';
import {
  checkedChunks,
  decodeFrames,
  encodeFrame,
  SNAPSHOT_FILE_MARK,
} from '../../src/store/snapshot/snapshot-file.js';
import type { GroupMeta } from '../../src/store/state/group-meta.js';
import { changeGroup } from '../sim/change-group.js';
import { Cluster } from '../sim/cluster.js';
import { readFeed } from '../sim/read-feed.js';
import { fillDisk, resumeSales } from '../sim/recover.js';
import { lineEntry, purchase, RUN } from '../sim/sample-commands.js';
import { connect } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';

let cluster: Cluster;
let restored: Cluster | undefined;

afterEach(() => {
  cluster.shutDown();
  restored?.shutDown();
});

async function buy(at: Cluster, group: number, id: string): Promise<string> {
  const outcome = await at.execute(group, purchase(at.time.nowMs, id));
  const ticket = outcome.answer?.order?.tickets?.[0];
  expect(ticket?.seat, JSON.stringify(outcome.failure ?? outcome.answer?.refusal)).toBeTruthy();
  return `${ticket?.coach}/${ticket?.seat}`;
}

/** Returns the bytes of one group's snapshot file. */
async function save(group: number): Promise<Buffer> {
  const { admin } = cluster.live().find((node) => node.replica(group) !== undefined)!.services;
  const parts: Uint8Array[] = [SNAPSHOT_FILE_MARK];
  const all = async (): Promise<void> => {
    for await (const chunk of checkedChunks(
      group,
      admin.scanReplica(new pb.ScanReplicaRequest({ group, confirmed: true })),
    ))
      parts.push(encodeFrame(chunk));
  };
  await cluster.finish(all());
  return Buffer.concat(parts);
}

async function* pieces(bytes: Buffer): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += 1_000) yield bytes.subarray(at, at + 1_000);
}

async function metaOf(
  group: number,
  bytes: Buffer,
  seen: (chunk: pb.SnapshotChunk.$Properties) => void = () => {},
): Promise<GroupMeta> {
  const chunks = checkedChunks(group, decodeFrames(`group ${group}`, pieces(bytes)));
  for (;;) {
    const next = await chunks.next();
    if (next.done === true) return next.value.meta;
    seen(next.value);
  }
}

async function withTrain(): Promise<number> {
  restored = undefined;
  const made = await trainOnSale({ seed: 3 }, 60);
  cluster = made.cluster;
  return made.group;
}

/** Restores a new cluster of five nodes from the snapshot files of all groups. */
async function restore(files: ReadonlyMap<number, Buffer>): Promise<{ next: Cluster; metas: GroupMeta[] }> {
  const rows = new Map<string, Uint8Array>();
  const metas: GroupMeta[] = [];
  for (const [group, bytes] of files)
    metas.push(await metaOf(group, bytes, (chunk) => group === 0 && takePlacementRows(rows, chunk)));
  expect(groupsOfRows(rows).map(({ group }) => group)).toEqual([...files.keys()]);

  const savedMs = cluster.nodes[0]!.clock.wallMs();
  const next = new Cluster({ seed: 4, nodes: 5 });
  restored = next;
  const plan = planRestore(next.nodes[0]!.config, metas, rows, { savedMs, restoredMs: savedMs });
  expect(plan.recoveryEpoch).toBe(1);
  // Empty the plan's list of groups to show that it is not searched for each replica, which would take quadratic time.
  const unlisted = { ...plan, groups: [] };
  const chunks = (group: number) => decodeFrames('', pieces(files.get(group)!));
  for (const node of next.nodes) await next.finish(fillDisk(next, node, unlisted, metas, chunks));
  for (const node of next.nodes) await next.finish(node.start());
  for (const group of files.keys()) await next.waitForLeader(group);
  return { next, metas };
}

it('a cursor from before a restore expires, and revisions continue above those that the restore has lost', async () => {
  cluster = await Cluster.start({ seed: 3 });
  const old = (await connect(cluster, 'writer')).kv;
  await cluster.finish(old.put('saved', '1'));
  const files = new Map<number, Buffer>();
  for (const group of [0, 1]) files.set(group, await save(group));
  const lost = await cluster.finish(old.put('lost', '1'));
  const { cursor } = await cluster.finish(readFeed(old.watch({ follow: false })));
  const { next } = await restore(files);
  await next.run(cluster.time.nowMs); // each simulated cluster starts at the same time
  const { kv } = await connect(next, 'reader');
  expect((await next.finish(kv.put('new', '1'))).revision).toBeGreaterThan(lost.revision);
  await expect(next.finish(readFeed(kv.watch({ follow: false, cursor })))).rejects.toMatchObject({
    reason: 'CURSOR_EXPIRED',
  });
  const { changes } = await next.finish(readFeed(kv.watch({ follow: false })));
  expect(changes.map(({ key }) => key)).toEqual(['new', 'saved']);
});

it('a new cluster has the cities of the stations', async () => {
  cluster = await Cluster.start({ seed: 3 });
  const stations = ['AOH', 'SHH'].map((code) => ({ code, name: code, city: 'SH', cityNames: ['Shanghai'] }));
  const old = (await connect(cluster, 'writer')).tickets;
  await cluster.finish(old.registerLines([{ line: 'coast', name: 'coast', stations }]));
  await cluster.waitForLeader(2);
  const files = new Map<number, Buffer>();
  for (const group of [0, 1, 2]) files.set(group, await save(group));
  const { next } = await restore(files);
  const { tickets } = await connect(next, 'reader');
  const found = await next.finish(tickets.stations(['AOH', 'SHH']));
  expect(found.map(({ station }) => station)).toMatchObject(stations);
});

it('a new cluster has the plain keys of every group that they were split into, and the record of its restore', async () => {
  cluster = await Cluster.start({ seed: 3 });
  const writer = await connect(cluster, 'writer');
  const keys = [...'abcxyz'];
  await cluster.finish(Promise.all(keys.map((key) => writer.kv.put(key, key))));
  const { child } = await changeGroup(cluster, 1, { splitGroup: { key: plainKey('m') } });
  await cluster.run(2_000);
  const files = new Map<number, Buffer>();
  for (const group of [0, 1, child?.group ?? 0]) files.set(group, await save(group));
  const { next } = await restore(files);
  const { kv } = await connect(next, 'reader');
  await next.finish(Promise.all([kv.put('d', 'd'), kv.put('w', 'w')]));
  const found: string[] = [];
  const scan = async (): Promise<void> => {
    for await (const { value } of kv.scan({ read: 'linearizable' }))
      found.push(Buffer.from(value).toString());
  };
  await next.finish(scan());
  expect(found.filter((value) => value.length === 1).join('')).toBe('abcdwxyz');
  const { clusterId } = next.nodes[0]!.config;
  const record = await next.finish(kv.get(restoreKey(clusterId), { read: 'linearizable' }));
  expect(JSON.parse(Buffer.from(record?.value ?? []).toString())).toMatchObject({
    from: cluster.nodes[0]!.config.clusterId,
    addresses: { length: cluster.nodes.length },
  });
});

it('a new cluster has every sale acknowledged before the save, keeps selling, and sells no seat twice', async () => {
  const line = await withTrain();
  const seats = new Map<string, string>();
  for (let at = 0; at < 9; at += 1) seats.set(`order-${at}`, await buy(cluster, line, `order-${at}`));
  const files = new Map<number, Buffer>();
  for (const group of [0, 1, line]) {
    files.set(group, await save(group));
    await buy(cluster, line, `meanwhile-${group}`);
  }
  const { next, metas } = await restore(files);
  const leader = next.leaderOf(line)!;
  const { meta } = leader.replica(line)!;
  expect(meta.recoveryEpoch).toBe(1);
  expect(meta.members.map(({ replica }) => replica)).toEqual([1, 2, 3].map((n) => replicaId(1, n)));
  const saved = metas.find(({ group }) => group === line)!;
  expect(meta.applied.index).toBeGreaterThanOrEqual(saved.applied.index);
  for (const [id, seat] of seats) {
    const order = { run: RUN, orderId: id };
    const request = new pb.GetOrderRequest({ routed: { group: line }, order, read: { level: 2 } });
    const found = await next.finish(
      leader.services.tickets.getOrder({ id: 'tests', role: 'operator' }, request, Number.POSITIVE_INFINITY),
    );
    const [ticket] = found.order?.tickets ?? [];
    expect(`${ticket?.coach}/${ticket?.seat}`).toBe(seat);
  }
  await resumeSales(next);
  for (let at = 0; at < 5; at += 1) {
    const seat = await buy(next, line, `new-${at}`);
    expect([...seats.values()]).not.toContain(seat);
    seats.set(`new-${at}`, seat);
  }
  const [other = 0] = await next.registerLines([lineEntry('jingguang')]);
  expect(other).toBeGreaterThan(line);
  await next.waitForLeader(other);
});

it('a group keeps the numbers of a request in its own log, and that request is never adopted again', async () => {
  cluster = await Cluster.start({ seed: 3 });
  const files = new Map([[0, await save(0)]]);
  await changeGroup(cluster, 1, { setAckQuorum: { ackQuorum: 1 } });
  const leader = await cluster.waitForLeader(1);
  const others = cluster.nodes.filter((node) => node !== leader);
  for (const node of others) node.kill();
  await cluster.run(10_000);
  // Group 0 has no leader, so the request is recorded in the log of group 1, which commits alone.
  await changeGroup(cluster, 1, { removeReplica: { nodeId: others[0]!.id } });
  files.set(1, await save(1));
  const { next, metas } = await restore(files);
  expect(unadoptedRequestOf(metas[1]!, { group: () => undefined })?.direct).toBe(true);
  await next.run(30_000);
  const placed = (await next.waitForLeader(0)).running.core.view.group(1);
  expect(placed).toMatchObject({
    ackQuorum: 1,
    replicas: { length: 3 },
    intent: { wanted: { voters: 3, ackQuorum: 1 }, requests: [] },
  });
});

it('a file that is truncated, changed in any byte or extended is refused with the location of the fault', async () => {
  const line = await withTrain();
  await buy(cluster, line, 'order-1');
  const bytes = await save(line);
  await metaOf(line, bytes);
  const refused = (harmed: Buffer) => expect(metaOf(line, harmed)).rejects;
  for (let length = 0; length < bytes.length; length += 97)
    await refused(bytes.subarray(0, length)).toMatchObject({ code: 'DAMAGED' });
  await refused(bytes.subarray(0, bytes.length - 1)).toThrow(`damaged at byte ${bytes.length - 1}`);
  for (let at = 0; at < bytes.length; at += 53) {
    const harmed = Buffer.from(bytes);
    harmed[at]! ^= 0x10;
    await refused(harmed).toMatchObject({ name: 'StoreError' });
  }
  await refused(Buffer.concat([bytes, Buffer.of(0)])).toThrow(`damaged at byte ${bytes.length}`);
  const newer = Buffer.from(bytes);
  newer[7] = 0x39;
  await refused(newer).toMatchObject({ code: 'NEWER_FORMAT' });
});
