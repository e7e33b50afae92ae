/** The content of a bucket's digest row: the sum of its rows' hashes, and the number of rows. An empty bucket has no digest row. */

import { readU32, writeU32 } from '../checksum.js';
import { addDigest, type Digest, sameDigest, subtractDigest, ZERO_DIGEST } from './digest.js';

export interface BucketDigest {
  readonly digest: Digest;
  readonly rows: number;
}

/** The digests of a bucket that a split divides: the part that stays in the parent group, and the part that moves to the child. */
export interface CutDigests {
  readonly stays: BucketDigest;
  readonly moves: BucketDigest;
}

export const EMPTY_BUCKET: BucketDigest = { digest: ZERO_DIGEST, rows: 0 };

export const plusRow = ({ digest, rows }: BucketDigest, hash: Digest): BucketDigest => ({
  digest: addDigest(digest, hash),
  rows: rows + 1,
});

export const minusRow = ({ digest, rows }: BucketDigest, hash: Digest): BucketDigest => ({
  digest: subtractDigest(digest, hash),
  rows: rows - 1,
});

export const sameBucketDigest = (a: BucketDigest, b: BucketDigest): boolean =>
  a.rows === b.rows && sameDigest(a.digest, b.digest);

export function encodeBucketDigest({ digest, rows }: BucketDigest, bytes = new Uint8Array(12)): Uint8Array {
  writeU32(bytes, 0, digest.high);
  writeU32(bytes, 4, digest.low);
  writeU32(bytes, 8, rows);
  return bytes;
}

export function decodeBucketDigest(bytes: Uint8Array): BucketDigest | undefined {
  if (bytes.length !== 12) return undefined;
  return { digest: { high: readU32(bytes, 0), low: readU32(bytes, 4) }, rows: readU32(bytes, 8) };
}
