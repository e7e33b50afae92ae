/**
 * The records of the request ids that callers chose for commands on runs, except orders. They live for a day, so there can be
 * millions for one run. The index of a run would hold them all in memory, whereas a tree is read one path at a time.
 *
 * A record's key is its run, which decides the side of a split, and a hash of its caller and request id. The key therefore does not
 * keep the name of an erased buyer.
 */

import { pb } from '../../../proto/index.js';
import { SPACE_LINES } from '../../../proto/keys.js';
import { requestNameHash } from '../../../rules/orders/request-name-hash.js';
import { toLatin1 } from '../../latin1.js';
import type { BucketId, PagedStore, RowKey } from '../../state/bucket.js';
import type { CutDigests } from '../../state/bucket-digest.js';
import { REQUEST_TREE_BUCKET, requestTreePlace } from '../../state/physical-key.js';
import type { CacheOwner } from '../../state/row-cache.js';
import { rowComponents } from '../buckets.js';
import type { EntryBudget } from '../entry-budget.js';
import { encodeRecord, type RequestLog, type RequestRecord, recordOf } from '../requests/request-record.js';
import { bytesOf } from './key-store.js';
import { KeyTree } from './key-tree.js';

export class RequestTree {
  /** When the first record expires, or 0 if there is none. It is a field, because every command on a run tests it. */
  nextSweepMs = 0;
  /** Undefined while the tree has no rows. */
  #tree: KeyTree | undefined;
  readonly #low: string;

  /** @param rangeStart the first routed key of the group, as a latin1 string */
  constructor(
    private readonly store: PagedStore,
    private readonly cache: CacheOwner,
    private readonly budget: EntryBudget,
    rangeStart: string,
  ) {
    this.#low = requestTreePlace(rangeStart.charCodeAt(0) === SPACE_LINES ? rangeStart : '');
  }

  /** Reads the root. Call it before the first use, if the group may have a tree. @throws StoreError DAMAGED, as every method may */
  open(): void {
    if (this.store.digestOf(REQUEST_TREE_BUCKET).rows > 0) this.nextSweepMs = this.#opened().firstSweepMs;
  }

  #opened(): KeyTree {
    this.#tree ??= new KeyTree(
      this.store,
      this.cache,
      this.budget,
      this.#low,
      () => true,
      REQUEST_TREE_BUCKET,
    );
    return this.#tree;
  }

  /**
   * Returns the records of one run for one command: those of its own table, and those of the tree.
   * @param addsToTree whether a new record belongs into the tree
   */
  logOf(run: BucketId, table: RequestLog, addsToTree: boolean): RequestLog {
    let last = { row: '', key: '' };
    const keyOf = (row: RowKey): string => {
      if (row !== last.row) last = { row, key: treeKeyOf(run, row) };
      return last.key;
    };
    return {
      get: (row) => table.get(row) ?? (this.nextSweepMs === 0 ? undefined : this.#get(keyOf(row), row)),
      add: (record) => (addsToTree ? this.#set(keyOf(record.key), record) : table.add(record)),
      changed: (record) =>
        table.get(record.key) === record ? table.changed(record) : this.#set(keyOf(record.key), record),
      sweep: (nowMs, row) => table.sweep(nowMs, row),
    };
  }

  #get(key: string, row: RowKey): RequestRecord | undefined {
    const entry = this.#opened().get(key);
    if (entry === undefined) return undefined;
    const [caller = '', requestId = ''] = rowComponents(row);
    return recordOf(row, caller, requestId, pb.RequestRow.decode(bytesOf(entry.value)));
  }

  #set(key: string, record: RequestRecord): void {
    const tree = this.#opened();
    tree.set(key, toLatin1(encodeRecord(record)), record.untilMs);
    this.nextSweepMs = tree.firstSweepMs;
  }

  /** Deletes the expired records of up to `leaves` leaves. @returns the latest expiry time of the deleted records, or 0 */
  sweep(nowMs: number, leaves: number): number {
    let forgottenMs = 0;
    for (let left = leaves; left > 0 && this.nextSweepMs > 0 && this.nextSweepMs < nowMs; left -= 1) {
      const tree = this.#opened();
      forgottenMs = Math.max(forgottenMs, tree.sweep(nowMs).forgottenMs);
      this.nextSweepMs = tree.firstSweepMs;
    }
    return forgottenMs;
  }

  /** Cuts the tree before a routed key, for a split of the group. @returns undefined if the tree has no rows */
  cut(routedKey: string): CutDigests | undefined {
    return this.#tree?.cut(requestTreePlace(routedKey));
  }

  flush(onlyIfLarge = false): void {
    this.#tree?.flush(onlyIfLarge);
  }
}

/** The result is a copy, because V8 compares a concatenated string more slowly. */
const treeKeyOf = (run: BucketId, row: RowKey): string =>
  toLatin1(bytesOf(requestTreePlace(run) + requestNameHash(row)));
