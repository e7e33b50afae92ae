/** One suite for every kind of backup target. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { inParallel } from '../../src/env/in-parallel.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { BackupStore, clustersAt, numbered } from '../../src/ops/backup/continuous/backup-store.js';
import { DirectoryTarget } from '../../src/ops/backup/continuous/directory-target.js';
import { parseKeys } from '../../src/ops/backup/continuous/encryption.js';
import { pruneCluster } from '../../src/ops/backup/continuous/retention.js';
import { S3Target } from '../../src/ops/backup/continuous/s3-target.js';
import { lastSegment } from '../../src/ops/backup/continuous/segments.js';
import { type Target, testTarget } from '../../src/ops/backup/continuous/target.js';
import { MemoryTarget, TEST_KEY } from '../../src/ops/backup/continuous/testing/memory-target.js';
import { lacksS3, type S3Server, startS3 } from './s3-server.js';

let directory: string;
let s3: S3Server | undefined;
beforeAll(() => {
  directory = temporaryFolder();
});
afterAll(async () => {
  await s3?.server.end();
});

function conforms(open: () => Promise<Target>, openBroken: () => Promise<Target>): void {
  let target: Target;
  beforeAll(async () => {
    target = await open();
  });
  afterAll(() => target.close());

  it('passes the test of a start, which a broken one fails', async () => {
    await testTarget(target, 'test-1');
    expect(await target.get('test-1')).toBeUndefined();
    await expect(testTarget(await openBroken(), 'test-2')).rejects.toMatchObject({
      reason: 'BACKUP_TARGET_UNUSABLE',
      isPermanent: true,
    });
  });

  it('gives a name to exactly one of several concurrent writers', async () => {
    const contents = Array.from({ length: 4 }, () => randomBytes(5 << 20));
    const created = await Promise.all(contents.map((bytes) => target.create('race/object', bytes)));
    expect(created.filter(Boolean)).toHaveLength(1);
    expect((await target.get('race/object'))?.equals(contents[created.indexOf(true)]!)).toBe(true);
  });

  it('lists the sizes after a name, and deletes a batch that has an absent object', async () => {
    const names = ['sizes/a', 'sizes/b&b', 'sizes/c/d'];
    const listed = async (after: string): Promise<Record<string, number>> => {
      const sizes: Record<string, number> = {};
      for await (const { name, bytes } of target.list('sizes/', after)) sizes[name] = bytes;
      return sizes;
    };
    for (const name of names) await target.create(name, Buffer.from(name));
    await target.delete([]);
    expect(await listed('a')).toEqual({ 'b&b': 9, 'c/': 0 });
    await target.delete(['sizes/absent', ...names]);
    for (const name of names) expect(await target.get(name)).toBeUndefined();
  });

  it('lists and deletes more objects than a page, and leaves other names and clusters alone', async () => {
    const names = Array.from({ length: 1_010 }, (_, at) => `one/log/${numbered(at + 1)}`);
    const others = ['one/log/notes.txt', `one-2/log/${numbered(1)}`];
    await inParallel([...names, ...others, `one/base/${numbered(2)}/${numbered(0)}`], 16, async (name) => {
      await target.create(name, Buffer.from(name));
    });
    const store = new BackupStore(target, parseKeys(TEST_KEY), 'one');
    expect((await clustersAt(target)).sort()).toEqual(['one', 'one-2']);
    expect([await lastSegment(store, 0), await lastSegment(store, 5)]).toEqual([1_010, 1_010]);
    expect(await store.deleteBelow('log/', 4)).toBe(3);
    expect(await pruneCluster(store)).toBe(1_008);
    expect(await clustersAt(target)).toEqual(['one-2']);
    for (const name of others) expect(String(await target.get(name))).toBe(name);
  });
}

describe('the target of the simulator', () =>
  conforms(
    async () => new MemoryTarget(),
    async () => Object.assign(new MemoryTarget(), { create: async () => true }),
  ));

describe('a directory', () =>
  conforms(
    async () => new DirectoryTarget(join(directory, 'backups')),
    async () => {
      writeFileSync(join(directory, 'file'), '');
      return new DirectoryTarget(join(directory, 'file'));
    },
  ));

describe.skipIf(lacksS3())('an S3 server', () =>
  conforms(
    async () => {
      s3 = await startS3(join(directory, 's3'));
      return await S3Target.open(s3.settings);
    },
    () =>
      S3Target.open({
        ...s3!.settings,
        credentials: () => ({ accessKeyId: 'railway', secretAccessKey: 'wrong' }),
      }),
  ),
);
