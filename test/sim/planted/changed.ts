/** Finds the planted bugs that a change may have disarmed: those whose patch, patched file or checker differs from an earlier commit. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PlantedBug } from './catalogue.js';

/** Imports and comment lines are left out, because moving a file changes them in hundreds of others. */
const codeOf = (text: string): string =>
  text.replaceAll(/^import [^;]*;$|^\s*(\/\*\*|\*|\/\/).*$/gm, '').replaceAll(/\s+/g, '');

/** @throws Error if git does not know the commit */
export function changedSince(root: string, commit: string, bugs: readonly PlantedBug[]): PlantedBug[] {
  const git = ['diff', '--name-only', '--no-renames', '--end-of-options', commit, '--', 'src', 'test/sim'];
  const changed = new Map<string, string>();
  for (const path of execFileSync('git', git, { cwd: root, encoding: 'utf8' }).split('\n')) {
    if (!/\.(ts|patch)$/.test(path) || path.endsWith('.test.ts') || !existsSync(join(root, path))) continue;
    const now = readFileSync(join(root, path), 'utf8');
    const before = spawnSync('git', ['show', `${commit}:${path}`], { cwd: root, encoding: 'utf8' }).stdout;
    if (codeOf(now) !== codeOf(before)) changed.set(path, now);
  }
  // A checker names the property that it reports.
  const checkers = [...changed].flatMap(([path, text]) => (/^test.*\.ts$/.test(path) ? text : []));
  return bugs.filter(
    ({ name, files, properties }) =>
      changed.has(`test/sim/planted/bugs/${name}.patch`) ||
      files.some(({ path }) => changed.has(path)) ||
      properties.some((property) => checkers.some((text) => text.includes(`'${property}'`))),
  );
}
