/**
 * Constructors for the messages that the core sends. All of them start from the same object literal, so that V8 gives all
 * messages the same hidden class.
 */
import type { LogIndex, ReplicaId, Term } from './ids.js';
import type { Entry, Message, MessageType, SnapshotMetadata } from './message.js';

const NO_ENTRIES: readonly Entry[] = [];

function blank(
  type: MessageType,
  to: ReplicaId,
  from: ReplicaId,
  term: Term,
): { -readonly [K in keyof Message]: Message[K] } {
  return {
    type,
    to,
    from,
    term,
    logTerm: 0,
    index: 0,
    entries: NO_ENTRIES,
    commit: 0,
    snapshot: undefined,
    reject: false,
    rejectHint: 0,
    readPosition: 0,
    transfer: false,
  };
}

/** Creates a message that has only a type, a recipient, a sender and a term. */
export function plain(type: MessageType, to: ReplicaId, from: ReplicaId, term: Term): Message {
  return blank(type, to, from, term);
}

export function app(
  to: ReplicaId,
  from: ReplicaId,
  term: Term,
  previous: LogIndex,
  previousTerm: Term,
  entries: readonly Entry[],
  commit: LogIndex,
): Message {
  const message = blank('app', to, from, term);
  message.index = previous;
  message.logTerm = previousTerm;
  message.entries = entries;
  message.commit = commit;
  return message;
}

export function appResp(to: ReplicaId, from: ReplicaId, term: Term, index: LogIndex): Message {
  const message = blank('appResp', to, from, term);
  message.index = index;
  return message;
}

/**
 * @param rejected the index that preceded the entries of the rejected append (prevLogIndex in the paper)
 * @param hint the last entry at which the follower's log may still match the leader's
 */
export function appReject(
  to: ReplicaId,
  from: ReplicaId,
  term: Term,
  rejected: LogIndex,
  hint: { readonly index: LogIndex; readonly term: Term },
): Message {
  const message = blank('appResp', to, from, term);
  message.index = rejected;
  message.reject = true;
  message.rejectHint = hint.index;
  message.logTerm = hint.term;
  return message;
}

export function snap(to: ReplicaId, from: ReplicaId, term: Term, snapshot: SnapshotMetadata): Message {
  const message = blank('snap', to, from, term);
  message.snapshot = snapshot;
  return message;
}

/**
 * @param commit the index that the receiver may commit, which never exceeds its match index
 * @param committed the leader's own commit index, from which the receiver can tell how far behind it is
 */
export function heartbeat(
  to: ReplicaId,
  from: ReplicaId,
  term: Term,
  commit: LogIndex,
  committed: LogIndex,
  readPosition: number,
): Message {
  const message = blank('heartbeat', to, from, term);
  message.commit = commit;
  message.index = committed;
  message.readPosition = readPosition;
  return message;
}

export function heartbeatResp(to: ReplicaId, from: ReplicaId, term: Term, readPosition: number): Message {
  const message = blank('heartbeatResp', to, from, term);
  message.readPosition = readPosition;
  return message;
}

export function voteRequest(
  type: 'vote' | 'preVote',
  to: ReplicaId,
  from: ReplicaId,
  term: Term,
  last: { readonly index: LogIndex; readonly term: Term },
  transfer: boolean,
): Message {
  const message = blank(type, to, from, term);
  message.index = last.index;
  message.logTerm = last.term;
  message.transfer = transfer;
  return message;
}

/**
 * @param committed the last entry that the sender knows to be committed, without its data. Every vote response carries it,
 *   because a candidate whose commit index lags may be counting the voters of an outdated configuration (see `learnCommitted`).
 */
export function voteGrant(
  type: 'voteResp' | 'preVoteResp',
  to: ReplicaId,
  from: ReplicaId,
  term: Term,
  committed: readonly Entry[],
): Message {
  const message = blank(type, to, from, term);
  message.entries = committed;
  return message;
}

/**
 * A rejection also identifies the sender's last entry, so that a pre-candidate with a shorter log can yield (see
 * `yieldToLongerLog`).
 */
export function voteRefusal(
  type: 'voteResp' | 'preVoteResp',
  to: ReplicaId,
  from: ReplicaId,
  term: Term,
  last: { readonly index: LogIndex; readonly term: Term },
  committed: readonly Entry[],
): Message {
  const message = blank(type, to, from, term);
  message.reject = true;
  message.index = last.index;
  message.logTerm = last.term;
  message.entries = committed;
  return message;
}

/** A forwarded read carries term 0, because the leader of any term may serve it. */
export function readIndex(to: ReplicaId, from: ReplicaId, position: number): Message {
  const message = blank('readIndex', to, from, 0);
  message.readPosition = position;
  return message;
}

export function readIndexResp(
  to: ReplicaId,
  from: ReplicaId,
  term: Term,
  index: LogIndex,
  position: number,
): Message {
  const message = blank('readIndexResp', to, from, term);
  message.index = index;
  message.readPosition = position;
  return message;
}

export function timeoutNow(to: ReplicaId, from: ReplicaId, term: Term): Message {
  return blank('timeoutNow', to, from, term);
}

export function quiesce(
  to: ReplicaId,
  from: ReplicaId,
  term: Term,
  commit: LogIndex,
  last: LogIndex,
): Message {
  const message = blank('quiesce', to, from, term);
  message.commit = commit;
  message.index = last;
  return message;
}

/** Tells the leader that this follower has not quiesced, because its log differs from the leader's or it still has work to do. */
export function quiesceRefusal(to: ReplicaId, from: ReplicaId, term: Term): Message {
  const message = blank('quiesce', to, from, term);
  message.reject = true;
  return message;
}
