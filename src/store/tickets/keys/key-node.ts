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
const ENTRY_BYTES = 110;

export class KeyNode {
  /** Ascending. In a branch, each is the lower bound of a child, and the first is the node's own. */
  keys: string[] = [];
  /** In a branch, the encoded digest of all rows below each child. It is outdated while that child is dirty. */
  values: string[] = [];
  /** When each entry expires and may be deleted. In a branch, the earliest such time below each child. 0 means never. */
  sweepMs: number[] = [];
  /** The children that are in memory. */
  children: (KeyNode | undefined)[] = [];
  /** Undefined for the root. */
  parent: KeyNode | undefined;
  /** The hash of the node's row; undefined if the store has no row for it. */
  hash: Digest | undefined;
  /** The parent of a dirty node is dirty too. */
  isDirty = false;
  cached: CacheEntry | undefined;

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

  insert(at: number, key: string, value: string, sweepMs: number, child?: KeyNode): void {
    this.keys.splice(at, 0, key);
    this.values.splice(at, 0, value);
    this.sweepMs.splice(at, 0, sweepMs);
    if (this.level > 0) this.children.splice(at, 0, child);
    if (child !== undefined) child.parent = this;
  }

  remove(at: number): void {
    for (const column of [this.keys, this.values, this.sweepMs, this.children]) column.splice(at, 1);
  }

  /** Moves the entries from a position on into a new node of the same level. */
  splitOff(at: number, low: string): KeyNode {
    const right = new KeyNode(this.level, low);
    right.keys = this.keys.splice(at);
    right.values = this.values.splice(at);
    right.sweepMs = this.sweepMs.splice(at);
    right.children = this.children.splice(at);
    for (const child of right.children) if (child !== undefined) child.parent = right;
    return right;
  }

  /** Where a node that is too large has to be split; undefined if it is not too large. */
  splitPoint(): number | undefined {
    const count = this.keys.length;
    if (this.level > 0) return count > BRANCH_ENTRIES_MAX ? count >> 1 : undefined;
    const total = this.#textBytes();
    if (total <= LEAF_BYTES_MAX || count < 2) return undefined;
    let at = 0;
    for (let bytes = 0; 2 * bytes < total; at += 1) bytes += this.keys[at]!.length + this.values[at]!.length;
    return Math.min(at, count - 1);
  }

  #textBytes(): number {
    let bytes = 0;
    for (let at = 0; at < this.keys.length; at += 1) bytes += this.keys[at]!.length + this.values[at]!.length;
    return bytes;
  }

  /** The earliest time at which an entry of this subtree expires, or 0 if none does. */
  firstSweepMs(): number {
    let first = 0;
    for (const ms of this.sweepMs) if (ms > 0 && (first === 0 || ms < first)) first = ms;
    return first;
  }

  weigh(): number {
    return NODE_BYTES + ENTRY_BYTES * this.keys.length + this.#textBytes();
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
    let text = '';
    for (const [at, key] of this.keys.entries()) {
      const value = this.values[at]!;
      lengths.push(key.length, value.length);
      text += key + value;
    }
    const { level, sweepMs } = this;
    return pb.KeyNodeRow.encode({ level, lengths, text: Buffer.from(text, 'latin1'), sweepMs }).finish();
  }

  static decode(low: string, value: Uint8Array): KeyNode {
    const row = pb.KeyNodeRow.decode(value);
    const node = new KeyNode(row.level, low);
    const text = toLatin1(row.text);
    for (let at = 0, start = 0; at < row.lengths.length; at += 2) {
      const middle = start + row.lengths[at]!;
      const end = middle + row.lengths[at + 1]!;
      node.keys.push(text.slice(start, middle));
      node.values.push(text.slice(middle, end));
      node.sweepMs.push(row.sweepMs[at >> 1] ?? 0);
      if (node.level > 0) node.children.push(undefined);
      start = end;
    }
    return node;
  }
}

/** A node's row is named by its lower bound and its level, so it lies within the key range of the group that owns the node. */
export const nodeRow = (low: string, level: number): RowKey => low + String.fromCharCode(level);

/** The root's row key does not include its level, because the root has no parent from which a reader could learn that level. */
export const rootRow = (low: string): RowKey => `${low}\xff`;

export const digestToText = (digest: BucketDigest): string => toLatin1(encodeBucketDigest(digest));

const DIGEST_BYTES = new Uint8Array(12);

export function digestFromText(text: string): BucketDigest {
  for (let at = 0; at < DIGEST_BYTES.length; at += 1) DIGEST_BYTES[at] = text.charCodeAt(at);
  return decodeBucketDigest(DIGEST_BYTES)!;
}
