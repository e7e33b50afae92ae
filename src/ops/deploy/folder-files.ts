/** Lists, hashes and replaces the files of a folder. */
import { createHash } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

export interface FolderFile {
  /** The path, relative to the folder. */
  readonly path: string;
  readonly content: string | Buffer;
  /** True if only the owner may read the file. */
  readonly secret: boolean;
}

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/** Returns the sorted relative paths of all files below `folder`. It follows symbolic links, and a missing folder has no files. */
export function filesIn(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .sort()
    .flatMap((name) =>
      statSync(join(folder, name)).isDirectory()
        ? filesIn(join(folder, name)).map((path) => join(name, path))
        : [name],
    );
}

export const sha256Of = (content: string | Buffer): string =>
  createHash('sha256').update(content).digest('hex');

/** Reads the file in pieces, because a restored data directory can have large files. */
export function sha256OfFile(path: string): string {
  const hash = createHash('sha256');
  const piece = Buffer.allocUnsafe(1 << 20);
  const file = openSync(path, 'r');
  try {
    for (let bytes = readSync(file, piece); bytes > 0; bytes = readSync(file, piece))
      hash.update(piece.subarray(0, bytes));
  } finally {
    closeSync(file);
  }
  return hash.digest('hex');
}

export const hasContent = (path: string, content: string | Buffer): boolean =>
  existsSync(path) && readFileSync(path).equals(Buffer.from(content));

/** Replaces a file atomically, so that a process that reloads it never reads a part of it. A secret is never readable by others. */
export function replaceFile(path: string, content: string | Buffer, mode: number, owner?: Owner): void {
  mkdirSync(dirname(path), { recursive: true });
  const temporary = `${path}.new`;
  rmSync(temporary, { force: true });
  const file = openSync(temporary, 'wx', mode);
  try {
    fchmodSync(file, mode); // The umask may have narrowed the mode.
    if (owner !== undefined) fchownSync(file, owner.uid, owner.gid);
    writeFileSync(file, content);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renameSync(temporary, path);
}

export const modeOf = ({ secret }: { readonly secret: boolean }): number => (secret ? 0o600 : 0o644);
