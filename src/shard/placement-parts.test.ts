import { describe, expect, it } from 'vitest';
import { pb } from '../proto/index.js';
import { joinDelta, PART_BYTES_MAX, splitDelta } from './placement-parts.js';

const NODES = [{ nodeId: 'n1', labels: {}, revision: 3 }];
const LONG = 'n'.repeat(60);

const delta = (groups: number): pb.PlacementDelta.$Properties => ({
  revision: 7,
  level: 2,
  whole: true,
  nodes: NODES,
  groups: Array.from({ length: groups }, (_, at) => ({
    group: at + 1,
    revision: 7,
    replicas: [1, 2, 3].map((replicaId) => ({ replicaId, nodeId: `${LONG}${replicaId}` })),
  })),
});

describe('partsOf', () => {
  it('splits a delta of many groups into bounded messages that reassemble to the original', () => {
    const asked = delta(20_000);
    const parts = [...splitDelta(asked)];
    expect(parts.length).toBeGreaterThan(3);
    for (const part of parts) {
      expect(part.revision).toBe(7);
      expect(pb.PlacementDelta.encode(part).finish().length).toBeLessThan(1.2 * PART_BYTES_MAX);
    }
    expect(parts.slice(1).flatMap(({ nodes }) => nodes ?? [])).toEqual([]);
    expect(joinDelta(parts.map((each) => new pb.PlacementDelta(each)))).toEqual(new pb.PlacementDelta(asked));
  });

  it('yields one part for an empty or small delta', () => {
    for (const groups of [0, 1]) {
      const parts = [...splitDelta(delta(groups))];
      expect(parts).toHaveLength(1);
      expect(joinDelta(parts.map((each) => new pb.PlacementDelta(each)))).toEqual(
        new pb.PlacementDelta(delta(groups)),
      );
    }
  });
});

describe('wholeOf', () => {
  it('returns undefined for an empty stream', () => {
    expect(joinDelta([])).toBeUndefined();
  });
});
