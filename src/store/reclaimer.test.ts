/** Disk space of deleted rows comes back, on the real database: the one in memory has none to give. */
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { temporaryFolder } from '../env/testing/temporary-folder.js';
import type { BoundedRange, Engine } from './engine.js';
import { LevelDisk } from './level/level-disk.js';
import { piecesOf } from './range-pieces.js';
import { type Holding, Reclaimer } from './reclaimer.js';
import { storedSize } from './state/stored-size.js';
import { testEnv } from './testing/world.js';

const MIB = 1 << 20;
const ROW_BYTES = 16 << 10;
let directory: string;
let engine: Engine;

beforeEach(async () => {
  directory = temporaryFolder();
  engine = await new LevelDisk(directory).openEngine('state', { create: true });
});
afterEach(() => engine.close());

const all = (line: string): BoundedRange => ({ gte: Buffer.from(line), lt: Buffer.from(`${line}~`) });

async function fill(line: string, bytes: number): Promise<void> {
  const rows = Array.from({ length: bytes / ROW_BYTES }, (_, i) => ({
    type: 'put' as const,
    key: Buffer.from(`${line}/G${String(i).padStart(6, '0')}`),
    value: randomBytes(ROW_BYTES),
  }));
  await engine.write(rows, { sync: false });
  await engine.compact(all(line)); // out of memory
}

const onDisk = (): number => {
  const folder = join(directory, 'state');
  const tables = readdirSync(folder).filter((name) => name.endsWith('.ldb'));
  return tables.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
};

const always = async () => true;
const guard = (mayStep = always, pieceBytes = 16 * MIB) => ({ mayStep, pieceBytes });

/** One look, to its end. */
async function look(
  holdings: readonly Holding[],
  worthBytes = 4 * MIB,
  hasSpace = always,
): Promise<Reclaimer> {
  const env = testEnv();
  const clock = {
    ...env.clock,
    after: (_ms: number, run: () => void) => {
      run();
      return { cancel() {} };
    },
  };
  const reclaimer = new Reclaimer({ env: { ...env, clock }, engine, holdings: () => holdings, worthBytes });
  reclaimer.sweep(0, guard(hasSpace));
  await reclaimer.settled();
  return reclaimer;
}

describe('disk space', () => {
  test('of deleted rows is freed, and live rows stay', async () => {
    await fill('jinghu', 12 * MIB);
    await fill('huning', 2 * MIB);
    await engine.clear(all('jinghu'));
    expect(onDisk()).toBeGreaterThan(13 * MIB);
    const holdings = [
      { owner: 'nobody', ranges: [all('jinghu')], liveBytes: 0 },
      { owner: 'group 2', ranges: [all('huning')], liveBytes: 2 * MIB },
    ];
    const { reclaimedBytes } = await look(holdings);
    expect(reclaimedBytes).toBeGreaterThan(11 * MIB);
    expect(onDisk()).toBeLessThan(3 * MIB);
    expect(await engine.scan(all('huning'), 1_000, 1e9)).toHaveLength((2 * MIB) / ROW_BYTES);
  });

  test('is not compacted if little would be freed', async () => {
    await fill('jinghu', 6 * MIB);
    const before = onDisk();
    expect(await look([{ owner: 'group 2', ranges: [all('jinghu')], liveBytes: 4 * MIB }])).toMatchObject({
      reclaimedBytes: 0,
    });
    await engine.clear(all('jinghu'));
    expect(await look([{ owner: 'nobody', ranges: [all('jinghu')], liveBytes: 0 }], 8 * MIB)).toMatchObject({
      reclaimedBytes: 0,
    });
    expect(onDisk()).toBe(before);
  });

  test('is compacted in pieces that cover the whole range', async () => {
    await fill('jinghu', 12 * MIB);
    const pieces = await Array.fromAsync(piecesOf(engine, all('j'), 2 * MIB));
    expect(pieces.length).toBeGreaterThanOrEqual(3);
    expect(pieces[0]?.gte).toEqual(all('j').gte);
    expect(pieces.at(-1)?.lt).toEqual(all('j').lt);
    for (const [at, { gte, lt }] of pieces.entries()) {
      expect(await engine.sizeOf({ gte, lt })).toBeLessThanOrEqual(4 * MIB);
      if (at > 0) expect(gte).toEqual(pieces[at - 1]?.lt);
      expect(lt.length).toBeLessThanOrEqual(pieces[0]!.lt.length); // or a large database would take quadratic time
    }
  });
});

test('a full disk gets back the space of a few deleted rows, and an idle one is left alone', async () => {
  await fill('jinghu', 10 * MIB);
  const before = onDisk();
  await engine.clear({ gte: Buffer.from('jinghu/G000100'), lt: Buffer.from('jinghu/G000164') });
  const reclaimer = new Reclaimer({ env: testEnv(), engine, holdings: () => [], worthBytes: 32 * MIB });
  const compact = vi.spyOn(engine, 'compact');
  let nowMs = 0;
  const compacts = async (writes: number, hasSpace = true): Promise<boolean> => {
    compact.mockClear();
    nowMs += 1e9;
    reclaimer.sweepAll(
      nowMs,
      writes,
      guard(async () => hasSpace),
    );
    await reclaimer.settled();
    return compact.mock.calls.length > 0;
  };
  // Passes that find no space do not count.
  expect([await compacts(1, false), await compacts(1, false)]).toEqual([false, false]);
  expect(await compacts(1)).toBe(true);
  expect(onDisk()).toBeLessThan(before - 0.9 * MIB);
  expect([await compacts(1), await compacts(1), await compacts(2)]).toEqual([true, false, true]);
});

describe('under an open view, which keeps the replaced tables,', () => {
  /** Returns by how much the tables have grown. The disk has no space for a further step once they have grown by `freeBytes`. */
  async function growth(freeBytes: number, run: (hasSpace: () => Promise<boolean>) => Promise<unknown>) {
    for (let table = 10; table < 42; table += 1) await fill(`jinghu/${table}`, 2 * MIB);
    // Every table must be rewritten, because every table loses a row.
    const pairs = await engine.scan(all('jinghu'), 1e6, 1e9);
    const ops = pairs.filter((_, at) => at % 16 === 0).map(({ key }) => ({ type: 'del', key }) as const);
    await engine.write(ops, { sync: false });
    const view = engine.snapshot();
    const before = onDisk();
    await run(async () => onDisk() - before < freeBytes);
    const grown = onDisk() - before;
    await view.close();
    return grown;
  }

  test('the pass over a full disk ends when the space runs out', async () => {
    const reclaimer = new Reclaimer({ env: testEnv(), engine, holdings: () => [], worthBytes: 32 * MIB });
    const grown = await growth(8 * MIB, (hasSpace) => {
      reclaimer.sweepAll(0, 1, guard(hasSpace, 4 * MIB));
      return reclaimer.settled();
    });
    expect(grown).toBeGreaterThanOrEqual(8 * MIB);
    expect(grown).toBeLessThan(48 * MIB);
  });

  test('the periodic compaction ends when the space runs out', async () => {
    const holdings = [{ owner: 'group 2', ranges: [all('jinghu')], liveBytes: MIB }];
    const grown = await growth(8 * MIB, (hasSpace) => look(holdings, 4 * MIB, hasSpace));
    expect(grown).toBeGreaterThanOrEqual(8 * MIB);
    expect(grown).toBeLessThan(48 * MIB);
  });
});

test('a complete compaction removes a row that was written and deleted in one write buffer', async () => {
  const [key, value] = [Buffer.from('jinghu/alice'), randomBytes(32)];
  const meta = { type: 'put', key: Uint8Array.of(1, 0), value: Uint8Array.of(1) } as const;
  await engine.write([meta, { type: 'put', key, value }], { sync: false });
  await engine.write([meta, { type: 'del', key }], { sync: false });
  const folder = join(directory, 'state');
  const isStored = () => readdirSync(folder).some((name) => readFileSync(join(folder, name)).includes(value));
  const reclaimer = await look([]);
  expect([await reclaimer.compact(guard(async () => false)), isStored()]).toEqual([false, true]);
  expect([await reclaimer.compact(guard()), isStored()]).toEqual([true, false]);
});

test('deleted rows count as reclaimable before they are worth a compaction', async () => {
  await fill('jinghu', 3 * MIB);
  const { reclaimableBytes } = await look([
    { owner: 'group 2', ranges: [all('jinghu')], liveBytes: 2 * MIB },
  ]);
  expect(reclaimableBytes / MIB).toBeCloseTo(1, 1);
});

test.each([
  ['random values', () => randomBytes(2_000)],
  ['tiny values', () => Buffer.from('1')],
  [
    'JSON',
    () =>
      Buffer.from(JSON.stringify([...randomBytes(50)].map((seats) => ({ from: 'Aport Central', seats })))),
  ],
])('the estimated size of %s is close to their size on disk', async (_, value) => {
  const rows = Array.from({ length: 500 }, (__, i) => ({
    key: Buffer.from(`jinghu/${1_000 + i}`),
    value: value(),
  }));
  const ops = rows.map((row) => ({
    type: 'put' as const,
    key: row.key,
    value: Buffer.concat([row.value, randomBytes(4)]),
  }));
  await engine.write(ops, { sync: false });
  await engine.compact(all('jinghu'));
  const ratio = storedSize(rows) / (await engine.sizeOf(all('jinghu')));
  expect(ratio).toBeGreaterThan(0.7);
  expect(ratio).toBeLessThan(1.3);
});
