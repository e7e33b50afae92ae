/** A directory of which a part cannot be used for a while: the start says which, changes nothing, and the next one finds all. */
import { execFileSync } from 'node:child_process';
import { chmodSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { LevelDisk } from './level-disk.js';

const bytes = (text: string) => Buffer.from(text, 'latin1');
let directory: string;
let folder: string;

beforeEach(async () => {
  directory = temporaryFolder();
  folder = join(directory, 'log');
  const engine = await new LevelDisk(directory).openEngine('log', { create: true });
  await engine.write([{ type: 'put', key: bytes('seat'), value: bytes('23B') }], { sync: true });
  await engine.close();
  await (await open()).close(); // what its log had is in a table
});

const open = () => new LevelDisk(directory).openEngine('log', { create: false });
const fileLike = (name: RegExp): string => join(folder, readdirSync(folder).find((each) => name.test(each))!);
/** But for what LevelDB tells people. */
const listed = () =>
  readdirSync(folder)
    .filter((name) => !name.startsWith('LOG'))
    .map((name) => [name, statSync(join(folder, name)).size]);

async function opensWhole(): Promise<void> {
  const engine = await open();
  const [seat] = await engine.getMany([bytes('seat')]);
  await engine.close();
  expect(Buffer.from(seat ?? []).toString()).toBe('23B');
}

describe('a database is refused, with nothing changed, and opens whole afterwards', () => {
  test.each([
    ['its log', /\.log$/],
    ['its manifest', /^MANIFEST/],
    ['the name of its manifest', /^CURRENT$/],
    ['its lock', /^LOCK$/],
  ])('while a folder is in the place of %s', async (_what, name) => {
    const path = fileLike(name);
    const aside = join(directory, 'aside');
    renameSync(path, aside);
    execFileSync('mkdir', [path]);
    const before = listed();
    await expect(open()).rejects.toMatchObject({
      code: 'UNUSABLE',
      message: expect.stringContaining(`${path} cannot be used: it is a directory`) as string,
    });
    expect(listed()).toEqual(before);
    rmSync(path, { recursive: true });
    renameSync(aside, path);
    await opensWhole();
  });

  test.each([
    ['its log', /\.log$/, /its write-ahead log is missing/],
    ['its manifest', /^MANIFEST/, /it does not exist/],
    ['the name of its manifest', /^CURRENT$/, /it does not exist/],
    ['a table', /\.ldb$/, /1 of its files are missing, such as .*\.ldb/],
  ])('while %s is missing', async (_what, name, why) => {
    const path = fileLike(name);
    const aside = join(directory, 'aside');
    renameSync(path, aside);
    const before = listed();
    await expect(open()).rejects.toMatchObject({
      code: 'UNUSABLE',
      message: expect.stringMatching(why) as string,
    });
    expect(listed()).toEqual(before);
    renameSync(aside, path);
    await opensWhole();
  });

  test.each([
    ['a file', () => fileLike(/\.log$/)],
    ['the folder', () => folder],
  ])('while %s may not be read', async (_what, which) => {
    const path = which();
    const { mode } = statSync(path);
    const before = listed();
    await asNobody(async () => {
      chmodSync(path, 0);
      await expect(open()).rejects.toMatchObject({
        code: 'UNUSABLE',
        message: expect.stringMatching(/cannot be used: permission denied .*mode 000.* Next: /) as string,
      });
      chmodSync(path, mode);
    });
    expect(listed()).toEqual(before);
    await opensWhole();
  });
});

/** The superuser may read everything: its tests play another user, who owns the directory meanwhile. */
async function asNobody(run: () => Promise<void>): Promise<void> {
  const user = process.geteuid?.();
  if (user !== 0) return await run();
  execFileSync('chown', ['-R', '65534', directory]);
  process.seteuid?.(65534);
  try {
    await run();
  } finally {
    process.seteuid?.(0);
    execFileSync('chown', ['-R', '0', directory]);
  }
}
