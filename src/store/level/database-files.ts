/**
 * Checks that all files of a database are readable before LevelDB opens it, because LevelDB treats a write-ahead log that it
 * cannot read as empty and deletes it.
 */
import { open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { StoreError } from '../store-error.js';
import { isCausedBy, refusal, unusable } from './unusable.js';

const PIECE_BYTES = 1 << 20;
/** How many tables are checked concurrently. */
const CONCURRENCY = 32;
const BUFFERS_PER_COMPACTION = 4;

/**
 * Checks that the database's files exist and can be read, and changes nothing. It does not open the LOCK file, because closing any
 * descriptor of that file would release this process's lock.
 * @throws StoreError NOT_FOUND if the directory does not exist, UNUSABLE if a file is missing or unreadable
 */
export async function requireReadable(directory: string): Promise<void> {
  const names = await readdir(directory).catch((error: unknown) => {
    if (isCausedBy(error, 'ENOENT'))
      throw new StoreError('NOT_FOUND', `there is no database at ${directory}`, { cause: error });
    throw unusable(directory, error);
  });
  // A complete database always has a CURRENT file, the manifest that it names, and a write-ahead log.
  const manifest = (await contents(join(directory, 'CURRENT'))).toString('latin1').trim();
  await contents(join(directory, manifest));
  const logs = names.filter((name) => /^\d+\.log$/.test(name));
  if (logs.length === 0)
    throw refusal(
      directory,
      'its write-ahead log is missing (a file such as 000012.log)',
      undefined,
      'restore the file',
    );
  for (const log of logs) await contents(join(directory, log)).catch(unlessGone);
  const tables = names.filter((name) => /^\d+\.(ldb|sst)$/.test(name));
  for (let at = 0; at < tables.length; at += CONCURRENCY)
    await Promise.all(
      tables.slice(at, at + CONCURRENCY).map((name) => readable(join(directory, name)).catch(unlessGone)),
    );
}

/**
 * Estimates how much LevelDB rewrites when it opens the database: the write-ahead logs, and the last write buffers that it has flushed.
 * Their tables are those above `tableBytesMax`, which no compaction exceeds.
 */
export async function uncompactedBytes(directory: string, tableBytesMax: number): Promise<number> {
  const names = await readdir(directory).catch(() => []); // Opening the database reports the cause.
  const sizesOf = (pattern: RegExp): Promise<number[]> =>
    Promise.all(
      names
        .filter((name) => pattern.test(name))
        .sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10))
        .map(async (name) => (await stat(join(directory, name)).catch(() => undefined))?.size ?? 0),
    );
  const flushed = (await sizesOf(/^\d+\.ldb$/)).filter((size) => size > tableBytesMax);
  const sizes = [...(await sizesOf(/^\d+\.log$/)), ...flushed.slice(-BUFFERS_PER_COMPACTION)];
  return sizes.reduce((sum, size) => sum + size, 0);
}

/** Ignores a missing file, because a running node may delete it meanwhile. LevelDB itself reports a held lock and missing tables. */
function unlessGone(error: unknown): void {
  if (!isCausedBy(error, 'ENOENT')) throw error;
}

/** Reads the whole file, because LevelDB would silently skip an unreadable part in the middle. @returns the first block read */
async function contents(path: string): Promise<Buffer> {
  return await withFile(path, async (file) => {
    const piece = Buffer.allocUnsafe(PIECE_BYTES);
    const { bytesRead: first } = await file.read(piece, 0, PIECE_BYTES, 0);
    const start = Buffer.from(piece.subarray(0, first));
    for (let at = first, read = first; read > 0; at += read)
      read = (await file.read(piece, 0, PIECE_BYTES, at)).bytesRead;
    return start;
  });
}

const readable = (path: string): Promise<unknown> =>
  withFile(path, (file) => file.read(Buffer.allocUnsafe(1), 0, 1, 0));

async function withFile<T>(
  path: string,
  use: (file: Awaited<ReturnType<typeof open>>) => Promise<T>,
): Promise<T> {
  try {
    await using file = await open(path);
    return await use(file);
  } catch (error) {
    throw unusable(path, error);
  }
}
