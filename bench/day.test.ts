/** Runs the benchmark of a sale day in its shortest form. Speed is not asserted. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { projectRoot } from '../test/cluster/project-root.js';

it('every phase of a sale day gets responses, no order fails, and the audit passes', async () => {
  const short = '--lines 4 --trains 2 --days 2 --seconds 1 --phase-seconds 0.5 -o json'.split(' ');
  const main = join(projectRoot, 'dist/bench/main.js');
  const { stdout } = await promisify(execFile)(process.execPath, [main, '--day', ...short]);
  const figures = JSON.parse(stdout) as { rows: { answered: number }[] };
  expect(figures).toMatchObject({
    timetable: '16 runs on 4 lines and 2 dates',
    failedOrders: 0,
    problems: [],
  });
  expect(figures.rows.filter(({ answered }) => answered > 0)).toHaveLength(8);
});
