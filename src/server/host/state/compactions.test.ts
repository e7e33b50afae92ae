import { expect, it } from 'vitest';
import { DAY_MS } from '../../../rules/dates.js';
import { testEnv } from '../../../store/testing/world.js';
import { Compactions } from './compactions.js';
import type { Purge } from './upkeep.js';

it('a purge that ends early is not recorded, and the deadline is missed until one finishes', async () => {
  let nowMs = 0;
  let isComplete = false;
  const clock = {
    wallMs: () => nowMs,
    monotonicMs: () => nowMs,
    after: (_: number, run: () => void) => run(),
  };
  const upkeep = {
    purge: { atMs: 0, applied: [] } as Purge,
    purged: (purge: Purge) => Object.assign(upkeep, { purge }),
  };
  const node = {
    env: { ...testEnv(), clock },
    host: { replicas: () => [] },
    store: { compact: async () => isComplete, diskUse: { reclaimedBytes: 0 } },
    disk: { mayCompact: true },
    checkpoints: { releaseScrub: async () => {} },
  };
  const compactions = new Compactions(
    ...([node, upkeep] as unknown as ConstructorParameters<typeof Compactions>),
  );
  const onDay = async (day: number) => {
    nowMs = day * DAY_MS;
    compactions.sweep(nowMs);
    await new Promise((resolve) => setImmediate(resolve));
    return [upkeep.purge.atMs / DAY_MS, compactions.overdueSinceMs];
  };
  expect(await onDay(3)).toEqual([0, undefined]);
  expect(await onDay(5)).toEqual([0, 0]);
  isComplete = true;
  expect(await onDay(6)).toEqual([6, undefined]);
});
