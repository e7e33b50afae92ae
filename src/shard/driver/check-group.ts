/**
 * Runs the checkers on one group in order of priority. A checker is one placement rule, such as "replace lost replicas". The
 * first checker whose verdict is not "fine" decides what happens to the group. All functions are pure.
 */

import type { PlacementSettings } from '../placement-settings.js';
import { checkAckQuorum } from './check-ack-quorum.js';
import { checkDrain } from './check-drain.js';
import { checkIsolation } from './check-isolation.js';
import { checkLeaderZone } from './check-leader-zone.js';
import { checkRepair } from './check-repair.js';
import { whyCannotStart } from './could-move.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';
import { couldElect } from './steps.js';
import { fine, type PlacementVerdict, waits } from './verdict.js';

export interface CheckResult {
  readonly checker: 'joint' | 'ack-quorum' | 'repair' | 'drain' | 'isolation' | 'leader-zone';
  readonly word: PlacementVerdict;
}

const CHECKERS = [
  { checker: 'joint', check: checkJoint },
  { checker: 'ack-quorum', check: checkAckQuorum },
  { checker: 'repair', check: checkRepair },
  { checker: 'drain', check: checkDrain },
  { checker: 'isolation', check: checkIsolation },
  { checker: 'leader-zone', check: checkLeaderZone },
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
    const isStuck = word.verdict !== 'wants' && (checker === 'repair' || checker === 'isolation');
    if (checker === 'isolation' && word.verdict === 'blocked') {
      // A cluster with fewer zones than replicas stays blocked, which must not disable the preferred zone.
      const next = withinLimits(picture, checkLeaderZone(picture, group, settings), settings);
      if (next.verdict === 'wants' || next.verdict === 'waits') return { checker: 'leader-zone', word: next };
    }
    return (isStuck ? leaderGoesFirst(picture, group, settings) : undefined) ?? { checker, word };
  }
  return undefined;
}

/**
 * Moves the leader off a node that is about to be stopped, or into its preferred zone, provided that the reachable voters can elect
 * a leader. This may happen even while a move of a replica is waiting, because a leadership transfer neither adds nor removes one.
 */
function leaderGoesFirst(
  picture: SchedulerView,
  group: ViewGroup,
  settings: PlacementSettings,
): CheckResult | undefined {
  for (const { checker, check } of CHECKERS) {
    if (checker !== 'drain' && checker !== 'leader-zone') continue;
    const word = withinLimits(picture, check(picture, group, settings), settings);
    if (word.verdict === 'wants' && word.proposal.steps.every(({ kind }) => kind === 'transferLeader'))
      return couldElect(picture, group) ? { checker, word } : undefined;
  }
  return undefined;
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
