import { expect, it } from 'vitest';
import { RowCache } from '../../../store/state/row-cache.js';
import { runBucket } from '../../../store/tickets/buckets.js';
import { CachePressure } from './cache-pressure.js';

const cacheOf = (bytesMin: number, bytesMax: number): RowCache =>
  new RowCache(bytesMax, { monotonicMs: () => 0 }, bytesMin);

/** @returns a function that lets seconds pass, each with that load time and those evictions, and returns the share afterwards */
function node(
  cache = cacheOf(100, 100),
): (seconds: number, loadMs: number, evictions: number, discards?: number) => number {
  const pressure = new CachePressure(cache);
  let nowMs = 0;
  return (seconds, loadMs, evictions, discards = 0) => {
    for (let second = 0; second < seconds; second += 1) {
      cache.loadMs += loadMs;
      cache.evictions += evictions;
      cache.discards += discards;
      nowMs += 1_000;
      pressure.sample(nowMs);
    }
    return pressure.reloadShare;
  };
}

it('does not count the loads that fill the cache after a start', () => {
  const pass = node();
  expect(pass(60, 900, 0)).toBe(0);
  expect(pass(1, 60, 1)).toBe(0.001);
});

it('stays low for a full cache that evicts much and loads quickly', () => {
  expect(node()(120, 10, 5_000)).toBe(0.01);
});

it('rises while the node reloads, and falls to zero a minute after it stops', () => {
  const pass = node();
  expect(pass(6, 500, 10)).toBe(0.05);
  expect(pass(120, 500, 10)).toBe(0.5);
  expect(pass(30, 0, 0)).toBe(0.25);
  expect(pass(30, 0, 0)).toBe(0);
});

it('grows the cache up to its limit while reloading is costly, and shrinks it slowly afterwards', () => {
  const cache = cacheOf(100, 300);
  const pass = node(cache);
  expect([pass(3, 500, 10), cache.targetBytes]).toEqual([0, 150]);
  expect([pass(700, 500, 10), cache.targetBytes]).toEqual([0.5, 300]);
  expect([pass(590, 0, 0), cache.targetBytes]).toEqual([0, 300]);
  expect([pass(20, 0, 0), cache.targetBytes]).toEqual([0, 200]);
  expect([pass(3_600, 0, 0), cache.targetBytes]).toEqual([0, 100]);
});

it('does not grow the cache for first loads, cheap reloads, one pause or a scan', () => {
  const cache = cacheOf(100, 300);
  const pass = node(cache);
  pass(30, 900, 0);
  pass(30, 20, 100);
  pass(1, 900, 100);
  pass(30, 600, 100, 3_000);
  expect(cache.targetBytes).toBe(100);
});

it('grows the cache only one step for a flood of searches', () => {
  const cache = cacheOf(64 * 2 ** 20, 2 ** 30);
  const pass = node(cache);
  for (let second = 0; second < 30; second += 1) {
    cache.countMiss(500, true);
    pass(1, 20, 100);
  }
  expect(cache.targetBytes).toBe(96 * 2 ** 20);
});

it.each([
  { absentRuns: 1_000, targetBytes: 300 },
  { absentRuns: 50_000, targetBytes: 100 },
])(
  'has the size $targetBytes if quick reloads cycle through $absentRuns runs that do not fit',
  ({ absentRuns, targetBytes }) => {
    const cache = cacheOf(100, 300);
    const [pass, owner] = [node(cache), cache.owner(() => {})];
    const bucket = (at: number) => runBucket('east', `G${at}`, '2027-01-01');
    for (let sale = 1; sale <= 60_000; sale += 1) {
      owner.ordersLoaded(bucket(sale - absentRuns));
      owner.ordersEvicted(bucket(sale));
      if (sale % 300 === 0) pass(1, 90, 300);
    }
    expect(cache.targetBytes).toBe(targetBytes);
  },
);

it.each([
  { fromMib: 64, refaults: 10, evictions: 50, toMib: 96 },
  { fromMib: 64, refaults: 2, evictions: 2, toMib: 64 },
  { fromMib: 96, refaults: 10, evictions: 50, toMib: 96 },
  { fromMib: 96, refaults: 10, evictions: 11, toMib: 144 },
])(
  'goes from $fromMib to $toMib MiB if sales reload $refaults of $evictions evicted runs a second',
  ({ fromMib, refaults, evictions, toMib }) => {
    const cache = cacheOf(fromMib * 2 ** 20, 2 ** 30);
    const pass = node(cache);
    for (let second = 0; second < 3; second += 1) {
      cache.refaults += refaults;
      pass(1, 20, evictions);
    }
    expect(cache.targetBytes).toBe(toMib * 2 ** 20);
  },
);
