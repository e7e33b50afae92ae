/** Gives `start` a cluster file in a folder that has none, by copying the package's default: three nodes on this machine. */
import { constants, copyFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../package-root.js';
import { DEFAULT_CONFIG } from '../../seeds.js';

/**
 * @param main The path of the CLI's entry script.
 * @returns true if the file was created, false if one already existed
 */
export function makeFirstClusterFile(main: string): boolean {
  if (existsSync(DEFAULT_CONFIG)) return false;
  copyFileSync(join(packageRoot(main), DEFAULT_CONFIG), DEFAULT_CONFIG, constants.COPYFILE_EXCL);
  return true;
}
