/**
 * Restores the ack quorum of a group that was recovered from a lost quorum. Such a group restarts with an ack quorum of one, so
 * the loss of one disk can lose acknowledged sales until enough voters have caught up.
 */
import type { PlacementSettings } from '../placement-settings.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';
import { fine, type PlacementVerdict, wants } from './verdict.js';

/** Proposes to restore the ack quorum. While replicas are missing it returns "fine", so that the later checkers run and add them. */
export function checkAckQuorum(
  picture: SchedulerView,
  group: ViewGroup,
  _settings: PlacementSettings,
): PlacementVerdict {
  const { ackQuorum, keptAckQuorum: kept } = group;
  if (kept <= ackQuorum) return fine(`the ack quorum is ${ackQuorum}`);
  const voters = group.members.filter(({ learner }) => !learner);
  const ready = voters.filter(
    ({ node, damaged, caughtUp }) => caughtUp && !damaged && picture.node(node)?.node.health === 'up',
  ).length;
  const needed = Math.max(kept, Math.floor(voters.length / 2) + 1);
  if (group.leader === '' || ready < needed)
    return fine(
      `the ack quorum has been ${ackQuorum} since the group was recovered, and returns to ${kept} once ${needed} voters are caught up (${ready} so far)`,
    );
  return wants(
    'repair',
    group,
    [{ kind: 'setAckQuorum', ackQuorum: kept }],
    `the group was recovered from lost quorum and has ${voters.length} replicas again: its ack quorum returns to ${kept}`,
  );
}
