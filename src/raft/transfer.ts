/**
 * Leadership transfer (thesis 3.10). The leader stops accepting proposals, brings the target up to date, and sends it TimeoutNow
 * to start an election. If the target has not won within an election timeout, the leader aborts the transfer and accepts
 * proposals again.
 */
import { NO_REPLICA, type ReplicaId } from './ids.js';
import * as outgoing from './outgoing.js';
import type { Progress } from './progress.js';
import type { Raft } from './raft.js';
import { broadcastHeartbeat, sendAppend } from './replication.js';

export type TransferRefusal =
  | 'notLeader'
  | 'toSelf'
  | 'notMember'
  | 'learner'
  | 'targetAway'
  | 'inProgress'
  /** Too few voters are reachable to elect a leader, so the transfer would leave the group without one. */
  | 'noElectionQuorum';

export function transferLeader(raft: Raft, to: ReplicaId): 'ok' | TransferRefusal {
  const refusal = transferRefusal(raft, to);
  if (refusal !== undefined) return refusal;
  const progress = raft.tracker.byId.get(to) as Progress;
  if (raft.leadTransferee !== NO_REPLICA) abortTransfer(raft);
  raft.trace({ kind: 'transferStarted', to });
  // If the leader was quiesced until now, its heartbeat is overdue. Send it before the transfer, to wake the followers. Otherwise
  // a follower that the next leader cannot reach would stay quiesced, and would keep treating this replica as its leader.
  if (raft.heartbeatElapsed >= raft.config.heartbeatTick) {
    raft.heartbeatElapsed = 0;
    broadcastHeartbeat(raft);
  }
  // The transfer must complete within one election timeout from now.
  raft.electionElapsed = 0;
  raft.leadTransferee = to;
  if (progress.match === raft.log.lastIndex) sendTimeoutNow(raft, to);
  else sendAppend(raft, progress, true);
  return 'ok';
}

function transferRefusal(raft: Raft, to: ReplicaId): TransferRefusal | undefined {
  if (raft.role !== 'leader') return 'notLeader';
  if (to === raft.id) return 'toSelf';
  const progress = raft.tracker.byId.get(to);
  if (progress === undefined) return 'notMember';
  // A voter that is being removed or demoted would win only to step down again.
  if (progress.learner || !raft.tracker.isIncomingVoter(to)) return 'learner';
  if (raft.leadTransferee === to) return 'inProgress';
  if (!progress.active) return 'targetAway';
  const isActive = (id: ReplicaId) => id === raft.id || raft.tracker.byId.get(id)?.active === true;
  if (!raft.tracker.quorum.electableBy(isActive)) return 'noElectionQuorum';
  return undefined;
}

/** Called after each append response from the transfer target. Sends TimeoutNow if the target has caught up. */
export function continueTransfer(raft: Raft, progress: Progress): void {
  if (progress.match === raft.log.lastIndex) sendTimeoutNow(raft, progress.id);
}

export function abortTransfer(raft: Raft): void {
  raft.trace({ kind: 'transferAborted', to: raft.leadTransferee });
  raft.leadTransferee = NO_REPLICA;
}

function sendTimeoutNow(raft: Raft, to: ReplicaId): void {
  raft.send(outgoing.timeoutNow(to, raft.id, raft.term));
  raft.trace({ kind: 'transferSent', to });
}
