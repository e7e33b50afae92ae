import { expect, it } from 'vitest';
import { BackgroundPace } from './background-pace.js';

/** Returns the pauses after 1 MiB for a replica and 1 MiB for a backup, on a node that has gone through these phases. */
function pausesAfter(...phases: { ticks: number; lateMs: number; hits: number }[]): number[] {
  const pausesMs: number[] = [];
  const cache = { hits: 0 };
  const after = (ms: number): { cancel(): void } => {
    pausesMs.push(ms);
    return { cancel() {} };
  };
  const pace = new BackgroundPace({ after }, cache);
  for (const { ticks, lateMs, hits } of phases)
    for (let tick = 0; tick < ticks; tick += 1) {
      cache.hits += hits;
      pace.tick(lateMs);
    }
  for (const work of ['replica', 'bulk'] as const)
    void pace.pauseAfter({ rows: [{ value: new Uint8Array(2 ** 20) }] }, work);
  return pausesMs;
}

const RUSH = { ticks: 100, lateMs: 20, hits: 10 };

it('slows a backup more than a repair, and by no more however late the node is', () => {
  expect(pausesAfter(RUSH)).toEqual([40, 400]);
  expect(pausesAfter({ ...RUSH, lateMs: 5_000 })).toEqual([40, 400]);
});

it('runs at full speed without requests, after one stall, and once the node keeps up again', () => {
  expect(pausesAfter({ ...RUSH, hits: 0 })).toEqual([]);
  expect(pausesAfter({ ...RUSH, ticks: 1, lateMs: 5_000 })).toEqual([]);
  expect(pausesAfter(RUSH, { ...RUSH, ticks: 30, lateMs: 1 })).toEqual([]);
});
