/** Detects that an open file or directory was deleted, moved or replaced. */
import { access, constants, type FileHandle, stat } from 'node:fs/promises';
import { isCausedBy, unusable } from './unusable.js';

/**
 * The error codes that mean that the path is gone or read-only. Other errors are ignored because they may be transient. If such an
 * error persists, the next write fails.
 */
const GONE = ['ENOENT', 'ENOTDIR', 'EROFS', 'ESTALE'];

/** @returns a message if `path` no longer refers to the opened file or is not writable, otherwise undefined */
export async function lostFrom(path: string, opened: FileHandle): Promise<string | undefined> {
  try {
    const [own, there] = await Promise.all([opened.stat({ bigint: true }), stat(path, { bigint: true })]);
    if (own.ino !== there.ino || own.dev !== there.dev)
      return `${path} was replaced after this node opened it: restore the original and start the node again`;
    await access(path, constants.W_OK);
    return undefined;
  } catch (error) {
    return GONE.some((code) => isCausedBy(error, code)) ? unusable(path, error).message : undefined;
  }
}
