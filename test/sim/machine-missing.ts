/**
 * Checks whether the placement driver's advice `add a node` is justified, which it is if there are fewer machines than replicas.
 * If the advice is not justified, placement waits forever for a machine that is not needed.
 */
import type { Cluster } from './cluster.js';

/**
 * @param brought the nodes on which the administrator added a replica. Such a replica needs a machine of its own if it is a
 *   learner.
 * @returns whether some group needs more replicas than there are machines that stay in the cluster
 */
export function machineIsMissing(cluster: Cluster, brought: ReadonlySet<string>): boolean {
  const leader = cluster.leaderOf(0);
  if (leader === undefined) return false;
  const staying = cluster.nodes.filter(({ lost, leaving }) => !lost && !leaving).length;
  const { defaultReplicas } = leader.config;
  return leader.running.core.view.groups().some(({ group, wantedReplicas, replicas, placementLearners }) => {
    if (group === 0) return false; // the placement group uses however many machines there are
    const kept = replicas.filter(
      ({ learner, node }) => learner && brought.has(node) && !placementLearners.includes(node),
    );
    return (wantedReplicas === 0 ? defaultReplicas : wantedReplicas) + kept.length > staying;
  });
}
