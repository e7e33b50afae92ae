/**
 * Plans the next step of a group change, or explains why the change is impossible. The planner is a pure function of the leader's
 * current view. It keeps no state between steps, so a new leader can continue a change, and repeating a request is safe.
 *
 * Voters and the ack quorum change only through a joint configuration, which the Raft core leaves by itself once enough incoming
 * voters have it on disk. A new replica is a learner until it has caught up, so that it does not slow down commits. A leader
 * transfers its leadership before it is removed.
 *
 * plan-steps.ts has the steps of each kind of change, and change-checks.ts decides whether a step may be proposed.
 */

import { fail } from '../../../env/invariant.js';
import { majorityOf } from '../../../rules/quorums.js';
import { GROUPS_MAX } from '../../../shard/placement-check.js';
import { isPlacement } from '../new-group.js';
import { checkNodes, decide, unlessStale, whyNotStored } from './change-checks.js';
import { type Refused, refuse, type Step, wait } from './change-step.js';
import type { GroupChange } from './group-change.js';
import type { LeaderView } from './leader-view.js';
import { planSplit } from './plan-split.js';
import { add, catchUp, move, remove, transfer } from './plan-steps.js';

export interface Votes {
  readonly voters: number;
  readonly ackQuorum: number;
}

export function planChange(view: LeaderView, change: GroupChange): Step {
  const step = nextStep(view, change);
  const why = step.kind === 'propose' ? whyNotStored(view, step) : '';
  return why === '' ? step : wait(why);
}

function nextStep(view: LeaderView, change: GroupChange): Step {
  const refused = checkNodes(view, change);
  if (refused !== undefined) return refused;
  const { configuration } = view;
  if (configuration.votersOutgoing.length > 0) return wait(describeJoint(view));
  switch (change.kind) {
    case 'setAckQuorum':
      return unlessStale(
        view,
        decide(view, { changes: [], added: [], ackQuorum: change.ackQuorum, doing: '' }),
        change.confVersion,
      );
    case 'addReplica':
      return add(view, change);
    case 'removeReplica':
      return unlessStale(view, remove(view, change), change.confVersion);
    case 'moveReplica':
      return move(view, change);
    case 'transferLeader':
      return transfer(view, change.node);
    case 'catchUp':
      return catchUp(view, change.node);
    case 'splitGroup':
      if (view.split === undefined) fail("planning a split requires the view of the group's range");
      return planSplit(view.group, view.split, change.key, change.child, GROUPS_MAX);
  }
}

function describeJoint({ configuration, members, reachable }: LeaderView): string {
  const { voters, ackQuorum } = configuration;
  const text = `the group is in a joint configuration until ${ackQuorum} of the new voters have the change on disk`;
  const away = members
    .filter(({ replica, node }) => voters.includes(replica) && !reachable.has(node))
    .map(({ node }) => node);
  const [first] = away;
  if (first === undefined || voters.length - away.length >= ackQuorum) return text;
  return `${text}, and ${away.join(', ')} ${away.length === 1 ? 'does' : 'do'} not respond: start ${away.length === 1 ? 'it' : 'them'}, or if a disk is permanently lost, run railkv node decommission ${first} --lost`;
}

/** Returns the number of voters and the ack quorum after the change. It does not check that the change is valid. */
export function votesAfter(view: LeaderView, change: GroupChange): Votes {
  const voters = new Set(
    view.members.filter(({ replica }) => view.configuration.voters.includes(replica)).map(({ node }) => node),
  );
  switch (change.kind) {
    case 'setAckQuorum':
    case 'transferLeader':
    case 'catchUp':
    case 'splitGroup':
      break;
    case 'addReplica':
      if (!change.learner) voters.add(change.node);
      break;
    case 'removeReplica':
      voters.delete(change.node);
      break;
    case 'moveReplica':
      voters.delete(change.from);
      voters.add(change.to);
      break;
  }
  const asked = 'ackQuorum' in change ? change.ackQuorum : 0;
  return { voters: voters.size, ackQuorum: asked === 0 ? view.configuration.ackQuorum : asked };
}

/** Adapts a change for group 0, whose ack quorum is always a majority of its voters. A change of any other group stays as it is. */
export function byMajority(view: LeaderView, change: GroupChange): GroupChange | Refused {
  if (!isPlacement(view.group) || change.kind === 'transferLeader' || change.kind === 'catchUp')
    return change;
  if (change.kind === 'splitGroup')
    return refuse('SPLIT_IMPOSSIBLE', 'the placement driver is never split: name a group that carries lines');
  const { voters } = votesAfter(view, change);
  const majority = majorityOf(voters);
  if (change.ackQuorum !== 0 && change.ackQuorum !== majority)
    return refuse(
      'ACK_QUORUM_INVALID',
      `the placement driver always decides by a majority, here ${majority} of ${voters} voters: omit the ack quorum`,
    );
  return { ...change, ackQuorum: majority };
}
