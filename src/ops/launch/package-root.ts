/** Finds the directory of railkv's package.json, from which the examples and the version are read. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Returns the nearest directory above `file` that has a package.json, or the root directory if none has. */
export function packageRoot(file: string): string {
  let folder = dirname(file);
  while (!existsSync(join(folder, 'package.json')) && dirname(folder) !== folder) folder = dirname(folder);
  return folder;
}

/** Returns the version of the package that contains `file`. */
export function versionAt(file: string): string {
  const { version } = JSON.parse(readFileSync(join(packageRoot(file), 'package.json'), 'utf8')) as {
    readonly version: string;
  };
  return version;
}
