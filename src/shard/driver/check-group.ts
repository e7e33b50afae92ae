/**
 * Runs the checkers on one group in order of priority. A checker is one placement rule, such as "replace lost replicas". The
 * first checker whose verdict is not "fine" decides what happens to the group. All functions are pure.
 */

import type { PlacementSettings } from '../placement-settings.js';
import { checkAckQuorum } from './check-ack-quorum.js';
import { checkDrain } from './check-drain.js';
import { checkIsolation } from './check-isolation.js';
import { checkRepair } from './check-repair.js';
import { whyCannotStart } from './could-move.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';
import { couldElect } from './steps.js';
import { fine, type PlacementVerdict, waits } from './verdict.js';

export interface CheckResult {
  readonly checker: 'joint' | 'ack-quorum' | 'repair' | 'drain' | 'isolation';
  readonly word: PlacementVerdict;
}

const CHECKERS = [
  { checker: 'joint', check: checkJoint },
  { checker: 'ack-quorum', check: checkAckQuorum },
  { checker: 'repair', check: checkRepair },
  { checker: 'drain', check: checkDrain },
  { checker: 'isolation', check: checkIsolation },
] as const;

function checkJoint(_picture: SchedulerView, group: ViewGroup): PlacementVerdict {
  if (group.operator !== undefined)
    return waits(`operator ${group.operator.id} is in progress: ${group.operator.doing}`);
  return group.joint
    ? waits('the group is in a joint configuration until enough of the new voters have stored the change')
    : fine('no change is in progress');
}

/** Returns the first verdict that is not "fine", or undefined if the group needs nothing. */
export function firstVerdict(
  picture: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): CheckResult | undefined {
  for (const { checker, check } of CHECKERS) {
    const word = withinLimits(picture, check(picture, group, settings), settings);
    if (word.verdict === 'fine') continue;
    const sooner =
      checker === 'repair' && word.verdict !== 'wants' && leaderGoesFirst(picture, group, settings);
    return sooner ? { checker: 'drain', word: sooner } : { checker, word };
  }
  return undefined;
}

/**
 * Moves the leader off a node that is about to be stopped, provided that the reachable voters can elect a leader. This may happen
 * even while a repair of the group is waiting, because a leadership transfer neither adds nor removes a replica.
 */
function leaderGoesFirst(
  picture: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): PlacementVerdict | undefined {
  const word = withinLimits(picture, checkDrain(picture, group, settings), settings);
  if (word.verdict !== 'wants' || word.proposal.steps.some(({ kind }) => kind !== 'transferLeader'))
    return undefined;
  return couldElect(picture, group) ? word : undefined;
}

/** Returns the verdict of every checker, to explain a group to an administrator. */
export function allVerdicts(
  picture: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): readonly CheckResult[] {
  return CHECKERS.map(({ checker, check }) => ({
    checker,
    word: withinLimits(picture, check(picture, group, settings), settings),
  }));
}

function withinLimits(
  picture: SchedulerView,
  word: PlacementVerdict,
  settings: PlacementSettings,
): PlacementVerdict {
  if (word.verdict !== 'wants') return word;
  const why = whyCannotStart(picture, word.proposal, settings);
  return why === '' ? word : waits(`${word.text}; ${why}`);
}
