import { describe, expect, it, vi } from 'vitest';
import { Checkpoints, checkpointDueMs } from './checkpoints.js';

const PERIOD_MS = 60_000;

describe('checkpoints by age', () => {
  it.each([0, 12_345, 1e10])('are spread over one period if 600 groups change at %d ms', (changedMs) => {
    const waitsMs = Array.from(
      { length: 600 },
      (_, group) => checkpointDueMs(group, changedMs, PERIOD_MS) - changedMs,
    );
    expect(Math.min(...waitsMs)).toBeGreaterThan(0);
    expect(Math.max(...waitsMs)).toBeLessThanOrEqual(PERIOD_MS);
    for (let second = 1; second <= 60; second += 1)
      expect(waitsMs.filter((ms) => Math.ceil(ms / 1_000) === second).length).toBeLessThanOrEqual(12);
  });

  it('are one period apart in a group that keeps changing', () => {
    const firstMs = checkpointDueMs(7, 0, PERIOD_MS);
    expect(checkpointDueMs(7, firstMs + 900, PERIOD_MS)).toBeCloseTo(firstMs + PERIOD_MS);
  });
});

const MIB = 2 ** 20;

/** Returns the groups whose checkpoint starts, when group n has `dirtyMib[n]` of changed rows and `newBuckets[n]`. */
function checkpointed(
  cacheMib: number,
  dirtyMib: number[],
  newBuckets: number[] = [],
  disk = { dirtyBytesMax: Infinity, mayCompact: true },
): number[] {
  const started: number[] = [];
  const replicas = dirtyMib.map((mib, group) => ({
    group,
    state: { dirtyBytes: mib * MIB, newBuckets: newBuckets[group] ?? 0 },
    logBytesSinceCheckpoint: 0,
    machine: {},
    checkpoint: () => new Promise(() => started.push(group)),
  }));
  const limits = { cacheBytesMax: cacheMib * MIB, checkpointLogBytes: 4 * MIB, checkpointsAtOnce: 8 };
  const node = {
    config: { limits },
    disk: { ...disk, fits: () => true },
    host: { replicas: () => replicas },
  };
  new Checkpoints(node as unknown as ConstructorParameters<typeof Checkpoints>[0]).limitDirtyRows();
  return started;
}

describe('the changed rows of a node', () => {
  it('are limited to half of the cache, and the largest groups are written first', () => {
    expect(checkpointed(32, [3, 3, 3, 3, 3, 1])).toEqual([]);
    expect(checkpointed(32, [3, 3, 3.25, 3, 3.5, 3, 2])).toEqual([4, 2]);
  });

  it('are not written early during a sale over many lines', () => {
    expect(checkpointed(1_024, Array<number>(40).fill(3))).toEqual([]);
  });

  it('are written early during an import, however large the cache is', () => {
    expect(checkpointed(1_024, [3, 2, 2, 2], [0, 600, 800, 648])).toEqual([]);
    expect(checkpointed(1_024, [3, 2, 2, 2], [0, 600, 800, 649])).toEqual([2]);
  });

  it('are written early on a low disk, however large the cache is', () => {
    expect(checkpointed(1_024, [0.5, 2, 0.25], [], { dirtyBytesMax: MIB, mayCompact: true })).toEqual([1]);
  });

  it('are not written early if the checkpoint may not fit', () => {
    expect(checkpointed(1_024, [0.5, 2, 0.25], [], { dirtyBytesMax: MIB, mayCompact: false })).toEqual([]);
  });

  it('may reach the size of one checkpoint even without a cache', () => {
    expect(checkpointed(0, [1, 3])).toEqual([]);
  });
});

it.each([
  { why: 'it does not fit', fits: false, splitOrdered: undefined },
  { why: 'a split is pending', fits: true, splitOrdered: {} },
])('a requested checkpoint is not written if $why', async ({ fits, splitOrdered }) => {
  const state = { meta: { applied: { index: 7 } } };
  const replica = { state, machine: { splitOrdered }, checkpoint: expect.unreachable };
  const checkpoints = new Checkpoints({ disk: { fits: () => fits } } as never);
  expect(await checkpoints.ensure(replica as never)).toBe(7);
});

it('ends the scrub of a replica that closes, so that its view of the database is released', async () => {
  const steps = { next: () => Promise.resolve({ done: false }), return: vi.fn(() => Promise.resolve()) };
  const replica = { group: 1, closed: false, state: { scrub: () => steps } };
  const node = { host: { replicas: () => [replica] } };
  const checkpoints = new Checkpoints(node as unknown as ConstructorParameters<typeof Checkpoints>[0]);
  checkpoints.scrubStep();
  await Promise.resolve();
  replica.closed = true;
  checkpoints.scrubStep();
  expect(steps.return).toHaveBeenCalledOnce();
});

it('resumes the scrub with the group that the previous process was reading', () => {
  const state = { scrub: () => ({ next: () => Promise.resolve({ done: true }) }) };
  const node = { host: { replicas: () => [0, 1, 2].map((group) => ({ group, closed: false, state })) } };
  const upkeep = { scrubGroup: 2, scrubbing: vi.fn() };
  new Checkpoints(node as unknown as ConstructorParameters<typeof Checkpoints>[0], upkeep).scrubStep();
  expect(upkeep.scrubbing).toHaveBeenCalledWith(2);
});
