/**
 * One of the 1,024 hash buckets that store plain keys and their request records while log entries are below format 10. A hash bucket is
 * loaded whole. Once the cluster is upgraded to format 10, its rows move to the key tree and it stays empty: see `keys/plain-keys.ts`.
 */

import { dueHeap } from '../../../env/heap.js';
import { pb } from '../../../proto/index.js';
import type { BucketId, PutRow, RowKey, Rows } from '../../state/bucket.js';
import { rowComponents } from '../buckets.js';
import { COMMAND_SWEEPS_MAX } from '../limits.js';
import { encodeRecord, type RequestLog, type RequestRecord, recordOf } from '../requests/request-record.js';
import { sweepExpired } from '../requests/request-sweep.js';

/** The memory overhead of the bucket, of each key and of each request record, without their values. */
const BUCKET_BYTES = 512;
const KEY_BYTES = 200;
const RECORD_BYTES = 600;

export class HashBucket implements RequestLog {
  readonly values = new Map<RowKey, Uint8Array>();
  readonly records = new Map<RowKey, RequestRecord>();
  readonly #expiring = dueHeap();
  readonly #dirty = new Set<RowKey>();
  #valueBytes = 0;

  constructor(readonly bucket: BucketId) {}

  /** Decodes one row in each step. */
  static *adopt(bucket: BucketId, rows: Rows): Generator<number, HashBucket> {
    const decoded = new HashBucket(bucket);
    for (const [row, value] of rows) {
      if (row.startsWith('k')) decoded.setValue(row, decodePlain(value));
      else if (row.startsWith('r')) decoded.add(decodeKeyRecord(row, value));
      yield value.length;
    }
    decoded.#dirty.clear();
    return decoded;
  }

  get rowCount(): number {
    return this.values.size + this.records.size;
  }

  weigh(): number {
    return BUCKET_BYTES + this.#valueBytes + KEY_BYTES * this.values.size + RECORD_BYTES * this.records.size;
  }

  value(row: RowKey): Uint8Array | undefined {
    return this.values.get(row);
  }

  setValue(row: RowKey, value: Uint8Array | undefined): void {
    this.#valueBytes += (value?.length ?? 0) - (this.values.get(row)?.length ?? 0);
    if (value === undefined) this.values.delete(row);
    // The value is copied because it may be a view into a whole entry.
    else this.values.set(row, new Uint8Array(value));
    this.#dirty.add(row);
  }

  get(row: RowKey): RequestRecord | undefined {
    return this.records.get(row);
  }

  add(record: RequestRecord): void {
    this.records.set(record.key, record);
    if (record.untilMs > 0) this.#expiring.push({ atMs: record.untilMs, key: record.key });
    this.#dirty.add(record.key);
  }

  changed(record: RequestRecord): void {
    this.#dirty.add(record.key);
  }

  remove(record: RequestRecord): void {
    this.records.delete(record.key);
    this.#dirty.add(record.key);
  }

  sweep(nowMs: number): number {
    return sweepExpired(this, this.#expiring, nowMs, COMMAND_SWEEPS_MAX);
  }

  flush(put: PutRow): void {
    for (const row of this.#dirty) {
      const value = this.values.get(row);
      const record = this.records.get(row);
      put(row, value === undefined ? record && encodeRecord(record) : pb.PlainRow.encode({ value }).finish());
    }
    this.#dirty.clear();
  }
}

/** Returns a copy, because the row may be part of a larger buffer. */
export const decodePlain = (row: Uint8Array): Uint8Array => new Uint8Array(pb.PlainRow.decode(row).value);

/** @param row as `plainRequestRow` makes it */
export function decodeKeyRecord(row: RowKey, value: Uint8Array): RequestRecord {
  const [, caller = '', requestId = ''] = rowComponents(row);
  return recordOf(row, caller, requestId, pb.RequestRow.decode(value));
}
