/** The backup process, its retention and the choice of a point, on a simulated cluster with a target in memory. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { restoreRecords } from '../../src/client/kv/restore-records.js';
import { silentLogger } from '../../src/env/env.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { BASE_REQUEST_KEY, retentionLockKey } from '../../src/ops/backup/backup-keys.js';
import { periodsOf, readContents } from '../../src/ops/backup/continuous/backup-contents.js';
import { type BackupStore, clustersAt } from '../../src/ops/backup/continuous/backup-store.js';
import { baseFolder, pieceName } from '../../src/ops/backup/continuous/bases.js';
import { newBackupKey } from '../../src/ops/backup/continuous/encryption.js';
import { changesAfter, changesSince } from '../../src/ops/backup/continuous/later-changes.js';
import { snapshotOfPoint, verifyBackup } from '../../src/ops/backup/continuous/point-snapshot.js';
import { choosePoint, type Wanted } from '../../src/ops/backup/continuous/restore-point.js';
import { pruneCluster } from '../../src/ops/backup/continuous/retention.js';
import { encodeSegment, hashOf, readSegment, segmentName } from '../../src/ops/backup/continuous/segments.js';
import { Shipper } from '../../src/ops/backup/continuous/shipper.js';
import { unusable } from '../../src/ops/backup/continuous/target.js';
import { MemoryTarget, seededStore } from '../../src/ops/backup/continuous/testing/memory-target.js';
import { LogGap, LogTail } from '../../src/ops/backup/log/log-tail.js';
import { verifyDirectory } from '../../src/ops/backup/verify.js';
import { pb } from '../../src/proto/index.js';
import { DAY_MS } from '../../src/rules/dates.js';
import { BackgroundPace } from '../../src/server/host/state/background-pace.js';
import { dial } from '../sim/connect-over.js';
import { runOf } from '../sim/split-world.js';
import { NodeClock } from '../sim/virtual-clock.js';
import { type SimGateway, simGateway } from '../web/sim-gateway.js';

const job = {
  version: 'test',
  environment: {},
  nowMs: () => 0,
  progress: () => ({ update() {}, stop() {} }),
};

let sim: SimGateway;
let clock: NodeClock;
let client: RailkvClient;
let target: MemoryTarget;
let store: BackupStore;
let running: ReturnType<typeof start>;
let work: string;

function start(to = store, log = silentLogger) {
  const stop = new AbortController();
  const shipper = new Shipper({
    client,
    env: { clock, log },
    store: to,
    keepMs: 2 * DAY_MS,
    version: 'test',
  });
  return {
    shipper,
    stop: () => stop.abort(),
    ended: shipper.run(stop.signal).catch((error: unknown) => error),
  };
}

beforeEach(async () => {
  work = temporaryFolder();
  sim = await simGateway();
  const { cluster, services } = sim;
  clock = new NodeClock(cluster.time);
  // The client has its own clock, because the nodes refuse the commands of a client that has skipped days with the process.
  client = await cluster.finish(dial(cluster, 'backup', { services: () => services }));
  target = new MemoryTarget();
  store = seededStore(target, 'tickets', cluster.random.fork());
  running = start();
  await sim.sleep(5_000);
});
afterEach(() => {
  running.stop();
});

/** Buys a ticket, and waits for two rounds. */
async function buy(name: string): Promise<void> {
  const offer = { run: runOf('G1'), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
  await sim.railway.tickets.buy({ offer, class: 'second', passengers: [`<${name}>`], noPrice: true });
  await sim.sleep(2_000);
}

const choose = async (wanted: Wanted = {}, from = store) =>
  choosePoint(job, await readContents(from), wanted);
const newest = async (): Promise<number> => (await choose()).point.number;

/** Returns the names in angle brackets that a restore of the point contains. */
async function restored(wanted: Wanted = {}): Promise<string[]> {
  const folder = await snapshotOfPoint(job, await readContents(store), await choose(wanted), [], work);
  const { manifest } = await verifyDirectory(job, folder);
  const text = manifest.groups.map(({ file }) => readFileSync(join(folder, file), 'latin1')).join();
  return [...new Set(text.match(/(?<=<)[a-z]{3,}(?=>)/g))].sort();
}

async function nextDay(): Promise<void> {
  clock.offsetMs += DAY_MS;
  await sim.sleep(5_000);
}

it('restores the newest point, a time, and the point before a cancellation', async () => {
  await buy('one');
  const beforeMs = clock.wallMs();
  await buy('two');
  await sim.railway.tickets.cancelRun({ run: runOf('G3'), reason: '<mistake>' });
  await buy('three');
  expect(await restored()).toEqual(['mistake', 'one', 'three', 'two']);
  expect(await restored({ beforeMs })).toEqual(['one']);
  const contents = await readContents(store);
  expect(await changesAfter(job, contents, await choose({ beforeMs }))).toMatchObject({
    purchases: 2,
    isWhole: true,
  });
  const [change] = await changesSince(job, contents, beforeMs);
  expect([...change!.cancelled]).toEqual([expect.stringContaining('/G3/')]);
  expect(await restored({ number: change!.before!.number })).toEqual(['one', 'two']);
});

it("restores a buyer's list whose writes were retried", async () => {
  const swap = (expected: string | null, value: string) =>
    sim.railway.kv.compareAndSet('railkv/orders/ann/0', { expected, value }, { requestId: value });
  await swap(null, '<first>');
  await swap(null, '<first>');
  await swap('<first>', '<second>');
  await swap('<first>', '<second>');
  await sim.sleep(2_000);
  expect(await restored()).toEqual(['second']);
});

it('writes one segment a minute for an idle cluster, and still reports a short lag', async () => {
  const before = target.objects.size;
  await sim.sleep(100_000);
  expect(target.objects.size).toBe(before + 1);
  expect(running.shipper.report.lagMs).toBeLessThan(2_000);
});

it('lets busy nodes slow the daily base, but not one that is missing or requested', async () => {
  const pauses = vi.spyOn(BackgroundPace.prototype, 'pauseAfter');
  await nextDay();
  expect(pauses).toHaveBeenCalledWith(expect.anything(), 'bulk');
  pauses.mockClear();
  const daily = (await choose()).base.number;
  await sim.cluster.finish(client.kv.put(BASE_REQUEST_KEY, 'now'));
  await sim.sleep(5_000);
  expect((await choose()).base.number).toBeGreaterThan(daily);
  running.stop();
  const empty = seededStore(new MemoryTarget(), 'tickets', sim.cluster.random.fork());
  running = start(empty);
  await sim.sleep(5_000);
  expect((await choose({}, empty)).base.pieces).toBe(1);
  expect(pauses.mock.calls.length).toBe(0);
});

it('stops slowing the export of a group before its call would time out', async () => {
  running.stop();
  const pauses = vi.spyOn(BackgroundPace.prototype, 'pauseAfter');
  const chunks = sim.cluster.nodes[0]!.services.admin.scanReplica(new pb.ScanReplicaRequest({ group: 0 }))[
    Symbol.asyncIterator
  ]();
  await sim.drive(chunks.next());
  await sim.cluster.run(181_000);
  await sim.drive(chunks.next());
  expect(pauses.mock.calls.length).toBe(0);
});

it('ships a backlog and a base that are larger than an object', async () => {
  running.stop();
  for (let at = 0; at < 80; at += 1) await sim.railway.kv.put(`k${at}`, 'x'.repeat(60_000));
  await buy('one');
  running = start();
  await sim.sleep(5_000);
  expect(await restored()).toEqual(['one']);
  await nextDay();
  expect((await choose()).base).toMatchObject({ series: 1, pieces: 2 });
  expect(await restored()).toEqual(['one']);
});

it.each(['before', 'after'])(
  'sells while every write fails %s it is stored, and continues without a gap',
  async (failing) => {
    target.onChange = (_, when) => {
      if (when === failing) throw new Error('no space left');
    };
    await buy('one');
    await buy('two');
    expect(running.shipper.report.cause).toBe(failing === 'before' ? 'no space left' : '');
    target.onChange = () => {};
    await sim.sleep(6_000);
    expect(await restored()).toEqual(['one', 'two']);
    expect(await periodsOf(await readContents(store))).toMatchObject([{ bases: 1 }]);
  },
);

it('ends one of two processes that write the same backup', async () => {
  const second = start();
  await buy('one');
  expect(await Promise.race([running.ended, second.ended])).toMatchObject({ reason: 'ALREADY_EXISTS' });
  expect(await restored()).toEqual(['one']);
  second.stop();
});

it.each([
  { loser: 'deletes a segment that it has written in place of a lost one', isLost: true, advice: 'base' },
  { loser: 'warns if it cannot delete that segment', isLost: true, isDenied: true, advice: 'verify' },
  { loser: 'keeps a segment that its successor has continued', isLost: false },
])('the process that is refused $loser', async ({ isLost, isDenied = false, advice }) => {
  const slow = new MemoryTarget(target.objects);
  if (isDenied) slow.delete = () => Promise.reject(new Error('access denied'));
  const warn = vi.fn();
  let [path, release] = ['', () => {}];
  slow.onChange = async (name, when) => {
    if (path !== '' || when !== (isLost ? 'before' : 'after')) return;
    path = name;
    await new Promise<void>((resolve) => {
      release = resolve;
    });
  };
  running.stop();
  const second = start(store.through(slow), { ...silentLogger, warn });
  await buy('one');
  running = start();
  await buy('two');
  await buy('three');
  if (isLost) target.objects.delete(path);
  release();
  await buy('four');
  expect(await sim.cluster.finish(second.ended)).toMatchObject({ reason: 'ALREADY_EXISTS' });
  expect(path).toContain('/log/');
  expect(target.objects.has(path)).toBe(!isLost || isDenied);
  expect(warn.mock.lastCall?.[1].split('run railkv backup ')[1]).toBe(advice);
});

it('neither restores nor continues with a wrong key', async () => {
  const other = seededStore(target, 'tickets', sim.cluster.random, newBackupKey());
  await expect(choose({}, other)).rejects.toMatchObject({ reason: 'BACKUP_KEY_WRONG' });
  expect(await start(other).ended).toMatchObject({ reason: 'BACKUP_KEY_WRONG' });
});

it('starts a new base after a gap, and names the nearest points for a time in it', async () => {
  await buy('one');
  const last = await newest();
  running.stop();
  await buy('two');
  const beforeMs = clock.wallMs();
  vi.spyOn(LogTail.prototype, 'round').mockRejectedValueOnce(new LogGap('entries are missing'));
  running = start();
  await sim.sleep(5_000);
  await expect(choose({ beforeMs })).rejects.toMatchObject({
    reason: 'NO_RESTORE_POINT',
    details: { metadata: { lastUsablePoint: `${last}` } },
  });
  await expect(choose({ beforeMs: 1 })).rejects.toMatchObject({ reason: 'NO_RESTORE_POINT' });
  expect(await periodsOf(await readContents(store))).toMatchObject([{ to: { number: last } }, { bases: 1 }]);
  expect([await restored({ number: last }), await restored()]).toEqual([['one'], ['one', 'two']]);
});

it('saves a new base if a segment has vanished from the target', async () => {
  await buy('one');
  const vanished = await newest();
  await buy('two');
  target.objects.delete(store.pathOf(segmentName(vanished)));
  running.stop();
  running = start();
  await sim.sleep(8_000);
  expect(await restored()).toEqual(['one', 'two']);
  expect((await readContents(store)).bases).toHaveLength(2);
});

it('lists the periods around a corrupt segment that has ended a series', async () => {
  await buy('one');
  const corrupt = await newest();
  running.stop();
  target.objects.get(store.pathOf(segmentName(corrupt)))!.fill(7, 60, 64);
  running = start();
  await sim.sleep(5_000);
  const onFault = vi.fn();
  expect(await periodsOf(await readContents(store), onFault)).toMatchObject([
    { to: { number: corrupt - 1 } },
    { to: { number: await newest() } },
  ]);
  expect(onFault.mock.calls).toMatchObject([[{ reason: 'SNAPSHOT_DAMAGED' }]]);
});

describe.each<[string, (path: string) => unknown]>([
  ['changed', (path) => target.objects.get(path)?.fill(7, 60, 64)],
  ['missing', (path) => target.objects.delete(path)],
  ['swapped', (path) => target.objects.set(path, target.objects.get(store.pathOf(segmentName(2)))!)],
])('a %s object', (_, damage) => {
  it('of the log ends the restore with the last usable point', async () => {
    await buy('one');
    const usable = await newest();
    await buy('two');
    await buy('three');
    damage(store.pathOf(segmentName(usable + 1)));
    const error = {
      reason: 'SNAPSHOT_DAMAGED',
      message: expect.stringContaining(`the last usable point is point ${usable} `),
    };
    await expect(restored()).rejects.toMatchObject(error);
    expect(await verifyBackup(job, await readContents(store))).toMatchObject({
      newest: { point: { number: usable } },
      faults: [{ reason: error.reason }],
    });
    expect(await restored({ number: usable })).toEqual(['one']);
  });

  it('of a base is reported, and an older base serves the same point', async () => {
    await buy('one');
    await nextDay();
    await buy('two');
    const contents = await readContents(store);
    damage(store.pathOf(pieceName(contents.bases[1]!.number, 0)));
    expect((await verifyBackup(job, contents)).faults).toMatchObject([{ reason: 'SNAPSHOT_DAMAGED' }]);
    expect(await restored()).toEqual(['one', 'two']);
    damage(store.pathOf(pieceName(contents.bases[0]!.number, 0)));
    await expect(restored()).rejects.toThrow('no point is usable');
  });
});

it('lists a later erasure, and has the erased address in no object after the retention and two days', async () => {
  const email = 'erased@buyer.example';
  const isStored = async (): Promise<boolean> => {
    const names = [...target.objects.keys()].map((path) => path.slice(store.pathOf('').length));
    return (await Promise.all(names.map((name) => store.read(name)))).some((bytes) => bytes.includes(email));
  };
  await sim.cluster.finish(client.orders.setContact({ email }, { buyer: 'ann' }));
  await nextDay();
  const before = await choose();
  await sim.cluster.finish(client.orders.eraseBuyer('ann'));
  await buy('one');
  expect([...(await changesAfter(job, await readContents(store), before)).erased]).toEqual(['ann']);
  await nextDay();
  await nextDay();
  expect(await isStored()).toBe(true);
  await nextDay();
  await nextDay();
  expect(await isStored()).toBe(false);
  const [period] = await periodsOf(await readContents(store));
  expect(period!.from.endedMs).toBeLessThanOrEqual(clock.wallMs() - 2 * DAY_MS);
  expect(await restored({ number: period!.from.number })).toEqual(['one']);
});

it('reports a retention that cannot delete', async () => {
  vi.spyOn(target, 'delete').mockRejectedValue(new Error('the object is locked'));
  for (let day = 0; day < 5; day += 1) await nextDay();
  await sim.sleep(30_000);
  expect(running.shipper.report).toMatchObject({ retentionOverdue: true, cause: 'the object is locked' });
});

/** A start checks the target, as the process otherwise does every ten minutes. */
async function restart(): Promise<void> {
  running.stop();
  running = start();
  await sim.sleep(6_000);
}

function truncate(name: string): void {
  target.objects.set(store.pathOf(name), target.objects.get(store.pathOf(name))!.subarray(0, -1));
}

const baseNumbers = async (): Promise<readonly number[]> => (await readContents(store)).finished;

it('reports a truncated segment of an old period, saves one base for it, and forgets it after a requested base', async () => {
  await buy('one');
  const cut = await newest();
  await buy('two');
  await nextDay();
  truncate(segmentName(cut));
  await restart();
  await restart();
  expect(running.shipper.report.damage).toContain(segmentName(cut));
  expect(await baseNumbers()).toHaveLength(3);
  expect(await periodsOf(await readContents(store))).toMatchObject([
    { to: { number: cut - 1 } },
    { bases: 2 },
  ]);
  const before = await choose();
  await sim.cluster.finish(client.kv.put(BASE_REQUEST_KEY, 'now'));
  await sim.sleep(6_000);
  expect(await sim.cluster.finish(client.kv.get(BASE_REQUEST_KEY))).toBeUndefined();
  await restart();
  expect(running.shipper.report.damage).toBeUndefined();
  expect(await baseNumbers()).toHaveLength(4);
  expect(await changesAfter(job, await readContents(store), before)).toMatchObject({ writes: 0 });
});

it('frees a full target once it has the lock, but leaves an unfinished base until it has written a segment', async () => {
  await nextDay();
  const [old, kept] = await baseNumbers();
  running.stop();
  const unfinished = store.pathOf(pieceName(old! - 1, 0));
  target.objects.set(unfinished, Buffer.of(1));
  const full = vi.spyOn(target, 'create').mockRejectedValue(unusable(target, 'no space left', true));
  const lock = await sim.cluster.finish(client.kv.lock(retentionLockKey('tickets')));
  clock.offsetMs += 2 * DAY_MS;
  await restart();
  expect(await baseNumbers()).toEqual([old, kept]);
  await sim.cluster.finish(lock.release());
  await sim.sleep(10_000);
  expect([await baseNumbers(), target.objects.has(unfinished)]).toEqual([[kept], true]);
  full.mockRestore();
  await sim.sleep(6_000);
  expect(target.objects.has(unfinished)).toBe(false);
});

it('counts the later writes of plain keys, and lists a large deletion with the point before it', async () => {
  const chosen = await choose();
  for (let at = 0; at < 20; at += 1) await sim.railway.kv.put(`k${at}`, '<kept>');
  await sim.sleep(2_000);
  const before = await newest();
  await sim.railway.kv.deletePrefix('k');
  await sim.sleep(2_000);
  const contents = await readContents(store);
  expect(await changesAfter(job, contents, chosen)).toMatchObject({ writes: 40, purchases: 0 });
  expect(await changesSince(job, contents, 0)).toMatchObject([{ deleted: 20, before: { number: before } }]);
});

it('finds a later erasure in the index or in its segment, and admits the loss of both', async () => {
  const chosen = await choose();
  await buy('one');
  await sim.cluster.finish(client.orders.eraseBuyer('ann'));
  for (const name of ['two', 'three', 'four']) await buy(name);
  const contents = await readContents(store);
  const index = [...target.objects.keys()].find((path) => path.includes('erasures/'))!;
  const segment = index.replace('erasures', 'log');
  const get = vi.spyOn(target, 'get');
  const without = (...lost: string[]) => {
    get.mockImplementation(async (path) => (lost.includes(path) ? undefined : target.objects.get(path)));
    return changesAfter(job, contents, chosen);
  };
  const whole = { purchases: 4, erased: new Set(['ann']), isWhole: true };
  expect(await without(segment)).toMatchObject(whole);
  expect(get).toHaveBeenCalledTimes(2);
  expect(await without(index)).toMatchObject(whole);
  expect(await without(index, segment)).toMatchObject({ purchases: 4, isWhole: false });
});

it('finds the writes, erasures, pauses and faults of segments without totals', async () => {
  const number = await newest();
  await sim.cluster.finish(client.orders.eraseBuyer('ann'));
  await buy('one');
  clock.offsetMs += 100_000;
  await buy('two');
  const cut = await newest();
  await buy('three');
  running.stop();
  await store.deleteBelow('erasures/', Infinity);
  let previous = '';
  for (const each of await store.numbers('log/')) {
    const { header, logs } = await readSegment(store, each);
    const bytes = encodeSegment({ ...header, previous, totals: undefined }, logs);
    previous = hashOf(bytes);
    target.objects.delete(store.pathOf(segmentName(each)));
    await store.create(segmentName(each), bytes, (attempt) => attempt());
  }
  await restart();
  await buy('four');
  const contents = await readContents(store);
  expect(await changesAfter(job, contents, await choose({ number }))).toMatchObject({
    purchases: 4,
    erased: new Set(['ann']),
    isWhole: true,
  });
  expect(await periodsOf(contents)).toMatchObject([{}, { to: { number: contents.last } }]);
  truncate(segmentName(cut));
  expect((await periodsOf(contents)).at(-1)?.to.number).toBe(cut - 1);
});

it('keeps the older base if the next one is corrupt at its right size, and reads that one once', async () => {
  await nextDay();
  await buy('one');
  const number = await newest();
  const piece = store.pathOf(pieceName((await baseNumbers())[1]!, 0));
  target.objects.get(piece)!.fill(7, 60, 64);
  const get = vi.spyOn(target, 'get');
  clock.offsetMs += DAY_MS;
  await nextDay();
  expect(get.mock.calls.filter(([path]) => path === piece)).toHaveLength(1);
  expect(running.shipper.report.damage).toContain(piece);
  expect(await restored({ number })).toEqual(['one']);
  for (let day = 0; day < 3; day += 1) await nextDay();
  expect([target.objects.has(piece), running.shipper.report.damage]).toEqual([false, undefined]);
});

it('keeps the older base if the first segment of the next one is corrupt at its right size', async () => {
  await buy('one');
  const number = await newest();
  await nextDay();
  target.objects.get(store.pathOf(segmentName((await baseNumbers())[1]!)))!.fill(7, 60, 64);
  clock.offsetMs += DAY_MS;
  await nextDay();
  expect(await restored({ number })).toEqual(['one']);
});

it('keeps and finds the points before a base that was saved while the clock was behind', async () => {
  await buy('one');
  const beforeMs = clock.wallMs();
  await buy('two');
  clock.offsetMs -= 10 * DAY_MS;
  await sim.sleep(5_000);
  clock.offsetMs += 10 * DAY_MS;
  await sim.sleep(5_000);
  expect(await baseNumbers()).toHaveLength(3);
  expect(await restored({ beforeMs })).toEqual(['one']);
});

it.each(['base', 'erasures'])('finds and prunes a backup that has only its folder %s', async (folder) => {
  await sim.cluster.finish(client.orders.eraseBuyer('ann'));
  await buy('one');
  await target.delete([...target.objects.keys()].filter((path) => !path.includes(folder)));
  expect(await clustersAt(target)).toEqual(['tickets']);
  await pruneCluster(store);
  expect(target.objects.size).toBe(0);
});

it('lets a restore with read access alone finish a point that expires meanwhile, and deletes it half a day later', async () => {
  await buy('one');
  const number = await newest();
  await nextDay();
  await nextDay();
  const refuse = (): never => expect.unreachable('the restore writes to the target');
  const { name } = target;
  const reader = store.through({
    ...{ name, create: refuse, delete: refuse, close() {} },
    get: (path) => target.get(path),
    list: (...call) => target.list(...call),
  });
  const contents = await readContents(reader);
  const chosen = await choosePoint(job, contents, { number });
  await nextDay();
  await expect(choose({ number })).rejects.toMatchObject({ reason: 'NO_RESTORE_POINT' });
  await restart();
  const { manifest } = await verifyDirectory(job, await snapshotOfPoint(job, contents, chosen, [], work));
  expect(manifest.groups.length).toBeGreaterThan(0);
  clock.offsetMs += DAY_MS / 2;
  await restart();
  const pieces = [...target.objects.keys()].filter((path) =>
    path.startsWith(store.pathOf(baseFolder(chosen.base.number))),
  );
  expect([pieces, target.objects.has(store.pathOf(segmentName(number)))]).toEqual([[], false]);
});

describe('the backup of a former cluster', () => {
  const record = { from: 'tickets', savedMs: 0, restoredMs: 0, addresses: [], stoppedSales: true };
  const isStored = (): boolean => [...target.objects.keys()].some((path) => path.startsWith('tickets/'));
  const setRecord = (facts: object) =>
    sim.cluster.finish(restoreRecords(client.kv).put('next', { ...record, ...facts }));

  /** Restarts the backup under the id of the restored cluster, because a start checks the target. */
  async function afterDays(days: number): Promise<void> {
    running.stop();
    clock.offsetMs += days * DAY_MS;
    running = start(store.of('next'));
    await sim.sleep(8_000);
  }

  it('expires when the retention has passed since the reconciliation', async () => {
    await setRecord({ expiresBackup: true });
    await afterDays(5);
    await setRecord({ expiresBackup: true, reconciledMs: clock.wallMs() });
    await afterDays(1.5);
    expect((await choose()).point.exact).toBe(true);
    await afterDays(1);
    await expect(choose()).rejects.toMatchObject({ reason: 'NO_RESTORE_POINT' });
    expect(isStored()).toBe(true);
    await afterDays(1);
    expect([isStored(), running.shipper.report.formerClusters]).toEqual([false, undefined]);
  });

  it('stays while that cluster still writes it, as it does beside a drill', async () => {
    await setRecord({ expiresBackup: true, reconciledMs: clock.wallMs() - 30 * DAY_MS });
    await afterDays(0);
    expect((await choose()).point.exact).toBe(true);
  });

  it.each([
    ['release 0.9 has restored it', () => setRecord({ reconciledMs: 0 })],
    ['no restore names it', async () => {}],
  ])('is only reported until it is pruned, if %s', async (_, prepare) => {
    await prepare();
    await afterDays(10);
    await afterDays(10);
    expect((await choose()).point.exact).toBe(true);
    const { backup } = await sim.cluster.finish(client.cluster.nodeStatus(sim.cluster.nodes[0]!.id));
    expect(backup?.formerClusters).toEqual(['tickets']);
    await pruneCluster(store);
    await afterDays(0);
    expect(running.shipper.report.formerClusters).toBeUndefined();
  });
});
