/**
 * Keeps the files that railkv writes private to their owner.
 *
 * The process's umask is the rule, because it also covers the files of LevelDB and of child processes. It does not apply to a file that
 * exists already, or in a folder with a default ACL, so a writer of personal data also uses the modes and functions here. A file
 * that a second user has to read gets `PUBLIC_FILE` explicitly.
 */
import {
  chmodSync,
  closeSync,
  fchmodSync,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

export const PRIVATE_UMASK = 0o077;
export const PRIVATE_FILE = 0o600;
export const PRIVATE_FOLDER = 0o700;
export const PUBLIC_FILE = 0o644;

/**
 * Opens a file for writing, and closes it to other users if it was open to them. A device or a pipe keeps its mode.
 * @throws Error EPERM if the file is open to others and belongs to another user, or any error of `openSync`
 */
export function openPrivate(path: string, flags: string | number): number {
  const file = openSync(path, flags, PRIVATE_FILE);
  try {
    const stats = fstatSync(file);
    if (stats.isFile() && (stats.mode & PRIVATE_UMASK) !== 0) fchmodSync(file, PRIVATE_FILE);
    return file;
  } catch (error) {
    closeSync(file);
    throw error;
  }
}

/** Like `writeFileSync`, for a file that `openPrivate` opens. */
export function writePrivate(
  path: string,
  content: string | Uint8Array,
  { flag = 'w', flush = false } = {},
): void {
  const file = openPrivate(path, flag);
  try {
    writeFileSync(file, content, { flush });
  } finally {
    closeSync(file);
  }
}

/** The errors of an entry that is gone, on a read-only or foreign file system, or another user's, such as a mount point. */
const UNCHANGEABLE = ['ENOENT', 'EPERM', 'EACCES', 'EROFS', 'ENOTSUP'];

/** Closes a file or a folder of railkv's own, and everything in it, to other users. It follows no link below `root`. */
export function makePrivate(root: string): void {
  const attempt = (step: () => void): void => {
    try {
      step();
    } catch (error) {
      if (!UNCHANGEABLE.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    }
  };
  const close = (path: string): void =>
    attempt(() => {
      const stats = lstatSync(path);
      if (stats.isSymbolicLink()) return;
      if ((stats.mode & PRIVATE_UMASK) !== 0)
        attempt(() => chmodSync(path, stats.mode & 0o7777 & ~PRIVATE_UMASK));
      if (stats.isDirectory()) for (const name of readdirSync(path)) close(join(path, name));
    });
  attempt(() => close(realpathSync(root)));
}
