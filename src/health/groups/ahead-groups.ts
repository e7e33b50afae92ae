/**
 * Finds Raft groups whose replicated time (taken from the timestamps of log entries) is ahead of the nodes' clocks, because the
 * clocks were wrong when the group last applied a command. The next command corrects it, so `status` mentions this but does not
 * count it as a problem.
 */
import type { ClusterView } from '../cluster-view.js';

export interface AheadGroup {
  readonly group: number;
  readonly holds: string;
  /** How far the group's time is ahead of its leader's clock. */
  readonly aheadMs: number;
}

/** A group is reported only if it is further ahead than this. Skew between synchronised clocks is far smaller. */
const AHEAD_MS = 60_000;

export function aheadGroups({ nodes, groups }: Pick<ClusterView, 'nodes' | 'groups'>): AheadGroup[] {
  return groups.flatMap(({ group, holds, leader }) => {
    const clockMs = nodes.find(({ node }) => node.nodeId === leader?.nodeId)?.status?.wallClockMs;
    if (leader === undefined || clockMs === undefined) return [];
    const aheadMs = leader.status.timeMs - clockMs;
    return aheadMs > AHEAD_MS ? [{ group, holds, aheadMs }] : [];
  });
}
