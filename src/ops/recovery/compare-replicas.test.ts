import { describe, expect, it } from 'vitest';
import { type ComparedGroup, compareReplicas } from './compare-replicas.js';

const group = (over: Partial<ComparedGroup> = {}): ComparedGroup => ({
  kind: 'group',
  group: 2,
  state: 'live',
  applied: 40,
  digest: 'aa',
  chain: '01',
  ...over,
});
const node = (directory: string, ...findings: ComparedGroup[]) => ({ directory, findings });

describe('replicas of several directories', () => {
  it('agree when they have the same entries and rows at the same index', () => {
    expect(compareReplicas([node('n1', group()), node('n2', group()), node('n3', group())])).toEqual([]);
  });

  it('are not compared at different indexes', () => {
    expect(compareReplicas([node('n1', group()), node('n2', group({ applied: 41, digest: 'bb' }))])).toEqual(
      [],
    );
  });

  it('disagree when their rows differ at the same index', () => {
    const found = compareReplicas([node('n1', group()), node('n2', group({ digest: 'bb' }))]);
    expect(found).toEqual([
      {
        group: 2,
        applied: 40,
        directories: ['n1', 'n2'],
        message: 'group 2 at index 40: the rows differ: aa in n1, bb in n2',
      },
    ]);
  });

  it('are not compared when corrupt, because that is reported separately', () => {
    expect(
      compareReplicas([node('n1', group()), node('n2', group({ state: 'damaged', digest: '0' }))]),
    ).toEqual([]);
  });
});
