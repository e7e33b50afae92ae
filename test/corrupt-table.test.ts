/** Tests the background work of a store on LevelDB beside a table with a zeroed page. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { temporaryFolder } from '../src/env/testing/temporary-folder.js';
import { realClock } from '../src/server/main/real-env.js';
import { LevelDisk } from '../src/store/level/level-disk.js';
import { NodeStore } from '../src/store/node-store.js';
import {
  append,
  entries,
  hard,
  IDENTITY,
  metaOf,
  newGroup,
  run,
  testEnv,
  value,
} from '../src/store/testing/world.js';

const GUARD = { pieceBytes: 1 << 20, mayStep: async () => true };

/** Group 2 has many rows, and a page in the middle of them reads as zeros. Group 3 is sound. */
async function corruptStore() {
  const directory = join(temporaryFolder(), 'n1');
  const env = { ...testEnv(), clock: realClock };
  const open = () => NodeStore.open(new LevelDisk(directory), { ...IDENTITY, env });
  await NodeStore.create(new LevelDisk(directory), IDENTITY);
  const first = await open();
  for (const [group, line, rows] of [
    [2, 'a', 2_000],
    [3, 'b', 1],
  ] as const) {
    const state = await newGroup(first, metaOf(group, line));
    await append(first, group, entries(2, 9, 1), hard(1, 1, 9));
    await state.load(run(line));
    for (let at = 0; at < rows; at += 1) state.put(run(line), `r${at}`, value(`${at * 7_919} `.repeat(40)));
    await state.checkpoint({ index: 5, term: 1 }, {});
  }
  expect(await first.compact(GUARD)).toBe(true);
  await first.close();
  const folder = join(directory, 'state');
  const tables = readdirSync(folder).flatMap((name) => (name.endsWith('.ldb') ? join(folder, name) : []));
  const table = tables.sort((a, b) => statSync(b).size - statSync(a).size)[0]!;
  const bytes = readFileSync(table);
  const at = (bytes.length >> 13) << 12;
  writeFileSync(table, bytes.fill(0, at, at + 4_096));
  const node = { store: await open() };
  onTestFinished(() => node.store.close());
  const restart = async (): Promise<void> => {
    await node.store.close();
    node.store = await open();
  };
  /** Checks that the sound group can still write, and that nothing has ended the process. */
  const expectSound = async (): Promise<void> => {
    const state = node.store.state.openGroup(3);
    if (!state.isLoaded(run('b'))) await state.load(run('b'));
    state.put(run('b'), 'later', value('later'));
    await state.checkpoint({ index: state.meta.applied.index + 1, term: 1 }, {});
    const rows = (await Array.fromAsync(state.exportSnapshot())).flatMap((chunk) => chunk.rows ?? []);
    expect([rows.length, env.fatals]).toEqual([3, []]);
  };
  return { node, restart, expectSound, fatals: env.fatals };
}

it('a compaction names the table, and does not report success', async () => {
  const { node, expectSound } = await corruptStore();
  await expectSound();
  expect(await node.store.compact(GUARD)).toBe(false);
  expect(node.store.corruptTable).toMatch(/state.\d+\.ldb.* is corrupt/);
  await expectSound();
});

it('the passes over a full disk leave the table alone', async () => {
  const { node, expectSound } = await corruptStore();
  await expectSound();
  node.store.reclaimAll(0, 0, GUARD);
  await expect.poll(() => node.store.corruptTable, { timeout: 60_000 }).toBeDefined();
  await expectSound();
});

it('reading and exporting the corrupt group fail for that group alone', async () => {
  const { node, expectSound } = await corruptStore();
  const state = node.store.state.openGroup(2);
  await expect(state.load(run('a'))).rejects.toMatchObject({ code: 'DAMAGED' });
  await expect(Array.fromAsync(state.exportSnapshot())).rejects.toMatchObject({ code: 'DAMAGED' });
  await expectSound();
});

it('the corrupt replica can be removed, and the node starts again', async () => {
  const { node, restart, expectSound, fatals } = await corruptStore();
  await node.store.markDamaged(2, 1, 'a row is corrupt');
  let isRemoved = false;
  void node.store.removeGroup(2, 2).then(() => (isRemoved = true));
  await vi.waitUntil(() => isRemoved || fatals.length > 0, 60_000);
  await expectSound();
  await restart();
  await expectSound();
  expect(node.store.state.has(2)).toBe(false);
});
