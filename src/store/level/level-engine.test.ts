import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openLevelEngine } from './level-engine.js';

const bytes = (text: string): Uint8Array => Buffer.from(text);

it('keeps the newest value of a key that is overwritten and compacted while a snapshot is open', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'railkv-level-'));
  const engine = await openLevelEngine(join(directory, 'state'), { create: true, compress: false });
  onTestFinished(async () => {
    await engine.close();
    rmSync(directory, { recursive: true });
  });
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
