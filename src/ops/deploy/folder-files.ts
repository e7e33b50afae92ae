/** Lists, hashes and replaces the files of a folder. */

import { createHash } from 'node:crypto';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { replaceFile } from '../local-cluster/replace-file.js';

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

/** Replaces a file atomically, and creates its folder if that is missing. */
export function placeFile(path: string, content: string | Buffer, mode: number, owner?: Owner): void {
  mkdirSync(dirname(path), { recursive: true });
  replaceFile(path, content, mode, owner);
}

export const modeOf = ({ secret }: { readonly secret: boolean }): number => (secret ? 0o600 : 0o644);
