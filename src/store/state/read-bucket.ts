/** Reads a whole bucket from the database, and verifies each row's checksum and the bucket's digest. */
import type { GroupId } from '../../raft/ids.js';
import { verifyChecksum } from '../checksum.js';
import type { Engine } from '../engine.js';
import { scanAll } from '../scan-all.js';
import { StoreError } from '../store-error.js';
import type { BucketId, RowKey, Rows } from './bucket.js';
import { type BucketDigest, decodeBucketDigest, EMPTY_BUCKET, sameBucketDigest } from './bucket-digest.js';
import { rowHash } from './digest.js';
import { LoadedBucket } from './loaded-bucket.js';
import { decodeRowKey, rowKey, type Span, TABLE_ROWS, tableRange } from './physical-key.js';

export interface BucketLocation {
  readonly group: GroupId;
  readonly bucket: BucketId;
  /** The part of the bucket that the group owns. */
  readonly span: Span;
  readonly digestKey: Uint8Array;
  /** Changes that the database may not have yet. */
  readonly changed: LoadedBucket | undefined;
}

export const corruptBucket = (group: GroupId, bucket: BucketId, fault: string): StoreError =>
  new StoreError('DAMAGED', `group ${group}, bucket ${Buffer.from(bucket, 'latin1').toHex()}: ${fault}`);

/** @returns the value without its checksum  @throws StoreError DAMAGED */
export function storedValue(
  group: GroupId,
  bucket: BucketId,
  key: Uint8Array,
  sealed: Uint8Array,
): Uint8Array {
  const value = verifyChecksum(key, sealed);
  if (value === undefined) throw corruptBucket(group, bucket, `the value of key 0x${key.toHex()} is corrupt`);
  return value;
}

/** @param sealed undefined if there is no digest row, which means an empty bucket  @throws StoreError DAMAGED */
export function storedDigest(
  group: GroupId,
  bucket: BucketId,
  key: Uint8Array,
  sealed: Uint8Array | undefined,
): BucketDigest {
  if (sealed === undefined) return EMPTY_BUCKET;
  const value = verifyChecksum(key, sealed);
  const digest = value && decodeBucketDigest(value);
  if (digest === undefined) throw corruptBucket(group, bucket, 'its digest is corrupt');
  return digest;
}

/** Reads and verifies the bucket as of the time of the call, pending changes included. @throws StoreError DAMAGED */
export async function readBucket(
  engine: Engine,
  chunkBytes: number,
  { group, bucket, span, digestKey, changed }: BucketLocation,
): Promise<{ readonly loaded: LoadedBucket; readonly rows: Rows }> {
  const changes = new Map(changed?.changes());
  let expected = changed?.summary;
  const loaded = new LoadedBucket(bucket);
  const rows = new Map<RowKey, Uint8Array>();
  const take = (row: RowKey, key: Uint8Array, value: Uint8Array): void => {
    loaded.adopt(row, rowHash(key, value));
    rows.set(row, value);
  };
  const snapshot = engine.snapshot({ provisional: true });
  try {
    for await (const pairs of scanAll(snapshot, tableRange(TABLE_ROWS, span), chunkBytes))
      for (const { key, value } of pairs) {
        const row = decodeRowKey(key)?.row;
        if (row === undefined) throw corruptBucket(group, bucket, `${key.toHex()} is not the key of a row`);
        if (!changes.has(row)) take(row, key, storedValue(group, bucket, key, value));
      }
    expected ??= storedDigest(group, bucket, digestKey, (await snapshot.getMany([digestKey]))[0]);
  } finally {
    await snapshot.close();
  }
  for (const [row, value] of changes) if (value !== undefined) take(row, rowKey(bucket, row), value);
  if (!sameBucketDigest(loaded.summary, expected))
    throw corruptBucket(
      group,
      bucket,
      `the ${loaded.summary.rows} rows found do not match the stored digest of ${expected.rows} rows`,
    );
  return { loaded, rows };
}
