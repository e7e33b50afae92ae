/** Runs the comparison in its shortest form. Speed is not asserted. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it } from 'vitest';
import { temporaryFolder } from '../src/env/testing/temporary-folder.js';
import { projectRoot } from '../test/cluster/project-root.js';
import { lacks, lacksProgram } from '../test/prerequisites.js';
import { postgresql } from './peers/postgres.js';
import { missing } from './peers/programs.js';
import type { Figures } from './peers/run.js';

const lacksPeers = lacksProgram('h2load --version') || lacks(() => missing(postgresql.needs) === undefined);

/** @throws Error if a system has not stored the sales that it acknowledged, or if a search is incomplete after the load. */
async function compare(...flags: string[]): Promise<Figures> {
  const short = '--lines 3 --trains 2 --days 1 --seconds 0.2 -o json'.split(' ');
  const args = [join(projectRoot, 'dist/bench/main.js'), '--peers', ...short, ...flags];
  const { stdout } = await promisify(execFile)(process.execPath, args, { maxBuffer: 2 ** 24 });
  return JSON.parse(stdout) as Figures;
}

describe.skipIf(lacksPeers)('railkv beside PostgreSQL', () => {
  let directory: string;
  let figures: Figures;
  beforeAll(async () => {
    directory = temporaryFolder();
    const works = 'trains,search,stale,sdk-queries,paid-256,paid-sold-out';
    const flags = `--works ${works} --systems PostgreSQL --turns 1 --warm 0`.split(' ');
    figures = await compare(...flags, '--page', join(directory, 'page.html'));
  });

  /** Returns the measurement of each system, railkv first. Each must have got responses. */
  function turnsOf(name: string) {
    const turns = figures.works.find(({ work }) => work.name === name)!.ways.flatMap((way) => way.turns);
    for (const { answered } of turns) expect(answered, name).toBeGreaterThan(0);
    return turns;
  }
  const reasonsOf = (name: string): string[][] => turnsOf(name).map(({ failures }) => Object.keys(failures));

  it('starts only the selected systems, skips nothing, and draws a page', () => {
    expect(figures.systems.map(({ name }) => name)).toEqual([
      'railkv',
      'railkv with services',
      'railkv with gateway',
      'PostgreSQL',
    ]);
    expect(figures.skipped).toEqual([]);
    expect(readFileSync(join(directory, 'page.html'), 'utf8')).toContain('<svg');
  });

  it('sells over many trains without a failure', () => {
    expect(reasonsOf('trains')).toEqual([[], []]);
  });

  it('answers searches over HTTP', () => {
    const [gateway, ...others] = reasonsOf('search');
    // A cold gateway on a slow machine may shed searches or omit prices, so the benchmark repeats each search after the load.
    expect(gateway?.filter((reason) => !/SERVER_BUSY|INCOMPLETE/.test(reason))).toEqual([]);
    expect(others).toEqual([[]]);
  });

  it.each(['stale', 'sdk-queries'])('measures the queries of the workload %s', (name) => {
    expect(figures.works.find(({ work }) => work.name === name)?.ways[0]?.name).toBe('railkv');
  });

  it('pays and notifies as many orders as it counts', () => {
    for (const name of ['paid-256', 'paid-sold-out'])
      expect(turnsOf(name).map(({ serviceUs }) => serviceUs?.length)).toEqual([2, undefined]);
  });
});

it.skipIf(lacksPeers)(
  'stores as many sales as it acknowledges in each system, and names the missing systems',
  { tags: ['campaign'] },
  async () => {
    const { systems, works, skipped } = await compare(
      ...'--works trains,stale,alone --turns 2 --warm 1'.split(' '),
    );
    expect(systems[0]?.name).toBe('railkv');
    expect(works.map(({ ways }) => ways[0]?.name)).toEqual(['railkv', 'railkv', 'railkv']);
    for (const { name } of systems) expect(skipped.join()).not.toContain(`${name}:`);
  },
);

it.skipIf(lacksPeers)(
  "completes the store's part of paid orders, and reports the first load separately",
  { tags: ['campaign'] },
  async () => {
    const flags = '--works store-paid --systems PostgreSQL --at-once 8 --turns 1 --warm 0 --cold 0.1';
    const ways = (await compare(...flags.split(' '))).works.flatMap((work) => work.ways);
    expect(ways.map(({ cold }) => cold !== undefined)).toEqual([true, false]);
    for (const { answered, failures } of ways.flatMap(({ turns }) => turns)) {
      expect(answered).toBeGreaterThan(0);
      expect(failures).toEqual({});
    }
  },
);
