/**
 * Scans plain keys (the keys of the key-value API) in key order, for a group that has not yet migrated all of them from hash
 * buckets to its key tree (see `keys/plain-keys.ts`). The scan merges the buckets from a database snapshot without loading them, so
 * memory holds only a few keys of each bucket and the page of results. It verifies checksums, but cannot detect a lost row.
 */
import type { BucketId, RowKey } from '../../state/bucket.js';
import type { RowsView } from '../../state/rows-view.js';
import { Heap } from '../heap.js';
import { SCAN_VALUE_BYTES } from '../limits.js';
import { decodePlain } from './hash-bucket.js';

/** The most concurrent reads of one scan. It is small, so that a scan does not hold up sales. */
const READ_CONCURRENCY = 4;
const VALUE_BATCH_ROWS = 32;

/** Rows of plain keys, from `from` (inclusive) to `to` (exclusive). */
export interface Stretch {
  readonly from: RowKey;
  readonly to: RowKey;
}

export interface FoundKey {
  readonly row: RowKey;
  readonly value: Uint8Array;
}

export interface KeyPage {
  readonly found: readonly FoundKey[];
  readonly more: boolean;
}

interface Names {
  readonly bucket: BucketId;
  /** The row keys read from the bucket but not yet merged, in ascending order. */
  rows: RowKey[];
  /** Whether the bucket has more rows after these. */
  more: boolean;
}

/** Returns up to `limit` plain keys from the key ranges in `stretches`, with their values. It closes `view` when it is done. */
export async function scanHashBuckets(
  view: RowsView,
  buckets: readonly BucketId[],
  stretches: readonly Stretch[],
  limit: number,
): Promise<KeyPage> {
  try {
    const rows: FoundRow[] = [];
    for (const stretch of stretches)
      if (rows.length <= limit)
        rows.push(...(await firstRows(view, buckets, stretch, limit + 1 - rows.length)));
    const wanted = rows.slice(0, limit);
    const pairs: FoundKey[] = [];
    let bytes = 0;
    while (pairs.length < wanted.length && bytes < SCAN_VALUE_BYTES) {
      const part = wanted.slice(pairs.length, pairs.length + VALUE_BATCH_ROWS);
      const values = await view.values(part);
      for (const [at, { row }] of part.entries()) {
        const value = decodePlain(values[at]!);
        pairs.push({ row, value });
        bytes += value.length;
      }
    }
    return { found: pairs, more: pairs.length < rows.length };
  } finally {
    await view.close();
  }
}

interface FoundRow {
  readonly bucket: BucketId;
  readonly row: RowKey;
}

/** The first rows of all buckets together, in key order. */
async function firstRows(
  view: RowsView,
  ids: readonly BucketId[],
  { from, to }: Stretch,
  limit: number,
): Promise<FoundRow[]> {
  // Read three times a bucket's average share of the page, so that most buckets are read only once.
  const ahead = 1 + Math.ceil((3 * limit) / ids.length);
  const read = async (names: Names, start: RowKey): Promise<void> => {
    names.rows = await view.keys(names.bucket, start, to, ahead);
    names.more = names.rows.length === ahead;
  };
  const buckets = ids.map((bucket): Names => ({ bucket, rows: [], more: true }));
  const left = buckets.values();
  const lane = async (): Promise<void> => {
    for (const names of left) await read(names, from);
  };
  await Promise.all(Array.from({ length: READ_CONCURRENCY }, lane));
  const heap = new Heap<Names>((a, b) => a.rows[0]! < b.rows[0]!);
  for (const names of buckets) if (names.rows.length > 0) heap.push(names);
  const found: FoundRow[] = [];
  for (let names = heap.pop(); names !== undefined && found.length < limit; names = heap.pop()) {
    const row = names.rows.shift()!;
    found.push({ bucket: names.bucket, row });
    if (names.rows.length === 0 && names.more) await read(names, `${row}\0`);
    if (names.rows.length > 0) heap.push(names);
  }
  return found;
}
