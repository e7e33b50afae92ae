/** The measurement of overload in its shortest form. Nothing is said about speed. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { projectRoot } from '../test/cluster/project-root.js';

it('a cluster that is offered more than it can take has every sale that it answered', async () => {
  const short = ['--times', '5', '--seconds', '0.5', '--turns', '1'];
  const main = join(projectRoot, 'dist/bench/main.js');
  const { stdout } = await promisify(execFile)(process.execPath, [main, '--overload', ...short]);
  expect(stdout).toMatch(/^\| 5 x peak +\| \d+/m);
  expect(stdout).not.toContain('WRONG');
}, 300_000);
