/** Checks that CI runs each test that regressions.md names. It reads the files as text, because loading them all would be slow. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { projectRoot } from '../cluster/project-root.js';

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8');

const [, , ...rows] = read('test/sim/regressions.md')
  .split('\n')
  .filter((line) => line.startsWith('|'));

it.each(rows.map((row) => row.split(/`? *\| *`?/).slice(1, -1)))(
  'CI guards against this bug: %s',
  (_bug, file, title) => {
    const code = read(file).replaceAll(/^\s*\/\/.*$/gm, '');
    const hasTitle = [`'${title}',`, `"${title}",`].some((literal) => code.includes(literal));
    expect(hasTitle, `${file} must have the test "${title}"`).toBe(true);
    // The whole file is checked, because a test inherits the tags of its suites and its module.
    const hasTag = /'campaign'|\btags\b|@module-tag/.test(code);
    expect(hasTag, `${file} must have no tags: move the tagged test to another file`).toBe(false);
  },
);
