/** Reports the nodes that are refused, or stay apart from their peers, because a data directory was reverted to an old disk image. */
import { shellWord } from '../text/shell-word.js';
import { leaderNodeOf } from './availability.js';
import type { ClusterView, GroupView } from './cluster-view.js';
import { declaredLost } from './lost-nodes.js';
import { Network } from './network.js';
import type { Problem } from './problem.js';

const MANUAL = 'docs/operations.md#a-reverted-disk';

export const oldCopyProblems = (view: ClusterView): Problem[] => [...standingAside(view), ...refusals(view)];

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

function refusals(view: ClusterView): Problem[] {
  const refused = refusedNodes(view);
  if (refused.size === 0) return [];
  const network = new Network(view);
  const leaderless = view.groups.filter(
    (group) => group.members.some((node) => refused.has(node)) && leaderNodeOf(group, network) === undefined,
  );
  const lost = declaredLost(view);
  const stopped = [...new Set(leaderless.flatMap(({ members }) => members))]
    .filter((node) => !refused.has(node) && !lost.has(node) && !network.isRunning(node))
    .sort();
  const recovery = `stop every node, keep all directories, and run railkv recover directories: ${MANUAL}`;
  // No directory is given up while a group has no leader, because it may be the last one that has that group.
  const nextFor = (nodeId: string): string => {
    if (leaderless.length === 0)
      return `put the newest directory of ${nodeId} back and start it, or replace the node: railkv node decommission ${shellWord(nodeId)} --lost`;
    if (stopped.length > 0)
      return `keep its directory, and start ${stopped.join(', ')}; if they are lost or refused too, ${recovery}`;
    return leaderless.every(mayElect)
      ? 'keep its directory; an election may be in progress: check again in a few seconds'
      : `unless the newest directories can be put back, ${recovery}`;
  };
  return [...refused].map((nodeId) => ({
    kind: 'node-refused',
    subject: nodeId,
    message: `${nodeId} is refused, because its data directory is an old copy: its disk was reverted to an image, so it has forgotten votes and sales`,
    next: nextFor(nodeId),
  }));
}

/** Whether the voters that respond are enough for an election. */
function mayElect({ replicas }: GroupView): boolean {
  const working = replicas.map(({ status }) => status).filter(({ role }) => role !== 'damaged');
  return working.some(({ configuration: { voters, ackQuorum } }) => {
    const present = working.filter(({ replicaId }) => voters.includes(replicaId)).length;
    return 2 * present > voters.length && present > voters.length - ackQuorum;
  });
}

/** Both sides refuse each other, and the problem names the nodes that have no majority on their side. */
function standingAside({ nodes }: Pick<ClusterView, 'nodes'>): Problem[] {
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
        next: `keep the directory of ${nodeId}; start every stopped node; then stop ${nodeId}, list its orders (railkv store dump --orders ${shellWord(status?.dataDirectory ?? '')}) and replace it: ${MANUAL}`,
      },
    ];
  });
}
