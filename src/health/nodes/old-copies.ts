/** Reports the nodes that are refused, or stay apart from their peers, because a data directory was reverted to an old disk image. */
import { shellWord } from '../../text/shell-word.js';
import type { ClusterView } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import type { Remedies } from '../remedies.js';
import { advice } from '../step.js';
import { refusedNodes } from './lost-nodes.js';
import { leaderNodeOf, Network } from './network.js';

export const oldCopyProblems = (view: ClusterView, remedies: Remedies): Problem[] => [
  ...standingAside(view),
  ...refusals(view, remedies),
];

function refusals(view: ClusterView, remedies: Remedies): Problem[] {
  const refused = refusedNodes(view);
  const network = new Network(view);
  // No directory is given up while a group has no leader, because it may be the last one that has that group.
  const leaderless = view.groups.filter(
    (group) => group.members.some((node) => refused.has(node)) && leaderNodeOf(group, network) === undefined,
  );
  const steps = leaderless.map((group) => remedies.forGroup(group));
  const first = steps.find(({ action }) => action !== 'wait') ?? steps[0];
  return [...refused].map((nodeId) => ({
    kind: 'node-refused',
    subject: nodeId,
    message: `${nodeId} is refused, because its data directory is an old copy: its disk was reverted to an image, so it has forgotten votes and sales`,
    ...advice(first ?? remedies.forRefusedNode(nodeId)),
  }));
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
        ...advice({
          action: 'follow-procedure',
          nodes: [nodeId],
          procedure: `keep the directory of ${nodeId}; start every stopped node; then stop ${nodeId}, list its orders (railkv store dump --orders ${shellWord(status?.dataDirectory ?? '')}) and replace it: docs/disasters.md#a-reverted-disk`,
        }),
      },
    ];
  });
}
