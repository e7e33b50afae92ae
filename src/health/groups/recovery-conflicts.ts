/** Reports the conflicts that a recovery from lost quorum has left. Releases before 0.9 could leave all of them unnoticed. */
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import { overlappingPairs } from '../../rules/cluster/range-map.js';
import type { ClusterView, GroupView } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import { advice } from '../step.js';

const REPAIR = advice({ action: 'recover', nodes: [] });

export function recoveryConflicts(view: ClusterView): Problem[] {
  const pairs = leadersSharingKeys(view).filter(followsRecovery);
  const behind = view.groups.filter(
    (group) => group.leader?.status.behindPlacement && !pairs.flat().includes(group),
  );
  return [
    ...pairs.map(
      ([a, b]): Problem => ({
        kind: 'range-overlap',
        subject: `group ${b.group}`,
        message: `group ${a.group} (${a.holds}) and group ${b.group} (${b.holds}) hold the same keys since a recovery, so they can sell a seat twice`,
        ...REPAIR,
      }),
    ),
    ...behind.map(
      ({ group, holds }): Problem => ({
        kind: 'group-behind-placement',
        subject: `group ${group}`,
        message: `a recovery has left group ${group} (${holds}) behind its record in group 0, so purchases may not find it, and its replicas may not be replaced`,
        ...REPAIR,
      }),
    ),
    ...forgottenNodes(view),
  ];
}

/** A split in progress causes no overlap, because the parent shrinks its range before the child starts. */
export function leadersSharingKeys({ groups }: ClusterView): [GroupView, GroupView][] {
  const led = groups.flatMap((view) =>
    view.leader === undefined || view.group === PLACEMENT_GROUP
      ? []
      : [{ view, range: view.leader.status.range }],
  );
  return overlappingPairs(led).map(([a, b]) => [a.view, b.view]);
}

export const followsRecovery = (groups: readonly GroupView[]): boolean =>
  groups.some(({ leader }) => (leader?.status.recoveryEpoch ?? 0) > 0);

/** A node that has just joined is unknown to some others for a moment, but never to the leader of group 0. */
function forgottenNodes({ cluster, groups, nodes }: ClusterView): Problem[] {
  const driver = groups.find(({ group }) => group === PLACEMENT_GROUP)?.leader;
  if (!driver?.status.recoveryEpoch) return [];
  const { unknownPeers = [] } = nodes.find(({ node }) => node.nodeId === driver.nodeId)?.status ?? {};
  const listed = new Set(cluster.nodes.map(({ nodeId }) => nodeId));
  const members = groups.flatMap(({ leader }) => leader?.status.replicas ?? []).map(({ nodeId }) => nodeId);
  return [...new Set([...unknownPeers, ...members.filter((nodeId) => !listed.has(nodeId))])].map(
    (nodeId) => ({
      kind: 'node-forgotten',
      subject: nodeId,
      message: `the recovered group 0 does not list node ${nodeId}, so its replicas take no part, and their groups are not repaired`,
      ...REPAIR,
    }),
  );
}
