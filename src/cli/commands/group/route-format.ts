/** Extracts the leader, voters and nodes from a route (the routing entry of a Raft group) for display. */

import type { Line, Route } from '../../../client/index.js';
import { compareKeys, PLACEMENT_GROUP } from '../../../proto/keys.js';
import { isShared, lineRange } from '../../../rules/cluster/line-ranges.js';
import { overlaps } from '../../../rules/cluster/range-map.js';

export const leaderOf = ({ replicas, leaderReplicaId }: Route): string | undefined =>
  replicas.find(({ replicaId }) => replicaId === leaderReplicaId)?.nodeId;

export const votersOf = ({ replicas }: Route): number => replicas.filter(({ learner }) => !learner).length;

/** Lists the nodes sorted by name, so that two groups on the same nodes look the same. */
export const nodesOf = ({ replicas }: Route): string =>
  replicas
    .map(({ nodeId, learner }) => (learner ? `${nodeId} (learner)` : nodeId))
    .sort()
    .join(' ');

/** Returns the groups that store a line, in key order. There are several after a split. */
export function partsOf(line: string, routes: readonly Route[]): Route[] {
  const held = lineRange(line);
  return routes
    .filter(({ group, range }) => group !== PLACEMENT_GROUP && overlaps(range, held))
    .sort((a, b) => compareKeys(a.range.start, b.range.start));
}

/** Returns the ids of the registered lines in a shared group, or none if the group is not shared. */
export const linesSharing = ({ range }: Route, lines: readonly Line[]): string[] =>
  isShared(range) ? lines.map(({ line }) => line).filter((line) => overlaps(range, lineRange(line))) : [];
