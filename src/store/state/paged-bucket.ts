/**
 * A bucket (a set of rows with one digest, see bucket.ts) whose rows are read and written one at a time.
 *
 * Reading a single row cannot show that it was lost or is outdated. The caller therefore remembers which hash each row must have.
 * It keeps those hashes in a structure that is itself verified against the bucket's digest: the index of a train run, or the
 * branches of a key tree. The hashes also let a write update the digest without reading the old row.
 */

import { StoreError } from '../store-error.js';
import type { BucketId, PagedStore, RowKey } from './bucket.js';
import { type BucketDigest, minusRow, plusRow } from './bucket-digest.js';
import { type Digest, rowHash } from './digest.js';
import { rowKey } from './physical-key.js';

export class PagedBucket {
  constructor(
    private readonly store: PagedStore,
    readonly id: BucketId,
    /** The digest of all rows, as of the last `replace`. */
    public digest: BucketDigest = store.digestOf(id),
  ) {}

  hashOf(row: RowKey, value: Uint8Array): Digest {
    return rowHash(rowKey(this.id, row), value);
  }

  /** Reads a row that has to exist. The caller compares its hash. @throws StoreError DAMAGED */
  read(row: RowKey): Uint8Array {
    const value = this.store.read(this.id, row);
    if (value === undefined) throw this.corrupt(row, 'is missing');
    return value;
  }

  corrupt(row: RowKey, fault: string): StoreError {
    const key = Buffer.from(rowKey(this.id, row)).toString('hex');
    return new StoreError('DAMAGED', `the row at ${key} ${fault}`);
  }

  /**
   * Sets a row, or deletes it if `value` is undefined.
   * @param previous the hash of the row that is replaced; undefined if there is none
   * @returns the hash of the new row
   */
  replace(row: RowKey, previous: Digest | undefined, value: Uint8Array | undefined): Digest | undefined {
    if (previous === undefined && value === undefined) return undefined;
    const before = this.digest;
    const hash = value && this.hashOf(row, value);
    if (previous !== undefined) this.digest = minusRow(this.digest, previous);
    if (hash !== undefined) this.digest = plusRow(this.digest, hash);
    this.store.write(this.id, row, value, before, this.digest);
    return hash;
  }
}
