/** Runs the whole comparison in its shortest form, with the systems that this machine has. Speed is not asserted. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, describe, expect, it } from 'vitest';
import { projectRoot } from '../test/cluster/project-root.js';
import type { Figures } from './peers/run.js';

const directory = mkdtempSync(join(tmpdir(), 'railkv-peers-test-'));
afterAll(() => rmSync(directory, { recursive: true }));

describe('railkv beside other systems', () => {
  it('stores as many sales as it acknowledges in each system, and names the missing systems', async () => {
    const page = join(directory, 'page.html');
    const works = ['--works', 'stale,sdk-queries,alone', '--seconds', '0.3', '--turns', '1', '--warm', '1'];
    const { stdout } = await promisify(execFile)(
      process.execPath,
      [join(projectRoot, 'dist/bench/main.js'), '--peers', ...works, '-o', 'json', '--page', page],
      { maxBuffer: 2 ** 24 },
    );
    const figures = JSON.parse(stdout) as Figures;
    expect(figures.systems[0]?.name).toBe('railkv');
    // The stale queries are sent by h2load, and are left out on a machine that lacks it.
    const stale = figures.skipped.some((line) => line.includes('h2load')) ? undefined : 'railkv';
    expect(figures.works.map(({ ways }) => ways[0]?.name)).toEqual([stale, 'railkv', 'railkv']);
    for (const { name } of figures.systems) expect(figures.skipped.join()).not.toContain(`${name}:`);
    expect(readFileSync(page, 'utf8')).toContain('<svg');
  });

  it('sells over many trains and answers searches over HTTP', async () => {
    const rows = '--works trains,search --systems PostgreSQL --lines 3 --trains 2 --days 1'.split(' ');
    const short = '--seconds 0.2 --turns 2 --warm 0 -o json'.split(' ');
    const main = join(projectRoot, 'dist/bench/main.js');
    const { stdout } = await promisify(execFile)(process.execPath, [main, '--peers', ...rows, ...short]);
    const { works, skipped } = JSON.parse(stdout) as Figures;
    const systems = skipped.some((line) => line.includes('install postgresql')) ? 1 : 2;
    expect(works.map(({ ways }) => ways.length)).toEqual([systems, systems]);
    for (const { answered, failures } of works.flatMap(({ ways }) => ways).flatMap(({ turns }) => turns)) {
      expect(answered).toBeGreaterThan(0);
      // A cold gateway on a slow machine may shed searches or omit prices.
      expect(Object.keys(failures).filter((reason) => !/SERVER_BUSY|INCOMPLETE/.test(reason))).toEqual([]);
    }
  });

  it('pays and notifies as many orders as it counts, and starts only the selected systems', async () => {
    const rows = ['--works', 'paid-256,paid-sold-out', '--systems', 'PostgreSQL'];
    const short = ['--seconds', '0.2', '--turns', '1', '--warm', '0', '-o', 'json'];
    const main = join(projectRoot, 'dist/bench/main.js');
    const { stdout } = await promisify(execFile)(process.execPath, [main, '--peers', ...rows, ...short]);
    const { systems, works } = JSON.parse(stdout) as Figures;
    expect(systems.map(({ name }) => name).filter((name) => name !== 'PostgreSQL')).toEqual([
      'railkv with services',
    ]);
    for (const { ways } of works) {
      expect(ways[0]?.turns[0]?.serviceUs).toHaveLength(2);
      for (const { turns } of ways) expect(turns[0]?.answered).toBeGreaterThan(0);
    }
    expect(works).toHaveLength(2);
  });
});
