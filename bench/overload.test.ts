/** Runs the overload benchmark in its shortest form. Speed is not asserted. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { projectRoot } from '../test/cluster/project-root.js';

it('an overloaded cluster loses no acknowledged sale', async () => {
  const short = ['--times', '5', '--seconds', '0.5', '--turns', '1'];
  const main = join(projectRoot, 'dist/bench/main.js');
  const { stdout } = await promisify(execFile)(process.execPath, [main, '--overload', ...short]);
  expect(stdout).toMatch(/^\| 5 x peak +\| \d+/m);
  expect(stdout).not.toContain('WRONG');
});
