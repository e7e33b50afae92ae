import { statfsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { diskSpaceOf } from './disk-space.js';

it('counts the blocks of a virtiofs mount in units of frsize', () => {
  const mount = { ...statfsSync('.'), bsize: 2 ** 20, frsize: 4_096, blocks: 2_621_440, bavail: 25_600 };
  expect(diskSpaceOf(mount)).toEqual({ freeBytes: 100 * 2 ** 20, totalBytes: 10 * 2 ** 30 });
});
