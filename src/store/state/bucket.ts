/**
 * How a state machine stores its rows. Rows are grouped in buckets, and each bucket has a digest: the sum of its rows' hashes.
 * Changes stay in memory until a checkpoint writes them.
 *
 * Small buckets (a group's own rows, the index of a line, the placement table) are loaded whole and verified before their first use.
 * Buckets that grow with sales (a train run, or the tree of plain key-value pairs) are paged: their rows are read one at a time, when
 * they are needed.
 */
import type { BucketDigest } from './bucket-digest.js';

/** The encoded key prefix that all rows of a bucket share (see `proto/keys.ts`), as a latin1 string so that it can be a Map key. */
export type BucketId = string;

/** The key of a row within its bucket, as a latin1 string. */
export type RowKey = string;

export type Rows = ReadonlyMap<RowKey, Uint8Array>;

/** A state machine's access to the rows of its own group. All methods except `load` are synchronous. */
export interface BucketStore {
  /**
   * Loads a whole bucket and verifies every row's checksum and the digest. An unknown bucket is empty. Concurrent calls share one
   * promise. While the bucket is loaded, the store remembers each row's hash.
   * @param keeps if false, the rows (with pending changes) are only read and verified, and the bucket does not count as loaded
   * @throws StoreError DAMAGED if a row or the digest is wrong. The replica then stops.
   */
  load(bucket: BucketId, keeps?: boolean): Promise<Rows>;
  isLoaded(bucket: BucketId): boolean;
  /** Sets a row of a loaded bucket, or deletes it if `value` is undefined, and updates the group's digest. The bytes are copied. */
  put(bucket: BucketId, row: RowKey, value: Uint8Array | undefined): void;
  /** Whether the bucket has changes that no finished checkpoint contains. A dirty bucket must stay loaded. */
  isDirty(bucket: BucketId): boolean;
  /** Unloads a loaded bucket that is not dirty. */
  forget(bucket: BucketId): void;
}

/**
 * Synchronous access to single rows. The store checks each value's checksum, but a checksum cannot reveal that a row is lost or
 * outdated. To detect that, the caller keeps the expected hash of each row and verifies those hashes against the bucket's digest.
 * See `PagedBucket`.
 */
export interface PagedStore extends BucketStore {
  /** The bucket's current digest, including changes not yet on disk. @throws StoreError DAMAGED */
  digestOf(bucket: BucketId): BucketDigest;
  /** The row's current value, including changes not yet on disk. Do not keep the bytes. @throws StoreError DAMAGED */
  read(bucket: BucketId, row: RowKey): Uint8Array | undefined;
  /** Sets or deletes a row, which changes the bucket's digest from `before` to `after`. The bytes are copied. */
  write(
    bucket: BucketId,
    row: RowKey,
    value: Uint8Array | undefined,
    before: BucketDigest,
    after: BucketDigest,
  ): void;
}

/** Sets a row of one bucket; undefined deletes it. */
export type PutRow = (key: RowKey, value: Uint8Array | undefined) => void;
