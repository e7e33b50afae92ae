/** Each workload of the sustained benchmark in its shortest form. Speed is not asserted. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { projectRoot } from '../test/cluster/project-root.js';
import type { RunFigures } from './sustained/run.js';

async function sustained(...flags: string[]): Promise<readonly RunFigures[]> {
  const main = join(projectRoot, 'dist/bench/main.js');
  const args = [main, '--sustained', '--at-once', '32', '-o', 'json', ...flags];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  return (JSON.parse(stdout) as { runs: RunFigures[] }).runs;
}

describe('the sustained benchmark', () => {
  it('sells every order on the runs of a feed, and restarts a node', async () => {
    const feed = ['--feed', join(projectRoot, 'examples/sample-feed'), '--from', '+2d'];
    const [run] = await sustained(...feed, '--orders', '400', '--cache', '1MiB');
    expect(run).toMatchObject({ cache: '1MiB', problems: [], phases: [{ answered: 400, isFinished: true }] });
    expect(run?.phases[0]?.quarters).toHaveLength(4);
    expect(run?.nodes.map(({ memoryMb }) => memoryMb > 0)).toEqual([true, true, true]);
    expect(run?.restartMs).toBeGreaterThan(0);
  });

  it('writes plain keys, then reads and swaps them', async () => {
    const [run] = await sustained('--keys', '50', '--operations', '400');
    expect(run).toMatchObject({ problems: [], phases: [{ answered: 50 }, { answered: 400 }] });
  });

  it('refuses more orders than the generated trains have room for', async () => {
    await expect(sustained('--lines', '2', '--trains', '1', '--orders', '20000')).rejects.toMatchObject({
      code: 1,
      stderr: expect.stringContaining('room for 13,440 orders'),
    });
  });

  it.each([
    [['--cache', '5'], 'A cache size'],
    [['--feed', 'feed.zip'], '--feed and --from go together'],
    [['--keys', '10', '--orders', '10'], 'cannot be used with'],
  ])('refuses %j before it starts a cluster', async (flags, message) => {
    await expect(sustained(...flags)).rejects.toMatchObject({
      code: 2,
      stderr: expect.stringContaining(message),
    });
  });
});
