import { describe, expect, it } from 'vitest';
import type { NodeView } from '../node-view.js';
import { Checkpoints } from './checkpoints.js';

const MIB = 2 ** 20;

/** Returns the groups whose checkpoint starts, when group n has `dirtyMib[n]` of changed rows. */
function checkpointed(cacheMib: number, dirtyMib: number[]): number[] {
  const started: number[] = [];
  const replicas = dirtyMib.map((mib, group) => ({
    group,
    state: { dirtyBytes: mib * MIB },
    machine: {},
    checkpoint: () => new Promise(() => started.push(group)),
  }));
  const limits = { cacheBytesMax: cacheMib * MIB, checkpointLogBytes: 4 * MIB, checkpointsAtOnce: 8 };
  const node = { config: { limits }, host: { replicas: () => replicas } };
  new Checkpoints(node as unknown as NodeView).limitDirtyRows();
  return started;
}

describe('the changed rows of a node', () => {
  it('are limited to 16 MiB however large the cache is, and the largest groups are written first', () => {
    expect(checkpointed(1_024, [3, 3, 3, 3, 3, 1])).toEqual([]);
    expect(checkpointed(1_024, [3, 3, 3.25, 3, 3.5, 3, 2])).toEqual([4, 2]);
  });

  it('are limited to half of a small cache', () => {
    expect(checkpointed(12, [1, 3, 2])).toEqual([]);
    expect(checkpointed(12, [2, 3, 2])).toEqual([1]);
  });

  it('may reach the size of one checkpoint even without a cache', () => {
    expect(checkpointed(0, [1, 3])).toEqual([]);
  });
});
