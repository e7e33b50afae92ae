/**
 * The failure detector of the placement driver. It decides which nodes to mark as up, disconnected or down, or as having a new
 * address. The nodes' reports are kept only in memory. A mark is written to the log of group 0, so it survives a change of
 * leader.
 */

import { pb } from '../../proto/index.js';
import { NODE_HEALTHS, type NodeHealth } from '../../proto/placement-names.js';
import type { PlacedNode } from '../descriptor.js';
import type { PlacementSettings } from '../placement-settings.js';
import type { LatestReports } from './reports.js';

export interface MarkTimes {
  /** Monotonic time. */
  readonly nowMs: number;
  /** The monotonic time at which this node became the leader of group 0. */
  readonly sinceMs: number;
  readonly wallMs: number;
}

/**
 * Returns the changes of node health, version and address that group 0 should record.
 * @param lost the nodes that a recovery has declared lost. They are down immediately, so that no new group is placed on them.
 */
export function marksOf(
  nodes: readonly PlacedNode[],
  latestReports: Pick<LatestReports, 'node'>,
  settings: PlacementSettings,
  times: MarkTimes,
  lost: readonly string[] = [],
): pb.NodeMark.$Properties[] {
  return nodes.flatMap((node) => {
    if (node.state === 'removed') return [];
    const report = latestReports.node(node.node)?.report ?? new pb.NodeReport();
    const version = report.version;
    const health = lost.includes(node.node) ? 'down' : healthOf(node, latestReports, settings, times);
    const moved = newAddresses(node, report);
    const same = health === node.health && (version === '' || version === node.version);
    if (same && Object.keys(moved).length === 0) return [];
    return [{ nodeId: node.node, health: NODE_HEALTHS.indexOf(health), version, ...moved }];
  });
}

type Addresses = Pick<pb.NodeMark.$Properties, 'peerAddress' | 'clientAddress'>;

/** Returns the reported addresses that differ from the stored ones. */
function newAddresses(held: PlacedNode, { peerAddress, clientAddress }: pb.NodeReport): Addresses {
  return {
    ...(peerAddress && peerAddress !== held.peerAddress && { peerAddress }),
    ...(clientAddress && clientAddress !== held.clientAddress && { clientAddress }),
  };
}

/**
 * Returns the milliseconds since the node last reported. If the node is already marked as disconnected or down, this includes the
 * time counted by earlier leaders.
 */
export function silenceOf(
  node: PlacedNode,
  latestReports: Pick<LatestReports, 'node'>,
  { disconnectedAfterMs, downAfterMs }: Pick<PlacementSettings, 'disconnectedAfterMs' | 'downAfterMs'>,
  { nowMs, sinceMs, wallMs }: MarkTimes,
): number {
  const received = latestReports.node(node.node);
  if (received !== undefined && nowMs - received.atMs < disconnectedAfterMs) return nowMs - received.atMs;
  const own = nowMs - (received?.atMs ?? sinceMs);
  if (node.health === 'up') return own;
  const atMark = node.health === 'down' ? downAfterMs : disconnectedAfterMs;
  return Math.max(own, atMark + Math.max(0, wallMs - node.healthSinceMs));
}

function healthOf(
  node: PlacedNode,
  latestReports: Pick<LatestReports, 'node'>,
  settings: PlacementSettings,
  times: MarkTimes,
): NodeHealth {
  const silentMs = silenceOf(node, latestReports, settings, times);
  // If the whole cluster was stopped, a node's silence includes time in which group 0 had no leader to report to. A new leader
  // therefore waits before it marks a node as down, so that a node that starts slowly has time to report.
  const listenedMs = times.nowMs - times.sinceMs;
  if (
    silentMs >= settings.downAfterMs &&
    (node.health === 'down' || listenedMs >= settings.disconnectedAfterMs)
  )
    return 'down';
  if (silentMs >= settings.disconnectedAfterMs) return 'disconnected';
  // A new leader that has no report from the node yet keeps the previous leader's mark.
  return latestReports.node(node.node) === undefined ? node.health : 'up';
}
