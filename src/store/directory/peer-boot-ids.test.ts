import { describe, expect, test } from 'vitest';
import { SlotFile } from '../log/slot-file.js';
import { DiskError } from '../memory/faults.js';
import { MemoryDisk } from '../memory/memory-disk.js';
import { newDisk, openNode, testEnv } from '../testing/world.js';
import { PEERS_FILE, PeerBootIds } from './peer-boot-ids.js';

const turns = async (): Promise<void> => {
  for (let turn = 0; turn < 20; turn += 1) await Promise.resolve();
};

const boot = (incarnation: number, bootId: number) => ({
  incarnation,
  bootIds: [bootId],
  starts: [],
  batch: 0,
  joined: 0,
});

const FILE_BYTES = 2 * 64 * 1024;

describe('the boot ids of peers', () => {
  test('are persisted in batches, and survive a power cut', async () => {
    const disk = new MemoryDisk();
    const records = await PeerBootIds.open(disk, testEnv());
    records.record('n2', boot(5, 77));
    expect(records.isDurable('n2', 5)).toBe(false);
    records.record('n3', boot(2, 33));
    records.record('n2', boot(6, 78));
    await turns();
    expect([5, 6, 7].map((incarnation) => records.isDurable('n2', incarnation))).toEqual([true, true, false]);
    disk.crash();
    const again = await PeerBootIds.open(disk, testEnv());
    expect(again.of('n2')).toEqual(boot(6, 78));
    expect(again.of('n3')).toEqual(boot(2, 33));
    expect(again.isDurable('n3', 2)).toBe(true);
    expect(again.of('n4')).toBeUndefined();
  });

  test('are written for a new batch only by a flush or at the close, and never if nothing has changed', async () => {
    const disk = new MemoryDisk();
    const records = await PeerBootIds.open(disk, testEnv());
    const first = boot(5, 77);
    records.record('n2', first);
    await records.flush();
    let writes = 0;
    disk.hooks = {
      ...disk.hooks,
      fail: ({ kind }) => {
        if (kind === 'fileWrite') writes += 1;
        return undefined;
      },
    };
    await records.flush();
    records.record('n2', { ...first, batch: 8 });
    await turns();
    expect(writes).toBe(0);
    await records.flush();
    expect(writes).toBe(1);
    records.record('n2', { ...first, batch: 9 });
    await records.close();
    expect((await PeerBootIds.open(disk, testEnv())).of('n2')?.batch).toBe(9);
  });

  test('are read from the three columns of an older version', async () => {
    const disk = new MemoryDisk();
    await SlotFile.create(disk, PEERS_FILE, Buffer.from('[["n2",5,77]]'), FILE_BYTES / 2);
    expect((await PeerBootIds.open(disk, testEnv())).of('n2')).toEqual({ ...boot(5, 77), joined: 5 });
  });

  test('are stored under the key "lives"', async () => {
    const disk = new MemoryDisk();
    const record = {
      incarnation: 5,
      bootIds: [77, 76],
      starts: [9, 3],
      batch: 12,
      joined: 4,
      refusal: 'old',
    };
    const records = await PeerBootIds.open(disk, testEnv());
    records.record('n2', record);
    await records.close();
    const { payload } = await SlotFile.open(disk, PEERS_FILE, FILE_BYTES / 2);
    expect(Buffer.from(payload).toString()).toBe(
      '[["n2",5,77,{"lives":[77,76],"starts":[9,3],"batch":12,"joined":4,"refusal":"old"}]]',
    );
    expect((await PeerBootIds.open(disk, testEnv())).of('n2')).toStrictEqual(record);
  });

  test('are not accepted before they are durable', async () => {
    const disk = new MemoryDisk();
    const records = await PeerBootIds.open(disk, testEnv());
    records.record('n2', boot(5, 77));
    disk.crash();
    await turns();
    expect(records.isDurable('n2', 5)).toBe(false);
    expect((await PeerBootIds.open(disk, testEnv())).of('n2')).toBeUndefined();
  });

  test('the file is created if an older version or a crash left it missing or incomplete', async () => {
    const disk = await newDisk();
    await disk.removeFile(PEERS_FILE);
    expect((await openNode(disk)).peerBootIds.of('n2')).toBeUndefined();
    disk.crash();
    await disk.removeFile(PEERS_FILE);
    const file = await disk.openFile(PEERS_FILE, { create: true });
    await file.write(0, new Uint8Array(100));
    expect((await openNode(disk)).peerBootIds.of('n2')).toBeUndefined();
  });

  test('an unreadable file is rejected with the next step', async () => {
    const disk = await newDisk();
    for (const slot of [0, 1]) disk.flipFileBit(PEERS_FILE, slot * (FILE_BYTES / 2) * 8 + 200);
    await expect(openNode(disk)).rejects.toMatchObject({
      code: 'DAMAGED',
      message: expect.stringContaining('delete the file') as string,
    });
  });

  test('a failed write ends the process', async () => {
    const disk = new MemoryDisk();
    const env = testEnv();
    const records = await PeerBootIds.open(disk, env);
    disk.hooks = {
      ...disk.hooks,
      fail: ({ kind }) => (kind === 'fileWrite' ? new DiskError('EIO', 'a write failed') : undefined),
    };
    records.record('n2', boot(5, 77));
    await turns();
    expect(env.fatals).toHaveLength(1);
    expect(records.isDurable('n2', 5)).toBe(false);
  });

  test('of the largest cluster all fit, with the longest ids and the most boots', async () => {
    const disk = new MemoryDisk();
    const records = await PeerBootIds.open(disk, testEnv());
    const names = Array.from({ length: 256 }, (_, at) => String(at).padEnd(63, 'x'));
    const bootIds = Array.from({ length: 16 }, (_, at) => 2 ** 32 - at);
    const starts = bootIds.map((_, at) => 999_999_999_999 - at);
    const record = { incarnation: 999_999, bootIds, starts, batch: 999_999_999_999, joined: 999_999 };
    const refusal = 'x'.repeat(1_000);
    for (const name of names) records.record(name, name === names[0] ? { ...record, refusal } : record);
    await records.flush();
    expect(names.filter((name) => !records.isDurable(name, record.incarnation))).toEqual([]);
    const again = await PeerBootIds.open(disk, testEnv());
    expect([...again.all().keys()]).toEqual(names);
    const newest = { bootIds: bootIds.slice(0, 4), starts: starts.slice(0, 4) };
    expect(again.of(names[0]!)).toEqual({ ...record, ...newest, refusal });
  });

  test('the oldest peers are dropped when the file is full', async () => {
    const records = await PeerBootIds.open(new MemoryDisk(), testEnv());
    const name = (at: number): string => `node-${'x'.repeat(100)}-${at}`;
    for (let at = 0; at < 1_000; at += 1) records.record(name(at), boot(1, at + 1));
    await turns();
    expect(records.of(name(0))).toBeUndefined();
    expect(records.isDurable(name(999), 1)).toBe(true);
    records.record(name(0), boot(1, 1));
    await turns();
    expect(records.isDurable(name(0), 1)).toBe(true);
  });
});
