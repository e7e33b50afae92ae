/**
 * A point-in-time view of rows that does not load their buckets: an engine snapshot, overlaid with the changes that no finished
 * checkpoint contains. Each value's checksum is verified. The bucket's digest is not, because that would require reading all
 * rows.
 */

import { verifyChecksum } from '../checksum.js';
import type { EngineSnapshot } from '../engine.js';
import { StoreError } from '../store-error.js';
import type { BucketId, RowKey } from './bucket.js';
import { decodeRowKey, rowKey } from './physical-key.js';

export type BucketChanges = ReadonlyMap<RowKey, Uint8Array | undefined>;

export class RowsView {
  /** @param changes the pending changes of each bucket that has any */
  constructor(
    private readonly snapshot: EngineSnapshot,
    private readonly changes: ReadonlyMap<BucketId, BucketChanges>,
  ) {}

  /** The first keys of a bucket from `from` (inclusive) to `to` (exclusive), in order. */
  async keys(bucket: BucketId, from: RowKey, to: RowKey, limit: number): Promise<RowKey[]> {
    const changes = [...(this.changes.get(bucket) ?? [])].filter(([row]) => row >= from && row < to);
    const deleted = changes.reduce((count, [, value]) => count + (value === undefined ? 1 : 0), 0);
    const range = { gte: rowKey(bucket, from), lt: rowKey(bucket, to) };
    const stored = await this.snapshot.keys(range, limit + deleted);
    const rows = new Set(stored.map(rowOf));
    const end = stored.length < limit + deleted ? to : rowOf(stored.at(-1)!);
    for (const [row, value] of changes) {
      if (value === undefined) rows.delete(row);
      else if (row <= end) rows.add(row);
    }
    return [...rows].sort((a, b) => (a < b ? -1 : 1)).slice(0, limit);
  }

  /** Reads rows that `keys` returned. @throws StoreError DAMAGED, after which the replica stops */
  async values(rows: readonly { readonly bucket: BucketId; readonly row: RowKey }[]): Promise<Uint8Array[]> {
    const changed = rows.map(({ bucket, row }) => this.changes.get(bucket)?.get(row));
    const keys = rows
      .filter((_, at) => changed[at] === undefined)
      .map(({ bucket, row }) => rowKey(bucket, row));
    const stored = (await this.snapshot.getMany(keys)).values();
    const found = keys.map((key) => {
      const sealed = stored.next().value;
      const value = sealed && verifyChecksum(key, sealed);
      if (value !== undefined) return value;
      const where = Buffer.from(key).toString('hex');
      throw new StoreError('DAMAGED', `the value of key 0x${where} is corrupt`);
    });
    const read = found.values();
    return changed.map((value) => value ?? read.next().value!);
  }

  close(): Promise<void> {
    return this.snapshot.close();
  }
}

function rowOf(key: Uint8Array): RowKey {
  const at = decodeRowKey(key);
  if (at !== undefined) return at.row;
  throw new StoreError('DAMAGED', `${Buffer.from(key).toString('hex')} is not a valid row key`);
}
