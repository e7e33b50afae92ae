/**
 * How a state machine stores its rows. Rows are grouped in buckets, and each bucket has a digest: the sum of its rows' hashes.
 * Changes stay in memory until a checkpoint writes them.
 *
 * Small buckets (a group's own rows, the index of a line, the placement table) are loaded whole and verified before their first use.
 * Buckets that grow with sales (a run, a key tree) are paged: their rows are read one at a time, when they are needed.
 */
import type { BucketDigest } from './bucket-digest.js';

/** An encoded key prefix that all rows of the bucket share; see `keys.ts`. Buckets are compared by these bytes as a
 *  latin1 string, cheap as a Map key. */
export type BucketId = string;

/** Key of a row within its bucket, latin1 of its bytes. */
export type RowKey = string;

export type Rows = ReadonlyMap<RowKey, Uint8Array>;

/** What a group's state machine sees of the store: its own rows, nothing of other groups. All calls are synchronous except
 *  loading. */
export interface BucketStore {
  /** Loads a bucket whole and checks every row and the digest. An unknown bucket is an empty one.
   *  The same promise is given to all who ask while it runs. While loaded, the store remembers each row's hash.
   *  @param keeps false only reads and verifies the rows, changes included, and the bucket does not count as loaded
   *  @throws StoreError DAMAGED when a row or the digest is wrong: the replica stops. */
  load(bucket: BucketId, keeps?: boolean): Promise<Rows>;
  isLoaded(bucket: BucketId): boolean;
  /** Sets or (undefined) deletes a row of a loaded bucket; keeps the group's digest. The bytes are copied. */
  put(bucket: BucketId, row: RowKey, value: Uint8Array | undefined): void;
  /** Whether it has changes that no finished checkpoint holds: such a bucket may not be forgotten. */
  isDirty(bucket: BucketId): boolean;
  /** Forgets a clean, loaded bucket. */
  forget(bucket: BucketId): void;
}

/**
 * Synchronous access to single rows. The store checks each value's checksum, but it cannot tell a lost or outdated row from the right
 * one. The caller does that with hashes that lead back to the bucket's digest: see `PagedBucket`.
 */
export interface PagedStore extends BucketStore {
  /** The digest as of now, changes included. @throws StoreError DAMAGED */
  digestOf(bucket: BucketId): BucketDigest;
  /** The row as of now, changes included. Do not keep the bytes. @throws StoreError DAMAGED */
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
