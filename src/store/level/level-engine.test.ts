import { randomBytes } from 'node:crypto';
import { readdirSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AbstractIterator } from 'abstract-level';
import { expect, it, onTestFinished, vi } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { scanAll } from '../scan-all.js';
import { openLevelEngine } from './level-engine.js';

const bytes = (text: string): Uint8Array => Buffer.from(text);

it('keeps the newest value of a key that is overwritten and compacted while a snapshot is open', async () => {
  const directory = temporaryFolder();
  const engine = await openLevelEngine(join(directory, 'state'), { create: true, compress: false });
  onTestFinished(() => engine.close());
  const put = (key: string, value: Uint8Array) =>
    engine.write([{ type: 'put', key: bytes(key), value }], { sync: false });
  // Compacting an empty range only writes the memtable to a table.
  const flush = () => engine.compact({ gte: bytes('0'), lt: bytes('1') });
  // This gives two tables on level 2, and one on level 1.
  for (const key of ['a', 'z', 'a']) {
    await put(key, bytes('old'));
    await flush();
  }
  const snapshot = engine.snapshot();
  // If all versions of k were kept, they would span two tables, and the last compaction would move only the newer one down.
  for (let version = 0; version < 200; version += 1) await put('k', randomBytes(16_384));
  for (const key of ['a', 'k', 'z']) await put(key, bytes('new'));
  await flush();
  await engine.compact({ gte: bytes('a'), lt: bytes('b') });

  expect(Buffer.from(engine.getSync(bytes('k')) ?? []).toString('latin1', 0, 8)).toBe('new');
  const before = await snapshot.scan({}, 10, 1_000);
  expect(before.map(({ key, value }) => `${Buffer.from(key)} ${Buffer.from(value)}`)).toEqual([
    'a old',
    'z old',
  ]);
  await snapshot.close();
});

it('deletes the tables that a compaction has replaced as soon as the snapshot that kept them is closed', async () => {
  const directory = temporaryFolder();
  const engine = await openLevelEngine(directory, { create: true, compress: false });
  onTestFinished(() => engine.close());
  const all = { gte: Uint8Array.of(0), lt: Uint8Array.of(0xff) };
  await engine.write([{ type: 'put', key: bytes('k'), value: randomBytes(1 << 20) }], { sync: false });
  await engine.compact(all);
  await engine.write([{ type: 'del', key: bytes('k') }], { sync: false });
  const snapshot = engine.snapshot();
  await snapshot.scan({}, 1, 1);
  await engine.compact(all);
  await snapshot.close();
  const sizes = readdirSync(directory).map((name) => statSync(join(directory, name)).size);
  expect(Math.max(...sizes)).toBeLessThan(1 << 20);
});

/** Writes the keys a0 to a9, b0 to b9 and c0 to c9 into three tables, and opens the database again so that no table is open. */
async function threeTables() {
  const directory = temporaryFolder();
  const writer = await openLevelEngine(directory, { create: true, compress: false });
  for (const table of 'abc') {
    const keys = Array.from({ length: 10 }, (_, at) => bytes(`${table}${at}`));
    await writer.write(
      keys.map((key) => ({ type: 'put', key, value: key })),
      { sync: false },
    );
    await writer.compact({ gte: bytes('0'), lt: bytes('1') });
  }
  await writer.close();
  const engine = await openLevelEngine(directory, { create: false, compress: false });
  onTestFinished(() => engine.close());
  const tables = readdirSync(directory)
    .filter((name) => name.endsWith('.ldb'))
    .sort();
  return { engine, tables: tables.map((name) => join(directory, name)) };
}

it('reports a table that cannot be opened in every kind of read, and never skips it', async () => {
  const {
    engine,
    tables: [, middle = ''],
  } = await threeTables();
  renameSync(middle, `${middle}.away`);
  const unusable = expect.objectContaining({ code: 'UNUSABLE' });
  expect(() => engine.getSync(bytes('b5'))).toThrow(unusable);
  await expect(engine.getMany([bytes('b5')])).rejects.toEqual(unusable);
  await expect(engine.scan({}, 12, 1_000)).rejects.toEqual(unusable);
  await expect(engine.scan({}, 1_000, 48)).rejects.toEqual(unusable);
  const [current, scanned, fetched] = [engine.snapshot(), engine.snapshot(), engine.snapshot()];
  await expect(current.scan({}, 12, 1_000)).rejects.toEqual(unusable);
  await engine.write([{ type: 'del', key: bytes('z') }], { sync: false });
  await expect(scanned.scan({}, 12, 1_000)).rejects.toEqual(unusable);
  await expect(fetched.getMany([bytes('b5')])).rejects.toEqual(unusable);
  await Promise.all([current.close(), scanned.close(), fetched.close()]);
  await expect(engine.clear({})).rejects.toEqual(unusable);
  expect(await engine.scan({ lt: bytes('a5') }, 3, 1_000)).toHaveLength(3);
});

it('reports a skipped table when a provisional view is closed, and does not seek to the end to find it', async () => {
  const {
    engine,
    tables: [, middle = ''],
  } = await threeTables();
  renameSync(middle, `${middle}.away`);
  const view = engine.snapshot({ provisional: true });
  await engine.write([{ type: 'del', key: bytes('z') }], { sync: false });
  const seek = vi.spyOn(AbstractIterator.prototype, 'seek');
  await view.scan({ gte: bytes('a') }, 12, 1_000);
  await expect(view.close()).rejects.toMatchObject({ code: 'UNUSABLE' });
  expect(seek.mock.calls).toEqual([[bytes('a')]]);
});

it('closes the database while the status of an iterator is being checked', async () => {
  const { engine } = await threeTables();
  const view = engine.snapshot({ provisional: true });
  await view.getMany([bytes('a5')]);
  const closed = view.close();
  await Promise.resolve();
  await engine.close();
  await expect(closed).resolves.toBeUndefined();
});

it.each([1, 4, 30, 64, 1_000])(
  'returns each pair once when a view is read in chunks of %d bytes',
  async (chunkBytes) => {
    const { engine } = await threeTables();
    const view = engine.snapshot();
    for (const range of [{}, { gte: bytes('a5'), lt: bytes('c2') }]) {
      const found = [];
      for await (const pairs of scanAll(view, range, chunkBytes)) {
        found.push(...pairs);
        await engine.write([{ type: 'del', key: bytes('z') }], { sync: false });
      }
      expect(found).toEqual(await engine.scan(range, 100, 1_000));
    }
    await view.close();
  },
);
