/** A node of the key tree, in memory and as a row. Keys and values are latin1 strings, whose order is byte order. */
import { partitionPoint } from '../../../env/sorted.js';
import { pb } from '../../../proto/index.js';
import { toLatin1 } from '../../latin1.js';
import type { RowKey } from '../../state/bucket.js';
import { type BucketDigest, decodeBucketDigest, encodeBucketDigest } from '../../state/bucket-digest.js';
import { addDigest, type Digest } from '../../state/digest.js';
import type { CacheEntry } from '../../state/row-cache.js';

/** These limits are part of the row format. Nodes are small because changing an uncached key rewrites its leaf and the branch above. */
const LEAF_BYTES_MAX = 2_048;
const BRANCH_ENTRIES_MAX = 32;

/** The memory overhead of a node and of each of its entries, without their keys and values. */
const NODE_BYTES = 600;
const ENTRY_BYTES = 142;

/** An entry of a leaf: a plain key with its value, the tombstone of a deleted key, or a request record. */
export interface TreeEntry {
  readonly key: string;
  readonly value: string;
  /** When a tombstone or request record may be deleted. It is 0 for an existing plain key. */
  readonly sweepMs: number;
  /** It is 0 for a request record, and for a key that has not changed since the group began to count revisions. */
  readonly revision: number;
  readonly expiresMs: number;
  /** The encoded holder and queue of a lock (see `lock-queue.ts`), or empty. */
  readonly lock: string;
  /** The TTL from which `expiresMs` was calculated, or 0 if the group did not store TTLs then. */
  readonly ttlMs: number;
}

export const isTombstone = ({ revision, sweepMs }: TreeEntry): boolean => revision > 0 && sweepMs > 0;

/** The earliest of some times, where 0 means never. */
export function earliest(times: readonly number[]): number {
  let first = 0;
  for (let at = 0; at < times.length; at += 1) {
    const ms = times[at]!;
    if (ms > 0 && (first === 0 || ms < first)) first = ms;
  }
  return first;
}

/** Omits a column without content, so that a tree without revisions has the rows of older formats. */
const unlessEmpty = <Value>(column: Value[]): Value[] | null => (column.some(Boolean) ? column : null);

export class KeyNode {
  /** Ascending. In a branch, each is the lower bound of a child, and the first is the node's own. */
  keys: string[] = [];
  /** In a branch, the encoded digest of all rows below each child. It is outdated while that child is dirty. */
  values: string[] = [];
  /** When each entry expires and may be deleted. In a branch, the earliest such time below each child. 0 means never. */
  sweepMs: number[] = [];
  /** The revision of each entry. In a branch, the highest revision below each child, by which the change feed skips subtrees. */
  revisions: number[] = [];
  /** When each plain key expires. In a branch, the earliest such time below each child. 0 means never. */
  expiresMs: number[] = [];
  /** In a leaf, the holder and queue of each entry that is a lock. */
  locks: string[] = [];
  /** In a leaf, the TTL of each entry. */
  ttlMs: number[] = [];
  /** In a branch, whether each child has tombstones below it but no existing key, so that a scan can skip it. */
  onlyTombstones: boolean[] = [];
  /** The children that are in memory. */
  children: (KeyNode | undefined)[] = [];
  /** Undefined for the root. */
  parent: KeyNode | undefined;
  /** The hash of the node's row; undefined if the store has no row for it. */
  hash: Digest | undefined;
  /** The parent of a dirty node is dirty too. */
  isDirty = false;
  cached: CacheEntry | undefined;
  /** The total length of the keys, values and locks. It is kept up to date, because adding it up would fetch each from memory. */
  #textBytes = 0;

  /**
   * @param level 0 for a leaf
   * @param low the lower bound of the keys in this node and its descendants
   */
  constructor(
    public level: number,
    public low: string,
  ) {}

  /** The position of the first key that is not lower than `key`. */
  positionOf(key: string): number {
    return partitionPoint(this.keys, (each) => each < key);
  }

  /** The position of the child whose range has the key. */
  childFor(key: string): number {
    return Math.max(0, partitionPoint(this.keys, (each) => each <= key) - 1);
  }

  entry(at: number): TreeEntry {
    return {
      key: this.keys[at]!,
      value: this.values[at]!,
      sweepMs: this.sweepMs[at]!,
      revision: this.revisions[at]!,
      expiresMs: this.expiresMs[at]!,
      lock: this.locks[at]!,
      ttlMs: this.ttlMs[at]!,
    };
  }

  /** Inserts an entry without times or a revision. In a branch, call `summarise` next. */
  insert(at: number, key: string, value: string, child?: KeyNode): void {
    this.#textBytes += key.length + value.length;
    this.keys.splice(at, 0, key);
    this.values.splice(at, 0, value);
    this.sweepMs.splice(at, 0, 0);
    this.revisions.splice(at, 0, 0);
    this.expiresMs.splice(at, 0, 0);
    if (this.level === 0) {
      this.locks.splice(at, 0, '');
      this.ttlMs.splice(at, 0, 0);
      return;
    }
    this.onlyTombstones.splice(at, 0, false);
    this.children.splice(at, 0, child);
    if (child !== undefined) child.parent = this;
  }

  /** Replaces the value and the lock of an entry in a leaf. */
  setTexts(at: number, value: string, lock: string): void {
    this.#textBytes += value.length - this.values[at]!.length + lock.length - this.locks[at]!.length;
    this.values[at] = value;
    this.locks[at] = lock;
  }

  /** Replaces the lower bound of a child in a branch. */
  setSeparator(at: number, low: string): void {
    this.#textBytes += low.length - this.keys[at]!.length;
    this.keys[at] = low;
  }

  remove(at: number): void {
    this.#textBytes -= this.#bytesAt(at);
    const { keys, values, sweepMs, revisions, expiresMs, locks, ttlMs, onlyTombstones, children } = this;
    for (const column of [
      keys,
      values,
      sweepMs,
      revisions,
      expiresMs,
      locks,
      ttlMs,
      onlyTombstones,
      children,
    ])
      column.splice(at, 1);
  }

  /** Updates the columns in which a branch describes one child. Call it whenever the child's entries have changed. */
  summarise(at: number, child: KeyNode): void {
    let revision = 0;
    const { revisions } = child;
    for (let entry = 0; entry < revisions.length; entry += 1)
      revision = Math.max(revision, revisions[entry]!);
    this.sweepMs[at] = earliest(child.sweepMs);
    this.revisions[at] = revision;
    this.expiresMs[at] = earliest(child.expiresMs);
    const mayHaveKeys = child.level === 0 ? child.sweepMs.includes(0) : child.onlyTombstones.includes(false);
    this.onlyTombstones[at] = revision > 0 && !mayHaveKeys;
  }

  /** Moves the entries from a position on into a new node of the same level. */
  splitOff(at: number, low: string): KeyNode {
    const right = new KeyNode(this.level, low);
    right.keys = this.keys.splice(at);
    right.values = this.values.splice(at);
    right.sweepMs = this.sweepMs.splice(at);
    right.revisions = this.revisions.splice(at);
    right.expiresMs = this.expiresMs.splice(at);
    right.locks = this.locks.splice(at);
    right.ttlMs = this.ttlMs.splice(at);
    right.onlyTombstones = this.onlyTombstones.splice(at);
    right.children = this.children.splice(at);
    for (const child of right.children) if (child !== undefined) child.parent = right;
    for (let moved = 0; moved < right.keys.length; moved += 1) right.#textBytes += right.#bytesAt(moved);
    this.#textBytes -= right.#textBytes;
    return right;
  }

  /** Where a node that is too large has to be split; undefined if it is not too large. */
  splitPoint(): number | undefined {
    const count = this.keys.length;
    if (this.level > 0) return count > BRANCH_ENTRIES_MAX ? count >> 1 : undefined;
    const total = this.#textBytes;
    if (total <= LEAF_BYTES_MAX || count < 2) return undefined;
    let at = 0;
    for (let bytes = 0; 2 * bytes < total; at += 1) bytes += this.#bytesAt(at);
    return Math.min(at, count - 1);
  }

  #bytesAt(at: number): number {
    return this.keys[at]!.length + this.values[at]!.length + (this.locks[at]?.length ?? 0);
  }

  /** The size of the keys and values. */
  get bytes(): number {
    return this.#textBytes;
  }

  weigh(): number {
    return NODE_BYTES + ENTRY_BYTES * this.keys.length + this.#textBytes;
  }

  /** The digest of the node's subtree: its own row, whose hash is `hash`, and the rows of all its descendants. */
  subtreeDigest(hash: Digest): BucketDigest {
    let digest = hash;
    let rows = 1;
    if (this.level > 0)
      for (const value of this.values) {
        const child = digestFromText(value);
        digest = addDigest(digest, child.digest);
        rows += child.rows;
      }
    return { digest, rows };
  }

  encode(): Uint8Array {
    const lengths: number[] = [];
    const texts: string[] = [];
    for (let at = 0; at < this.keys.length; at += 1) {
      const key = this.keys[at]!;
      const value = this.values[at]!;
      lengths.push(key.length, value.length);
      texts.push(key, value);
    }
    return pb.KeyNodeRow.encode({
      level: this.level,
      lengths,
      text: Buffer.from(texts.join(''), 'latin1'),
      sweepMs: this.sweepMs,
      revisions: unlessEmpty(this.revisions),
      expiresMs: unlessEmpty(this.expiresMs),
      ttlMs: unlessEmpty(this.ttlMs),
      hollow: unlessEmpty(this.onlyTombstones),
      locks: unlessEmpty(this.locks)?.map((lock) => Buffer.from(lock, 'latin1')) ?? null,
    }).finish();
  }

  static decode(low: string, value: Uint8Array): KeyNode {
    const row = pb.KeyNodeRow.decode(value);
    const node = new KeyNode(row.level, low);
    for (let at = 0, start = 0; at < row.lengths.length; at += 2) {
      const middle = start + row.lengths[at]!;
      const end = middle + row.lengths[at + 1]!;
      node.keys.push(toLatin1(row.text, start, middle)); // A copy, for the reason given at `treeKeyOf`.
      node.values.push(toLatin1(row.text, middle, end));
      node.sweepMs.push(row.sweepMs[at >> 1] ?? 0);
      node.revisions.push(row.revisions[at >> 1] ?? 0);
      node.expiresMs.push(row.expiresMs[at >> 1] ?? 0);
      node.#textBytes += end - start + (row.locks[at >> 1]?.length ?? 0);
      start = end;
      if (node.level === 0) {
        const lock = row.locks[at >> 1];
        node.locks.push(lock === undefined ? '' : toLatin1(lock));
        node.ttlMs.push(row.ttlMs[at >> 1] ?? 0);
        continue;
      }
      node.onlyTombstones.push(row.hollow[at >> 1] ?? false);
      node.children.push(undefined);
    }
    return node;
  }
}

/** A node's row is named by its lower bound and its level, so it lies within the key range of the group that owns the node. */
export const nodeRow = (low: string, level: number): RowKey => low + String.fromCharCode(level);

/** The root's row key does not include its level, because the root has no parent from which a reader could learn that level. */
export const rootRow = (low: string): RowKey => `${low}\xff`;

const DIGEST_BYTES = new Uint8Array(12);

export const digestToText = (digest: BucketDigest): string =>
  toLatin1(encodeBucketDigest(digest, DIGEST_BYTES));

export function digestFromText(text: string): BucketDigest {
  for (let at = 0; at < DIGEST_BYTES.length; at += 1) DIGEST_BYTES[at] = text.charCodeAt(at);
  return decodeBucketDigest(DIGEST_BYTES)!;
}
