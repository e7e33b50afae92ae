/**
 * Computes how many replicas group 0 should have. Normally that is the number from the cluster file or from an administrator. If
 * the cluster has fewer nodes than that, an odd number is preferred, because four replicas tolerate no more failures than three.
 * A node that is merely unresponsive still counts, so only removing a node lowers the result.
 */
import type { NodeState } from '../proto/placement-names.js';
import { placementReplicasFor } from '../rules/cluster/placement-size.js';
import type { PlacedNode } from './descriptor.js';

const LEAST_ODD = 3;

/**
 * @param asked the configured number of replicas of group 0
 * @param staying the number of nodes that are neither removed nor being decommissioned
 */
export function placementReplicaCount(asked: number, staying: number): number {
  if (staying >= asked) return asked;
  if (staying < LEAST_ODD) return Math.max(1, staying);
  return placementReplicasFor(staying);
}

export const stays = (state: NodeState): boolean => state === 'active' || state === 'draining';

export const stayingNodes = (nodes: readonly Pick<PlacedNode, 'state'>[]): number =>
  nodes.filter(({ state }) => stays(state)).length;
