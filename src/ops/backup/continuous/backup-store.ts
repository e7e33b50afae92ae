/**
 * The objects of one cluster's backup, compressed and encrypted. Names contain only the cluster's id and numbers:
 *
 *     CLUSTER/log/NUMBER              a segment of the logs
 *     CLUSTER/base/NUMBER/NUMBER      a piece of the base that began after that segment
 *     CLUSTER/base/NUMBER/manifest
 *     CLUSTER/erasures/NUMBER         the buyers whom that segment erases
 */
import { randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { deflateRaw, inflateRawSync } from 'node:zlib';
import { CommandFailed } from '../../../text/command-failed.js';
import { type BackupKeys, decrypt, encrypt, SALT_BYTES, UnreadableObject } from './encryption.js';
import { DELETES_MAX, type Target } from './target.js';

/** An object is closed once it has this many bytes before compression, so that none exceeds 8 MiB. */
export const OBJECT_BYTES = 4 * 1_024 * 1_024;
export const CONCURRENCY = 16;
const DIGITS = 12;
const NUMBERED = new RegExp(`^\\d{${DIGITS}}/?$`);

export const numbered = (number: number): string => String(number).padStart(DIGITS, '0');

/** The steps that are not deterministic. The simulator replaces them. */
export interface Packing {
  salt(): Uint8Array;
  deflate(bytes: Uint8Array): Promise<Uint8Array>;
}

/** Compression runs in the thread pool, because a base must not delay the two passes of a cut. */
const REAL: Packing = {
  salt: () => randomBytes(SALT_BYTES),
  deflate: (bytes) => promisify(deflateRaw)(bytes, { level: 3 }),
};

/** Repeats an attempt until it succeeds, or gives up. */
export type Retry = <Result>(attempt: () => Promise<Result>) => Promise<Result>;

interface Opened {
  readonly plain: Buffer;
  readonly storedBytes: number;
}

export class BackupStore {
  constructor(
    readonly target: Target,
    private readonly keys: BackupKeys,
    readonly clusterId: string,
    private readonly packing = REAL,
  ) {}

  /** Returns the same backup through another view of its target. */
  through(target: Target): BackupStore {
    return new BackupStore(target, this.keys, this.clusterId, this.packing);
  }

  /** Returns the backup of another cluster at the same target. */
  of(clusterId: string): BackupStore {
    return new BackupStore(this.target, this.keys, clusterId, this.packing);
  }

  pathOf(name: string): string {
    return `${this.clusterId}/${name}`;
  }

  /**
   * Creates an object. Every attempt sends the same bytes, so an attempt that timed out is distinguished from another writer.
   * @returns the stored size
   * @throws CommandFailed ALREADY_EXISTS
   */
  async create(name: string, plain: Uint8Array, retry: Retry): Promise<number> {
    const { target, packing } = this;
    const path = this.pathOf(name);
    const bytes = encrypt(this.keys, path, await packing.deflate(plain), packing.salt());
    if (
      await retry(async () => (await target.create(path, bytes)) || (await target.get(path))?.equals(bytes))
    )
      return bytes.length;
    throw new CommandFailed('ALREADY_EXISTS', `another process has written ${path} in ${target.name}`, {
      next: 'run only one railkv backup run for each cluster',
    });
  }

  /** @throws UnreadableObject */
  async find(name: string): Promise<Opened | undefined> {
    const bytes = await this.target.get(this.pathOf(name));
    return (
      bytes && {
        plain: inflateRawSync(decrypt(this.keys, this.pathOf(name), bytes)),
        storedBytes: bytes.length,
      }
    );
  }

  /** @throws UnreadableObject */
  async open(name: string): Promise<Opened> {
    const opened = await this.find(name);
    if (opened === undefined) throw new UnreadableObject(this.pathOf(name), 'is missing');
    return opened;
  }

  /** @throws UnreadableObject */
  async read(name: string): Promise<Buffer> {
    return (await this.open(name)).plain;
  }

  /** Lists the numbered objects or folders of a folder, in any order. Other names are ignored. */
  async *list(folder: string, from = 0): AsyncGenerator<{ number: number; bytes: number }> {
    for await (const { name, bytes } of this.target.list(
      this.pathOf(folder),
      from > 0 ? numbered(from - 1) : '',
    )) {
      const number = Number.parseInt(name, 10);
      if (NUMBERED.test(name) && number >= from) yield { number, bytes };
    }
  }

  /** Returns the sorted numbers of a small folder. */
  async numbers(folder: string, from = 0): Promise<number[]> {
    const numbers = new Set<number>();
    for await (const { number } of this.list(folder, from)) numbers.add(number);
    return [...numbers].sort((a, b) => a - b);
  }

  /** Returns the highest number in a folder, or `from` if there is no higher one. */
  async highest(folder: string, from: number): Promise<number> {
    let highest = from;
    for await (const { number } of this.list(folder, from)) highest = Math.max(highest, number);
    return highest;
  }

  /**
   * Deletes the objects of a folder whose names begin with a number below `end`.
   * @returns how many were deleted
   */
  async deleteBelow(folder: string, end: number): Promise<number> {
    const names: string[] = [];
    let deleted = 0;
    const flush = (): Promise<void> =>
      this.target.delete(names.splice(0).map((name) => this.pathOf(folder + name)));
    for await (const { name } of this.target.list(this.pathOf(folder))) {
      if (!NUMBERED.test(name.slice(0, DIGITS)) || name.endsWith('/')) continue;
      if (Number.parseInt(name, 10) >= end) continue;
      deleted += 1;
      if (names.push(name) === DELETES_MAX) await flush();
    }
    if (names.length > 0) await flush();
    return deleted;
  }
}

/** Returns the ids of the clusters that have a backup at the target. */
export async function clustersAt(target: Target): Promise<string[]> {
  const ids: string[] = [];
  for await (const { name } of target.list(''))
    if (/^[\w.-]+\/$/.test(name) && (await hasBackup(target, name))) ids.push(name.slice(0, -1));
  return ids.sort();
}

/** A backup without a log counts too, because it still has personal data to prune. */
async function hasBackup(target: Target, folder: string): Promise<boolean> {
  for (const kind of ['log/', 'base/', 'erasures/']) if (await hasObject(target, folder + kind)) return true;
  return false;
}

/** A listed folder is no evidence, because some S3 servers list a folder after its last object is deleted. */
async function hasObject(target: Target, folder: string): Promise<boolean> {
  for await (const { name } of target.list(folder)) {
    const isFolder = name.endsWith('/');
    if (NUMBERED.test(name) && (!isFolder || (await hasObject(target, folder + name)))) return true;
  }
  return false;
}

/** Turns the failure to read one object into a value, for a reader that goes on. */
export function asFault(error: unknown): UnreadableObject {
  if (error instanceof UnreadableObject) return error;
  throw error;
}

/** Marks a transfer that is awaited later, or never if its caller ends first. Its failure would otherwise end the process. */
export function started<Result>(transfer: Promise<Result>): Promise<Result> {
  transfer.catch(() => {});
  return transfer;
}
