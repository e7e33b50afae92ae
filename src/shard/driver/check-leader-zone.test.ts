import { expect, it } from 'vitest';
import { SimCluster, simGroup, simNode } from '../testing/sim-cluster.js';
import type { ViewNode } from './scheduler-view.js';

/** The first letter of a node's id is its zone. */
const node = (id: string, rest: Partial<ViewNode> = {}): ViewNode =>
  simNode(id, { zone: id.charAt(0), ...rest });

/** Returns 24 groups, including group 0, that prefer zone a and start on the first three nodes. */
function preferringA(...nodes: readonly string[]): SimCluster {
  const cluster = new SimCluster();
  for (const id of nodes) cluster.putNode(node(id));
  for (let group = 0; group < 24; group += 1)
    cluster.putGroup(simGroup(group, nodes.slice(0, 3), { leaderZone: 'a' }));
  return cluster;
}

/** Settling fails if a checker and a balancer keep undoing each other's work. */
function settledLeaders(cluster: SimCluster): Record<string, number> {
  cluster.settle(200);
  const leading = cluster.view.nodes().filter(({ led }) => led.size > 0);
  return Object.fromEntries(leading.map((entry) => [entry.node.node, entry.led.size]));
}

it.each([
  ['one node in each zone', ['b1', 'c1', 'a1'], { a1: 24 }],
  ['fewer zones than replicas', ['b1', 'a1', 'a2'], { a1: 12, a2: 12 }],
  ['two nodes in each zone', ['b1', 'c1', 'a1', 'a2', 'b2', 'c2'], { a1: 12, a2: 12 }],
  ['no replica in the zone', ['b1', 'c1', 'd1', 'a1'], { a1: 24 }],
  ['no node in the zone', ['b1', 'c1', 'd1'], { b1: 8, c1: 8, d1: 8 }],
])('balances leaders within the preferred zone if it can, with %s', (_, nodes, leaders) => {
  expect(settledLeaders(preferringA(...nodes))).toEqual(leaders);
});

it.each<Partial<ViewNode>>([{ state: 'draining' }, { lowOnDisk: true }])(
  'yields while a node has %o',
  (unfit) => {
    for (const [nodes, meanwhile] of [
      [['b1', 'c1', 'a1'], { b1: 12, c1: 12 }],
      [['b1', 'a1', 'a2'], { a2: 24 }],
    ] as const) {
      const cluster = preferringA(...nodes);
      const before = settledLeaders(cluster);
      cluster.putNode(node('a1', unfit));
      expect(settledLeaders(cluster)).toEqual(meanwhile);
      cluster.putNode(node('a1'));
      expect(settledLeaders(cluster)).toEqual(before);
    }
  },
);

it('moves leaders while a repair waits for a node', () => {
  const cluster = preferringA('b1', 'c1', 'a1');
  cluster.putNode(node('c1', { health: 'down' }));
  expect(settledLeaders(cluster)).toEqual({ a1: 24 });
});

it('does not force a leadership back on a node that gave it up', () => {
  const cluster = preferringA('a1', 'b1', 'c1');
  cluster.putGroup(simGroup(2, ['a1', 'b1', 'c1'], { leaderZone: 'a', leader: 'b1' }));
  expect(cluster.decide()).toEqual([]);
});
