/**
 * Checks that a decommissioning node has no replicas left before it is removed from the cluster.
 *
 * Group 0's routing table lags behind the groups' own logs, so the node may have a replica that the table does not show yet. That
 * replica would be lost with the node. The check therefore also uses the reports of the node itself, of the group leaders and of
 * all other nodes. Only the leader of group 0 has those reports, in memory. The state machine checks the routing table again when
 * it applies the removal.
 */
import type { PlacedNode } from '../descriptor.js';
import type { PlacementSettings } from '../placement-settings.js';
import type { PlacementView } from '../placement-view.js';
import { lostIn } from '../recoveries.js';
import type { LatestReports } from './reports.js';

export interface EmptiedParts {
  readonly view: Pick<PlacementView, 'group' | 'groups' | 'nodes' | 'recoveries'>;
  readonly latestReports: Pick<LatestReports, 'node' | 'group'>;
  readonly settings: Pick<PlacementSettings, 'disconnectedAfterMs' | 'downAfterMs'>;
  /** Monotonic time. */
  readonly nowMs: number;
}

/**
 * Checks a node that has no replica according to the routing table.
 * @returns the reason why the node cannot be removed yet, or '' if it can
 */
export function notEmptyYet(node: PlacedNode, parts: EmptiedParts): string {
  const declaredLost =
    (node.lost && node.health !== 'up') || lostIn(parts.view.recoveries, node.node) !== undefined;
  return (
    unknownElsewhere(node, parts) ||
    membersUnknown(node, parts) ||
    (declaredLost ? '' : ownReportObjection(node, parts))
  );
}

function unknownElsewhere({ node }: PlacedNode, { view, latestReports }: EmptiedParts): string {
  for (const other of view.nodes()) {
    if (other.node === node || other.state === 'removed' || other.health === 'down') continue;
    const unknown = latestReports.node(other.node)?.report.unknownGroups ?? [];
    const group = unknown.find((id) => view.group(id) === undefined);
    if (group !== undefined)
      return `${other.node} hosts group ${group}, whose leader has not reported yet: ${node} may have a replica of it`;
  }
  return '';
}

function membersUnknown({ node }: PlacedNode, { view, latestReports }: EmptiedParts): string {
  const behind = view
    .groups()
    .find(({ group, epoch }) => (latestReports.group(group)?.figures.confVersion ?? 0) > epoch.confVersion);
  return behind === undefined
    ? ''
    : `group ${behind.group} has changed its members since its last report: ${node} may be a member`;
}

/**
 * Returns why the node's own report does not prove that it is empty, or '' if it does. A node that is down need not report,
 * because its replicas were replaced, and the cluster rejects it if it returns after its removal.
 */
function ownReportObjection(
  { node, health, revision }: PlacedNode,
  { latestReports, settings, nowMs }: EmptiedParts,
): string {
  if (health === 'down') return '';
  const received = latestReports.node(node);
  if (received === undefined || nowMs - received.atMs >= settings.disconnectedAfterMs)
    return `${node} is unreachable and cannot confirm that it is empty: start it, or it is removed once it is down (unreachable for ${Math.ceil(settings.downAfterMs / 60_000)} min); if its disk is permanently lost: railkv node decommission ${node} --lost`;
  const { carried, placementRevision } = received.report;
  if (carried == null)
    return `${node} has not confirmed that it is empty (version ${received.report.version}): a node too old to confirm this is removed once it is stopped and down`;
  if (placementRevision < revision) return `${node} has not confirmed that it is empty`;
  const [group] = carried.groups;
  if (group === undefined) return '';
  const more = carried.groups.length - 1;
  return `${node} still hosts a replica of group ${group}${more > 0 ? ` and ${more} more` : ''}: it is removed once ${more > 0 ? 'they are' : 'that is'} gone`;
}
