/**
 * Persists the latest boot record (boot-record.ts) that this node knows of each node, including itself. The records let it detect a
 * peer that was reverted to an old disk image, even if all nodes have restarted in the meantime.
 *
 * A peer's boot id is made durable before any frame from that process is accepted. The progress of its log is written in the
 * background, so no sale waits for it.
 */

import { die } from '../../env/end-process.js';
import type { Env } from '../../env/env.js';
import type { Disk } from '../engine.js';
import { SlotFile } from '../log/slot-file.js';
import { StoreError } from '../store-error.js';
import { type BootRecord, bootIdAt } from './boot-record.js';

export const PEERS_FILE = 'peers';

/** The size of each of the file's two slots. Older versions depend on it. */
const SLOT_BYTES = 64 * 1024;
/** If the records do not fit, each lists fewer boots in the file, but at least this many. Older boots then count as unknown. */
const BOOTS_MIN = 4;
/** Room for the slot's header and for the `refusal` in this node's own record. */
const SPARE_BYTES = 2 * 1024;

export interface StoredBoot extends BootRecord {
  /** Only in this node's own record: why a peer has refused this directory as an old copy. */
  readonly refusal?: string;
}

/** The record of each node, ordered by last handshake, oldest first. */
type Table = Map<string, StoredBoot>;

/** The fourth column of a row. The stored key of the boot ids is `lives`. */
type Details = Partial<Omit<StoredBoot, 'incarnation' | 'bootIds'>> & { readonly lives?: readonly number[] };

/** The table is stored as JSON so that a person can read it. Releases up to 0.6 read and keep only the first three columns. */
function encode(table: Table, bootsMax = Number.POSITIVE_INFINITY): Uint8Array {
  const rows = [...table].map(([node, { incarnation, bootIds, starts, ...more }]) => {
    const details: Details = {
      lives: bootIds.slice(0, bootsMax),
      starts: starts.slice(0, bootsMax),
      ...more,
    };
    return [node, incarnation, bootIds[0] ?? 0, details];
  });
  return Buffer.from(JSON.stringify(rows));
}

/** The record of a node that has started a million times and has synced 1,000 batches a second for 30 years. */
const LARGEST_RECORD: BootRecord = {
  incarnation: 999_999,
  bootIds: Array<number>(BOOTS_MIN).fill(2 ** 32),
  starts: Array<number>(BOOTS_MIN).fill(999_999_999_999),
  batch: 999_999_999_999,
  joined: 999_999,
};
const NODE_ID_LENGTH_MAX = 63;

/** The file has room for at least this many nodes. */
export const RECORDS_ALWAYS_KEPT: number = Math.floor(
  (SLOT_BYTES - SPARE_BYTES) / encode(new Map([['n'.repeat(NODE_ID_LENGTH_MAX), LARGEST_RECORD]])).length,
);

function decode(payload: Uint8Array): Table {
  const read: unknown = JSON.parse(Buffer.from(payload).toString('utf8'));
  if (!Array.isArray(read)) throw unreadable();
  const table: Table = new Map();
  for (const row of read as readonly unknown[]) {
    if (!Array.isArray(row)) throw unreadable();
    const [node, incarnation, bootId, details] = row as readonly unknown[];
    if (typeof node !== 'string' || typeof incarnation !== 'number' || typeof bootId !== 'number')
      throw unreadable();
    const { lives: bootIds = [bootId], ...more } = (details ?? {}) as Details;
    table.set(node, { incarnation, bootIds, starts: [], batch: 0, joined: incarnation, ...more });
  }
  return table;
}

const unreadable = (cause?: unknown): StoreError =>
  new StoreError(
    'DAMAGED',
    `the file "${PEERS_FILE}" cannot be read: it records the boot ids of the other nodes, in order to reject a node that was ` +
      'restored from an old disk image. If no node was restored that way, delete the file and start again',
    { cause },
  );

export class PeerBootIds {
  #durable: Table;
  #heard: Table;
  /** The latest write, and the write that has not begun yet, of which there is at most one. */
  #writing: Promise<void> = Promise.resolve();
  #queued: Promise<void> | undefined;

  private constructor(
    private readonly env: Env,
    private readonly file: SlotFile,
  ) {
    this.#heard = decode(file.payload);
    this.#durable = new Map(this.#heard);
  }

  /**
   * Creates the file if it is missing, as in a directory written by an older version.
   * @throws StoreError DAMAGED
   */
  static async open(disk: Disk, env: Env): Promise<PeerBootIds> {
    return new PeerBootIds(env, await openFile(disk));
  }

  /** Creates the empty file of a new directory. */
  static async create(disk: Disk): Promise<void> {
    await (await createFile(disk)).close();
  }

  /** The latest record of the node, which may not be durable yet. */
  of(node: string): StoredBoot | undefined {
    return this.#heard.get(node);
  }

  /** All records, ordered by last handshake, oldest first. */
  all(): ReadonlyMap<string, StoredBoot> {
    return this.#heard;
  }

  /** Replaces a node's record. It is written immediately, unless only the number of its batch has changed, which `flush` writes. */
  record(node: string, announced: StoredBoot): void {
    const known = this.#heard.get(node);
    this.#heard.set(node, announced);
    if (known?.bootIds !== announced.bootIds || known.joined !== announced.joined) void this.flush();
  }

  /** Notes a handshake with the node, which makes its record the last one to be dropped from a full file. */
  touch(node: string): void {
    const known = this.#heard.get(node);
    if (known !== undefined && this.#heard.delete(node)) this.#heard.set(node, known);
  }

  /**
   * Whether frames from this incarnation (start) of a peer may be accepted. That requires the incarnation to be on disk, because
   * this node could otherwise restart and forget that it had seen it.
   */
  isDurable(node: string, incarnation: number): boolean {
    const durable = this.#durable.get(node);
    if (durable === undefined || durable.incarnation < incarnation) return false;
    return bootIdAt(durable, incarnation) === bootIdAt(this.#heard.get(node) ?? durable, incarnation);
  }

  /** Resolves once every record that was known at the call is durable. It writes nothing if no record has changed. */
  flush(): Promise<void> {
    this.#queued ??= this.#writing.then(() => {
      this.#queued = undefined;
      return this.#write();
    });
    this.#writing = this.#queued;
    return this.#queued;
  }

  async #write(): Promise<void> {
    if (!this.#isBehind()) return;
    let payload = encode(this.#heard);
    for (const bootsMax of [2 * BOOTS_MIN, BOOTS_MIN])
      if (payload.length > this.file.payloadBytesMax) payload = encode(this.#heard, bootsMax);
    while (payload.length > this.file.payloadBytesMax) payload = this.#forgetOldest();
    const written = new Map(this.#heard);
    try {
      await this.file.write(payload);
    } catch (error) {
      return die(this.env, `the file "${PEERS_FILE}" could not be written`, error);
    }
    this.#durable = written;
  }

  #isBehind(): boolean {
    if (this.#heard.size !== this.#durable.size) return true;
    for (const [node, heard] of this.#heard) if (this.#durable.get(node) !== heard) return true;
    return false;
  }

  /**
   * Drops the peer with the oldest handshake to make room in the file. `RECORDS_ALWAYS_KEPT` covers the largest cluster, so
   * the file is full only if it also has records of nodes that have left.
   */
  #forgetOldest(): Uint8Array {
    const [oldest] = this.#heard.keys();
    if (oldest !== undefined) this.#heard.delete(oldest);
    return encode(this.#heard, BOOTS_MIN);
  }

  /** Writes the latest records. Do not call `record` afterwards. */
  async close(): Promise<void> {
    await this.flush();
    await this.file.close();
  }
}

const createFile = (disk: Disk): Promise<SlotFile> =>
  SlotFile.create(disk, PEERS_FILE, encode(new Map()), SLOT_BYTES);

async function openFile(disk: Disk): Promise<SlotFile> {
  try {
    return await SlotFile.open(disk, PEERS_FILE, SLOT_BYTES);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    if (error.code === 'NOT_FOUND' || (error.code === 'DAMAGED' && (await isShort(disk))))
      return await createFile(disk);
    throw error.code === 'DAMAGED' ? unreadable(error) : error;
  }
}

/** Whether a crash interrupted the creation of the file, in which case it never held any data. */
async function isShort(disk: Disk): Promise<boolean> {
  const file = await disk.openFile(PEERS_FILE, { create: false });
  const last = await file.read(2 * SLOT_BYTES - 1, 1);
  await file.close();
  return last === undefined;
}
