/** A bucket in use: its digest, its changes that are not yet on disk and, if it was loaded whole, the hash of each row. */

import { fail } from '../../env/invariant.js';
import { withChecksum } from '../checksum.js';
import type { Op } from '../engine.js';
import type { BucketId, RowKey } from './bucket.js';
import { type BucketDigest, EMPTY_BUCKET, encodeBucketDigest, minusRow, plusRow } from './bucket-digest.js';
import { ChangedRows } from './changed-rows.js';
import { type Digest, rowHash } from './digest.js';
import { isUndigested, rowKey } from './physical-key.js';

export class LoadedBucket {
  readonly #hashes = new Map<RowKey, Digest>();
  summary: BucketDigest = EMPTY_BUCKET;
  #dirty = new ChangedRows();
  /** The changes that the running checkpoint is writing. */
  #writing: ChangedRows | undefined;
  readonly #isUndigested: boolean;

  /**
   * @param isWhole whether all rows of the bucket were loaded. If not, this object only collects changes, and is dropped once a
   * checkpoint has written them.
   */
  constructor(
    readonly id: BucketId,
    readonly isWhole = true,
  ) {
    this.#isUndigested = isUndigested(id);
  }

  get isDirty(): boolean {
    return this.#dirty.rows.size > 0 || this.#writing !== undefined;
  }

  /** Whether the next checkpoint has something to write. */
  get hasChanges(): boolean {
    return this.#dirty.rows.size > 0;
  }

  /** Registers a row that was read from disk. */
  adopt(row: RowKey, hash: Digest): void {
    this.#hashes.set(row, hash);
    this.summary = plusRow(this.summary, hash);
  }

  put(row: RowKey, value: Uint8Array | undefined): void {
    this.#dirty.set(row, value);
    if (this.#isUndigested) return;
    const old = this.#hashes.get(row);
    if (old !== undefined) this.summary = minusRow(this.summary, old);
    if (value === undefined) {
      this.#hashes.delete(row);
      return;
    }
    const hash = rowHash(rowKey(this.id, row), value);
    this.#hashes.set(row, hash);
    this.summary = plusRow(this.summary, hash);
  }

  /** Changes a row of a bucket that is not loaded whole. The caller tracks the row hashes and passes the new digest. */
  write(row: RowKey, value: Uint8Array | undefined, summary: BucketDigest): void {
    this.#dirty.set(row, value);
    this.summary = summary;
  }

  /** Returns the set of pending changes that holds the row's newest value, or undefined if that value is on disk. */
  changesOf(row: RowKey): ChangedRows | undefined {
    if (this.#dirty.rows.has(row)) return this.#dirty;
    return this.#writing?.rows.has(row) ? this.#writing : undefined;
  }

  /** Yields the changes that no finished checkpoint contains, oldest first. A row may appear twice, and the later value wins. */
  *changes(): Generator<[RowKey, Uint8Array | undefined]> {
    if (this.#writing !== undefined) yield* this.#writing.rows;
    yield* this.#dirty.rows;
  }

  rowHashes(): ReadonlyMap<RowKey, Digest> {
    return this.#hashes;
  }

  /**
   * Freezes the current changes for a checkpoint, which can then encode them in slices while new changes collect separately.
   * @param digestRow the database key of the bucket's digest
   */
  beginCheckpoint(digestRow: Uint8Array, ops: Op[]): void {
    if (this.#writing !== undefined) fail('one checkpoint at a time');
    this.#writing = this.#dirty;
    this.#dirty = new ChangedRows();
    if (!this.#isUndigested) ops.push(digestOp(digestRow, this.summary));
  }

  /** The database operations for the changes that `beginCheckpoint` froze. */
  checkpointOps(): Iterable<Op> {
    return this.#writing?.operations((row) => rowKey(this.id, row)) ?? [];
  }

  endCheckpoint(): void {
    this.#writing = undefined;
  }
}

export function digestOp(key: Uint8Array, summary: BucketDigest): Op {
  return summary.rows === 0
    ? { type: 'del', key }
    : { type: 'put', key, value: withChecksum(key, encodeBucketDigest(summary)) };
}
