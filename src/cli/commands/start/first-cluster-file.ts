/** Gives `start` a cluster file in a folder that has none, by copying the package's default: three nodes on this machine. */
import { constants, copyFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_CONFIG } from '../../../local-cluster/data-directory.js';
import { packageRoot } from '../../package-root.js';

/**
 * @param main The path of the CLI's entry script.
 * @returns true if the file was created, false if one already existed
 */
export function makeFirstClusterFile(main: string): boolean {
  if (existsSync(DEFAULT_CONFIG)) return false;
  copyFileSync(join(packageRoot(main), DEFAULT_CONFIG), DEFAULT_CONFIG, constants.COPYFILE_EXCL);
  return true;
}
