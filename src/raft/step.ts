/** The entry point for all Raft messages. It first compares the message's term with the replica's, then dispatches by role. */
import {
  campaign,
  handleVoteRequest,
  handleVoteResponse,
  inLease,
  learnCommitted,
  refuseStalePreVote,
  yieldToLongerLog,
} from './election.js';
import { handleAppend, handleHeartbeat, handleSnapshot } from './follower.js';
import { NO_REPLICA } from './ids.js';
import { maybeLeaveJoint } from './membership.js';
import type { Message } from './message.js';
import * as outgoing from './outgoing.js';
import { handleQuiesce, staysQuiesced, wake } from './quiescence.js';
import type { Raft } from './raft.js';
import { handleReadAck, handleReadRequest, handleReadResponse } from './reads.js';
import { handleAppResp, handleHeartbeatResp } from './replication.js';
import { continueTransfer } from './transfer.js';

export function step(raft: Raft, message: Message): void {
  if (message.to !== raft.id) {
    ignore(raft, message, 'it is for another replica');
    return;
  }
  if (raft.asleep && !staysQuiesced(raft, message)) wake(raft, message.type);
  if (message.type === 'voteResp' || message.type === 'preVoteResp') learnCommitted(raft, message);
  if (message.type === 'readIndex') stepRead(raft, message);
  else if (message.term < raft.term) stepLowerTerm(raft, message);
  else if (message.term === raft.term || stepHigherTerm(raft, message)) stepRole(raft, message);
}

function stepRole(raft: Raft, message: Message): void {
  if (message.type === 'vote' || message.type === 'preVote') {
    handleVoteRequest(raft, message);
    return;
  }
  switch (raft.role) {
    case 'leader':
      stepLeader(raft, message);
      break;
    case 'follower':
      stepFollower(raft, message);
      break;
    case 'preCandidate':
    case 'candidate':
      stepCandidate(raft, message);
      break;
  }
}

/**
 * Handles a message from a higher term, usually by becoming a follower in that term. Returns false if the message must be
 * ignored.
 */
function stepHigherTerm(raft: Raft, message: Message): boolean {
  const { type } = message;
  // A leader that campaigns has stepped down, so its lease ends here. Suppose that A steps down in term 2 and asks for
  // pre-votes for term 3, and that it cannot win without its follower B. B counts the lease in ticks, and a slow process skips
  // ticks. B could therefore ignore A for a minute, to protect a leader that does not exist.
  if (type === 'preVote' && message.from === raft.leader) {
    raft.leader = NO_REPLICA;
    raft.dropReads();
  }
  if ((type === 'vote' || type === 'preVote') && !message.transfer && inLease(raft)) {
    if (raft.config.trace !== undefined) {
      const ticksLeft = raft.config.electionTick - raft.electionElapsed;
      raft.trace({ kind: 'voteIgnored', from: message.from, ticksLeft });
    }
    return false;
  }
  // A pre-vote request never changes our term. Neither does a granted pre-vote, which carries the term that we would campaign in.
  if (type === 'preVote' || (type === 'preVoteResp' && !message.reject)) return true;
  raft.becomeFollower(message.term, fromLeader(message) ? message.from : NO_REPLICA);
  if (type === 'preVoteResp') yieldToLongerLog(raft, message);
  return true;
}

function stepLowerTerm(raft: Raft, message: Message): void {
  const { type } = message;
  if ((raft.config.checkQuorum || raft.config.preVote) && fromLeader(message)) {
    // Send our term to the leader of an older term, so that it steps down. With CheckQuorum or PreVote, it has no other way to
    // learn our term. Suppose that C becomes a candidate in term 3 and is cut off, while A goes on leading term 2 with B. When
    // C returns, it ignores A's appends because their term is lower, and A and B ignore its vote requests because they have a
    // leader. C would never catch up. This response moves A to term 3, and C can follow the winner of the next election.
    raft.sendWhenDurable(outgoing.appResp(message.from, raft.id, raft.term, 0));
  } else if (type === 'preVote') {
    refuseStalePreVote(raft, message);
  } else if (type === 'preVoteResp' && message.reject && raft.role === 'preCandidate') {
    // The sender has a lower term but may still have a more up-to-date log.
    yieldToLongerLog(raft, message);
  } else {
    ignore(raft, message, 'it is from an earlier term');
  }
}

/** Whether only the leader of the message's term can have sent it. */
function fromLeader({ type, reject }: Message): boolean {
  return type === 'app' || type === 'heartbeat' || type === 'snap' || (type === 'quiesce' && !reject);
}

function stepRead(raft: Raft, message: Message): void {
  const progress = raft.tracker.byId.get(message.from);
  if (raft.role !== 'leader') ignore(raft, message, 'this replica is not the leader');
  else if (progress === undefined) ignore(raft, message, 'its sender is not a member');
  else handleReadRequest(raft, progress, message);
}

function stepLeader(raft: Raft, message: Message): void {
  const progress = raft.tracker.byId.get(message.from);
  if (progress === undefined) {
    // Messages from a removed replica must not count.
    ignore(raft, message, 'its sender is not a member');
    return;
  }
  switch (message.type) {
    case 'appResp':
      handleAppResp(raft, progress, message);
      if (progress.id === raft.leadTransferee) continueTransfer(raft, progress);
      maybeLeaveJoint(raft);
      break;
    case 'heartbeatResp':
      handleHeartbeatResp(raft, progress);
      handleReadAck(raft, progress, message);
      break;
    case 'quiesce':
      // A follower has declined to quiesce. `step` has already woken this leader.
      progress.recentActive = true;
      break;
    default:
      ignore(raft, message, 'a leader does not handle this message type');
  }
}

function stepFollower(raft: Raft, message: Message): void {
  const { type } = message;
  if (fromLeader(message)) {
    raft.electionElapsed = 0;
    raft.leader = message.from;
    raft.fastFailover = undefined;
    if (type === 'app') handleAppend(raft, message);
    else if (type === 'heartbeat') handleHeartbeat(raft, message);
    else if (type === 'snap') handleSnapshot(raft, message);
    else handleQuiesce(raft, message);
  } else if (type === 'timeoutNow') {
    // Skip PreVote, because the leader itself has asked for this election. The checks in `campaignRefusal` still apply.
    campaign(raft, 'transfer');
  } else if (type === 'readIndexResp') {
    handleReadResponse(raft, message);
  } else {
    ignore(raft, message, 'a follower does not handle this message type');
  }
}

function stepCandidate(raft: Raft, message: Message): void {
  const { type } = message;
  if (fromLeader(message)) {
    // Another replica has won this term.
    raft.becomeFollower(message.term, message.from);
    stepFollower(raft, message);
  } else if (type === (raft.role === 'preCandidate' ? 'preVoteResp' : 'voteResp')) {
    // Count only responses of the current phase, because a candidate may still receive late pre-vote responses.
    handleVoteResponse(raft, message);
  } else {
    ignore(raft, message, 'a candidate does not handle this message type');
  }
}

function ignore(raft: Raft, message: Message, why: string): void {
  if (raft.config.trace !== undefined) raft.trace({ kind: 'messageIgnored', message, why });
}
