/** Checks this build against the record of the previous release, as "What stays compatible" in CHANGELOG.md promises. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { BREAKS, type Break } from '../../src/health/upgrade/breaks.js';
import { projectRoot } from '../cluster/project-root.js';
import { breaksBetween, type Surface } from './surface.js';

const RELEASES = join(projectRoot, 'test/compatibility/releases');
const RELEASED = join(RELEASES, '0.10.0');
const read = (...path: string[]): Surface => JSON.parse(readFileSync(join(...path), 'utf8'));

let current: string;

beforeAll(async () => {
  current = mkdtempSync(join(tmpdir(), 'railkv-surface-'));
  await promisify(execFile)(process.execPath, ['dist/test/compatibility/record.js', '.', current], {
    cwd: projectRoot,
  });
});
afterAll(() => rmSync(current, { recursive: true, force: true }));

const KINDS = ['proto', 'sdk', 'cli', 'output', 'exits', 'http', 'config', 'errors', 'metrics'];
const LISTED: readonly Break[] = Object.values(BREAKS);
const BROKEN = LISTED.flatMap(({ surface = [] }) => surface);

const differences = (kind: string): string[] =>
  breaksBetween(read(RELEASED, `${kind}.json`), read(current, `${kind}.json`));

it.each(KINDS)('a program for 0.10 finds all that %s.json records, except for the listed breaks', (kind) => {
  expect(read(RELEASED, `${kind}.json`)).not.toEqual({});
  expect(differences(kind).filter((line) => !BROKEN.includes(line))).toEqual([]);
});

it.each(KINDS)('a program for 0.11 finds all that %s.json records', (kind) => {
  expect(breaksBetween(read(RELEASES, '0.11.0', `${kind}.json`), read(current, `${kind}.json`))).toEqual([]);
});

it('lists no break of the surface that has not happened', () => {
  expect(KINDS.flatMap(differences)).toEqual(expect.arrayContaining(BROKEN));
});
