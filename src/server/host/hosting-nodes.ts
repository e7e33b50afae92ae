/** Lists the other nodes that host a replica of a group, according to this node's view of the placement. */
import type { GroupId } from '../../raft/ids.js';
import { isPlacement } from './new-group.js';
import type { NodeView } from './node-view.js';

/** Returns node ids in the order in which to try them: reachable nodes first. */
export function nodesHosting(
  { view, config, liveness }: Pick<NodeView, 'view' | 'config' | 'liveness'>,
  group: GroupId,
): string[] {
  const placed = view.group(group)?.replicas.map(({ node }) => node);
  const first = isPlacement(group) ? config.nodes.filter(({ placement }) => placement) : [];
  const rank = (node: string): number => (liveness.isReachable(node) ? 0 : 1);
  return (placed ?? first.map(({ nodeId }) => nodeId))
    .filter((node) => node !== config.nodeId)
    .sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1));
}
