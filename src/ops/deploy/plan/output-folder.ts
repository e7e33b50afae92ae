/** Brings one generated folder up to date, and reports the files that change. */
import { chmodSync, existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type FolderFile, filesIn, hasContent, modeOf, placeFile } from '../folder-files.js';

export interface FolderChanges {
  readonly added: readonly string[];
  readonly changed: readonly string[];
  readonly removed: readonly string[];
}

/** @param isKept Selects the files that stay although they are not in `files`. */
export function updateFolder(
  folder: string,
  files: readonly FolderFile[],
  isKept: (path: string) => boolean,
  isDryRun: boolean,
): FolderChanges {
  const before = new Set(filesIn(folder));
  const wanted = new Set(files.map(({ path }) => path));
  const differing = files.filter(
    ({ path, content }) => !before.has(path) || !hasContent(join(folder, path), content),
  );
  const paths = differing.map(({ path }) => path);
  const removed = [...before].filter((path) => !wanted.has(path) && !isKept(path));
  if (!isDryRun) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    for (const path of removed) rmSync(join(folder, path));
    removeEmptyFolders(folder, '', isKept);
    for (const file of differing) placeFile(join(folder, file.path), file.content, modeOf(file));
    if (wanted.has('install.sh')) chmodSync(join(folder, 'install.sh'), 0o755);
  }
  return {
    added: paths.filter((path) => !before.has(path)),
    changed: paths.filter((path) => before.has(path)),
    removed,
  };
}

function removeEmptyFolders(root: string, inside: string, isKept: (path: string) => boolean): void {
  for (const name of readdirSync(join(root, inside))) {
    const path = join(inside, name);
    if (isKept(`${path}/`) || !existsSync(join(root, path)) || !statSync(join(root, path)).isDirectory())
      continue;
    removeEmptyFolders(root, path, isKept);
    if (readdirSync(join(root, path)).length === 0) rmSync(join(root, path), { recursive: true });
  }
}
