/** Builds the status of nodes for administrators: the replicated descriptor, the last report, and what is left to move and why. */
import type { pb } from '../../proto/index.js';
import { nodeToWire, type PlacedNode } from '../descriptor.js';
import type { PlacementFacts } from './live-view.js';
import { type MarkTimes, silenceOf } from './node-marks.js';
import type { LatestReports } from './reports.js';
import type { SchedulerView } from './scheduler-view.js';
import { whyNotNow } from './target.js';

export interface NodeStatusParts {
  readonly facts: PlacementFacts;
  readonly cluster: SchedulerView;
  readonly latestReports: Pick<LatestReports, 'node'>;
  readonly times: MarkTimes;
}

/**
 * Returns the status of every node, sorted by id.
 * @param removed whether to include removed nodes
 */
export function placedNodeStatuses(parts: NodeStatusParts, removed: boolean): pb.NodePicture[] {
  return parts.facts.view
    .nodes()
    .filter(({ state }) => removed || state !== 'removed')
    .map((node) => placedNodeStatus(parts, node));
}

export function placedNodeStatus(parts: NodeStatusParts, node: PlacedNode): pb.NodePicture {
  const { facts, cluster, latestReports, times } = parts;
  const entry = cluster.node(node.node);
  const received = latestReports.node(node.node);
  const operator = facts.operators.ofNode(node.node);
  const led = entry?.led.size ?? 0;
  const carried = entry?.carried.size ?? 0;
  let rate = 0;
  for (const group of entry?.led ?? []) rate += cluster.group(group)?.commandsPerSecond ?? 0;
  return {
    node: nodeToWire(node),
    replicas: carried,
    leaders: led,
    heard: received !== undefined,
    silentMs: Math.max(0, Math.floor(silenceOf(node, latestReports, facts.settings, times))),
    diskFreeBytes: received?.report.diskFreeBytes ?? 0,
    diskTotalBytes: received?.report.diskTotalBytes ?? 0,
    lowOnDisk: received?.report.lowOnDisk === true,
    leftToMove: node.state === 'draining' ? led : node.state === 'decommissioning' ? carried : 0,
    operatorId: operator?.id ?? 0,
    notes: notes(parts, node),
    copiesArriving: entry?.arriving ?? 0,
    copiesLeaving: entry?.leaving ?? 0,
    commandsPerSecond: rate,
    oversizedGroups: received?.report.oversizedGroups ?? [],
  };
}

function notes({ facts, cluster, latestReports }: NodeStatusParts, node: PlacedNode): string[] {
  const remarks: string[] = [];
  const entry = cluster.node(node.node);
  const operator = facts.operators.ofNode(node.node);
  if (operator !== undefined) remarks.push(operator.waitsFor || operator.doing);
  const why = entry === undefined ? '' : whyNotNow(entry, facts.settings);
  if (why !== '' && node.state === 'active') remarks.push(`it gets no new replicas now: ${why}`);
  const damaged = latestReports.node(node.node)?.report.damagedGroups?.length ?? 0;
  if (damaged > 0) remarks.push(`${damaged} of its replicas are corrupt and are being replaced`);
  return remarks.filter((text) => text !== '');
}
