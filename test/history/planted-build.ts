/** Copies the built program, and plants one of the simulator's bugs in the copy. */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { projectRoot } from '../cluster/project-root.js';
import { applyHunks, parsePatch } from '../sim/planted/patch.js';

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8');

/** Returns the dist/ directory of the copy, which is made in `root`. */
export function plantedBuild(root: string, bug: string): string {
  for (const path of ['dist/src', 'package.json'])
    cpSync(join(projectRoot, path), join(root, path), { recursive: true });
  for (const path of ['node_modules', 'proto']) symlinkSync(join(projectRoot, path), join(root, path));
  for (const file of parsePatch(read(`test/sim/planted/bugs/${bug}.patch`))) {
    const { code } = transformSync(applyHunks(file, read(file.path)), { loader: 'ts' });
    writeFileSync(join(root, 'dist', file.path.replace(/\.ts$/, '.js')), code);
  }
  return join(root, 'dist');
}
