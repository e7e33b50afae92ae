/**
 * Reads and writes the files of an archive: `DIR/CLUSTER/DATE/LINE.SHA256.jsonl.gz`. Each file holds some of the runs (trains) of
 * one railway line and date, in the JSON Lines format.
 *
 * A file is named after the hash of its bytes, so a file never replaces one with other content, even after the cluster was
 * restored from a snapshot. A file gets its final name only after it has been synced and read back.
 */
import { createHash, randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, open, readdir, rename, rm, stat, statfs } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { PassThrough, type Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import type { ArchivedShare, ListedOrder, RunDetail, RunKey } from '../../client/index.js';
import { describe } from '../../env/describe.js';
import { diskSpaceOf } from '../../env/disk-space.js';
import { ARCHIVE_FORMAT } from '../../proto/versions.js';
import { DAY_MS } from '../../rules/dates.js';
import { isSecondarySoldSince } from '../../rules/orders/order-links.js';
import { STOP_TIME_S_MAX } from '../../rules/trains/run-limits.js';
import { CommandFailed } from '../../text/command-failed.js';
import { formatBytes } from '../../text/format.js';
import { UsageError } from '../../text/usage-error.js';
import { whyUnreadable } from '../../text/why-unreadable.js';

/** The record of a run comes before those of its orders. */
export type ArchiveRecord = { readonly run: Omit<RunDetail, 'asOf'> } | { readonly order: ListedOrder };
export type LineDay = Pick<RunKey, 'line' | 'date'>;

export interface ArchiveWriter {
  /** Checks that files of this date can be written. It is called before their runs are sealed (made permanently read-only). */
  prepare(day: LineDay): Promise<void>;
  /** Resolves once the records are durable and verified. If it rejects, no incomplete file was added. @returns the size of the file */
  write(day: LineDay, records: AsyncIterable<ArchiveRecord>): Promise<number>;
}

/** Archiving stops before the next batch if less disk space than this is free. An archived order takes about 100 bytes. */
const FREE_BYTES_MIN = 64 * 2 ** 20;
/** How long after its date a run may still be on sale at its later stops, with a margin for delays and time zones. */
export const ON_SALE_MS_MAX = 1000 * STOP_TIME_S_MAX + 2 * DAY_MS;
const FILE_NAME = /^(.*)\.([0-9a-f]{64})\.jsonl\.gz$/;

/** Makes a name safe for any file system. Two names may give the same result, which is harmless because records name their run. */
export const slugOf = (name: string): string => name.replace(/[^\w-]/gu, '_');

interface StoredFile {
  readonly path: string;
  readonly bytes: number;
}

export class ArchiveFolder implements ArchiveWriter {
  readonly #root: string;

  constructor(
    private readonly directory: string,
    private readonly clusterId: string,
    private readonly freeBytesMin = FREE_BYTES_MIN,
  ) {
    this.#root = join(resolve(directory), slugOf(clusterId));
  }

  /** Returns a writer that stores each file here and in `copy`, and refuses two folders on one file system. */
  withCopyIn(copy: ArchiveFolder): ArchiveWriter {
    return {
      prepare: async (day) => {
        await this.prepare(day);
        await copy.prepare(day);
        const [own, other] = [await stat(this.#folderOf(day)), await stat(copy.#folderOf(day))];
        if (own.dev === other.dev)
          throw onOneDisk(`${copy.directory} is on the same file system as ${this.directory}`);
      },
      write: async (day, records) => {
        const { path, bytes } = await this.#write(day, records);
        await copy.#store(day, (temporary) => writeSynced(temporary, chunksOf(path), new PassThrough()));
        return bytes;
      },
    };
  }

  #folderOf({ date }: LineDay): string {
    return join(this.#root, slugOf(date));
  }

  prepare(day: LineDay): Promise<void> {
    return this.#explaining(async () => {
      const folder = this.#folderOf(day);
      const first = await mkdir(folder, { recursive: true, mode: 0o700 });
      // A new folder survives a power cut only once its parent is synced.
      if (first !== undefined)
        for (let created = folder; created.startsWith(first); created = dirname(created))
          await syncFolder(dirname(created));
      const { freeBytes } = diskSpaceOf(await statfs(folder));
      if (freeBytes < this.freeBytesMin)
        throw unwritable(
          this.directory,
          `${formatBytes(freeBytes)} are free, and ${formatBytes(this.freeBytesMin)} are needed`,
        );
      await withTemporary(folder, async (path) => (await open(path, 'wx')).close());
    });
  }

  async write(day: LineDay, records: AsyncIterable<ArchiveRecord>): Promise<number> {
    return (await this.#write(day, records)).bytes;
  }

  #write({ line, date }: LineDay, records: AsyncIterable<ArchiveRecord>): Promise<StoredFile> {
    const header = { format: ARCHIVE_FORMAT, cluster: this.clusterId, line, date };
    return this.#store({ line, date }, (temporary) =>
      writeSynced(temporary, linesOf(header, records), createGzip()),
    );
  }

  #store(day: LineDay, fill: (temporary: string) => ReturnType<typeof writeSynced>): Promise<StoredFile> {
    const folder = this.#folderOf(day);
    return this.#explaining(() =>
      withTemporary(folder, async (temporary) => {
        const { bytes, hash } = await fill(temporary);
        await verify(temporary, hash);
        const path = join(folder, `${slugOf(day.line)}.${hash}.jsonl.gz`);
        await rename(temporary, path);
        await syncFolder(folder);
        return { path, bytes };
      }),
    );
  }

  async #explaining<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      throw error instanceof Error && 'syscall' in error ? unwritable(this.directory, error.message) : error;
    }
  }
}

const unwritable = (directory: string, why: string): CommandFailed =>
  new CommandFailed('ARCHIVE_UNWRITABLE', `cannot write to the archive ${directory}: ${why}`, {
    next: 'free some space or correct the path, and run the command again; runs that are not in the archive are still in the store',
  });

export const onOneDisk = (why: string): CommandFailed =>
  new CommandFailed(
    'ARCHIVE_ON_ONE_DISK',
    `no run was retired, because its orders would then be on one disk only: ${why}`,
    {
      next: 'pass a folder on another disk as --copy, or pass --single-copy if the archive is protected in another way (docs/archive.md)',
    },
  );

const corrupt = (path: string, why: string): CommandFailed =>
  new CommandFailed('ARCHIVE_CORRUPT', `the archive file ${path} is corrupt: ${why}`, {
    next: 'check the disk, and restore the file from a copy of the archive',
  });

async function withTemporary<T>(folder: string, use: (path: string) => Promise<T>): Promise<T> {
  const path = join(folder, `${randomUUID()}.partial`);
  try {
    return await use(path);
  } finally {
    await rm(path, { force: true });
  }
}

async function syncFolder(path: string): Promise<void> {
  if (process.platform === 'win32') return; // Windows cannot open a folder.
  const folder = await open(path, 'r');
  await folder.sync().finally(() => folder.close());
}

async function* linesOf(header: object, records: AsyncIterable<ArchiveRecord>): AsyncGenerator<string> {
  yield `${JSON.stringify(header)}\n`;
  for await (const record of records) yield `${JSON.stringify(record)}\n`;
}

/** Opens the file only when the first chunk is read, so that a caller that fails earlier leaves no open stream. */
async function* chunksOf(path: string): AsyncGenerator<Buffer> {
  yield* createReadStream(path);
}

async function writeSynced(
  path: string,
  source: AsyncIterable<string | Buffer>,
  encoder: Transform,
): Promise<{ bytes: number; hash: string }> {
  const hash = createHash('sha256');
  await using file = await open(path, 'wx', 0o600);
  await pipeline(source, encoder, async (chunks: AsyncIterable<Buffer>) => {
    for await (const chunk of chunks) {
      hash.update(chunk);
      await file.appendFile(chunk);
    }
  });
  await file.sync();
  return { bytes: (await file.stat()).size, hash: hash.digest('hex') };
}

/** Checks the hash of a file, and then passes each of its records to `take`. @throws CommandFailed ARCHIVE_CORRUPT, NEWER_FORMAT */
async function verify(path: string, expected: string, take?: (record: ArchiveRecord) => void): Promise<void> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  if (hash.digest('hex') !== expected) throw corrupt(path, 'checksum mismatch');
  let rest = '';
  const parse = async (chunks: AsyncIterable<string>): Promise<void> => {
    for await (const chunk of chunks) {
      const lines = (rest + chunk).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) {
        const record = JSON.parse(line) as ArchiveRecord | { readonly format: number };
        if (!('format' in record)) take?.(record);
        else if (record.format > ARCHIVE_FORMAT)
          throw new CommandFailed('NEWER_FORMAT', `${path} has format ${record.format}`, {
            next: 'read it with a newer railkv',
          });
      }
    }
  };
  await pipeline(createReadStream(path), createGunzip().setEncoding('utf8'), parse).catch(
    (error: unknown) => {
      throw error instanceof CommandFailed ? error : corrupt(path, describe(error));
    },
  );
}

export interface ArchivedOrder {
  readonly cluster: string;
  readonly file: string;
  readonly order: ListedOrder;
}

/**
 * Finds the orders with this id. There are several if buyers chose the same id, or if the run was archived more than once.
 * @throws CommandFailed ARCHIVE_CORRUPT, or UsageError if a folder or file cannot be read, because either may have the order
 */
export async function findArchived(
  directory: string,
  { line, train, date, orderId }: RunKey & { readonly orderId: string },
): Promise<ArchivedOrder[]> {
  const found: ArchivedOrder[] = [];
  for await (const each of filesIn(directory, (name) => name === slugOf(date)))
    if (each.slug === slugOf(line))
      await readOrders(each, (order) => {
        if (order.orderId === orderId && order.run.train === train && order.run.line === line)
          found.push({ cluster: each.cluster, file: each.file, order });
      });
  return found;
}

/**
 * Finds the matching orders of the runs that may travel on a date. It reads the neighbouring dates too, because a run's date can differ
 * from the date of travel.
 * @throws the errors of `findArchived`
 */
export async function findArchivedNear(
  directory: string,
  date: string,
  matches: (order: ListedOrder) => boolean,
): Promise<ArchivedOrder[]> {
  const found: ArchivedOrder[] = [];
  const isNear = (name: string): boolean => {
    const earlierMs = Date.parse(date) - Date.parse(name);
    return earlierMs >= -DAY_MS && earlierMs <= ON_SALE_MS_MAX;
  };
  for await (const each of filesIn(directory, isNear))
    await readOrders(each, (order) => {
      if (matches(order)) found.push({ cluster: each.cluster, file: each.file, order });
    });
  return found;
}

/**
 * Finds the orders that were paid through a link since a time, and have kept some of the money. If a run was archived more than once,
 * the smallest amount counts, because a refund is never undone.
 * @throws the errors of `findArchived`
 */
export async function findArchivedShares(directory: string, sinceMs: number): Promise<ArchivedShare[]> {
  const shares = new Map<string, ArchivedShare>();
  for await (const file of filesIn(directory, (date) => Date.parse(date) + ON_SALE_MS_MAX >= sinceMs))
    await readOrders(file, (order) => {
      const { reference, money } = order;
      if (money?.payment === undefined || !isSecondarySoldSince(order, sinceMs)) return;
      const { payment, paid, debts } = money;
      const amount = debts.reduce((left, debt) => left - debt.amount, paid);
      const name = `${payment} ${reference}`;
      if (amount < (shares.get(name)?.amount ?? Infinity)) shares.set(name, { payment, reference, amount });
    });
  return [...shares.values()].filter(({ amount }) => amount > 0);
}

/** Whether the folder is the root of an archive that has at least one file. */
export async function hasArchiveFiles(directory: string): Promise<boolean> {
  return (await filesIn(directory, () => true).next()).done !== true;
}

export interface ArchiveFile {
  readonly cluster: string;
  readonly file: string;
  readonly slug: string;
  readonly hash: string;
}

export async function* filesIn(
  directory: string,
  isWanted: (date: string) => boolean,
): AsyncGenerator<ArchiveFile> {
  // Skip names that cannot be a cluster's folder, such as `lost+found` at the root of a file system, which only root can read.
  for (const cluster of (await namesIn(directory)).filter((name) => name === slugOf(name)))
    for (const date of (await namesIn(join(directory, cluster))).filter(isWanted))
      for (const name of await namesIn(join(directory, cluster, date))) {
        const [, slug, hash = ''] = FILE_NAME.exec(name) ?? [];
        if (slug !== undefined) yield { cluster, file: join(directory, cluster, date, name), slug, hash };
      }
}

const readOrders = (file: ArchiveFile, take: (order: ListedOrder) => void): Promise<void> =>
  readRecords(file, (record) => {
    if ('order' in record) take(record.order);
  });

/** @throws the errors of `findArchived` */
export async function readRecords(
  { file, hash }: ArchiveFile,
  take: (record: ArchiveRecord) => void,
): Promise<void> {
  await verify(file, hash, take).catch((error: unknown) => {
    throw error instanceof CommandFailed ? error : unreadable(file, error);
  });
}

/** Lists a folder, which need not exist. */
async function namesIn(folder: string): Promise<string[]> {
  try {
    return (await readdir(folder)).sort();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return [];
    throw unreadable(folder, error);
  }
}

const unreadable = (path: string, error: unknown): UsageError =>
  new UsageError(
    `cannot read ${path}, which may contain the order: ${whyUnreadable(error)}`,
    'run the command as the user who wrote the archive',
  );
