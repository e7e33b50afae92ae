/**
 * Finds groups with fewer voters or a lower ack quorum than the cluster's default, by choice or after a recovery. `status` always
 * mentions them, because the state persists. It does not count them as a problem, because it may be intended.
 */

import type { Cluster } from '../../client/index.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { ClusterView, GroupView } from '../cluster-view.js';

export interface WeakerGroup {
  readonly group: number;
  readonly holds: string;
  readonly voters: number;
  readonly ackQuorum: number;
}

/**
 * Compares each group's configuration, as its leader reports it, with the cluster's defaults. The placement group is skipped,
 * because its ack quorum is always a majority.
 */
export function weakerGroups({ cluster, groups }: Pick<ClusterView, 'cluster' | 'groups'>): WeakerGroup[] {
  return groups.flatMap((group) => weaker(group, cluster));
}

function weaker({ group, holds, leader }: GroupView, cluster: Cluster): WeakerGroup[] {
  if (group === PLACEMENT_GROUP || leader === undefined) return [];
  const { voters, ackQuorum } = leader.status.configuration;
  if (voters.length >= cluster.defaultReplicas && ackQuorum >= cluster.defaultAckQuorum) return [];
  return [{ group, holds, voters: voters.length, ackQuorum }];
}
