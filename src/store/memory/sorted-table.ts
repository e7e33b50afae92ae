/**
 * A sorted map with latin1 keys, in which the memory engine stores its rows. Copies share their leaves until one side writes to
 * them.
 */

import { partitionPoint } from '../../env/sorted.js';

const LEAF_MAX = 256;

interface Leaf<V> {
  /** The table that may change this leaf in place. Any other table copies it first. */
  owner: object;
  keys: string[];
  values: V[];
}

export class SortedTable<V> {
  #leaves: Leaf<V>[];
  #owner: object = {};

  constructor(leaves: Leaf<V>[] = []) {
    this.#leaves = leaves;
  }

  /** A copy-on-write snapshot, which costs one reference for each leaf. */
  copy(): SortedTable<V> {
    this.#owner = {}; // the leaves are shared from here on
    return new SortedTable([...this.#leaves]);
  }

  /** The leaf where `key` is or would be. */
  #leafOf(key: string): number {
    return Math.max(0, partitionPoint(this.#leaves, ({ keys }) => keys[0]! <= key) - 1);
  }

  get(key: string): V | undefined {
    const leaf = this.#leaves[this.#leafOf(key)];
    if (leaf === undefined) return undefined;
    const at = partitionPoint(leaf.keys, (each) => each < key);
    return leaf.keys[at] === key ? leaf.values[at] : undefined;
  }

  #own(position: number): Leaf<V> {
    const leaf = this.#leaves[position]!;
    if (leaf.owner === this.#owner) return leaf;
    const mine = { owner: this.#owner, keys: [...leaf.keys], values: [...leaf.values] };
    this.#leaves[position] = mine;
    return mine;
  }

  set(key: string, value: V): void {
    if (this.#leaves.length === 0) {
      this.#leaves.push({ owner: this.#owner, keys: [key], values: [value] });
      return;
    }
    const position = this.#leafOf(key);
    const leaf = this.#own(position);
    const at = partitionPoint(leaf.keys, (each) => each < key);
    if (leaf.keys[at] === key) {
      leaf.values[at] = value;
      return;
    }
    leaf.keys.splice(at, 0, key);
    leaf.values.splice(at, 0, value);
    if (leaf.keys.length <= LEAF_MAX) return;
    // An append splits the leaf unevenly, so that ascending inserts leave full leaves.
    const cut = at === leaf.keys.length - 1 ? LEAF_MAX : LEAF_MAX >>> 1;
    const upper = { owner: this.#owner, keys: leaf.keys.splice(cut), values: leaf.values.splice(cut) };
    this.#leaves.splice(position + 1, 0, upper);
  }

  delete(key: string): void {
    const position = this.#leafOf(key);
    const found = this.#leaves[position];
    if (found === undefined) return;
    const at = partitionPoint(found.keys, (each) => each < key);
    if (found.keys[at] !== key) return;
    const leaf = this.#own(position);
    leaf.keys.splice(at, 1);
    leaf.values.splice(at, 1);
    if (leaf.keys.length === 0) this.#leaves.splice(position, 1);
  }

  /** Yields the entries in key order, starting at the first key not below `from`. Do not change the table meanwhile. */
  *entriesFrom(from: string): Generator<[string, V]> {
    for (let position = this.#leafOf(from); position < this.#leaves.length; position += 1) {
      const leaf = this.#leaves[position]!;
      for (let at = partitionPoint(leaf.keys, (each) => each < from); at < leaf.keys.length; at += 1)
        yield [leaf.keys[at]!, leaf.values[at]!];
    }
  }
}
