/**
 * Creates the CAs and the token key of a new cluster so that a kill cannot leave an unusable folder. A marker file exists while the six
 * files are written. No certificate was issued from a marked folder, so the next attempt may replace its files.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { makeAuthorities, type Validity } from './authority.js';
import { writeNewFiles } from './secret-files.js';

const markerIn = (directory: string): string => join(directory, '.unfinished');

export const hasUnfinishedAuthorities = (directory: string): boolean => existsSync(markerIn(directory));

/** @throws CommandFailed ALREADY_EXISTS if the folder has one of the files, unless an interrupted attempt has left it */
export function writeFirstAuthorities(directory: string, cluster: string, validity: Validity): void {
  const marker = { path: markerIn(directory), text: '', secret: false };
  const files = makeAuthorities(directory, cluster, validity);
  writeNewFiles([marker, ...files], hasUnfinishedAuthorities(directory));
  rmSync(marker.path);
}
