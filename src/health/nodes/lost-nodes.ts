/** Finds the nodes that must not or cannot be started again, so that `status` and `doctor` never suggest it. */
import type { ClusterView } from '../cluster-view.js';

/** Maps each lost node's id to the epoch of the recovery that declared it lost. */
export function declaredLost({ nodes }: Pick<ClusterView, 'nodes'>): ReadonlyMap<string, number> {
  const lost = new Map<string, number>();
  for (const { status } of nodes)
    for (const { epoch, lostNodes } of status?.recoveries ?? [])
      for (const node of lostNodes) lost.set(node, Math.min(epoch, lost.get(node) ?? epoch));
  return lost;
}

/** Returns the nodes that have exited because their directories are old copies. Starting them again changes nothing. */
export function refusedNodes(view: Pick<ClusterView, 'nodes'>): ReadonlySet<string> {
  const peers = view.nodes.flatMap(({ status }) => status?.peers ?? []);
  const lost = declaredLost(view);
  return new Set(
    view.nodes
      .filter(({ node, status }) => status === undefined && !lost.has(node.nodeId))
      .map(({ node }) => node.nodeId)
      .filter((nodeId) => {
        const reports = peers.filter((peer) => peer.nodeId === nodeId);
        return reports.some(({ oldCopy }) => oldCopy) && !reports.some(({ heard }) => heard);
      }),
  );
}
