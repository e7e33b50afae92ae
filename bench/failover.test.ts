/** Runs the failover benchmark in its shortest form. Speed is not asserted. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { projectRoot } from '../test/cluster/project-root.js';

it('no acknowledged sale is lost when the leader of a line is killed', async () => {
  const short = ['--lines', '2', '--at-once', '16', '--kills', '1', '--seconds', '0.5', '-o', 'json'];
  const main = join(projectRoot, 'dist/bench/main.js');
  const { stdout } = await promisify(execFile)(process.execPath, [main, '--failover', ...short]);
  const [kill] = JSON.parse(stdout) as Record<'answered' | 'sold' | 'pauseMs', number>[];
  expect(kill).toMatchObject({ lines: 2, pauseMs: expect.any(Number) });
  expect(kill!.answered).toBeGreaterThan(0);
  expect(kill!.sold).toBeGreaterThanOrEqual(kill!.answered);
});
