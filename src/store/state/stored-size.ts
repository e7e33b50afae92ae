/**
 * Estimates the bytes that rows take in the state database's tables, so that they can be compared with a size on disk. LevelDB
 * omits the prefix that a key shares with the previous one, and compresses each block with Snappy. Only a sample is compressed here.
 */
import type { Pair } from '../engine.js';

/** What compression leaves of a row's lengths, sequence number and checksum. */
const ROW_BYTES = 10;
/** LevelDB's block size. A block ends after the row that reaches it. */
const BLOCK_BYTES = 4 << 10;
/** One block stands for about this many bytes. */
const STRIDE_BYTES = 64 << 10;
/** The cost and the longest length of one of Snappy's references to earlier bytes. */
const COPY_BYTES = 3;
const COPY_LENGTH_MAX = 64;
const HASH_BITS = 12;

const sample = Buffer.alloc(4 * BLOCK_BYTES);
const positions = new Uint16Array(1 << HASH_BITS);

/** @param rows Rows in key order, without their checksums. */
export function storedSize(rows: readonly Pair[]): number {
  let [size, plain, sampled] = [rows.length * ROW_BYTES, 0, 0];
  let previous: Uint8Array | undefined;
  for (const [at, { key, value }] of rows.entries()) {
    let shared = 0;
    while (shared < key.length && key[shared] === previous?.[shared]) shared += 1;
    previous = key;
    plain += key.length - shared + value.length;
    if (sampled < BLOCK_BYTES) sampled = append(value, append(key.subarray(shared), sampled));
    if (plain < STRIDE_BYTES && at < rows.length - 1) continue;
    if (sampled > 0) size += (plain * compressedSize(sampled)) / sampled;
    [plain, sampled] = [0, 0];
  }
  return Math.round(size);
}

/** Copies as much into the sample as fits. @returns the new length of the sample */
function append(bytes: Uint8Array, length: number): number {
  const part = bytes.subarray(0, sample.length - length);
  sample.set(part, length);
  return length + part.length;
}

/** Finds repetitions as Snappy does, and counts its output. */
function compressedSize(length: number): number {
  positions.fill(0);
  let size = length;
  for (let at = 1; at + 4 <= length;) {
    const hash = Math.imul(sample.readInt32LE(at), 0x1e35a7bd) >>> (32 - HASH_BITS);
    const from = positions[hash]!;
    positions[hash] = at;
    let same = 0;
    while (same < COPY_LENGTH_MAX && at + same < length && sample[from + same] === sample[at + same])
      same += 1;
    if (same > COPY_BYTES) size -= same - COPY_BYTES;
    at += same > COPY_BYTES ? same : 1;
  }
  return size;
}
