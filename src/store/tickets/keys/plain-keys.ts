/**
 * The plain keys of one group, which are the keys of the key-value API. This file decides which structure holds a key, and
 * migrates keys from the old structure (hash buckets) to the new one (the key tree).
 *
 * The first log entry of format 10 begins the migration. From then on every command uses the tree, even in an entry of an older
 * format. Such entries still occur, because a leader that has just restarted writes old formats until it learns which format all
 * nodes support. The leader proposes migration entries that each move a bounded number of rows. The progress is replicated state,
 * so any leader can resume.
 */

import { fail } from '../../../env/invariant.js';
import { pb } from '../../../proto/index.js';
import { SPACE_PLAIN } from '../../../proto/keys.js';
import { TOMBSTONE_KEPT_MS } from '../../../rules/cluster/changes.js';
import { toLatin1 } from '../../latin1.js';
import type { BucketId, PagedStore, Rows } from '../../state/bucket.js';
import type { CutDigests } from '../../state/bucket-digest.js';
import type { CacheEntry, CacheOwner } from '../../state/row-cache.js';
import { PLAIN_BUCKETS, plainBucket, plainBucketNumber, plainBucketOf, plainRow } from '../buckets.js';
import type { EntryBudget } from '../entry-budget.js';
import { HashBucket } from '../legacy/hash-bucket.js';
import {
  ENTRY_KEY_EXPIRES_MAX,
  ENTRY_LEAF_SWEEPS_MAX,
  MIGRATION_BUCKETS_MAX,
  MIGRATION_BYTES_MAX,
  MIGRATION_ROWS_MAX,
  TOMBSTONE_KEPT_MS_MIN,
} from '../limits.js';
import type { Revisions } from '../revisions.js';
import { isTombstone, type TreeEntry } from './key-node.js';
import {
  bytesOf,
  deleteKey,
  type KeyStore,
  noteSwept,
  restartTtls,
  TreeStore,
  treeKeyOf,
} from './key-store.js';
import { KeyTree, NOTHING_SWEPT } from './key-tree.js';

export interface PlainKeysParts {
  readonly store: PagedStore;
  readonly cache: CacheOwner;
  readonly revisions: Revisions;
  readonly budget: EntryBudget;
  /** Whether the bucket must stay in memory, because a log entry needs it and is still waiting for other buckets to load. */
  isPinned(bucket: BucketId): boolean;
  /** Whether the key tree keeps its separators short. */
  readonly shortens: () => boolean;
}

/** A plain key as a read returns it. */
export interface StoredKey {
  readonly value: Uint8Array;
  readonly revision: number;
  readonly expiresMs: number;
}

export class PlainKeys {
  /** The hash buckets below this number are migrated. Undefined until the migration begins. */
  #nextBucket: number | undefined;
  #storesTtls = false;
  /** After the group's time was set back, the tree key from which TTLs still have to restart. Otherwise it is empty. */
  #restartFrom = '';
  #isRowDirty = false;
  #tree: KeyTree | undefined;
  readonly #low: string;
  readonly #buckets = new Map<BucketId, { readonly decoded: HashBucket; readonly cached: CacheEntry }>();
  readonly #touched = new Set<HashBucket>();

  /** @param rangeStart the first routed key of the group, as a latin1 string */
  constructor(
    private readonly parts: PlainKeysParts,
    rangeStart: string,
  ) {
    const beginsAtKey = rangeStart.charCodeAt(0) === SPACE_PLAIN && rangeStart.length > 1;
    this.#low = treeKeyOf(beginsAtKey ? rangeStart : plainRow(''));
  }

  /** Undefined until the migration begins. @throws StoreError DAMAGED */
  get tree(): KeyTree | undefined {
    if (this.#nextBucket !== undefined)
      this.#tree ??= new KeyTree(
        this.parts.store,
        this.parts.cache,
        this.parts.budget,
        this.#low,
        this.parts.shortens,
      );
    return this.#tree;
  }

  get isMigrated(): boolean {
    return this.#nextBucket === PLAIN_BUCKETS;
  }

  // --- single keys ---

  /** The hash bucket that has to be loaded before the key is used; undefined if the key can only be in the tree. */
  bucketOf(key: string): BucketId | undefined {
    return this.isMigrated || plainBucketNumber(key) < (this.#nextBucket ?? 0) ? undefined : plainBucket(key);
  }

  isLoaded(bucket: BucketId): boolean {
    return this.#buckets.has(bucket);
  }

  #loaded(bucket: BucketId): HashBucket {
    const { decoded, cached } = this.#buckets.get(bucket) ?? fail('a hash bucket was not loaded before use');
    cached.use();
    return decoded;
  }

  #changing(bucket: BucketId): HashBucket {
    const decoded = this.#loaded(bucket);
    this.#touched.add(decoded);
    return decoded;
  }

  /** Reads a key without changing anything. */
  read(key: string): StoredKey | undefined {
    const row = plainRow(key);
    const entry = this.tree?.get(treeKeyOf(row));
    if (entry !== undefined) return isTombstone(entry) ? undefined : this.#describe(entry);
    const bucket = this.bucketOf(key);
    const value = bucket === undefined ? undefined : this.#loaded(bucket).value(row);
    return value && { value, revision: 0, expiresMs: 0 };
  }

  #describe({ value, revision, expiresMs }: TreeEntry): StoredKey {
    return { value: bytesOf(value), revision: this.parts.revisions.of(revision), expiresMs };
  }

  /** The store in which a command on the key is applied. */
  storeOf(key: string, nowMs: number): KeyStore {
    const { tree } = this;
    if (tree === undefined) return this.#changing(plainBucket(key));
    const bucket = this.bucketOf(key);
    const unmigrated = bucket === undefined ? undefined : this.#changing(bucket);
    return new TreeStore(tree, this.parts.revisions, nowMs, unmigrated, this.#storesTtls);
  }

  // --- expiry ---

  /** Reads the root of the tree, so that `nextExpiryMs` is known. @throws StoreError DAMAGED */
  openForExpiry(): void {
    if (this.parts.revisions.isCounting) this.#tree ??= this.tree;
  }

  /** When the first key expires. It is undefined if none does, and until the tree is open. */
  get nextExpiryMs(): number | undefined {
    return this.#tree?.firstExpiryMs || undefined;
  }

  /** Whether the group has applied an entry of `TTL_ENTRY_FORMAT`. Until then, it must write the rows of older formats. */
  get storesTtls(): boolean {
    return this.#storesTtls;
  }

  beginStoringTtls(): void {
    if (this.#storesTtls || this.#nextBucket === undefined) return;
    this.#storesTtls = true;
    this.#isRowDirty = true;
  }

  get isRestartingTtls(): boolean {
    return this.#restartFrom !== '';
  }

  /** Begins a pass over all keys with an expiry. Call it when the group's time is set back. `expireDue` continues the pass. */
  beginRestartingTtls(nowMs: number): void {
    if (!this.#storesTtls) return;
    this.#restartFrom = '\0';
    this.#restartNextTtls(nowMs);
  }

  #restartNextTtls(nowMs: number): void {
    const tree = this.tree ?? fail('a group stores TTLs but has no key tree');
    this.#isRowDirty = true;
    for (let left = ENTRY_KEY_EXPIRES_MAX; left > 0 && this.isRestartingTtls; left = this.#afterStep(left)) {
      const entry = tree.firstWithExpiry(this.#restartFrom);
      if (entry !== undefined) restartTtls(tree, entry, nowMs);
      this.#restartFrom = entry === undefined ? '' : `${entry.key}\0`;
    }
  }

  /** Returns how many steps a loop may still take. */
  #afterStep(left: number): number {
    return this.parts.budget.isSpent ? 0 : left - 1;
  }

  /** Deletes the keys that are due, earliest first. If some are left, `nextExpiryMs` stays in the past. */
  expireDue(nowMs: number): void {
    if (this.isRestartingTtls) this.#restartNextTtls(nowMs);
    const { revisions } = this.parts;
    const tree = revisions.isCounting ? this.tree : undefined;
    for (let left = ENTRY_KEY_EXPIRES_MAX; tree !== undefined && left > 0; left = this.#afterStep(left)) {
      if ((this.nextExpiryMs ?? Infinity) > nowMs) return;
      deleteKey(tree, tree.firstToExpire(), revisions.next(nowMs), nowMs);
    }
  }

  /**
   * Deletes the expired request records and tombstones of up to `leaves` leaves, because commands clean only the leaves that they write.
   * @returns the latest expiry time of the deleted requests, or 0
   */
  sweep(nowMs: number, leaves: number): number {
    let forgottenMs = 0;
    for (let left = leaves; left > 0; left = this.#afterStep(left)) {
      const swept = this.tree?.sweep(nowMs) ?? NOTHING_SWEPT;
      if (swept === NOTHING_SWEPT) break;
      forgottenMs = Math.max(forgottenMs, noteSwept(this.parts.revisions, swept));
    }
    return forgottenMs;
  }

  /** When the first request record or tombstone expires. It is undefined if there is none, and until the tree is open. */
  get nextSweepMs(): number | undefined {
    return this.#tree?.firstSweepMs || undefined;
  }

  /**
   * Finds the tombstones that a full group may drop, in a bounded number of leaves.
   * @returns the tombstones, and the tree key from which to continue, which is undefined at the end of the tree
   */
  findTombstones(from: string, nowMs: number): { found: TreeEntry[]; next: string | undefined } {
    const latestMs = nowMs + TOMBSTONE_KEPT_MS - TOMBSTONE_KEPT_MS_MIN;
    const found: TreeEntry[] = [];
    let leaves = 0;
    for (const leaf of this.tree?.leavesWithTombstones(from) ?? []) {
      if (leaves === ENTRY_LEAF_SWEEPS_MAX) return { found, next: leaf.low };
      leaves += 1;
      const entries = leaf.keys.map((_, at) => leaf.entry(at));
      found.push(...entries.filter((entry) => isTombstone(entry) && entry.sweepMs <= latestMs));
    }
    return { found, next: undefined };
  }

  /** Deletes tombstones before their time. A watcher that has missed one of them must then read again. */
  dropTombstones(from: string, nowMs: number): void {
    for (const { key, revision } of this.findTombstones(from, nowMs).found) {
      this.parts.revisions.noteRemoved(revision);
      this.tree?.delete(key);
      if (this.parts.budget.isSpent) return;
    }
  }

  // --- migration ---

  /** @param isEmpty whether the group is known to have no rows, so that there is nothing to migrate */
  beginMigration(isEmpty: boolean): void {
    if (this.#nextBucket !== undefined) return;
    this.#nextBucket = isEmpty ? PLAIN_BUCKETS : 0;
    this.#isRowDirty = true;
  }

  /**
   * The hash buckets that the next migration step needs. The list depends on their row counts, so call it again after each load. It
   * names as many buckets that are not loaded as it has loaded ones, so that small buckets take few loads and large ones little memory.
   */
  bucketsOfNextStep(): BucketId[] {
    const first = this.#nextBucket ?? 0;
    const end = Math.min(PLAIN_BUCKETS, first + MIGRATION_BUCKETS_MAX);
    const wanted: BucketId[] = [];
    let unloaded = 0;
    for (let number = first, rows = 0; number < end && rows < MIGRATION_ROWS_MAX; number += 1) {
      const bucket = plainBucketOf(number);
      wanted.push(bucket);
      const loaded = this.#buckets.get(bucket);
      if (loaded !== undefined) rows += loaded.decoded.rowCount;
      else if (2 * ++unloaded >= wanted.length) break;
    }
    return wanted;
  }

  /** Moves the next rows into the tree, in the order of buckets and row keys. */
  migrateStep(): void {
    const { tree } = this;
    if (tree === undefined) return;
    let rows = 0;
    let bytes = 0;
    for (const bucket of this.bucketsOfNextStep()) {
      const source = this.#changing(bucket);
      const target = new TreeStore(tree, this.parts.revisions, 0, source);
      for (const row of [...source.values.keys(), ...source.records.keys()].sort()) {
        if (rows >= MIGRATION_ROWS_MAX || bytes >= MIGRATION_BYTES_MAX) return;
        rows += 1;
        bytes += target.migrate(row);
      }
      this.#nextBucket = (this.#nextBucket ?? 0) + 1;
      this.#isRowDirty = true;
    }
  }

  /** Cuts the tree before a routed key, for a split of the group. */
  cut(routedKey: string): CutDigests {
    if (!this.isMigrated) fail('plain keys were split before their migration had ended');
    return (this.tree ?? fail('migrated keys have no tree')).cut(treeKeyOf(routedKey));
  }

  // --- rows ---

  /** Encodes the row that stores the progress of the migration and of restarting TTLs. Returns undefined until the migration begins. */
  encodeRow(): Uint8Array | undefined {
    const nextBucket = this.#nextBucket;
    if (nextBucket === undefined) return undefined;
    const restartFrom = this.isRestartingTtls ? bytesOf(this.#restartFrom) : null;
    return pb.GroupKeysRow.encode({ nextBucket, storesTtls: this.#storesTtls || null, restartFrom }).finish();
  }

  adoptRow(value: Uint8Array): void {
    const { nextBucket, storesTtls, restartFrom } = pb.GroupKeysRow.decode(value);
    this.#nextBucket = nextBucket;
    this.#storesTtls = storesTtls;
    this.#restartFrom = restartFrom.length === 0 ? '' : toLatin1(restartFrom);
  }

  /** @returns the row of `encodeRow`, if it has changed since the last call */
  takeChangedRow(): Uint8Array | undefined {
    const row = this.#isRowDirty ? this.encodeRow() : undefined;
    this.#isRowDirty = false;
    return row;
  }

  *adopt(bucket: BucketId, rows: Rows): Generator<number, void> {
    const decoded = yield* HashBucket.adopt(bucket, rows);
    const cached = this.parts.cache.add({ weigh: () => decoded.weigh(), evict: () => this.#evict(decoded) });
    this.#buckets.set(bucket, { decoded, cached });
  }

  /** Refuses to evict a bucket before its changes are checkpointed, because the store keeps its row hashes only while it is loaded. */
  #evict(decoded: HashBucket): boolean {
    const { store } = this.parts;
    const { bucket } = decoded;
    // At the end of a split the store has already forgotten all buckets, and this machine is about to be replaced.
    if (this.parts.isPinned(bucket) || !store.isLoaded(bucket)) return false;
    this.#flushBucket(decoded);
    if (store.isDirty(bucket)) return false;
    store.forget(bucket);
    this.#buckets.delete(bucket);
    return true;
  }

  #flushBucket(decoded: HashBucket): void {
    decoded.flush((row, value) => this.parts.store.put(decoded.bucket, row, value));
    this.#touched.delete(decoded);
  }

  flushBuckets(): void {
    for (const decoded of this.#touched) this.#flushBucket(decoded);
  }

  flushTree(onlyIfLarge = false): void {
    this.#tree?.flush(onlyIfLarge);
  }
}
