/**
 * Verifies a group's rows: each row's checksum, each bucket's digest, and the sum of the digests. Pass it all digest rows first
 * and then all other rows, in key order. The scrubber, the audit and both ends of a snapshot transfer use it.
 */

import { verifyChecksum } from '../checksum.js';
import { StoreError } from '../store-error.js';
import type { BucketId } from './bucket.js';
import {
  type BucketDigest,
  decodeBucketDigest,
  EMPTY_BUCKET,
  plusRow,
  sameBucketDigest,
} from './bucket-digest.js';
import { addDigest, type Digest, formatDigest, rowHash, sameDigest, ZERO_DIGEST } from './digest.js';
import { decodeDigestKey, decodeRowKey, isAppendOnly, owns, type Span } from './physical-key.js';

export class StateVerifier {
  readonly #expected = new Map<BucketId, BucketDigest>();
  #bucket: BucketId | undefined;
  #found: BucketDigest = EMPTY_BUCKET;
  digest: Digest = ZERO_DIGEST;
  rows = 0;

  constructor(
    private readonly where: string,
    private readonly spans: readonly Span[],
  ) {}

  #fail(what: string): never {
    throw new StoreError('DAMAGED', `${this.where}: ${what}`);
  }

  /** @returns the value without its checksum */
  verifiedValue(key: Uint8Array, sealed: Uint8Array): Uint8Array {
    return verifyChecksum(key, sealed) ?? this.#fail(`the value of key 0x${key.toHex()} is corrupt`);
  }

  takeDigest(key: Uint8Array, value: Uint8Array): void {
    const bucket = decodeDigestKey(key);
    const digest = decodeBucketDigest(value);
    if (bucket === undefined || digest === undefined || this.#expected.has(bucket))
      this.#fail(`${key.toHex()} is not a valid bucket digest`);
    this.#expected.set(bucket, digest);
    this.digest = addDigest(this.digest, digest.digest);
  }

  takeRow(key: Uint8Array, value: Uint8Array): void {
    const at = decodeRowKey(key);
    if (at === undefined || !owns(this.spans, at.bucket, at.row))
      this.#fail(`${key.toHex()} is not a row of this group`);
    this.rows += 1;
    if (at.bucket !== this.#bucket) {
      this.#endBucket();
      this.#bucket = at.bucket;
    }
    if (!isAppendOnly(at.bucket)) this.#found = plusRow(this.#found, rowHash(key, value));
  }

  #endBucket(): void {
    const bucket = this.#bucket;
    const found = this.#found;
    this.#bucket = undefined;
    this.#found = EMPTY_BUCKET;
    if (bucket === undefined || isAppendOnly(bucket)) return;
    const expected = this.#expected.get(bucket);
    if (expected === undefined || !sameBucketDigest(expected, found))
      this.#fail(
        `bucket ${Buffer.from(bucket, 'latin1').toHex()} has ${found.rows} rows with digest ${formatDigest(found.digest)}, ` +
          `not ${expected?.rows ?? 0} with ${formatDigest(expected?.digest ?? ZERO_DIGEST)}`,
      );
    this.#expected.delete(bucket);
  }

  /** @param digest the expected digest of the group */
  finish(digest: Digest): void {
    this.#endBucket();
    const [missing] = this.#expected.keys();
    if (missing !== undefined)
      this.#fail(`the rows of bucket ${Buffer.from(missing, 'latin1').toHex()} are missing`);
    if (!sameDigest(this.digest, digest))
      this.#fail(`its digest is ${formatDigest(this.digest)}, not ${formatDigest(digest)}`);
  }
}
