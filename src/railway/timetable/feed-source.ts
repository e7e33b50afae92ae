/** Gives access to the files of a GTFS feed in a folder or a zip archive. The feed may be at the top level or in one subfolder. */

import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Entry } from 'yauzl';
import { describe } from '../../env/describe.js';
import { encodingNamed, type TextOrigin } from '../../text/encoding.js';
import { FILE_LIMITS, statedLimit } from '../../text/file-limits.js';
import { whyUnreadable } from '../../text/why-unreadable.js';
import { ZipArchive, ZipError } from '../../text/zip-archive.js';
import { type FeedFiles, feedFiles, ignoredFiles, usedFiles } from './feed-files.js';
import { TimetableError } from './finding.js';

export interface FeedSource extends Disposable {
  /** The tables that an import or the fares can read. */
  readonly used: readonly string[];
  /** The tables that railkv never reads. */
  readonly ignored: readonly string[];
  has(file: string): boolean;
  /** Returns the error message for a missing file. It mentions files with similar names. */
  missing(file: string): string;
  /** True if the feed lacks the file but has one with a similar name beside its other files. */
  isMisnamed(file: string): boolean;
  /** Returns where a file is, and the encoding that the user has named for the feed. */
  originOf(file: string): TextOrigin;
  /** Streams a file, which must exist. @throws TimetableError during the iteration if it is unreadable, corrupt or too large */
  read(file: string): AsyncIterable<Buffer>;
}

/** @throws TimetableError unless `path` holds exactly one feed */
export async function openFeed(path: string, named?: string): Promise<FeedSource> {
  const encoding = named && encodingNamed(named, '--encoding');
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) throw new TimetableError(`there is no folder or zip file ${path}`);
  return found.isDirectory() ? await openFolder(path, encoding) : await openArchive(path, encoding);
}

async function openFolder(path: string, encoding: string | undefined): Promise<FeedSource> {
  const entries = await readdir(path, { withFileTypes: true });
  const paths = entries.filter((entry) => !entry.isDirectory()).map((entry) => entry.name);
  for (const { name } of entries.filter((entry) => entry.isDirectory())) {
    const within = await readdir(join(path, name)).catch(() => []);
    paths.push(...within.map((file) => `${name}/${file}`));
  }
  const files = feedFiles(paths, path);
  return {
    ...lookup(files, path, encoding),
    read: (file) => contentOfFile(join(path, files.paths.get(file) ?? file)),
    [Symbol.dispose]: () => undefined,
  };
}

const lookup = (
  files: FeedFiles,
  path: string,
  encoding: string | undefined,
): Omit<FeedSource, 'read' | typeof Symbol.dispose> => ({
  originOf: (file) => ({ path: join(path, files.paths.get(file) ?? file), encoding }),
  used: usedFiles(files),
  ignored: ignoredFiles(files),
  has: (file) => files.paths.has(file),
  missing: (file) => files.missing(file),
  isMisnamed: (file) => files.isMisnamed(file),
});

async function openArchive(path: string, encoding: string | undefined): Promise<FeedSource> {
  const archive = await ZipArchive.open(path).catch((error: unknown) => {
    throw new TimetableError(
      `${path} is neither a folder nor a zip file that can be read: ${whyNot(path, error)}`,
    );
  });
  try {
    const { entries } = archive;
    const files = feedFiles([...entries.keys()], path);
    return {
      ...lookup(files, path, encoding),
      read: (file) => contentOf(archive, entries.get(files.paths.get(file) ?? ''), path),
      [Symbol.dispose]: () => archive.close(),
    };
  } catch (error) {
    archive.close();
    throw error;
  }
}

function whyNot(path: string, error: unknown): string {
  const why = describe(error);
  if (/\.(txt|csv)$/i.test(path))
    return `if ${basename(path)} is part of a feed, pass its folder, ${dirname(path)}`;
  return why.startsWith('End of central directory')
    ? 'it is not a zip file, or it is truncated: download it again'
    : why;
}

function checkSize(name: string, bytes: number): void {
  if (bytes > FILE_LIMITS.feedBytes.max)
    throw new TimetableError(
      `${name}: ${statedLimit(FILE_LIMITS.feedBytes)}: export only the trains to sell`,
    );
}

async function* contentOfFile(path: string): AsyncGenerator<Buffer> {
  try {
    const found = await stat(path);
    checkSize(path, found.size);
    // A table is read twice, which a pipe does not allow.
    if (!found.isFile()) throw new Error('it is not a regular file');
    yield* createReadStream(path);
  } catch (error) {
    throw error instanceof TimetableError
      ? error
      : new TimetableError(`cannot read ${path}: ${whyUnreadable(error)}`);
  }
}

async function* contentOf(
  archive: ZipArchive,
  entry: Entry | undefined,
  path: string,
): AsyncGenerator<Buffer> {
  if (entry === undefined) return;
  if (entry.isEncrypted())
    throw new TimetableError(
      `${path}: ${entry.fileName} is locked with a password: unpack the archive, and import the folder`,
    );
  checkSize(`${path}: ${entry.fileName}`, entry.uncompressedSize);
  try {
    yield* archive.read(entry);
  } catch (error) {
    throw error instanceof ZipError
      ? new TimetableError(`${path}: ${error.message}: download the archive again`)
      : error;
  }
}
