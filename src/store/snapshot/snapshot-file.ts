/**
 * The format of a snapshot file: a magic string, followed by frames of (length, CRC32C, SnapshotChunk). The first frame is the
 * header and the last is the footer. The reader reports the offset of the first corruption, and verifies every row as an install
 * does.
 */
import { crc32c } from 'node:zlib';
import { describe } from '../../env/describe.js';
import { pb } from '../../proto/index.js';
import type { GroupMeta } from '../state/group-meta.js';
import { ownedSpans, TABLE_DIGESTS, TABLE_ROWS } from '../state/physical-key.js';
import { StateVerifier } from '../state/state-verifier.js';
import { StoreError } from '../store-error.js';
import { metaOfHeader } from './snapshot-install.js';

export const SNAPSHOT_FILE_MARK = Buffer.from('RAILKVS1', 'latin1');
const FRAME_HEAD_BYTES = 8;
/** A valid chunk has a few hundred KiB, so a length above this limit means that the frame is corrupt. */
const FRAME_BYTES_MAX = 256 << 20;

export function encodeFrame(chunk: pb.SnapshotChunk.$Properties): Uint8Array {
  const payload = pb.SnapshotChunk.encode(chunk).finish();
  const frame = Buffer.alloc(FRAME_HEAD_BYTES + payload.length);
  frame.writeUInt32BE(payload.length, 0);
  frame.writeUInt32BE(crc32c(payload), 4);
  frame.set(payload, FRAME_HEAD_BYTES);
  return frame;
}

/**
 * @param name the name of the file, for error messages
 * @throws StoreError DAMAGED with the byte offset of the corruption, NEWER_FORMAT
 */
export async function* decodeFrames(
  name: string,
  bytes: AsyncIterable<Uint8Array>,
): AsyncGenerator<pb.SnapshotChunk, void> {
  const reader = new Reader(name, bytes[Symbol.asyncIterator]());
  const mark = await reader.take(SNAPSHOT_FILE_MARK.length);
  if (!SNAPSHOT_FILE_MARK.equals(mark)) {
    const ours = mark.subarray(0, 7).equals(SNAPSHOT_FILE_MARK.subarray(0, 7));
    if (ours)
      throw new StoreError(
        'NEWER_FORMAT',
        `${name} has format ${mark.toString('latin1', 7)}: use the newer railkv that wrote it`,
      );
    throw damaged(name, 0, 'it is not a railkv snapshot file');
  }
  for (let ended = false; !ended;) {
    const at = reader.at;
    const head = await reader.take(FRAME_HEAD_BYTES);
    const length = head.readUInt32BE(0);
    if (length > FRAME_BYTES_MAX) throw damaged(name, at, `invalid frame length ${length}`);
    const payload = await reader.take(length);
    if (crc32c(payload) !== head.readUInt32BE(4)) throw damaged(name, at, 'frame checksum mismatch');
    let chunk: pb.SnapshotChunk;
    try {
      chunk = pb.SnapshotChunk.decode(payload);
    } catch (error) {
      throw damaged(name, at, `invalid frame content (${describe(error)})`);
    }
    ended = chunk.footer !== null && chunk.footer !== undefined;
    yield chunk;
  }
  if (await reader.more()) throw damaged(name, reader.at, 'unexpected data after the footer');
}

const damaged = (name: string, at: number, what: string): StoreError =>
  new StoreError('DAMAGED', `${name} is damaged at byte ${at}: ${what}`);

/** Reads exact byte counts from a stream of pieces of any size. Each byte is copied once. */
class Reader {
  /** The offset of the next byte in the file. */
  at = 0;
  /** The unread rest of the current piece. */
  #rest: Uint8Array = new Uint8Array(0);

  constructor(
    private readonly name: string,
    private readonly source: AsyncIterator<Uint8Array>,
  ) {}

  async take(count: number): Promise<Buffer> {
    const parts: Uint8Array[] = [];
    for (let missing = count; missing > 0;) {
      if (!(await this.more()))
        throw damaged(this.name, this.at, `the file is truncated by at least ${missing} bytes`);
      const part = this.#rest.subarray(0, missing);
      parts.push(part);
      this.#rest = this.#rest.subarray(part.length);
      this.at += part.length;
      missing -= part.length;
    }
    return Buffer.concat(parts);
  }

  /** Whether any byte is left. */
  async more(): Promise<boolean> {
    while (this.#rest.length === 0) {
      const next = await this.source.next();
      if (next.done === true) return false;
      this.#rest = next.value;
    }
    return true;
  }
}

/** The description of a snapshot whose rows have all been verified. */
export interface CheckedSnapshot {
  /** The group's metadata. Its replica id is 0, because each node that installs the snapshot fills in its own. */
  readonly meta: GroupMeta;
  readonly header: pb.SnapshotHeader.$Properties;
  readonly rows: number;
}

/**
 * Passes the chunks through while verifying each bucket's digest, the sum of the digests and the overall checksum.
 * @throws StoreError DAMAGED, NEWER_FORMAT
 */
export async function* checkedChunks(
  group: number,
  chunks: AsyncIterable<pb.SnapshotChunk.$Properties>,
): AsyncGenerator<pb.SnapshotChunk.$Properties, CheckedSnapshot> {
  const where = `the snapshot of group ${group}`;
  let meta: GroupMeta | undefined;
  let header: pb.SnapshotHeader.$Properties | undefined;
  let verifier: StateVerifier | undefined;
  let rows = 0;
  let checksum = 0;
  let checked: CheckedSnapshot | undefined;
  for await (const chunk of chunks) {
    if (checked !== undefined) throw new StoreError('DAMAGED', `${where} has data after its footer`);
    if (chunk.header) {
      header = chunk.header;
      meta = metaOfHeader(group, 0, new pb.SnapshotHeader(chunk.header));
      verifier = new StateVerifier(where, ownedSpans(group, meta.range));
    }
    if (meta === undefined || header === undefined || verifier === undefined)
      throw new StoreError('DAMAGED', `${where} has no header`);
    for (const row of chunk.rows ?? []) {
      const key = row.key ?? new Uint8Array(0);
      const value = row.value ?? new Uint8Array(0);
      rows += 1;
      checksum = crc32c(value, crc32c(key, checksum));
      if (key[0] === TABLE_DIGESTS) verifier.takeDigest(key, value);
      else if (key[0] === TABLE_ROWS) verifier.takeRow(key, value);
      else
        throw new StoreError(
          'DAMAGED',
          `${where} contains a database key that belongs to neither a row nor a digest`,
        );
    }
    if (chunk.footer) {
      const { rows: count, checksum: sum, digestHigh: high = 0, digestLow: low = 0 } = chunk.footer;
      const digest = { high: high ?? 0, low: low ?? 0 };
      verifier.finish(digest);
      if (count !== rows || sum !== checksum)
        throw new StoreError('DAMAGED', `${where} does not match the row count or checksum in its footer`);
      checked = { meta: { ...meta, digest }, header, rows };
    }
    yield chunk;
  }
  if (checked === undefined) throw new StoreError('DAMAGED', `${where} is truncated`);
  return checked;
}
