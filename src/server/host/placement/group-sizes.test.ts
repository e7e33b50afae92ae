import { describe, expect, it } from 'vitest';
import { silentLogger } from '../../../env/env.js';
import { compareKeys } from '../../../proto/keys.js';
import { boundaryKey, describeKey } from '../../../rules/cluster/boundary.js';
import { lineRange } from '../../../rules/cluster/line-ranges.js';
import type { KeyRange } from '../../../rules/cluster/range-map.js';
import { GroupSizes } from './group-sizes.js';

/** Measures a group of the lines a to z with a limit of 100 bytes. @param bytes The size of each train, by line. */
async function measured(bytes: Record<string, Record<string, number>>) {
  const trains = Object.entries(bytes).flatMap(([line, sizes]) =>
    Object.entries(sizes).map(([train, size]) => ({ key: boundaryKey({ line, train }), size })),
  );
  const state = {
    groupLines: { names: Object.keys(bytes) },
    missingResident: () => [],
    line: (line: string) => ({ trains: new Map(Object.entries(bytes[line]!)) }),
  };
  const meta = { range: lineRange('a', 'z'), epoch: { rangeVersion: 1 } };
  const replica = { group: 2, isLeader: true, meta, machine: { state } } as never;
  const sizeOf = async (_: number, { end }: KeyRange) =>
    trains.reduce((sum, { key, size }) => sum + (compareKeys(key, end) < 0 ? size : 0), 0);
  const node = {
    env: { log: silentLogger },
    config: { limits: { groupBytesMax: 100 } },
    store: { state: { sizeOf }, diskUse: { stateBytes: 1_000 } },
  };
  const sizes = new GroupSizes(node as never, { led: () => [replica] }, { changed() {} });
  sizes.sweep();
  await new Promise(setImmediate);
  const key = () => [sizes.oversizeOf(replica)?.splitKey ?? []].flat().map(describeKey)[0];
  return { key, meta };
}

describe('the split of a large group', () => {
  it.each([
    ['nowhere at the limit', { a: { G1: 50 }, b: { G1: 50 } }, undefined],
    [
      'at the line nearest to the middle',
      { a: { G1: 30 }, b: { G1: 30 }, c: { G1: 5 }, d: { G1: 50 } },
      'line c',
    ],
    ['at a line, although a train is nearer', { a: { G1: 40 }, b: { G1: 20, G2: 60 } }, 'line b'],
    ['between trains, if one line has nearly all', { a: { G1: 5 }, b: { G1: 60, G2: 60 } }, 'train G2 of b'],
    ['nowhere, if one train has nearly all', { a: { G1: 5 }, b: { G1: 500, G2: 5 } }, undefined],
  ])('is %s', async (_, bytes, expected) => {
    expect((await measured(bytes)).key()).toBe(expected);
  });

  it('is not asked for again with the size from before a split', async () => {
    const { key, meta } = await measured({ a: { G1: 60 }, b: { G1: 60 } });
    expect(key()).toBe('line b');
    meta.epoch.rangeVersion += 1;
    expect(key()).toBeUndefined();
  });
});
