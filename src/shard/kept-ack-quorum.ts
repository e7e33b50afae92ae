/**
 * Remembers the ack quorum that a group had before it was recovered from a lost quorum, so that it can be restored later. Only a
 * group without an intent (intent.ts) needs this, because a recovery does not change an intent.
 *
 * A recovered group restarts with one voter and an ack quorum of one. The leader of group 0 detects the recovery from the group's
 * first report, because each replica id encodes its recovery epoch. The old ack quorum stays in group 0's state until the group
 * reaches it again or an administrator sets a different one. All functions are pure.
 */

import type { pb } from '../proto/index.js';
import { PLACEMENT_GROUP } from '../proto/keys.js';
import { recoveryEpochOf } from '../raft/ids.js';
import type { PlacedGroup } from './descriptor.js';

/**
 * Returns the ack quorum that a group had before its recovery from a lost quorum. The leader of group 0 adds it to the group's
 * report as `keptAckQuorum` before proposing the report.
 * @param defaultAckQuorum the value to assume for a group that group 0 has lost track of
 * @returns 0 if the report shows no new recovery or there is nothing to restore
 */
export function ackQuorumToKeep(
  held: PlacedGroup | undefined,
  report: pb.GroupReport,
  defaultAckQuorum: number,
): number {
  if (held?.intent !== undefined) return 0;
  if (report.group === PLACEMENT_GROUP) return 0; // group 0 always uses a majority of its voters
  const begun = Math.min(...report.replicas.map(({ replicaId }) => recoveryEpochOf(replicaId)));
  const before = Math.max(0, ...(held?.replicas ?? []).map(({ replica }) => recoveryEpochOf(replica)));
  if (!Number.isFinite(begun) || begun <= before) return 0;
  const had = held === undefined ? defaultAckQuorum : Math.max(held.ackQuorum, held.keptAckQuorum ?? 0);
  return had > report.ackQuorum ? had : 0;
}

/**
 * Returns the ack quorum that must still be restored after a report of a newer configuration. Returns an empty object once the
 * group has reached that value, or an administrator has set a different ack quorum.
 */
export function keptAfter(
  { ackQuorum, keptAckQuorum = 0, intent }: PlacedGroup,
  report: pb.GroupReport,
): Pick<PlacedGroup, 'keptAckQuorum'> {
  const { ackQuorum: now, keptAckQuorum: reported } = report;
  const kept = reported > 0 ? reported : now === ackQuorum ? keptAckQuorum : 0;
  return kept > now && intent === undefined ? { keptAckQuorum: kept } : {};
}
