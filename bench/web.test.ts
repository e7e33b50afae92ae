/** Runs the web benchmark in its shortest form. Speed is not asserted. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { projectRoot } from '../test/cluster/project-root.js';

it('every kind of load of the web benchmark gets its responses', async () => {
  const short = '--seconds 0.3 --turns 1 --mix-seconds 0.5 --search-rate 200 -o json'.split(' ');
  const main = join(projectRoot, 'dist/bench/main.js');
  const { stdout } = await promisify(execFile)(process.execPath, [main, '--web', ...short]);
  const { rows, verdicts } = JSON.parse(stdout) as {
    rows: { name: string; answered: number; failures: object }[];
    verdicts: string[];
  };
  expect(rows).toHaveLength(6);
  for (const { name, answered, failures } of rows) {
    expect(answered, name).toBeGreaterThan(0);
    // The gateway sheds a search that has waited too long, so only the machine's speed decides whether it sheds any.
    const isShed = (reason: string) => reason === 'SEARCH_SHED' && name.includes('searches');
    expect(
      Object.keys(failures).filter((reason) => !isShed(reason)),
      name,
    ).toEqual([]);
  }
  expect(verdicts.at(-2)).toContain(', 0 orders failed');
  expect(verdicts.at(-1)).toBe('after the load: every search is complete');
});
