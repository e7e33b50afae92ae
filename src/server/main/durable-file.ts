/**
 * Reads and writes small files that are needed before the store is opened. A write replaces the file atomically and is durable
 * when the call returns. The calls are synchronous, because these files change rarely.
 */

import { closeSync, fchmodSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { PRIVATE_FILE } from '../../env/private-files.js';

/**
 * @param mode By default only the owner can read the file.
 * @throws Error Any file system error.
 */
export function writeDurably(path: string, text: string, mode: number = PRIVATE_FILE): void {
  const fresh = `${path}.new`;
  const file = openSync(fresh, 'w', mode);
  try {
    fchmodSync(file, mode); // The umask or a leftover file may have given it another mode.
    writeFileSync(file, text);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renameSync(fresh, path);
  const directory = openSync(dirname(path), 'r');
  try {
    fsyncSync(directory);
  } finally {
    closeSync(directory);
  }
}

/** @returns The file's text, or undefined if the file does not exist. */
export function readIfThere(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
}
