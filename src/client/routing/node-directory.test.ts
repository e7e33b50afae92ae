import { describe, expect, test } from 'vitest';
import { silentLogger } from '../../env/env.js';
import { seededRandom } from '../../env/seeded-random.js';
import { VirtualClock } from '../testing/virtual-clock.js';
import { NodeDirectory } from './node-directory.js';

const node = (nodeId: string) => ({ nodeId, clientAddress: `${nodeId}:1`, placement: nodeId === 'n1' });

function directory(seeds: readonly string[] = ['s1:1', 's2:1']) {
  const clock = new VirtualClock();
  return {
    clock,
    of: new NodeDirectory({ clock, random: seededRandom(1), log: silentLogger }, seeds, async () => {}),
  };
}

describe('a new list of nodes', () => {
  test('replaces the known nodes', () => {
    const { of } = directory();
    of.learnNodes([node('n1'), node('n2')], 5);
    of.learnNodes([node('n2'), node('n3')], 6);
    expect(of.allAddresses()).toEqual(['n2:1', 'n3:1', 's1:1', 's2:1']);
    expect(of.placementNodes()).toEqual([]);
  });

  test('only adds unknown nodes if its revision is older', () => {
    const { of } = directory();
    of.learnNodes([{ ...node('n2'), clientAddress: 'new:1' }, node('n3')], 6);
    of.learnNodes([node('n1'), node('n2')], 5);
    expect(of.addressOf('n2')).toBe('new:1');
    expect(of.addressOf('n3')).toBe('n3:1');
    expect(of.addressOf('n1')).toBe('n1:1');
    expect(of.placementNodes()).toEqual([]);
    of.learnNodes([node('n3')], 7);
    expect(of.allAddresses()).toEqual(['n3:1', 's1:1', 's2:1']);
  });

  test('is stored without the nodes that have no address', () => {
    const { of } = directory();
    of.learnNodes([{ nodeId: 'n1', clientAddress: '', placement: true }], 1);
    expect(of.allAddresses()).toEqual(['s1:1', 's2:1']);
    expect(of.placementNodes()).toEqual([]);
  });
});

describe('the address that is picked', () => {
  const asked = (of: NodeDirectory, times: number, tried: readonly string[] = []): Set<string | undefined> =>
    new Set(Array.from({ length: times }, () => of.pickAmong([], new Set(tried))));

  test('is a known node, round-robin', () => {
    const { of } = directory();
    of.learnNodes([node('n1'), node('n2')], 1);
    expect(asked(of, 8)).toEqual(new Set(['n1:1', 'n2:1']));
  });

  test('is a seed after one node did not answer', () => {
    const { of } = directory();
    of.learnNodes([node('n1'), node('n2')], 1);
    expect(asked(of, 8, ['n1:1'])).toEqual(new Set(['s1:1', 's2:1']));
    expect(asked(of, 8, ['n1:1', 's1:1', 's2:1'])).toEqual(new Set(['n2:1']));
  });

  test('avoids an unresponsive node for 30 seconds if there is another', async () => {
    const { of, clock } = directory(['s1:1']);
    of.learnNodes([node('n1'), node('n2')], 1);
    of.markUnavailable('n1:1');
    await clock.advance(29_000);
    expect(of.isUnavailable('n1:1')).toBe(true);
    expect(asked(of, 8)).toEqual(new Set(['n2:1']));
    await clock.advance(2_000);
    expect(asked(of, 8)).toEqual(new Set(['n1:1', 'n2:1']));
  });

  test('is an unresponsive node if all are unresponsive', () => {
    const { of } = directory(['s1:1']);
    of.learnNodes([node('n1')], 1);
    of.markUnavailable('n1:1');
    of.markUnavailable('s1:1');
    expect(of.pickAmong([], new Set())).toBe('n1:1');
    expect(of.pickAmong([], new Set(['n1:1']))).toBe('s1:1');
    expect(of.pickAmong([], new Set(['n1:1', 's1:1']))).toBeDefined();
  });
});
