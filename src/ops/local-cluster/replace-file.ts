/** Replaces a file atomically, so that a process that reloads it never reads a part of it. */
import { lstatSync, unlinkSync, writeFileSync } from 'node:fs';
import type writeFileAtomic from 'write-file-atomic';
import { PRIVATE_FILE } from '../../env/private-files.js';
import { onDemand } from '../../text/on-demand.js';

const atomic = onDemand<typeof writeFileAtomic>('write-file-atomic');

/** @param chown The owner. By default it is this process's user, and not the owner of the file that is replaced. */
export function replaceFile(
  path: string,
  content: string | Buffer,
  mode = PRIVATE_FILE,
  chown = { uid: -1, gid: -1 },
): void {
  // The library would follow a link, and write a secret wherever that points.
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) unlinkSync(path);
  // The library ignores a short write, so a full disk would replace the file by a part of its content.
  atomic().sync(path, '', { mode, chown, tmpfileCreated: (file) => writeFileSync(file, content) });
}
