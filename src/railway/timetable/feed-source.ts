/** Gives access to the files of a GTFS feed in a folder or a zip archive. The feed may be at the top level or in one subfolder. */

import { createReadStream } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { crc32 } from '@node-rs/crc32';
import { type Entry, fromBuffer, type Options, open as openZip, type ZipFile } from 'yauzl';
import { describe } from '../../env/describe.js';
import { encodingNamed, type TextOrigin } from '../../text/encoding.js';
import { type FeedFiles, feedFiles, ignoredFiles, usedFiles } from './feed-files.js';
import { TimetableError } from './finding.js';

export interface FeedSource {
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
  /** Streams a file, which must exist. @throws TimetableError during the iteration if the archive is corrupt */
  read(file: string): AsyncIterable<Buffer>;
  close(): void;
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
    read: (file) => createReadStream(join(path, files.paths.get(file) ?? file)),
    close: () => undefined,
  };
}

const lookup = (
  files: FeedFiles,
  path: string,
  encoding: string | undefined,
): Omit<FeedSource, 'read' | 'close'> => ({
  originOf: (file) => ({ path: join(path, files.paths.get(file) ?? file), encoding }),
  used: usedFiles(files),
  ignored: ignoredFiles(files),
  has: (file) => files.paths.has(file),
  missing: (file) => files.missing(file),
  isMisnamed: (file) => files.isMisnamed(file),
});

async function openArchive(path: string, encoding: string | undefined): Promise<FeedSource> {
  const { archive, entries } = await listArchive(path).catch((error: unknown) => {
    throw new TimetableError(
      `${path} is neither a folder nor a zip file that can be read: ${whyNot(path, error)}`,
    );
  });
  try {
    const files = feedFiles([...entries.keys()], path);
    return {
      ...lookup(files, path, encoding),
      read: (file) => contentOf(archive, entries.get(files.paths.get(file) ?? ''), path),
      close: () => archive.close(),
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

/** Streams a file from an archive and checks its CRC, because a corrupt archive could unpack to a valid but wrong timetable. */
async function* contentOf(archive: ZipFile, entry: Entry | undefined, path: string): AsyncGenerator<Buffer> {
  if (entry === undefined) return;
  const refuse = (why: string): never => {
    throw new TimetableError(`${path}: ${entry.fileName} ${why}`);
  };
  if (entry.isEncrypted()) refuse('is locked with a password: unpack the archive, and import the folder');
  let sum = 0;
  try {
    for await (const chunk of (await openEntry(archive, entry)) as AsyncIterable<Buffer>) {
      sum = crc32(chunk, sum);
      yield chunk;
    }
  } catch (error) {
    refuse(`cannot be unpacked: ${describe(error)}: download the archive again`);
  }
  if (sum !== entry.crc32) refuse('is corrupt: download the archive again');
}

function openEntry(archive: ZipFile, entry: Entry): Promise<Readable> {
  return new Promise((resolve, reject) => {
    archive.openReadStream(entry, (error, stream) => (error ? reject(error) : resolve(stream)));
  });
}

/** The record that ends a zip archive. Its last two bytes give the length of a comment that follows it. */
const END_RECORD = { signature: 'PK\x05\x06', bytes: 22 };

/** Opens an archive. Bytes after its end are ignored, as unzip does, because some download servers append an HTML page. */
async function openZipFile(path: string): Promise<ZipFile> {
  const options = { lazyEntries: true, autoClose: false };
  try {
    return await promisify<string, Options, ZipFile>(openZip)(path, options);
  } catch (error) {
    if (!describe(error).startsWith('Invalid comment length')) throw error;
    const bytes = await readFile(path);
    const commentAt = bytes.lastIndexOf(END_RECORD.signature, -END_RECORD.bytes) + END_RECORD.bytes;
    bytes.writeUInt16LE(0, commentAt - 2);
    return await promisify<Buffer, Options, ZipFile>(fromBuffer)(bytes.subarray(0, commentAt), options);
  }
}

/** Opens an archive and lists its files by path. */
async function listArchive(path: string): Promise<{ archive: ZipFile; entries: ReadonlyMap<string, Entry> }> {
  const archive = await openZipFile(path);
  return await new Promise((resolve, reject) => {
    const entries = new Map<string, Entry>();
    archive.on('entry', (entry: Entry) => {
      const { fileName, crc32: sum } = entry;
      const twin = entries.get(fileName);
      if (twin !== undefined && twin.crc32 !== sum)
        reject(new Error(`it has two different files named ${fileName}: create the archive again`));
      if (!fileName.endsWith('/')) entries.set(fileName, entry);
      archive.readEntry();
    });
    archive.on('end', () => resolve({ archive, entries }));
    archive.on('error', reject);
    archive.readEntry();
  });
}
