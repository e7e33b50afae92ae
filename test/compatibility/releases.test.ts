/** Checks this build against every recorded release, as "What stays compatible" in CHANGELOG.md promises. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { projectRoot } from '../cluster/project-root.js';
import { readPage } from '../markdown.js';
import { breaksBetween, type Surface } from './surface.js';

const RELEASES = join(projectRoot, 'test/compatibility/releases');
const read = (...path: string[]): Surface => JSON.parse(readFileSync(join(...path), 'utf8'));

let current: string;

beforeAll(async () => {
  current = mkdtempSync(join(tmpdir(), 'railkv-surface-'));
  await promisify(execFile)(process.execPath, ['dist/test/compatibility/record.js', '.', current], {
    cwd: projectRoot,
  });
});
afterAll(() => rmSync(current, { recursive: true, force: true }));

describe.each(readdirSync(RELEASES).filter((name) => /^\d/.test(name)))(
  'a program for release %s',
  (release) => {
    it.each(['proto', 'sdk', 'cli', 'output', 'exits', 'http', 'config', 'errors', 'metrics'])(
      'finds all that %s.json records',
      (kind) => {
        const released = read(RELEASES, release, `${kind}.json`);
        expect(released).not.toEqual({});
        expect(breaksBetween(released, read(current, `${kind}.json`))).toEqual([]);
      },
    );
  },
);

it('records exactly the metrics that the manual lists', () => {
  const names = readPage('docs/metrics.md').match(/(?<=`)railkv_\w+(?<!_bucket|_count|_sum)(?=`)/g);
  expect(new Set(Object.keys(read(current, 'metrics.json')))).toEqual(new Set(names));
});
