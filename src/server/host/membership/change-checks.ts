/** Checks whether a step of a group change is valid and safe, and whether it has to wait. All functions are pure. */

import type { ReplicaId } from '../../../raft/ids.js';
import { commitQuorumOf, majorityOf } from '../../../rules/quorums.js';
import { whyTooFewStore } from '../../../shard/faulty-members.js';
import type { Member } from '../../../store/state/group-meta.js';
import { isPlacement } from '../new-group.js';
import { CAUGHT_UP_ENTRIES } from '../replica/caught-up.js';
import { type Decision, type Refused, refuse, type Step, wait } from './change-step.js';
import { type GroupChange, namedNodes, targetNode } from './group-change.js';
import { isVoter, type LeaderView, memberOn } from './leader-view.js';

/** Refuses a change that names an unknown node, or that would put a replica on a node that has left or is leaving. */
export function checkNodes(view: LeaderView, change: GroupChange): Refused | undefined {
  const unknown = namedNodes(change).find(
    (node) => view.unknown.has(node) && memberOn(view, node) === undefined,
  );
  if (unknown !== undefined)
    return refuse('NODE_NOT_FOUND', `the cluster has no node ${unknown}: railkv status lists them`);
  const to = targetNode(change);
  if (to !== undefined && view.removed.has(to))
    return refuse(
      'NODE_REMOVED',
      `node ${to} was removed from the cluster: railkv status lists the nodes that can take a replica`,
    );
  if (to !== undefined && view.leaving.has(to) && !isVoter(view, memberOn(view, to)))
    return refuse(
      'NODE_STATE_CONFLICT',
      `node ${to} is being decommissioned and cannot take a replica: choose another node, or run railkv node recommission ${to}`,
    );
  return undefined;
}

/**
 * Refuses a step that was planned on an older configuration. For example, a surplus replica is needed once an administrator has
 * removed another one.
 */
export function unlessStale({ group, confVersion }: LeaderView, step: Step, plannedOn = 0): Step {
  if (step.kind === 'done' || plannedOn === 0 || plannedOn >= confVersion) return step;
  return refuse(
    'EPOCH_STALE',
    `group ${group} has changed since this step was planned: the placement driver plans again`,
  );
}

/** Returns why the present voters could not commit the entry, or the new ones could not leave its joint configuration, or ''. */
export function whyNotStored(view: LeaderView, { changes, added, ackQuorum }: Decision): string {
  const { configuration, members, leader } = view;
  const storing = (voters: readonly ReplicaId[]) =>
    voters.map((voter) => {
      const node = [...members, ...added].find(({ replica }) => replica === voter)?.node ?? '';
      return {
        node,
        // The last statement of a node that does not respond is out of date, and `decide` counts such nodes.
        condition: view.reachable.has(node) ? view.conditionOf(node) : undefined,
        ignoresSpace: voter === leader || isPlacement(view.group),
      };
    });
  const now = configuration.voters;
  const after = [...votersAfter(now, changes)];
  const isJoint = ackQuorum !== 0 || after.join() !== now.join();
  return (
    whyTooFewStore(storing(now), commitQuorumOf(now.length, configuration.ackQuorum)) ||
    (isJoint ? whyTooFewStore(storing(after), ackQuorum || configuration.ackQuorum) : '')
  );
}

function votersAfter(now: readonly ReplicaId[], changes: Decision['changes']): Set<ReplicaId> {
  const voters = new Set(now);
  for (const { type, replica } of changes) {
    if (type === 'addVoter') voters.add(replica);
    else voters.delete(replica);
  }
  return voters;
}

/** Plans a change of the voters or the ack quorum, after checking that it is valid and leaves enough working voters. */
export function decide(view: LeaderView, decision: Decision): Step {
  const { configuration, members, group } = view;
  const voters = votersAfter(configuration.voters, decision.changes);
  const ackQuorum = decision.ackQuorum === 0 ? configuration.ackQuorum : decision.ackQuorum;
  if (decision.changes.length === 0 && ackQuorum === configuration.ackQuorum) return { kind: 'done' };
  if (voters.size === 0)
    return refuse(
      'LAST_COPY',
      `this is the last replica of group ${group}: add one on another node first, or move it (railkv group move-replica)`,
    );
  if (ackQuorum < 1 || ackQuorum > voters.size)
    return refuse(
      'ACK_QUORUM_INVALID',
      `an ack quorum of ${ackQuorum} does not fit ${voters.size} voters: specify a value from 1 to ${voters.size} (--ack-quorum)`,
    );
  const nodeOf = (replica: ReplicaId): string =>
    [...members, ...decision.added].find((member) => member.replica === replica)?.node ?? '';
  // A leader can outlive more voters than one change replaces. A repair therefore needs only the ack quorum, because otherwise the
  // group could never take the first step back. A replacement does not count the voters that are leaving too, because the group
  // leaves its joint configuration without them once they are declared lost (leave-joint.ts).
  const majority = majorityOf(voters.size);
  const repairs = ackQuorum >= configuration.ackQuorum && isRepair(view, decision, nodeOf);
  const replaces = ackQuorum === configuration.ackQuorum && voters.size === configuration.voters.length;
  const staying = [...voters]
    .map(nodeOf)
    .filter((node) => view.reachable.has(node) || !view.leaving.has(node));
  const needed = repairs
    ? Math.min(ackQuorum, replaces ? Math.max(majority, staying.length) : ackQuorum)
    : Math.max(ackQuorum, majority);
  const away = [...voters].map(nodeOf).filter((node) => !view.reachable.has(node));
  if (voters.size - away.length < needed)
    return refuse(
      'NODE_AWAY',
      `after the change, ${needed} of ${voters.size} voters would have to respond, and ${away.join(', ')} ${away.length === 1 ? 'does' : 'do'} not: start ${away.length === 1 ? 'it' : 'them'} first, or choose other nodes`,
    );
  // Ignore a corruption report from the node of a new voter, because it may refer to an earlier replica of this group on that
  // node.
  const damaged = configuration.voters
    .filter((voter) => voters.has(voter))
    .map(nodeOf)
    .filter((node) => view.damaged.has(node));
  if (voters.size - new Set([...away, ...damaged]).size < needed)
    return refuse(
      'NODE_AWAY',
      `after the change, ${needed} of ${voters.size} voters would have to respond, and the replica on ${damaged.join(', ')} is damaged: move it to another node first (railkv group move-replica), or choose other nodes`,
    );
  return enoughCaughtUp(view, decision, [...voters], ackQuorum) ?? { kind: 'propose', ...decision };
}

/** Whether a change of the voters adds only nodes that respond, and removes only replicas that do not work. */
function isRepair(
  { reachable, damaged }: LeaderView,
  { changes }: Decision,
  nodeOf: (replica: ReplicaId) => string,
): boolean {
  return (
    changes.length > 0 &&
    changes.every(({ type, replica }) => {
      const node = nodeOf(replica);
      return type === 'addVoter' ? reachable.has(node) : !reachable.has(node) || damaged.has(node);
    })
  );
}

/**
 * Delays the removal of an up-to-date voter until an ack quorum of the remaining voters has caught up, because sales would
 * otherwise wait for the lagging voters. The removal of a lagging voter is not delayed, for two reasons. The group already sells
 * without that voter. And if two voters never caught up, the removal of each would wait forever for the other.
 * @returns a `wait` step, or undefined if the change may proceed
 */
function enoughCaughtUp(
  view: LeaderView,
  { changes }: Decision,
  voters: readonly ReplicaId[],
  ackQuorum: number,
): Step | undefined {
  if (!changes.some(({ type }) => type === 'remove')) return undefined;
  const lags = (replicas: readonly ReplicaId[]): string[] =>
    replicas
      .map((id) => view.members.find(({ replica }) => replica === id))
      .flatMap((member) => (member === undefined ? [] : (lagOf(view, member) ?? [])));
  const lagging = lags(voters);
  const after = voters.length - lagging.length;
  const now = view.configuration.voters;
  if (after >= ackQuorum || after >= now.length - lags(now).length) return undefined;
  return wait(
    `waiting until ${ackQuorum} of the ${voters.length} remaining voters are caught up, so that sales are not delayed: ${lagging.join(', ')}`,
  );
}

/** @returns a readable reason why a replica is not caught up, or undefined if it is */
export function lagOf(view: LeaderView, { replica, node }: Member): string | undefined {
  if (replica === view.leader) return undefined;
  if (!view.reachable.has(node)) return `${node} does not respond`;
  if (view.damaged.has(node)) return `the replica on ${node} is damaged`;
  const progress = view.progress.get(replica);
  if (progress === undefined || progress.match === 0) return `${node} is being sent a snapshot`;
  const behind = view.lastIndex - progress.match;
  if (behind > CAUGHT_UP_ENTRIES) return `${node} is ${behind} entries behind`;
  return progress.ready ? undefined : `${node} has not answered this leader yet`;
}
