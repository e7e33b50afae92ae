/** Short constructors for the nodes and groups in tests of scheduling decisions. */
import type { ViewGroup, ViewNode } from '../driver/scheduler-view.js';
import { SimCluster, simGroup } from './sim-cluster.js';

export function clusterOf(nodes: readonly ViewNode[], groups: readonly ViewGroup[]): SimCluster {
  const sim = new SimCluster();
  for (const node of nodes) sim.putNode(node);
  for (const group of groups) sim.putGroup(group);
  return sim;
}

/** Returns `count` groups that all have their replicas on the same nodes. */
export const crowd = (count: number, nodes: readonly string[]): ViewGroup[] =>
  Array.from({ length: count }, (_, at) => simGroup(at + 1, nodes));

export const counts = (sim: SimCluster, sum: 'copies' | 'leads'): number[] =>
  sim.view.nodes().map((entry) => entry[sum].size);

export const voters = (group: ViewGroup | undefined): string[] =>
  (group?.members ?? []).filter(({ learner }) => !learner).map(({ node }) => node);
