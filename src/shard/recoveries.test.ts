import { describe, expect, it } from 'vitest';
import { lostIn, lostNodes, mergeRecoveries, splitBrainEpoch } from './recoveries.js';

const recovery = (epoch: number, id: string, ...lost: string[]) => ({ epoch, id, lostNodes: lost });

describe('recoveries', () => {
  it('are merged without duplicates, with all lost nodes that any report listed', () => {
    const held = [recovery(1, 'a', 'n3')];
    expect(mergeRecoveries(held, [recovery(1, 'a', 'n3'), recovery(0, '', 'n9')])).toBe(held);
    const more = mergeRecoveries(held, [recovery(2, 'c', 'n5'), recovery(1, 'a', 'n2')]);
    expect(more).toEqual([recovery(1, 'a', 'n2', 'n3'), recovery(2, 'c', 'n5')]);
    expect(lostNodes(more)).toEqual(['n2', 'n3', 'n5']);
    expect(lostIn(more, 'n5')?.epoch).toBe(2);
    expect(lostIn(more, 'n1')).toBeUndefined();
  });

  it('with the same epoch and different ids are a split brain', () => {
    expect(splitBrainEpoch([recovery(1, 'a')], [recovery(1, 'b')])).toBe(1);
    expect(splitBrainEpoch([recovery(1, 'a'), recovery(2, 'c')], [recovery(2, 'd')])).toBe(2);
  });

  it('do not conflict if one side knows fewer or has no ids', () => {
    expect(splitBrainEpoch([recovery(1, 'a')], [recovery(1, 'a'), recovery(2, 'b')])).toBeUndefined();
    expect(splitBrainEpoch([recovery(1, 'a')], [])).toBeUndefined();
    expect(splitBrainEpoch([recovery(1, 'a')], [recovery(1, '')])).toBeUndefined();
    expect(splitBrainEpoch([recovery(1, '')], [recovery(1, 'b')])).toBeUndefined();
  });
});
