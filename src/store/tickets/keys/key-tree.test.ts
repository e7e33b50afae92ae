import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { KEY_TREE_BUCKET } from '../../state/physical-key.js';
import { EntryBudget } from '../entry-budget.js';
import { MemoryBuckets } from '../testing/memory-buckets.js';
import { newCache, rethrow } from '../testing/replica.js';
import { KeyTree } from './key-tree.js';

const LOW = '\0\0';
const keyOf = (n: number): string => `k${String(n).padStart(5, '0')}\0\0`;

class Tree {
  readonly cache = newCache();
  tree: KeyTree;

  constructor(
    public store = new MemoryBuckets(),
    readonly low = LOW,
    readonly shortens = true,
  ) {
    this.tree = new KeyTree(store, this.cache.owner(rethrow), new EntryBudget(), low, () => shortens);
  }

  reopened(): Tree {
    this.tree.flush();
    return new Tree(this.store.reopened(), this.low, this.shortens);
  }

  entries(): [string, string][] {
    const entries: [string, string][] = [];
    for (let leaf = this.tree.firstLeaf(''); leaf; leaf = this.tree.firstLeaf(`${leaf.keys.at(-1)}\0`))
      for (const [at, key] of leaf.keys.entries()) entries.push([key, leaf.values[at]!]);
    return entries;
  }

  get rows(): Map<string, Uint8Array> {
    this.tree.flush();
    return this.store.rowsOf(KEY_TREE_BUCKET);
  }
}

/** Values of 700 bytes give leaves of two or three entries, so that a few thousand keys make a tree of four levels. */
function filled(count: number): Tree {
  const tree = new Tree();
  for (let n = 0; n < count; n += 1) tree.tree.set(keyOf(n), `${n}`.padEnd(700));
  return tree;
}

const sorted = (model: Map<string, { value: string }>): [string, string][] =>
  [...model].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, { value }]) => [key, value]);

const step = fc.record({
  kind: fc.constantFrom('set', 'set', 'expiring', 'delete', 'sweep'),
  from: fc.nat(1_500),
  count: fc.nat(400),
  bytes: fc.constantFrom(0, 30, 700, 3_000),
  afterwards: fc.constantFrom('nothing', 'flush', 'evict some', 'evict all', 'restart'),
});

describe('a key tree', () => {
  it('holds what a Map holds, in rows that do not depend on caching, flushes or restarts', async () => {
    const property = fc.property(fc.array(step, { maxLength: 25, size: 'max' }), (steps) => {
      const model = new Map<string, { value: string; sweepMs: number }>();
      const steady = new Tree();
      let restless = new Tree();
      for (const [nowMs, { kind, from, count, bytes, afterwards }] of steps.entries()) {
        for (let n = from; n < from + count && kind !== 'sweep'; n += 1) {
          const entry = {
            value: `${nowMs}`.padEnd(bytes),
            sweepMs: kind === 'expiring' ? nowMs + 1 + (n % 3) : 0,
          };
          if (kind === 'delete') model.delete(keyOf(n));
          else model.set(keyOf(n), entry);
          for (const { tree } of [steady, restless])
            if (kind === 'delete') tree.delete(keyOf(n));
            else tree.set(keyOf(n), entry.value, entry.sweepMs);
        }
        if (kind === 'sweep') {
          for (const { tree } of [steady, restless]) while (tree.sweep(nowMs).forgottenMs > 0);
          for (const [key, { sweepMs }] of model) if (sweepMs > 0 && sweepMs < nowMs) model.delete(key);
        }
        if (afterwards === 'flush') restless.tree.flush();
        if (afterwards === 'evict some') restless.cache.trim(50_000);
        if (afterwards === 'evict all') restless.cache.trim(0);
        if (afterwards === 'restart') restless = restless.reopened();
      }
      restless = restless.reopened();
      steady.tree.flush();
      expect(restless.entries()).toEqual(sorted(model));
      for (let n = 0; n < 1_900; n += 7)
        expect(restless.tree.get(keyOf(n))?.value).toBe(model.get(keyOf(n))?.value);
      expect(restless.store.dump().join()).toBe(steady.store.dump().join());
      expect(steady.store.digestOf(KEY_TREE_BUCKET)).toEqual(steady.store.digestOfRows(KEY_TREE_BUCKET));
      expect(steady.tree.dirtyNodes).toBe(0);
    });
    await fc.assert(property, { seed: 1, numRuns: 25 });
  });

  it('keeps its shape and row format, which replicas of different versions must share', () => {
    const { tree } = new Tree(undefined, LOW, false);
    for (let n = 0; n < 9_000; n += 1) {
      const key = keyOf((n * 7_919) % 4_000);
      if (n % 5 === 4) tree.delete(key);
      else tree.set(key, `${n}`.padEnd((n * 31) % 900), n % 3 === 0 ? n : 0);
    }
    for (let n = 0; n < 300; n += 1) tree.delete(keyOf(n));
    while (tree.sweep(7_000).forgottenMs > 0);
    expect(tree.cut(keyOf(2_500))).toEqual({
      stays: { digest: { high: 2559878719, low: 2707532022 }, rows: 904 },
      moves: { digest: { high: 3380008132, low: 839714863 }, rows: 610 },
    });
  });

  it('reads one row on each level for a key, however many keys it has', () => {
    const { tree, store } = filled(3_000).reopened();
    expect(tree.get(keyOf(1_234))?.value).toMatch(/^1234 /);
    expect(store.reads).toHaveLength(4);
  });

  it('frees its rows when keys are deleted from the front, as in a queue', () => {
    const queue = filled(3_000).reopened();
    for (let n = 0; n < 2_999; n += 1) queue.tree.delete(keyOf(n));
    expect(queue.rows.size).toBe(4);
    expect(
      queue
        .reopened()
        .entries()
        .map(([key]) => key),
    ).toEqual([keyOf(2_999)]);
  });

  it('reports any row that is lost or outdated, and never takes it for an absent key', () => {
    const before = filled(150);
    const old = new Map(before.rows);
    const current = before.reopened();
    for (let n = 0; n < 150; n += 1) current.tree.set(keyOf(n), 'new'.padEnd(700));
    expect(current.rows.size).toBeGreaterThan(50);
    for (const row of current.rows.keys())
      for (const outdated of [undefined, old.get(row)]) {
        const store = current.store.reopened();
        if (outdated === undefined) store.rowsOf(KEY_TREE_BUCKET).delete(row);
        else store.rowsOf(KEY_TREE_BUCKET).set(row, outdated);
        expect(() => new Tree(store).entries()).toThrow(expect.objectContaining({ code: 'DAMAGED' }));
      }
  });

  it('can be split at any key into two usable trees that lose nothing', () => {
    const whole = filled(1_200);
    const entries = whole.entries();
    // The lower bounds of branches are among these, and so are keys between two entries and beyond the last one.
    const cuts = [
      ...Array.from({ length: 40 }, (_, n) => keyOf(16 * n + (n % 5 === 4 ? 1 : 0))),
      'a\0\0',
      'k00100x\0\0',
      'z\0\0',
    ];
    for (const key of cuts) {
      const parent = whole.reopened();
      const { stays, moves } = parent.tree.cut(key);
      const boundary = Buffer.from(`\x20${key}`, 'latin1');
      const none = new Uint8Array();
      const left = new Tree(parent.store.reopened().owning(1, { start: none, end: boundary }));
      const right = new Tree(parent.store.reopened().owning(2, { start: boundary, end: none }), key);
      expect([left, right].map(({ store }) => store.digestOf(KEY_TREE_BUCKET))).toEqual([stays, moves]);
      expect(left.entries().length).toBe(entries.filter(([each]) => each < key).length);
      expect([...left.entries(), ...right.entries()].join()).toBe(entries.join());
      right.tree.set(key, 'first');
      expect(right.reopened().entries()[0]).toEqual([key, 'first']);
    }
  });
});

describe('the separators of a key tree', () => {
  const nameOf = (n: number): string =>
    `buyer-${createHash('sha256').update(String(n)).digest('hex').slice(0, 12)}`;
  const textOf = (tree: Tree): string =>
    [...tree.rows].map(([row, value]) => row + Buffer.from(value).toString('latin1')).join();

  it.each([true, false])(
    'keep no deleted name, also if the tree was built with short ones: %s',
    (wasShort) => {
      const names = Array.from({ length: 3_000 }, (_, n) => nameOf(n));
      // The keys of one buyer share the whole name, so a split between them puts it into a separator.
      const keysOf = (name: string): string[] => [
        `${name}\0\0`,
        `${name}\0\0service\0\0r1\0\0`,
        `${name}/1\0\0`,
      ];
      const built = new Tree(undefined, LOW, wasShort);
      for (const key of names.flatMap(keysOf)) built.tree.set(key, ''.padEnd(500));
      built.tree.flush();
      let tree = new Tree(built.store.reopened());
      const erased = names.filter((name, n) => n % 3 === 0 || name < 'buyer-3');
      for (const [at, name] of erased.entries()) {
        for (const key of at % 2 === 0 ? keysOf(name) : keysOf(name).reverse()) tree.tree.delete(key);
        if (at % 100 === 0) tree = tree.reopened();
      }
      const left = new Set(textOf(tree).match(/buyer-[0-9a-f]{12}/g));
      expect(erased.filter((name) => left.has(name))).toEqual([]);
      expect(tree.reopened().entries()).toHaveLength(3 * (names.length - erased.length));
    },
  );
});
