/** Runs the comparison of two builds in its shortest form. Speed is not asserted. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { projectRoot } from '../test/cluster/project-root.js';
import type { Figures } from './builds/report.js';

it('--against reports each window of both builds, and the CPU of each kind of process', {
  tags: ['campaign'],
}, async () => {
  const short =
    '--works hot-256,paid-national --lines 3 --trains 2 --seconds 1 --turns 2 --warm 1 --rate 10 -o json';
  const args = [join(projectRoot, 'dist/bench/main.js'), '--against', projectRoot, ...short.split(' ')];
  const { works } = JSON.parse((await promisify(execFile)(process.execPath, args)).stdout) as Figures;
  expect(works.map(({ cpuUs }) => Object.keys(cpuUs))).toEqual([
    ['nodes'],
    ['nodes', 'services', 'gateway', 'bank', 'servers'],
  ]);
  for (const { own, other } of works) expect([own.windows.length, other.windows.length]).toEqual([2, 2]);
});
