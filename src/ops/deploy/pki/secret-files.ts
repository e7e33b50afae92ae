/** Reads and writes key and certificate files. Only the owner can read a key (mode 0600), and no file is overwritten by accident. */

import {
  closeSync,
  existsSync,
  fchmodSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { PRIVATE_FILE, PUBLIC_FILE } from '../../../env/private-files.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { UsageError } from '../../../text/usage-error.js';
import { whyUnreadable } from '../../../text/why-unreadable.js';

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
    const temporary = `${path}.new`;
    rmSync(temporary, { force: true }); // Never reuse a leftover file: it may have wider permissions or be a symlink.
    const mode = secret ? PRIVATE_FILE : PUBLIC_FILE;
    const file = openSync(temporary, 'wx', mode);
    fchmodSync(file, mode); // The umask has narrowed the mode of a public file.
    writeFileSync(file, text);
    fsyncSync(file);
    closeSync(file);
    renameSync(temporary, path);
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
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new UsageError(`cannot read ${what} ${path}: ${whyUnreadable(error)}`, next);
  }
}
