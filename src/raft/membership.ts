/**
 * Proposes and applies changes to the voters, the learners and the ack quorum, using joint consensus (thesis 4.3). The ack quorum
 * is the number of voters that must have an entry on disk before a client gets its response.
 *
 * As in etcd-io/raft, a change takes effect when it is applied, and only one change may be pending at a time. Unlike in
 * etcd-io/raft, a leader leaves a joint configuration only when the log entry that started it is durable on an ack quorum of the
 * incoming voters. This ensures that all earlier entries are also on as many disks as the new ack quorum promises. Only
 * `leaveJointWithout` skips this wait.
 *
 * For example, A, B and C raise their ack quorum from 2 to 3 while C lags. A sale at entry 5 is only on A and B. Those two can
 * commit entry 6, which enters the joint configuration, and could commit the entry that leaves it, because a commit never needs
 * more than a majority. The group would then promise to survive two lost disks, although losing those of A and B loses the
 * sale. The leader therefore waits until C has entry 6, and with it entry 5.
 */

import { fail } from '../env/invariant.js';
import { changeConfiguration, isJoint, LEAVE_JOINT, leavesJoint } from './conf-change.js';
import { type LogIndex, NO_REPLICA, type ReplicaId, type Term } from './ids.js';
import type { ConfChange, Configuration } from './message.js';
import { quorumSizes } from './quorum-sizes.js';
import type { Raft } from './raft.js';
import { confirmReads } from './reads.js';
import { appendEntries, broadcastAppend, maybeCommit, sendAppend } from './replication.js';
import { abortTransfer } from './transfer.js';

export type ConfChangeRefusal =
  | 'notLeader'
  | 'transferring'
  /** The log contains, or may contain, another change that has not been applied. */
  | 'changePending'
  /** A new leader must commit an entry of its own term before it changes the configuration (Ongaro, raft-dev, 2015). */
  | 'termNotCommitted'
  /** The log entry that started the joint configuration is not yet durable on an ack quorum of the incoming voters. */
  | 'enteringNotDurable'
  /** The change is not valid for the current configuration. `why` gives the reason. */
  | 'invalid';

export type ConfChangeResult =
  | { readonly result: 'ok'; readonly index: LogIndex; readonly term: Term }
  | { readonly result: ConfChangeRefusal; readonly why: string };

export function proposeConfChange(raft: Raft, change: ConfChange): ConfChangeResult {
  if (raft.role !== 'leader' || raft.tracker.byId.get(raft.id) === undefined)
    return refuse('notLeader', 'this replica is not the leader');
  if (change.transition === 'recover') return refuse('invalid', 'a recovery change cannot be proposed');
  if (raft.leadTransferee !== NO_REPLICA) return refuse('transferring', 'leadership is being transferred');
  if (raft.pendingConfIndex > raft.log.applied) {
    return refuse(
      'changePending',
      `a change may be pending at index ${raft.pendingConfIndex}, and the applied index is ${raft.log.applied}`,
    );
  }
  if (!raft.committedInTerm) return refuse('termNotCommitted', 'no entry of this term is committed yet');
  const changed = changeConfiguration(raft.tracker.configuration, change);
  if (!changed.ok) return refuse('invalid', changed.why);
  if (leavesJoint(change) && !enteringIsDurable(raft)) {
    return refuse(
      'enteringNotDurable',
      'too few incoming voters have stored the entry that entered the joint configuration',
    );
  }
  return { result: 'ok', index: append(raft, change), term: raft.term };
}

/**
 * Applies a committed configuration change. The result is the same on every replica.
 *
 * The host may still be applying older entries after a snapshot has arrived. The snapshot's configuration is newer and then stays
 * in effect, so only `appliedConfiguration` changes.
 */
export function applyConfChange(raft: Raft, change: ConfChange): Configuration {
  const changed = changeConfiguration(raft.appliedConfiguration, change);
  if (!changed.ok) fail(`a committed configuration change cannot be applied: ${changed.why}`);
  raft.appliedConfiguration = changed.configuration;
  if (raft.log.snapshot === undefined) switchTo(raft, changed.configuration);
  return changed.configuration;
}

function switchTo(raft: Raft, configuration: Configuration): void {
  // Probe a new replica at the end of the log. Its rejection tells the leader how far to back up, or that it needs a snapshot.
  raft.tracker.switchTo(configuration, Math.max(raft.log.lastIndex, 1));
  raft.trace({ kind: 'configuration', configuration });
  if (raft.role !== 'leader') return;
  if (!raft.tracker.isVoter(raft.id)) {
    if (raft.config.stepDownOnRemoval) {
      raft.becomeFollower(raft.term, NO_REPLICA);
      return;
    }
  }
  if (maybeCommit(raft)) {
    broadcastAppend(raft);
  } else {
    for (const progress of raft.tracker.all) if (progress.id !== raft.id) sendAppend(raft, progress, false);
  }
  confirmReads(raft);
  // Abort a transfer to a replica that is being removed or demoted, because it would win only to step down again.
  if (raft.leadTransferee !== NO_REPLICA && !raft.tracker.isIncomingVoter(raft.leadTransferee)) {
    abortTransfer(raft);
  }
}

/**
 * Proposes to leave the joint configuration if that is allowed now. It is called after every event that may allow it: an apply,
 * an append response, or an aborted transfer. It proposes only once, because the proposal then counts as a pending change. The
 * proposal is exempt from the limit on uncommitted bytes.
 */
export function maybeLeaveJoint(raft: Raft): void {
  if (mayLeave(raft) && enteringIsDurable(raft)) leaveJoint(raft);
}

/**
 * Leaves a joint configuration although some incoming voters are permanently lost, as reported by `isGone`. If the survivors are
 * enough to commit but fewer than the ack quorum, `maybeLeaveJoint` would wait forever.
 *
 * This function waits instead until every survivor has the log entry that started the joint configuration. That is safe because any
 * later leader, and any replica that survives further losses, then has every entry that was acknowledged to a client. New entries
 * are still acknowledged only by a full ack quorum.
 *
 * For example, C is lost while A, B and C raise their ack quorum to 3 with entry 6. That entry can never reach three voters,
 * and C cannot be replaced, because a joint configuration allows no other change. The leader leaves it once A and B have entry
 * 6.
 */
export function leaveJointWithout(raft: Raft, isGone: (id: ReplicaId) => boolean): void {
  const { voters, ackQuorum } = raft.tracker.configuration;
  const left = voters.filter((id) => !isGone(id));
  const { answer, commit } = quorumSizes(voters.length, ackQuorum);
  if (!mayLeave(raft) || left.length >= answer || left.length < commit) return;
  const holds = (id: ReplicaId): boolean => (raft.tracker.byId.get(id)?.match ?? 0) >= raft.pendingConfIndex;
  if (left.every(holds)) leaveJoint(raft);
}

function mayLeave(raft: Raft): boolean {
  return (
    raft.role === 'leader' &&
    raft.tracker.configuration.autoLeave &&
    raft.leadTransferee === NO_REPLICA &&
    raft.pendingConfIndex <= raft.log.applied &&
    raft.committedInTerm
  );
}

function leaveJoint(raft: Raft): void {
  raft.trace({ kind: 'leaveProposed', index: append(raft, LEAVE_JOINT) });
}

/**
 * Whether an ack quorum of the incoming voters has the log entry that started the joint configuration. It compares with
 * `pendingConfIndex`, because that index is never below the entry's index, either on the leader that proposed the entry or on a
 * later leader.
 */
function enteringIsDurable(raft: Raft): boolean {
  return isJoint(raft.tracker.configuration) && raft.tracker.quorum.answerable() >= raft.pendingConfIndex;
}

function append(raft: Raft, change: ConfChange): LogIndex {
  const data = raft.config.encodeConfChange(change);
  const index = appendEntries(raft, 'confChange', [data], data.length);
  raft.pendingConfIndex = index;
  broadcastAppend(raft);
  return index;
}

function refuse(result: ConfChangeRefusal, why: string): ConfChangeResult {
  return { result, why };
}
