import { describe, expect, test } from 'vitest';
import { lineKey, trainKey } from '../proto/keys.js';
import { SlotFile } from './log/slot-file.js';
import { DiskError, PROMPT_HOOKS } from './memory/faults.js';
import { MemoryDisk } from './memory/memory-disk.js';
import { NodeStore } from './node-store.js';
import { decodeRowKey, TABLE_ROWS } from './state/physical-key.js';
import { StoreError } from './store-error.js';
import { collect, EVENTS, fill, lineIndex, scrubbed, stream } from './testing/rows.js';
import {
  append,
  entries,
  entry,
  hard,
  IDENTITY,
  metaOf,
  newDisk,
  newGroup,
  openNode,
  run,
  TEST_LIMITS,
  testEnv,
  value,
} from './testing/world.js';
import { groupBucket } from './tickets/buckets.js';

describe('the identity of a directory', () => {
  test('each start raises the incarnation, durably', async () => {
    const disk = await newDisk();
    for (let start = 1; start < 4; start += 1) {
      expect((await openNode(disk)).incarnation).toBe(start);
      disk.crash();
    }
    expect(await NodeStore.identityOf(disk)).toMatchObject({ ...IDENTITY, incarnation: 3 });
  });

  test('the boot ids are stored under the key "lives"', async () => {
    const disk = await newDisk();
    const { identity } = await openNode(disk);
    disk.crash();
    const { payload } = await SlotFile.open(disk, 'identity');
    expect(Buffer.from(payload).toString()).toBe(
      `{"cluster":"c1","node":"n1","format":17,"incarnation":1,"lives":[${identity.bootIds[0]}],"starts":[${identity.starts[0]}]}`,
    );
    expect(await NodeStore.identityOf(disk)).toStrictEqual(identity);
  });

  test('a directory of another cluster or node is refused, and so is none at all', async () => {
    const open = (identity: { cluster: string; node: string }, disk: MemoryDisk) =>
      NodeStore.open(disk, { ...identity, env: testEnv(), limits: TEST_LIMITS });
    await expect(open({ cluster: 'c2', node: 'n1' }, await newDisk())).rejects.toMatchObject({
      code: 'WRONG_CLUSTER',
    });
    await expect(open({ cluster: 'c1', node: 'n2' }, await newDisk())).rejects.toMatchObject({
      code: 'WRONG_NODE',
    });
    await expect(open(IDENTITY, new MemoryDisk())).rejects.toMatchObject({ code: 'NOT_FOUND' });
    const disk = await newDisk();
    disk.wipe();
    await expect(openNode(disk)).rejects.toMatchObject({ code: 'NOT_FOUND' });
    await expect(NodeStore.create(await newDisk(), IDENTITY)).rejects.toMatchObject({
      code: 'ALREADY_EXISTS',
    });
  });

  test('a directory in use is refused, and its incarnation stays', async () => {
    const disk = await newDisk();
    await openNode(disk);
    await expect(openNode(disk)).rejects.toMatchObject({ code: 'LOCKED' });
    disk.crash();
    expect((await openNode(disk)).incarnation).toBe(2);
  });

  test('an old directory is raised to the floor when it is opened', async () => {
    const disk = await newDisk();
    const file = await SlotFile.open(disk, 'identity');
    await file.write(Buffer.from('{"cluster":"c1","node":"n1","format":2,"incarnation":4}'));
    await file.close();
    await openNode(disk);
    disk.crash();
    expect(await NodeStore.identityOf(disk)).toMatchObject({ format: 17, incarnation: 5 });
  });

  test('the directory format is raised before a row of the newest level is written or received', async () => {
    const disk = await newDisk();
    const store = await openNode(disk);
    const state = await newGroup(store, metaOf(2, 'jinghu'));
    await append(store, 2, entries(2, 9, 1), hard(1, 1, 9));
    await state.load(groupBucket(2));
    const write = async (row: string, index: number): Promise<number> => {
      state.put(groupBucket(2), row, new Uint8Array());
      await state.checkpoint({ index, term: 1 }, {});
      return (await NodeStore.identityOf(disk)).format;
    };
    expect(await write('b', 5)).toBe(17);
    const order: string[] = [];
    disk.hooks = {
      ...PROMPT_HOOKS,
      schedule: (operation, complete) => {
        if (operation.kind === 'write' || operation.kind === 'fileWrite') order.push(operation.target);
        PROMPT_HOOKS.schedule(operation, complete);
      },
    };
    expect([await write('d', 6), order]).toEqual([18, ['identity', 'state']]);

    const other = await newDisk();
    await (await openNode(other)).stageSnapshot(2, 1, stream(await collect(state)));
    expect((await NodeStore.identityOf(other)).format).toBe(18);
  });

  test('a transient read error ends the process or the start, and marks no replica as damaged', async () => {
    const disk = await newDisk();
    const env = testEnv();
    const store = await openNode(disk, env);
    const state = await newGroup(store, metaOf(2, 'jinghu'));
    const unusable = new StoreError('UNUSABLE', 'too many open files');
    disk.hooks = { ...PROMPT_HOOKS, fail: ({ kind }) => (kind === 'read' ? unusable : undefined) };
    void state.load(run('jinghu'));
    for (let i = 0; i < 50; i += 1) await Promise.resolve();
    expect(env.fatals).toEqual([expect.stringMatching(/can no longer be read.*too many open files/)]);
    disk.crash();
    for (const target of ['identity', 'slots', 'log', 'state', 'peers']) {
      disk.hooks = {
        ...PROMPT_HOOKS,
        fail: (operation) =>
          operation.kind === 'open' && operation.target === target ? unusable : undefined,
      };
      await expect(openNode(disk)).rejects.toBe(unusable);
      disk.crash();
    }
    disk.hooks = PROMPT_HOOKS;
    const again = await openNode(disk);
    expect(again.incarnation).toBe(2);
    expect(again.replicas()).toMatchObject([{ kind: 'live', group: 2 }]);
  });

  test('a node exits if its directory is removed, and recovers everything once it is restored', async () => {
    const disk = await newDisk();
    const env = testEnv();
    let look = () => {};
    const clock = {
      ...env.clock,
      after: (_ms: number, run: () => void) => {
        look = run;
        return { cancel() {} };
      },
    };
    await newGroup(await openNode(disk, { ...env, clock }), metaOf(2, 'jinghu'));
    const looks = async () => {
      look();
      for (let i = 0; i < 20; i += 1) await Promise.resolve();
    };
    await looks();
    expect(env.fatals).toEqual([]);
    disk.takeAway('moved');
    await looks();
    expect(env.fatals).toEqual([expect.stringMatching(/moved or replaced.*the directory was moved/)]);
    disk.crash();
    await expect(openNode(disk)).rejects.toMatchObject({ code: 'NOT_FOUND' });
    disk.bringBack();
    expect((await openNode(disk)).replicas()).toMatchObject([{ kind: 'live', group: 2 }]);
  });

  test('a missing file or database is not treated as corruption, because it may be restored', async () => {
    const disk = await newDisk();
    const whole = disk.image();
    for (const part of ['log', 'state', 'slots']) {
      disk.restore({
        engines: whole.engines.filter(([name]) => name !== part),
        files: whole.files.filter(([name]) => name !== part),
      });
      await expect(openNode(disk)).rejects.toMatchObject({
        code: 'NOT_FOUND',
        message: expect.stringMatching(/is missing.*restore it/) as string,
      });
    }
    disk.restore(whole);
    expect((await openNode(disk)).incarnation).toBe(1);
  });

  test('an older binary refuses a newer format, and the message explains why', async () => {
    const disk = await newDisk();
    const file = await SlotFile.open(disk, 'identity');
    await file.write(Buffer.from(JSON.stringify({ ...IDENTITY, format: 99, incarnation: 1 })));
    await expect(openNode(disk)).rejects.toMatchObject({ code: 'NEWER_FORMAT' });
    await expect(openNode(disk)).rejects.toThrow(/newer binary/);
  });

  test('a node that ran out of space gives up its reserve to start again, and keeps a new one later', async () => {
    const limits = { ...TEST_LIMITS, reserveBytes: 100_000 };
    const disk = new MemoryDisk();
    await NodeStore.create(disk, IDENTITY, limits);
    const open = () => NodeStore.open(disk, { ...IDENTITY, env: testEnv(), limits });
    const full = disk.usedBytes;
    disk.capacityBytes = full;
    const store = await open();
    expect(disk.usedBytes).toBeLessThan(full - 90_000);
    await newGroup(store, metaOf(2, 'jinghu'));
    await store.close();
    disk.capacityBytes = full * 4;
    await (await open()).close();
    expect(disk.usedBytes).toBeGreaterThan(100_000);
  });

  test('a start that needs more than the free space gives up the reserve, and otherwise names what to free', async () => {
    const MIB = 1 << 20;
    const limits = { ...TEST_LIMITS, reserveBytes: MIB };
    /** Its databases open only if there is space to flush their write-ahead logs. */
    class FlushingDisk extends MemoryDisk {
      logBytes = 0;
      startBytes = async (): Promise<number> => this.logBytes;
      override async openEngine(...args: Parameters<MemoryDisk['openEngine']>) {
        if (this.usedBytes + this.logBytes > this.capacityBytes) throw new DiskError('ENOSPC', 'a flush');
        return await super.openEngine(...args);
      }
    }
    const disk = new FlushingDisk();
    await NodeStore.create(disk, IDENTITY, limits);
    const start = async () => (await NodeStore.open(disk, { ...IDENTITY, env: testEnv(), limits })).close();
    disk.capacityBytes = disk.usedBytes + 3 * MIB;
    disk.logBytes = 3.5 * MIB;
    await start();
    disk.logBytes = 9.5 * MIB;
    await expect(start()).rejects.toThrow(/the disk is full, with \d MiB free\. Next: free 6 MiB/);
    disk.capacityBytes += 6 * MIB;
    await start();
  });

  test('a reserve of another size is given up too, and is resized at the next start', async () => {
    const disk = new MemoryDisk();
    await NodeStore.create(disk, IDENTITY, { ...TEST_LIMITS, reserveBytes: 2_000_000 });
    const usedWith = async (reserveBytes: number): Promise<number> => {
      const limits = { ...TEST_LIMITS, reserveBytes };
      await (await NodeStore.open(disk, { ...IDENTITY, env: testEnv(), limits })).close();
      return Math.floor(disk.usedBytes / 1_000_000);
    };
    expect([await usedWith(1_000_000), await usedWith(3_000_000)]).toEqual([1, 3]);
    disk.capacityBytes = disk.usedBytes;
    expect(await usedWith(4_000_000)).toBe(0);
  });

  test('ENOSPC ends the process, and what was acknowledged before is there afterwards', async () => {
    const disk = await newDisk();
    const env = testEnv();
    const store = await openNode(disk, env);
    await newGroup(store, metaOf(2, 'jinghu'));
    disk.capacityBytes = disk.usedBytes + 5000;
    let done = 1;
    for (let index = 2; index < 100 && env.fatals.length === 0; index += 1) {
      store.log.submit({
        group: 2,
        replica: 1,
        hardState: hard(1),
        entries: [entry(index, 1, 'x'.repeat(100))],
        done: () => (done = index),
      });
      for (let i = 0; i < 50; i += 1) await Promise.resolve();
    }
    expect(env.fatals[0]).toContain(new DiskError('ENOSPC', '').code);
    disk.crash();
    disk.capacityBytes = Number.POSITIVE_INFINITY;
    expect((await openNode(disk)).log.group(2).lastIndex()).toBe(done);
  });
});

describe('a removed replica', () => {
  test('is deleted with its rows and its log, and older ones are refused permanently', async () => {
    const disk = await newDisk();
    let store = await openNode(disk);
    const bare = disk.keys('state').length;
    const state = await newGroup(store, metaOf(2, 'jinghu'));
    const other = await newGroup(store, metaOf(3, 'jingguang'));
    await append(store, 2, entries(2, 9, 1), hard(1, 1, 9));
    await append(store, 3, entries(2, 9, 1), hard(1, 1, 9));
    await fill(state, 'jinghu', ['G1', 'G2'], 9);
    await fill(other, 'jingguang', ['G3'], 9);
    await store.removeGroup(2, 5);
    expect(await store.createGroup(metaOf(2, 'jinghu', { replica: 4 }))).toEqual({
      kind: 'tombstoned',
      leastReplica: 5,
    });
    expect(() => state.put(EVENTS, 'x', value('x'))).toThrow();
    disk.crash();
    store = await openNode(disk);
    expect(store.replicas()).toMatchObject([
      { kind: 'tombstone', group: 2, leastReplica: 5 },
      { kind: 'live', group: 3 },
    ]);
    expect(await scrubbed(store.state.openGroup(3))).toBeGreaterThan(3);
    await store.removeGroup(3, 2);
    expect(disk.keys('state')).toHaveLength(bare);
    expect(disk.keys('log').filter((key) => key[0] === 3)).toEqual([]);
    await newGroup(store, metaOf(2, 'jinghu', { replica: 5 }));
  });

  test('keeps its data across restarts while it is only marked as damaged', async () => {
    const disk = await newDisk();
    let store = await openNode(disk);
    const state = await newGroup(store, metaOf(2, 'jinghu'));
    await append(store, 2, entries(2, 9, 1), hard(1, 1, 9));
    await fill(state, 'jinghu', ['G1'], 9);
    const bytes = [disk.keys('log').length, disk.keys('state').length];
    await store.markDamaged(2, 1, 'seen by the scrubber');
    expect(() => store.state.openGroup(2)).toThrow();
    disk.crash();
    store = await openNode(disk);
    expect(store.replicas()).toMatchObject([
      { kind: 'damaged', group: 2, replica: 1, reason: 'seen by the scrubber' },
    ]);
    expect([disk.keys('log').length - 1, disk.keys('state').length]).toEqual(bytes);
    expect(await store.createGroup(metaOf(2, 'jinghu', { replica: 2 }))).toEqual({ kind: 'exists' });
    expect(await store.createGroup(metaOf(7, 'jinghu'))).toEqual({ kind: 'overlap', groups: [2] });
    await store.removeGroup(2, 2);
    await newGroup(store, metaOf(2, 'jinghu', { replica: 2 }));
  });

  test('is not revived by a checkpoint that was running when it was marked as damaged', async () => {
    const disk = await newDisk();
    const store = await openNode(disk);
    const bare = disk.keys('state').length;
    const state = await newGroup(store, metaOf(2, 'jinghu'));
    await append(store, 2, entries(2, 9, 1), hard(1, 1, 9));
    await state.load(run('jinghu', 'G1'));
    state.put(run('jinghu', 'G1'), 'p', value('plan'));
    let goOn = (): void => undefined;
    disk.hooks = {
      ...PROMPT_HOOKS,
      schedule: (operation, complete) => {
        const first = operation.kind === 'write' && operation.target === 'state';
        if (first) {
          disk.hooks = PROMPT_HOOKS;
          goOn = complete;
        } else PROMPT_HOOKS.schedule(operation, complete);
      },
    };
    const checkpoint = state.checkpoint({ index: 9, term: 1 }, {});
    await store.markDamaged(2, 1, 'a majority contradicts it');
    const removed = store.removeGroup(2, 2);
    for (let turn = 0; turn < 500; turn += 1) await Promise.resolve();
    goOn();
    await Promise.all([checkpoint, removed]);
    expect(disk.keys('state')).toHaveLength(bare);
  });

  test('deletes only its own rows, and skips those that other groups own', async () => {
    const store = await openNode(await newDisk());
    const state = await newGroup(store, metaOf(2, 'jinghu'));
    await append(store, 2, entries(2, 9, 1), hard(1, 1, 9));
    await fill(state, 'jinghu', ['G1', 'G2'], 9);
    const left = metaOf(9, 'jinghu', { range: { start: lineKey('jinghu'), end: trainKey('jinghu', 'G2') } });
    store.state.claim(9, [left.range]);
    await store.removeGroup(2, 2);
    const rest = [];
    for await (const { key } of store.state.rowsOf(TABLE_ROWS, [{ from: '', to: '\xff' }]))
      rest.push(decodeRowKey(key));
    const g1 = run('jinghu', 'G1');
    expect(rest.map((at) => at?.bucket)).toEqual([g1, g1, g1, lineIndex('jinghu')]);
  });
});
