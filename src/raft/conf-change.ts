/**
 * Computes the configuration that results from a configuration change. All functions are pure.
 *
 * Voters and the ack quorum change only through a joint configuration (thesis 4.3), in which every decision needs a quorum of
 * both the outgoing and the incoming voters. Learners can be added and removed directly, because they count in no quorum. Every
 * result is validated: its lists are sorted, no replica is both voter and learner, and 1 <= ack quorum <= voters.
 *
 * Suppose that the voters A, B and C could lower their ack quorum from 2 to 1 in a single step:
 * 1. A leads term 1, and commits that change as entry 5 with B's acknowledgement. B has not learned of the commit.
 * 2. A applies the change, stores a sale as entry 6, and acknowledges it alone. Then it is cut off.
 * 3. B still needs only two votes, wins term 2 with C's, and overwrites entry 6.
 * With a joint configuration, A commits alone only after a second entry has left that configuration. B or C must have stored
 * the second entry, and has learned with it that the first is committed. That replica needs all three votes, and does not vote
 * for one that lacks the second entry.
 */

import { fail } from '../env/invariant.js';
import { NO_REPLICA, type ReplicaId } from './ids.js';
import type { ConfChange, Configuration } from './message.js';

/** The change that leaves a joint configuration. */
export const LEAVE_JOINT: ConfChange = {
  transition: 'auto',
  changes: [],
  ackQuorum: 0,
  context: new Uint8Array(0),
};

export type ChangeResult =
  { readonly ok: true; readonly configuration: Configuration } | { readonly ok: false; readonly why: string };

export function isJoint(configuration: Configuration): boolean {
  return configuration.votersOutgoing.length > 0;
}

/** Whether `id` is an incoming voter, an outgoing voter or a learner. This covers `learnersNext`, who are all outgoing voters. */
export function isMember(configuration: Configuration, id: ReplicaId): boolean {
  const { voters, votersOutgoing, learners } = configuration;
  return voters.includes(id) || votersOutgoing.includes(id) || learners.includes(id);
}

/** As in etcd-io/raft, an empty change means "leave the joint configuration". It may still carry a context. */
export function leavesJoint(change: ConfChange): boolean {
  return change.transition === 'auto' && change.changes.length === 0 && change.ackQuorum === 0;
}

export function changeConfiguration(from: Configuration, change: ConfChange): ChangeResult {
  if (change.transition === 'recover') return recoverConfiguration(change);
  if (leavesJoint(change)) {
    return isJoint(from)
      ? { ok: true, configuration: leave(from) }
      : refuse('the configuration is not joint');
  }
  if (isJoint(from)) return refuse('the current joint configuration must be left first');
  if (change.ackQuorum < 0 || !Number.isInteger(change.ackQuorum))
    return refuse('the ack quorum must be a non-negative integer');

  const draft = new Draft(from);
  for (const { type, replica } of change.changes) {
    if (replica === NO_REPLICA) return refuse('0 is not a valid replica id');
    switch (type) {
      case 'addVoter':
        draft.addVoter(replica);
        break;
      case 'addLearner':
        draft.addLearner(replica);
        break;
      case 'remove':
        draft.remove(replica);
        break;
    }
  }
  const voters = sorted(draft.voters);
  const ackQuorum = change.ackQuorum === 0 ? from.ackQuorum : change.ackQuorum;
  if (voters.length === 0) return refuse('the change would remove all voters');
  if (ackQuorum > voters.length) {
    return refuse(`an ack quorum of ${ackQuorum} is not valid for ${voters.length} voters`);
  }
  const changesQuorums = ackQuorum !== from.ackQuorum || !equalIds(voters, from.voters);
  const joint = changesQuorums || change.transition === 'explicit';
  const configuration: Configuration = {
    voters,
    ackQuorum,
    votersOutgoing: joint ? from.voters : [],
    ackQuorumOutgoing: joint ? from.ackQuorum : 0,
    learners: sorted(draft.learners),
    learnersNext: sorted(draft.learnersNext),
    autoLeave: joint && change.transition === 'auto',
  };
  checkConfiguration(configuration);
  return { ok: true, configuration };
}

/**
 * Builds the configuration of a group that is recovered after permanently losing its quorum. It skips the joint configuration,
 * because leaving that would need a quorum of the lost voters.
 */
function recoverConfiguration({ changes, ackQuorum }: ConfChange): ChangeResult {
  const voters = changes.map(({ replica }) => replica).sort((a, b) => a - b);
  if (voters.length === 0 || changes.some(({ type }) => type !== 'addVoter'))
    return refuse('a recovery must add at least one voter and contain no other changes');
  const configuration: Configuration = {
    voters,
    ackQuorum,
    votersOutgoing: [],
    ackQuorumOutgoing: 0,
    learners: [],
    learnersNext: [],
    autoLeave: false,
  };
  checkConfiguration(configuration);
  return { ok: true, configuration };
}

/**
 * A configuration that is being edited. A voter that is demoted stays in `learnersNext` until the joint configuration is left,
 * because it is still an outgoing voter and no replica may be voter and learner at the same time.
 */
class Draft {
  readonly voters: Set<ReplicaId>;
  readonly learners: Set<ReplicaId>;
  readonly learnersNext = new Set<ReplicaId>();
  readonly #outgoing: ReadonlySet<ReplicaId>;

  constructor(from: Configuration) {
    this.voters = new Set(from.voters);
    this.learners = new Set(from.learners);
    this.#outgoing = new Set(from.voters);
  }

  addVoter(id: ReplicaId): void {
    this.learners.delete(id);
    this.learnersNext.delete(id);
    this.voters.add(id);
  }

  addLearner(id: ReplicaId): void {
    this.voters.delete(id);
    if (this.#outgoing.has(id)) this.learnersNext.add(id);
    else this.learners.add(id);
  }

  remove(id: ReplicaId): void {
    this.voters.delete(id);
    this.learners.delete(id);
    this.learnersNext.delete(id);
  }
}

function leave(from: Configuration): Configuration {
  const configuration: Configuration = {
    voters: from.voters,
    ackQuorum: from.ackQuorum,
    votersOutgoing: [],
    ackQuorumOutgoing: 0,
    learners: sorted(new Set([...from.learners, ...from.learnersNext])),
    learnersNext: [],
    autoLeave: false,
  };
  checkConfiguration(configuration);
  return configuration;
}

/** @throws InvariantError if no valid change could have produced the configuration */
export function checkConfiguration(configuration: Configuration): void {
  const { voters, votersOutgoing, learners, learnersNext } = configuration;
  for (const ids of [voters, votersOutgoing, learners, learnersNext]) checkSorted(ids);
  checkQuorum(voters, configuration.ackQuorum);
  if (isJoint(configuration)) {
    checkQuorum(votersOutgoing, configuration.ackQuorumOutgoing);
  } else {
    if (configuration.ackQuorumOutgoing !== 0) fail('an outgoing ack quorum needs outgoing voters');
    if (learnersNext.length !== 0) fail('learnersNext must be empty unless the configuration is joint');
    if (configuration.autoLeave) fail('autoLeave is set although the configuration is not joint');
  }
  for (const id of learners) {
    if (voters.includes(id) || votersOutgoing.includes(id))
      fail(`replica ${id} is both a voter and a learner`);
  }
  for (const id of learnersNext) {
    if (!votersOutgoing.includes(id) || voters.includes(id))
      fail(`replica ${id} is in learnersNext, so it must be an outgoing voter and not an incoming one`);
  }
}

function checkQuorum(voters: readonly ReplicaId[], ackQuorum: number): void {
  if (ackQuorum < 1 || ackQuorum > voters.length) {
    fail(`an ack quorum of ${ackQuorum} is not valid for ${voters.length} voters`);
  }
}

function checkSorted(ids: readonly ReplicaId[]): void {
  let previous: ReplicaId = NO_REPLICA;
  for (const id of ids) {
    if (id <= previous) fail('replicas of a configuration must be sorted, unique and above 0');
    previous = id;
  }
}

function sorted(ids: ReadonlySet<ReplicaId>): readonly ReplicaId[] {
  return [...ids].sort((a, b) => a - b);
}

function equalIds(a: readonly ReplicaId[], b: readonly ReplicaId[]): boolean {
  return a.length === b.length && a.every((id, i) => id === b[i]);
}

function refuse(why: string): ChangeResult {
  return { ok: false, why };
}
