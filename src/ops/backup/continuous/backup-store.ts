/**
 * The objects of one cluster's backup, compressed and encrypted. Names contain only the cluster's id and numbers:
 *
 *     CLUSTER/log/NUMBER              a segment of the logs
 *     CLUSTER/base/NUMBER/NUMBER      a piece of the base that began after that segment
 *     CLUSTER/base/NUMBER/manifest
 */
import { randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { deflateRaw, inflateRawSync } from 'node:zlib';
import { CommandFailed } from '../../../text/command-failed.js';
import { type BackupKeys, decrypt, encrypt, SALT_BYTES, UnreadableObject } from './encryption.js';
import type { Target } from './target.js';

/** An object is closed once it has this many bytes before compression, so that none exceeds 8 MiB. */
export const OBJECT_BYTES = 4 * 1_024 * 1_024;
export const CONCURRENCY = 16;
const DIGITS = 12;
const NUMBERED = new RegExp(`^\\d{${DIGITS}}/?$`);
const DELETES_PER_BATCH = 1_000;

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

export class BackupStore {
  constructor(
    readonly target: Target,
    private readonly keys: BackupKeys,
    readonly clusterId: string,
    private readonly packing = REAL,
  ) {}

  pathOf(name: string): string {
    return `${this.clusterId}/${name}`;
  }

  /**
   * Creates an object. Every attempt sends the same bytes, so an attempt that timed out is distinguished from another writer.
   * @throws CommandFailed ALREADY_EXISTS
   */
  async create(name: string, plain: Uint8Array, retry: Retry): Promise<void> {
    const { target, packing } = this;
    const path = this.pathOf(name);
    const bytes = encrypt(this.keys, path, await packing.deflate(plain), packing.salt());
    if (
      await retry(async () => (await target.create(path, bytes)) || (await target.get(path))?.equals(bytes))
    )
      return;
    throw new CommandFailed('ALREADY_EXISTS', `another process has written ${path} in ${target.name}`, {
      next: 'run only one railkv backup run for each cluster',
    });
  }

  /** @throws UnreadableObject */
  async find(name: string): Promise<Buffer | undefined> {
    const bytes = await this.target.get(this.pathOf(name));
    return bytes && inflateRawSync(decrypt(this.keys, this.pathOf(name), bytes));
  }

  /** @throws UnreadableObject */
  async read(name: string): Promise<Buffer> {
    const plain = await this.find(name);
    if (plain === undefined) throw new UnreadableObject(this.pathOf(name), 'is missing');
    return plain;
  }

  /** Lists the numbered objects or folders of a folder, in any order. Other names are ignored. */
  async *numbers(folder: string, from = 0): AsyncGenerator<number> {
    for await (const { name } of this.target.list(this.pathOf(folder), from > 0 ? numbered(from - 1) : ''))
      if (NUMBERED.test(name)) yield Number.parseInt(name, 10);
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
      if (names.push(name) === DELETES_PER_BATCH) await flush();
    }
    await flush();
    return deleted;
  }
}

/** Returns the ids of the clusters that have a backup at the target. */
export async function clustersAt(target: Target): Promise<string[]> {
  const ids: string[] = [];
  for await (const { name: folder } of target.list('')) {
    if (!/^[\w.-]+\/$/.test(folder)) continue;
    for await (const { name } of target.list(`${folder}log/`))
      if (NUMBERED.test(name)) {
        ids.push(folder.slice(0, -1));
        break;
      }
  }
  return ids.sort();
}

/** Turns the failure to read one object into a value, for a reader that goes on. */
export function asFault(error: unknown): UnreadableObject {
  if (error instanceof UnreadableObject) return error;
  throw error;
}
