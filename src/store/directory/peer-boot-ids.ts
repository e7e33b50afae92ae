/**
 * Persists the last incarnation (start counter) and boot id (`life`) seen from each peer. A boot id is a random number drawn at
 * each process start.
 *
 * A peer's boot id is made durable before any frame from that process is accepted. When the peer reconnects, it lists the boot
 * ids that its data directory has had. If the stored id is not among them, the peer was restored from an old disk image and is
 * rejected. Because the id is on disk, this works even if all other nodes have restarted in the meantime.
 */

import { die } from '../../env/end-process.js';
import type { Env } from '../../env/env.js';
import type { Disk } from '../engine.js';
import { SlotFile } from '../log/slot-file.js';
import { StoreError } from '../store-error.js';

export interface PeerBootId {
  readonly incarnation: number;
  /** The boot id, or 0 if the peer sent none. */
  readonly life: number;
}

export const PEERS_FILE = 'peers';

/** The size of each of the file's two slots, which is enough for hundreds of nodes. */
const SLOT_BYTES = 64 * 1024;

/** The boot id of each peer, ordered by last handshake, oldest first. The table is stored as JSON so that a person can read it. */
type Table = Map<string, PeerBootId>;

const encode = (table: Table): Uint8Array =>
  Buffer.from(JSON.stringify([...table].map(([node, { incarnation, life }]) => [node, incarnation, life])));

function decode(payload: Uint8Array): Table {
  const read: unknown = JSON.parse(Buffer.from(payload).toString('utf8'));
  if (!Array.isArray(read)) throw unreadable();
  const table: Table = new Map();
  for (const row of read as readonly unknown[]) {
    if (!Array.isArray(row)) throw unreadable();
    const [node, incarnation, life] = row as readonly unknown[];
    if (typeof node !== 'string' || typeof incarnation !== 'number' || typeof life !== 'number')
      throw unreadable();
    table.set(node, { incarnation, life });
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
  #writing = false;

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

  /** The latest incarnation and boot id seen from the node, which may not be durable yet. */
  of(node: string): PeerBootId | undefined {
    return this.#heard.get(node);
  }

  /** Records a handshake. A new boot id is persisted in the background. */
  record(node: string, heard: PeerBootId): void {
    const known = this.#heard.get(node);
    const same = known?.incarnation === heard.incarnation && known.life === heard.life;
    this.#heard.delete(node);
    this.#heard.set(node, same ? known : heard);
    if (!same && !this.#writing) void this.#write();
  }

  /**
   * Whether frames from this incarnation (start) of a peer may be accepted. That requires the incarnation to be on disk, because
   * this node could otherwise restart and forget that it had seen it.
   */
  isDurable(node: string, incarnation: number): boolean {
    return (this.#durable.get(node)?.incarnation ?? 0) >= incarnation;
  }

  async #write(): Promise<void> {
    this.#writing = true;
    while (this.#isBehind()) {
      let payload = encode(this.#heard);
      while (payload.length > this.file.payloadBytesMax) payload = this.#forgetOldest();
      const written = new Map(this.#heard);
      try {
        await this.file.write(payload);
      } catch (error) {
        return die(this.env, `the file "${PEERS_FILE}" could not be written`, error);
      }
      this.#durable = written;
    }
    this.#writing = false;
  }

  #isBehind(): boolean {
    if (this.#heard.size !== this.#durable.size) return true;
    for (const [node, heard] of this.#heard) if (this.#durable.get(node) !== heard) return true;
    return false;
  }

  /**
   * Drops the peer with the oldest handshake to make room in the file. The file holds more nodes than a cluster can have, so that
   * peer must have left the cluster long ago.
   */
  #forgetOldest(): Uint8Array {
    const [oldest] = this.#heard.keys();
    if (oldest !== undefined) this.#heard.delete(oldest);
    return encode(this.#heard);
  }

  /** Do not call `record` afterwards. */
  close(): Promise<void> {
    return this.file.close();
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
