/** The storage interface for commands on a plain key, whether the key is in a hash bucket or in the key tree. */

import { toLatin1 } from '../../latin1.js';
import type { RowKey } from '../../state/bucket.js';
import { encodeRecord, type RequestLog, type RequestRecord } from '../requests/request-record.js';
import { decodeKeyRecord, type HashBucket } from './hash-bucket.js';
import type { KeyTree } from './key-tree.js';

export interface KeyStore extends RequestLog {
  /** @param row as `plainRow` makes it */
  value(row: RowKey): Uint8Array | undefined;
  /** @param value undefined deletes the key */
  setValue(row: RowKey, value: Uint8Array | undefined): void;
}

/** Strips the first byte of a row key (the row type), so that a key's request records sort directly after its value in the tree. */
export const treeKeyOf = (row: RowKey): string => row.slice(1);

export const bytesOf = (text: string): Uint8Array => Buffer.from(text, 'latin1');

/**
 * A `KeyStore` on the key tree. During the migration from hash buckets, a row is moved from its bucket into the tree before it is
 * used.
 */
export class TreeStore implements KeyStore {
  constructor(
    private readonly tree: KeyTree,
    private readonly unmigrated?: HashBucket,
  ) {}

  /** Moves a row into the tree if the hash bucket has it. @returns the size of its value */
  migrate(row: RowKey): number {
    const { unmigrated } = this;
    if (unmigrated === undefined) return 0;
    const record = unmigrated.get(row);
    const value = record === undefined ? unmigrated.value(row) : encodeRecord(record);
    if (value === undefined) return 0;
    if (record === undefined) unmigrated.setValue(row, undefined);
    else unmigrated.remove(record);
    this.tree.set(treeKeyOf(row), toLatin1(value), record?.untilMs);
    return value.length;
  }

  value(row: RowKey): Uint8Array | undefined {
    this.migrate(row);
    const text = this.tree.get(treeKeyOf(row));
    return text === undefined ? undefined : bytesOf(text);
  }

  setValue(row: RowKey, value: Uint8Array | undefined): void {
    this.migrate(row);
    if (value === undefined) this.tree.delete(treeKeyOf(row));
    else this.tree.set(treeKeyOf(row), toLatin1(value));
  }

  get(row: RowKey): RequestRecord | undefined {
    const value = this.value(row);
    return value && decodeKeyRecord(row, value);
  }

  add(record: RequestRecord): void {
    this.tree.set(treeKeyOf(record.key), toLatin1(encodeRecord(record)), record.untilMs);
  }

  changed(record: RequestRecord): void {
    this.add(record);
  }

  /** Deletes expired request records from the leaf that the command is about to write anyway. */
  sweep(nowMs: number, row: RowKey): number {
    return this.tree.sweep(nowMs, treeKeyOf(row));
  }
}
