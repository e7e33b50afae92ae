import { describe, expect, it } from 'vitest';
import { rethrow } from '../tickets/testing/replica.js';
import { type CacheOwner, type CachePool, RowCache } from './row-cache.js';

function setUp(bytesMax: number, bytesMin?: number) {
  const cache = new RowCache(bytesMax, { monotonicMs: () => 0 }, bytesMin);
  const evicted: string[] = [];
  const add = (owner: CacheOwner, name: string, bytes: number, pool: CachePool = 'rows') => {
    const item = {
      bytes,
      isPinned: false,
      weigh: () => item.bytes,
      evict: (): boolean => !item.isPinned && evicted.push(name) > 0,
    };
    return { item, entry: owner.add(item, pool) };
  };
  return { cache, evicted, add, owner: cache.owner(rethrow) };
}

describe('the cache of a node', () => {
  it('evicts the least recently used items, whichever group has them', () => {
    const { cache, evicted, add, owner } = setUp(100);
    const idle = cache.owner(rethrow);
    const first = add(owner, 'busy 1', 40);
    add(idle, 'idle', 10);
    add(owner, 'busy 2', 40);
    add(owner, 'busy 3', 40);
    first.entry.use();
    cache.trim();
    expect([evicted, cache.bytes, cache.evictions]).toEqual([['idle', 'busy 2'], 80, 2]);
  });

  it('keeps few demoted items however large it is, unless they are used again', () => {
    const { cache, evicted, add, owner } = setUp(2 ** 30);
    const entries = ['a', 'b', 'c', 'd'].map((name) => add(owner, name, 2 ** 21).entry);
    cache.trim();
    for (const entry of entries) entry.demote();
    entries[0]!.use();
    cache.trim();
    expect([evicted, cache.bytes, cache.evictions]).toEqual([['b'], 3 * 2 ** 21, 0]);
  });

  it('evicts no used item for a demoted one', () => {
    const { cache, evicted, add, owner } = setUp(100);
    add(owner, 'selling', 100);
    add(owner, 'published', 40).entry.demote();
    cache.trim();
    expect(evicted).toEqual(['published']);
  });

  it('limits rows to its present size, and outbox queues to a part of its largest size', () => {
    const { cache, evicted, add, owner } = setUp(1_000, 100);
    for (const name of ['queue 1', 'queue 2']) add(owner, name, 100, 'outbox');
    for (const name of ['a', 'b']) add(owner, name, 100);
    cache.trim();
    cache.resize(200);
    add(owner, 'c', 100);
    cache.trim();
    expect(evicted).toEqual(['a']);
  });

  it('weighs an item again after it was used', () => {
    const { cache, add, owner } = setUp(100);
    const { item, entry } = add(owner, 'a', 10);
    add(owner, 'b', 10);
    cache.trim();
    item.bytes = 50;
    entry.use();
    cache.trim();
    expect(cache.bytes).toBe(60);
  });

  it('passes over an item that has to stay, and spares the newest one', () => {
    const { cache, evicted, add, owner } = setUp(100);
    add(owner, 'pinned', 80).item.isPinned = true;
    add(owner, 'old', 80);
    add(owner, 'huge', 500);
    cache.trim();
    expect(evicted).toEqual(['old']);
  });

  it('evicts outbox queues only for other outbox queues', () => {
    const { cache, evicted, add, owner } = setUp(100);
    add(owner, 'queue 1', 20, 'outbox');
    add(owner, 'run 1', 50);
    add(owner, 'run 2', 50);
    cache.trim();
    add(owner, 'queue 2', 20, 'outbox');
    cache.trim();
    expect(evicted).toEqual(['run 1', 'queue 1']);
  });

  it('forgets the items of a machine that is closed, without asking them to write anything', () => {
    const { cache, evicted, add, owner } = setUp(100);
    const { entry } = add(owner, 'a', 50);
    cache.trim();
    owner.close();
    entry.use();
    add(owner, 'late', 50);
    cache.trim(0);
    expect([evicted, cache.bytes]).toEqual([[], 0]);
  });

  it('reports a failed eviction to the owner of the item, and continues', () => {
    const { cache, evicted, add, owner } = setUp(0);
    const faults: unknown[] = [];
    cache.owner((error) => faults.push(error)).add({ weigh: () => 1, evict: () => JSON.parse('') });
    add(owner, 'sound', 1);
    cache.trim();
    expect([faults.length, evicted, cache.bytes]).toEqual([1, ['sound'], 0]);
  });
});
