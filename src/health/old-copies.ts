/** Reports the nodes that stay apart from their peers because a data directory was reverted to an old disk image. */
import { shellWord } from '../text/shell-word.js';
import type { ClusterView } from './cluster-view.js';
import type { Problem } from './problem.js';

/** Both sides refuse each other, and the problem names the nodes that have no majority on their side. */
export function oldCopyProblems({ nodes }: Pick<ClusterView, 'nodes'>): Problem[] {
  return nodes.flatMap(({ node: { nodeId }, status }): Problem[] => {
    const peers = status?.peers ?? [];
    const apart = peers.filter(({ revertedNode }) => revertedNode !== undefined);
    const reached = 1 + peers.filter(({ heard }) => heard).length;
    if (apart[0] === undefined || 2 * reached > peers.length + 1) return [];
    return [
      {
        kind: 'node-stands-aside',
        subject: nodeId,
        message: `${nodeId} stands aside, because the disk of ${apart[0].revertedNode} was reverted to an old image, and ${apart.map((peer) => peer.nodeId).join(', ')} worked with another copy of it than ${nodeId}: ${nodeId} may have acknowledged sales that they lack, and their seats may be sold again`,
        next: `keep the directory of ${nodeId}; start every stopped node; then stop ${nodeId}, list its orders (railkv store dump --orders ${shellWord(status?.dataDirectory ?? '')}) and replace it: docs/operations.md#a-reverted-disk`,
      },
    ];
  });
}
