/**
 * An in-memory store of buckets (sets of rows that are loaded together) for tests of the ticket machine. It rejects every call
 * that the interface forbids. Its rows can be compared, and reopened as after a restart.
 */

import { fail } from '../../../env/invariant.js';
import type { GroupId } from '../../../raft/ids.js';
import type { KeyRange } from '../../../rules/cluster/range-map.js';
import type { BucketId, PagedStore, RowKey, Rows } from '../../state/bucket.js';
import { type BucketDigest, EMPTY_BUCKET, plusRow } from '../../state/bucket-digest.js';
import { rowHash } from '../../state/digest.js';
import { indexBucketOf, isPaged, isUndigested, ownedSpans, owns, rowKey } from '../../state/physical-key.js';

type RowMap = Map<RowKey, Uint8Array>;

export class MemoryBuckets implements PagedStore {
  readonly #buckets = new Map<BucketId, RowMap>();
  readonly #loaded = new Set<BucketId>();
  readonly #dirty = new Set<BucketId>();
  readonly #digests = new Map<BucketId, BucketDigest>();
  loads = 0;
  /** The rows that were read one at a time. */
  readonly reads: RowKey[] = [];

  load(bucket: BucketId): Promise<Rows> {
    return Promise.resolve(this.loadNow(bucket));
  }

  loadNow(bucket: BucketId): Rows {
    if (isUndigested(bucket)) fail('events and indexes are never loaded');
    if (!isPaged(bucket)) this.#loaded.add(bucket);
    this.loads += 1;
    return this.#rows(bucket);
  }

  isLoaded(bucket: BucketId): boolean {
    return this.#loaded.has(bucket);
  }

  put(bucket: BucketId, row: RowKey, value: Uint8Array | undefined): void {
    if (!isUndigested(bucket) && !this.#loaded.has(bucket))
      fail('a row was put into a bucket that is not loaded');
    this.#set(bucket, row, value);
  }

  digestOf(bucket: BucketId): BucketDigest {
    return this.#digests.get(bucket) ?? EMPTY_BUCKET;
  }

  read(bucket: BucketId, row: RowKey): Uint8Array | undefined {
    this.reads.push(row);
    return this.#rows(bucket).get(row);
  }

  write(
    bucket: BucketId,
    row: RowKey,
    value: Uint8Array | undefined,
    _before: BucketDigest,
    after: BucketDigest,
  ): void {
    this.#set(bucket, row, value);
    this.#digests.set(bucket, after);
  }

  /** Recomputes a bucket's digest from its rows. `digestOf` must return the same value. */
  digestOfRows(bucket: BucketId): BucketDigest {
    const hashes = Array.from(this.#rows(bucket), ([row, value]) => rowHash(rowKey(bucket, row), value));
    return hashes.reduce(plusRow, EMPTY_BUCKET);
  }

  #set(bucket: BucketId, row: RowKey, value: Uint8Array | undefined): void {
    const rows = this.#rows(bucket);
    if (value === undefined) rows.delete(row);
    else rows.set(row, value);
    this.#dirty.add(bucket);
  }

  isDirty(bucket: BucketId): boolean {
    return this.#dirty.has(bucket);
  }

  forget(bucket: BucketId): void {
    if (!this.#loaded.delete(bucket) || this.#dirty.has(bucket))
      fail('a bucket that may not be forgotten was');
  }

  #rows(bucket: BucketId): RowMap {
    let rows = this.#buckets.get(bucket);
    if (rows === undefined) {
      rows = new Map();
      this.#buckets.set(bucket, rows);
    }
    return rows;
  }

  /** Marks all dirty buckets as durable. */
  checkpoint(): void {
    this.#dirty.clear();
  }

  /** A store with the same rows and nothing loaded. The rows are reordered, because no machine may depend on their order. */
  reopened(): MemoryBuckets {
    const copy = new MemoryBuckets();
    for (const [bucket, rows] of [...this.#buckets].reverse())
      copy.#buckets.set(bucket, new Map([...rows].reverse().map(([key, value]) => [key, value.slice()])));
    for (const [bucket, digest] of this.#digests) copy.#digests.set(bucket, digest);
    return copy;
  }

  /** A store with only the rows that a group with this range owns. */
  owning(group: GroupId, range: KeyRange): MemoryBuckets {
    const spans = ownedSpans(group, range);
    for (const [bucket, rows] of this.#buckets) {
      if (this.#isIndex(bucket)) continue;
      for (const row of [...rows.keys()]) if (!owns(spans, bucket, row)) rows.delete(row);
      if (isPaged(bucket)) this.#digests.set(bucket, this.digestOfRows(bucket));
    }
    return this;
  }

  #isIndex(bucket: BucketId): boolean {
    return bucket === indexBucketOf(bucket.slice(1));
  }

  /** Deletes the indexes of runs, as installing a snapshot does. */
  dropIndexes(): void {
    for (const bucket of [...this.#buckets.keys()]) if (this.#isIndex(bucket)) this.#buckets.delete(bucket);
  }

  /** Every replicated row, in order, as text: two stores are the same when their dumps are. */
  dump(): string[] {
    const lines: string[] = [];
    for (const [bucket, rows] of this.#buckets)
      for (const [key, value] of this.#isIndex(bucket) ? [] : rows)
        lines.push(`${hex(bucket)} ${hex(key)} ${Buffer.from(value).toString('hex')}`);
    return lines.sort();
  }

  rowsOf(bucket: BucketId): RowMap {
    return this.#rows(bucket);
  }

  /** Corrupts a stored row directly, without going through the state machine. */
  damage(bucket: BucketId, row: RowKey, change: (value: Uint8Array) => void): void {
    change(this.#rows(bucket).get(row) ?? fail('there is no such row to damage'));
  }
}

const hex = (text: string): string => Buffer.from(text, 'latin1').toString('hex');
