/** Lists the project's own files without git, because an unpacked archive has no repository. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { projectRoot } from './cluster/project-root.js';

const FOLDERS = ['bench', 'deploy', 'docs', 'examples', 'proto', 'scripts', 'src', 'test'];
const GENERATED = /(^|\/)(node_modules|\..*)$|^(deploy\/site|src\/proto\/generated)$/;

/** @returns The paths from the project's root. */
export function projectFiles(folder = ''): string[] {
  return readdirSync(join(projectRoot, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (GENERATED.test(path)) return [];
    if (!entry.isDirectory()) return [path];
    return folder !== '' || FOLDERS.includes(path) ? projectFiles(path) : [];
  });
}
