import { expect, it } from 'vitest';
import { CachePressure } from './cache-pressure.js';

/** @returns a function that lets seconds pass, each with that load time and those evictions, and returns the share afterwards */
function node(): (seconds: number, loadMs: number, evictions: number) => number {
  const cache = { evictions: 0, loadMs: 0 };
  const pressure = new CachePressure(cache);
  let nowMs = 0;
  return (seconds, loadMs, evictions) => {
    for (let second = 0; second < seconds; second += 1) {
      cache.loadMs += loadMs;
      cache.evictions += evictions;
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
