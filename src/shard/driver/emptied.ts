/**
 * Checks that a decommissioning node is really empty before it is removed.
 *
 * Group 0's routing table lags behind the groups' own logs, and a replica that it does not show would be lost with the node. So
 * the check also uses the reports of the node itself, of the group leaders and of all other nodes. Only the leader of group 0 has
 * those reports, in memory. Apply checks the routing table once more.
 */
import type { PlacedNode } from '../descriptor.js';
import type { PlacementSettings } from '../placement-settings.js';
import type { PlacementView } from '../placement-view.js';
import { lostIn } from '../recoveries.js';
import type { Hearing } from './hearing.js';

export interface EmptiedParts {
  readonly view: Pick<PlacementView, 'group' | 'groups' | 'nodes' | 'recoveries'>;
  readonly hearing: Pick<Hearing, 'node' | 'group'>;
  readonly settings: Pick<PlacementSettings, 'disconnectedAfterMs' | 'downAfterMs'>;
  /** Monotonic time. */
  readonly nowMs: number;
}

/**
 * Checks a node that has no replica according to the routing table.
 * @returns the reason why the node cannot be removed yet, or '' if it can
 */
export function notEmptyYet(node: PlacedNode, parts: EmptiedParts): string {
  const declaredLost = lostIn(parts.view.recoveries, node.node) !== undefined;
  return (
    unknownElsewhere(node, parts) ||
    membersUnknown(node, parts) ||
    (declaredLost ? '' : ownReportObjection(node, parts))
  );
}

function unknownElsewhere({ node }: PlacedNode, { view, hearing }: EmptiedParts): string {
  for (const other of view.nodes()) {
    if (other.node === node || other.state === 'removed' || other.health === 'down') continue;
    const unknown = hearing.node(other.node)?.report.unknownGroups ?? [];
    const group = unknown.find((id) => view.group(id) === undefined);
    if (group !== undefined)
      return `${other.node} carries group ${group}, whose leader placement has not heard yet: ${node} may have a copy of it`;
  }
  return '';
}

function membersUnknown({ node }: PlacedNode, { view, hearing }: EmptiedParts): string {
  const behind = view
    .groups()
    .find(({ group, epoch }) => (hearing.group(group)?.figures.confVersion ?? 0) > epoch.confVersion);
  return behind === undefined
    ? ''
    : `group ${behind.group} has changed its members since placement knew them: ${node} may be one`;
}

/**
 * Checks the node's own report. A node that is down is exempt, because its replicas were replaced and it is rejected if it
 * returns.
 */
function ownReportObjection(
  { node, health, revision }: PlacedNode,
  { hearing, settings, nowMs }: EmptiedParts,
): string {
  if (health === 'down') return '';
  const heard = hearing.node(node);
  if (heard === undefined || nowMs - heard.atMs >= settings.disconnectedAfterMs)
    return `${node} is silent and cannot say that it carries nothing: start it, or it is removed once it is down (silent for ${Math.ceil(settings.downAfterMs / 60_000)} min); if its disk is lost for good: railkv node decommission ${node} --lost`;
  const { carried, placementRevision } = heard.report;
  if (carried == null || (placementRevision ?? 0) < revision)
    return `${node} has not said yet that it carries nothing (version ${heard.report.version ?? ''}): one that cannot say it is removed once it is stopped and down`;
  const [group] = carried.groups ?? [];
  if (group === undefined) return '';
  const more = (carried.groups?.length ?? 0) - 1;
  return `${node} says that it still carries a copy of group ${group}${more > 0 ? ` and ${more} more` : ''}: it is removed once ${more > 0 ? 'they are' : 'that is'} gone`;
}
