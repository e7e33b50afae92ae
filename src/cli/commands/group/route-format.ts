/** Extracts the leader, voters and nodes from a route (the routing entry of a Raft group) for display. */

import type { Route } from '../../../client/index.js';
import { compareKeys, lineKey, PLACEMENT_GROUP, prefixEnd } from '../../../proto/keys.js';
import { overlaps } from '../../../proto/range-map.js';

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
  const start = lineKey(line);
  const held = { start, end: prefixEnd(start) };
  return routes
    .filter(({ group, range }) => group !== PLACEMENT_GROUP && overlaps(range, held))
    .sort((a, b) => compareKeys(a.range.start, b.range.start));
}
