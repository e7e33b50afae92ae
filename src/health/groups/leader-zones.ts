/** Compares the preferred zones for leaders with the zones that the leaders are in. */
import { type LeaderZone, leaderZoneOf, leaderZonesFromWire } from '../../rules/cluster/leader-zones.js';
import { plural } from '../../text/format.js';
import { shellWord } from '../../text/shell-word.js';
import type { ClusterView } from '../cluster-view.js';
import type { Problem } from '../problem.js';

export interface LeaderZoneStatus extends LeaderZone {
  /** The number of groups to which the preference applies. */
  readonly groups: number;
  /** Those of the groups that have no leader in the zone. */
  readonly outside: readonly number[];
}

export function leaderZoneStatuses({ cluster, groups }: ClusterView): LeaderZoneStatus[] {
  const zones = leaderZonesFromWire(cluster.leaderZones ?? []);
  const zoneOf = new Map(cluster.nodes.map(({ nodeId, labels }) => [nodeId, labels.zone]));
  const statuses = new Map(
    [...zones].map(([line, zone]) => [line, { line, zone, groups: 0, outside: [] as number[] }]),
  );
  for (const { group, leader, replicas } of groups) {
    const preference = leaderZoneOf(zones, (leader ?? replicas[0])?.status.range);
    const status = preference && statuses.get(preference.line);
    if (status === undefined) continue;
    status.groups += 1;
    if (zoneOf.get(leader?.nodeId ?? '') !== status.zone) status.outside.push(group);
  }
  return [...statuses.values()];
}

export const scopeOf = (line: string): string => (line === '' ? 'the cluster' : `line ${line}`);

export const describeLeaderZone = ({ line, zone, groups, outside }: LeaderZoneStatus): string =>
  `${scopeOf(line)} prefers zone ${zone}, which leads ${groups - outside.length} of ${plural(groups, 'group')}`;

export function leaderZoneProblems(view: ClusterView): Problem[] {
  return leaderZoneStatuses(view)
    .filter(({ outside }) => outside.length > 0)
    .map((status) => {
      const { why, next } = diagnose(view, status);
      return {
        kind: 'leaders-outside-zone',
        subject: status.line || 'cluster',
        message: `${describeLeaderZone(status)}: ${why}`,
        next,
      };
    });
}

function diagnose(
  { nodes }: ClusterView,
  { line, zone, outside }: LeaderZoneStatus,
): { readonly why: string; readonly next: string } {
  const inside = nodes.filter(({ node }) => node.labels.zone === zone);
  const clear = `railkv leaders clear${line === '' ? '' : ` --line ${shellWord(line)}`}`;
  if (inside.length === 0)
    return { why: 'no node is in that zone', next: `add a node there, or remove the preference: ${clear}` };
  if (inside.every(({ status }) => status === undefined))
    return {
      why: 'no node in that zone responds',
      next: `start ${inside.map(({ node }) => node.nodeId).join(', ')}, and the leaders return automatically`,
    };
  return {
    why: 'the other leaders move there once a replica there can lead',
    next: `if this lasts: railkv group why ${outside[0]}`,
  };
}
