/** Finds groups whose replicas are all on unreachable nodes. Such groups are unavailable, and appear only in the routing table. */
import type { RailkvClient, Route } from '../../client/index.js';
import type { ClusterView } from '../cluster-view.js';
import { contentOf } from '../group-content.js';

export function withUnseen(view: ClusterView, routes: readonly Route[]): ClusterView {
  const seen = new Set(view.groups.map(({ group }) => group));
  const up = new Set(view.nodes.flatMap(({ node, status }) => (status === undefined ? [] : [node.nodeId])));
  const unseen = routes
    .filter(({ group, replicas }) => !seen.has(group) && replicas.some(({ nodeId }) => !up.has(nodeId)))
    .map(({ group, range, replicas }) => ({
      group,
      holds: contentOf(group, range),
      replicas: [],
      placedRange: range,
      leader: undefined,
      members: replicas.map(({ nodeId }) => nodeId).sort(),
    }));
  if (unseen.length === 0) return view;
  return { ...view, groups: [...view.groups, ...unseen].sort((a, b) => a.group - b.group) };
}

/** Adds to the view the groups whose replicas are all on unreachable nodes. The routing table is read only if some node did not respond. */
export async function askUnseen(
  client: RailkvClient,
  view: ClusterView,
  call: { readonly timeoutMs?: number },
): Promise<ClusterView> {
  const whole = view.nodes.every(({ status }) => status !== undefined);
  return whole ? view : withUnseen(view, await client.cluster.routes(undefined, call));
}
