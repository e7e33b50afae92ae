/** Reads and writes key and certificate files. Only the owner can read a key (mode 0600), and no file is overwritten by accident. */

import { existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { PRIVATE_FILE, PUBLIC_FILE } from '../../../env/private-files.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { readKeyFile, TextFileError } from '../../../text/text-file.js';
import { UsageError } from '../../../text/usage-error.js';
import { whyUnreadable } from '../../../text/why-unreadable.js';
import { replaceFile } from '../../local-cluster/replace-file.js';

export interface NewFile {
  readonly path: string;
  readonly text: string;
  /** True if only the owner may read the file. */
  readonly secret: boolean;
}

/**
 * Writes all the files, or none if one already exists and `force` is false. Each file is renamed into place, so a node that
 * reloads its credentials never reads a partial file. If the user chooses a path, check it with replacing.ts first.
 * @throws CommandFailed ALREADY_EXISTS
 */
export function writeNewFiles(
  files: readonly (Omit<NewFile, 'text'> & { readonly text: string | Buffer })[],
  force: boolean,
): void {
  const present = files.find(({ path }) => existsSync(path));
  if (present !== undefined && !force) {
    throw new CommandFailed('ALREADY_EXISTS', `${present.path} already exists, and nothing was written`, {
      next: 'keep it, or replace it with --force; the old credential stays valid until it expires',
    });
  }
  for (const { path, text, secret } of files) {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    replaceFile(path, text, secret ? PRIVATE_FILE : PUBLIC_FILE);
  }
}

/**
 * Reads a PEM file.
 * @param what Describes the file in the error message.
 * @param next The next step that the error suggests.
 * @throws UsageError if the file cannot be read
 */
export function readPem(path: string, what: string, next: string): string {
  try {
    return readKeyFile(path);
  } catch (error) {
    if (error instanceof TextFileError) throw new UsageError(error.message, next);
    throw new UsageError(`cannot read ${what} ${path}: ${whyUnreadable(error)}`, next);
  }
}
