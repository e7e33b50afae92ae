/**
 * Computes how many replicas group 0 should have. Normally that is the number from the cluster file or from an administrator. If
 * fewer nodes remain, an odd number is preferred, because an even number tolerates no more failures than the odd number below it.
 * Only removing a node changes the result, so a node that is merely unresponsive has no effect.
 */
import type { NodeState } from '../proto/placement-names.js';
import type { PlacedNode } from './descriptor.js';

const MOST = 5;
const LEAST_ODD = 3;

/**
 * @param asked the configured number of replicas of group 0
 * @param staying the number of nodes that are neither removed nor being decommissioned
 */
export function placementReplicaCount(asked: number, staying: number): number {
  if (staying >= asked) return asked;
  if (staying < LEAST_ODD) return Math.max(1, staying);
  return staying >= MOST ? MOST : LEAST_ODD;
}

export const stays = (state: NodeState): boolean => state === 'active' || state === 'draining';

export const stayingNodes = (nodes: readonly Pick<PlacedNode, 'state'>[]): number =>
  nodes.filter(({ state }) => stays(state)).length;
