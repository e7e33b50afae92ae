/** The system lets a process go on in files that have no name any more: the disk has to say so. */
import { cpSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import type { Engine, Op, SyncedFile } from '../engine.js';
import { LevelDisk } from './level-disk.js';

let parent: string;
let directory: string;
let aside: string;
let disk: LevelDisk;
let engine: Engine;
let file: SyncedFile;

const rows = (count: number): Op[] =>
  Array.from({ length: count }, (_, i) => ({
    type: 'put',
    key: Buffer.from(`${i}`),
    value: Buffer.alloc(99),
  }));

beforeEach(async () => {
  parent = temporaryFolder();
  directory = join(parent, 'n1');
  aside = join(parent, 'aside');
  disk = new LevelDisk(directory);
  engine = await disk.openEngine('log', { create: true });
  await engine.write(rows(10), { sync: true });
  await engine.close();
  engine = await disk.openEngine('log', { create: false });
  file = await disk.openFile('slots', { create: true });
});
afterEach(async () => {
  await engine.close();
  await file.close();
});

describe('a directory in use', () => {
  test('is not reported as lost while it is written to', async () => {
    for (let turn = 0; turn < 20; turn += 1) {
      await engine.write(rows(1_000), { sync: false });
      expect(await disk.lost()).toBeUndefined();
    }
  });

  test('is lost when it is deleted', async () => {
    rmSync(directory, { recursive: true });
    await engine.write(rows(1), { sync: true }); // as if nothing had happened
    expect(await disk.lost()).toMatch(/log cannot be used: it does not exist/);
  });

  test('is lost while it is moved away, even if a copy replaces it', async () => {
    renameSync(directory, aside);
    expect(await disk.lost()).toMatch(/it does not exist/);
    cpSync(aside, directory, { recursive: true });
    expect(await disk.lost()).toMatch(/was replaced after this node opened it/);
    rmSync(directory, { recursive: true });
    renameSync(aside, directory);
    expect(await disk.lost()).toBeUndefined();
  });

  test.each([
    ['slots', /^slots$/, ''],
    ['the log of its database', /\.log$/, 'log'],
    ['a table of its database', /\.ldb$/, 'log'],
    ['the name of the manifest', /^CURRENT$/, 'log'],
  ])('is lost after the deletion of %s', async (_what, name, folder) => {
    const within = join(directory, folder);
    for (const each of readdirSync(within)) if (name.test(each)) rmSync(join(within, each));
    expect(await disk.lost()).toMatch(/restore (it|them)/);
  });

  test('is not reported as lost once it is closed', async () => {
    await engine.close();
    await file.close();
    rmSync(directory, { recursive: true });
    expect(await disk.lost()).toBeUndefined();
  });
});
