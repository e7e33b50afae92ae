/** A hash bucket of plain keys: their values, and the request ids of commands on them. */
import { pb } from '../../proto/index.js';
import type { BucketId, PutRow, RowKey, Rows } from '../bucket.js';
import { rowComponents } from './buckets.js';
import { RequestTable } from './request-table.js';

export class PlainBucket {
  readonly values = new Map<RowKey, Uint8Array>();
  readonly requests = new RequestTable();
  readonly #dirty = new Set<RowKey>();
  #valueBytes = 0;
  lastUsed = 0;

  constructor(readonly bucket: BucketId) {}

  /** A row a step. */
  static *adopt(bucket: BucketId, rows: Rows): Generator<number, PlainBucket> {
    const plain = new PlainBucket(bucket);
    for (const [key, value] of rows) {
      if (key.startsWith('k')) {
        plain.set(key, decodePlain(value));
      } else if (key.startsWith('r')) {
        const [, caller, requestId] = rowComponents(key);
        plain.requests.adopt(key, value, caller ?? '', requestId ?? '');
      }
      yield value.length;
    }
    plain.#dirty.clear();
    return plain;
  }

  get isDirty(): boolean {
    return this.#dirty.size > 0 || this.requests.isDirty;
  }

  get bytes(): number {
    return 512 + this.#valueBytes + 200 * this.values.size + this.requests.bytes;
  }

  /** @param value kept, not copied; undefined deletes */
  set(key: RowKey, value: Uint8Array | undefined): void {
    this.#valueBytes += (value?.length ?? 0) - (this.values.get(key)?.length ?? 0);
    if (value === undefined) this.values.delete(key);
    else this.values.set(key, value);
    this.#dirty.add(key);
  }

  flush(put: PutRow): void {
    for (const key of this.#dirty) {
      const value = this.values.get(key);
      put(key, value === undefined ? undefined : pb.PlainRow.encode({ value }).finish());
    }
    this.#dirty.clear();
    this.requests.flush(put);
  }
}

/** A copy: the row may be a part of something larger. */
export const decodePlain = (row: Uint8Array): Uint8Array =>
  new Uint8Array(pb.PlainRow.decode(row).value ?? []);
