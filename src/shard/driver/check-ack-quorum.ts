/**
 * The checker that brings a group to its wanted ack quorum. They differ after new numbers were set for all groups, and after a
 * recovery from lost quorum, which restarts a group with an ack quorum of one.
 */
import { majorityOf } from '../../rules/quorums.js';
import { canElect, isLive, toleratedFailures } from '../replica-ranking.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';
import { liveVotersOf, memberRank, votersOf } from './steps.js';
import { fine, type PlacementVerdict, wants } from './verdict.js';

/**
 * Returns "fine" while the voters must change first, so that the repair checker decides. The ack quorum waits for the voters
 * whenever changing it now would tolerate fewer failures. For example, 3 voters with an ack quorum of 2 get a fourth voter before
 * the ack quorum becomes 3.
 */
export function checkAckQuorum(cluster: SchedulerView, group: ViewGroup): PlacementVerdict {
  const { ackQuorum, wantedAckQuorum: wanted, unappliedAckQuorum: recorded } = group;
  if (recorded !== 0)
    return fine(
      `the ack quorum stays ${ackQuorum} although ${recorded} is recorded, because no command has allowed lowering it: to do so, run railkv group set-ack-quorum ${group.group} ${recorded}`,
    );
  if (wanted === 0 || wanted === ackQuorum) return fine(`the ack quorum is ${ackQuorum}`);
  const later = `the ack quorum is ${ackQuorum}, and becomes ${wanted} once`;
  const now = liveVotersOf(cluster, group);
  const after = { ...now, ackQuorum: wanted };
  const ready = votersOf(group).filter(
    (member) => member.caughtUp && isLive(memberRank(cluster, member)),
  ).length;
  const needed = Math.max(wanted, majorityOf(now.voters));
  if (group.leader === '' || ready < needed)
    return fine(`${later} ${needed} voters are caught up (${ready} so far)`);
  if (!canElect(after) && canElect(now))
    return fine(`${later} enough voters respond to elect a leader with it`);
  if (now.voters !== group.wanted && toleratedFailures(after) < toleratedFailures(now))
    return fine(`${later} the group is closer to ${group.wanted} voters`);
  return wants(
    'repair',
    group,
    [{ kind: 'setAckQuorum', ackQuorum: wanted }],
    `the ack quorum is ${ackQuorum}, and ${wanted} is wanted`,
  );
}
