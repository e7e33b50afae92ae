import { describe, expect, it } from 'vitest';
import { DEFAULT_SETTINGS } from '../placement-settings.js';
import { SimCluster, simNode } from '../testing/sim-cluster.js';
import type { ViewNode } from './scheduler-view.js';
import { chooseTarget } from './target.js';

/** The node chosen for a new replica, given replicas on n1 and n2. */
function target(...nodes: readonly ViewNode[]) {
  const sim = new SimCluster();
  for (const node of [simNode('n1', { zone: 'a' }), simNode('n2', { zone: 'b' }), ...nodes])
    sim.putNode(node);
  return chooseTarget(sim.view, new Set(['n1', 'n2']), ['n1', 'n2'], DEFAULT_SETTINGS);
}

const inZoneA = simNode('n4', { zone: 'a' });

describe('a new replica', () => {
  it.each([
    ['is drained', { state: 'draining' }, ', or run railkv node undrain n3'],
    ['is decommissioned', { state: 'decommissioning' }, ''],
    ['was removed', { state: 'removed' }, ''],
    ['is down', { health: 'down' }, ''],
  ] as const)(
    'does not wait for a node that would be best and %s: it goes where the second best place is',
    (_, life, alternative) => {
      expect(target(simNode('n3', { zone: 'c', ...life }), inZoneA)).toMatchObject({
        kind: 'node',
        node: 'n4',
      });
      expect(target(simNode('n3', { zone: 'c', ...life }))).toEqual({
        kind: 'none',
        why: `no other node can take a replica: add a node${alternative}`,
        cause: 'missing',
      });
    },
  );

  it.each([
    ['was not heard for a while', { health: 'disconnected' }, 'it has not reported recently'],
    ['is low on disk', { lowOnDisk: true }, 'it is low on disk: free some space, or add a node'],
  ] as const)('waits for the best place where its node only %s', (_, life, why) => {
    expect(target(simNode('n3', { zone: 'c', ...life }), inZoneA)).toEqual({
      kind: 'none',
      why: `n3 would be the best place: ${why}`,
      cause: 'unhealthy',
    });
  });
});
