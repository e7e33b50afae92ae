/**
 * Leader election (Raft 5.2 and 5.4.1), with PreVote (thesis 9.6) and the leader lease of CheckQuorum (thesis 4.2.3). The number
 * of votes needed to win depends on the ack quorum: see quorum-sizes.ts.
 */

import { fail } from '../env/invariant.js';
import { NO_REPLICA, type ReplicaId } from './ids.js';
import type { Entry, Message } from './message.js';
import * as outgoing from './outgoing.js';
import { entriesBytes } from './outstanding-bytes.js';
import type { Raft } from './raft.js';
import { appendEntries, broadcastAppend } from './replication.js';
import type { CampaignRefusal } from './trace.js';

export type Election = 'preVote' | 'vote' | 'transfer';

const NO_DATA = new Uint8Array(0);
const EMPTY: readonly Uint8Array[] = [NO_DATA];

/** The page size for scans over the log, such as the search for committed but unapplied configuration changes. */
const SCAN_PAGE_BYTES = 1 << 20;

export function campaign(raft: Raft, election: Election): void {
  const why = campaignRefusal(raft);
  if (why !== undefined) {
    raft.trace({ kind: 'campaignRefused', why });
    return;
  }
  raft.trace({ kind: 'campaignStarted', election, term: raft.term });
  const type = election === 'preVote' ? 'preVote' : 'vote';
  if (election === 'preVote') becomePreCandidate(raft);
  else becomeCandidate(raft);
  const term = election === 'preVote' ? raft.term + 1 : raft.term;
  const { last } = raft.log;
  for (const id of raft.tracker.voters) {
    if (id === raft.id) {
      // The candidate's vote for itself counts only once it is durable, like any other vote.
      raft.sendWhenDurable(
        outgoing.voteGrant(type === 'vote' ? 'voteResp' : 'preVoteResp', id, id, term, []),
      );
    } else {
      raft.send(outgoing.voteRequest(type, id, raft.id, term, last, election === 'transfer'));
    }
  }
}

/**
 * Returns the reason why this replica must not campaign, if there is one. The checks apply to every kind of campaign, including
 * a leadership transfer.
 *
 * A replica with a committed but unapplied configuration change would count the votes of an outdated set of voters. Suppose
 * that the ack quorum is 2, and that C leads term 2:
 * 1. Entries 5 and 6 enter and leave a joint configuration that replaces the voters A, B and C with C, D and E. All five store
 *    both entries, but A is slow and applies neither.
 * 2. C stops. D has applied both entries, and wins term 3 with E's vote.
 * 3. A still counts A, B and C as the voters, and also wins term 3, with B's vote.
 * The append of entry 6 has told A that entry 5 is committed, so A must apply that entry first. It then needs two of C, D and E
 * too, and D and E have already voted.
 */
function campaignRefusal(raft: Raft): CampaignRefusal | undefined {
  if (raft.role === 'leader') return 'alreadyLeader';
  if (!raft.tracker.isVoter(raft.id)) return 'notVoter';
  if (!raft.promotable) return 'snapshotPending';
  if (raft.log.unappliedConfChange(SCAN_PAGE_BYTES) !== false) return 'configurationNotApplied';
  return undefined;
}

function becomePreCandidate(raft: Raft): void {
  if (raft.role === 'leader') fail('a leader became a pre-candidate');
  // A pre-candidate keeps its term and its vote, and normally its election timeout too. But if the timeout was extended to let a
  // replica with a more up-to-date log campaign first (`yielding`), a new timeout is drawn here, because the extension applies
  // only once.
  if (raft.yielding) {
    raft.yielding = false;
    raft.drawElectionTimeout();
  }
  raft.tracker.votes.clear();
  raft.role = 'preCandidate';
  raft.leader = NO_REPLICA;
  raft.dropReads();
  raft.trace({ kind: 'roleChanged', role: raft.role, term: raft.term, leader: NO_REPLICA });
}

function becomeCandidate(raft: Raft): void {
  if (raft.role === 'leader') fail('a leader became a candidate');
  raft.reset(raft.term + 1);
  raft.vote = raft.id;
  raft.role = 'candidate';
  raft.trace({ kind: 'roleChanged', role: raft.role, term: raft.term, leader: NO_REPLICA });
}

function becomeLeader(raft: Raft): void {
  if (raft.role !== 'candidate') fail('a replica that is not a candidate tried to become leader');
  raft.fastFailover = undefined;
  raft.reset(raft.term);
  raft.role = 'leader';
  raft.leader = raft.id;
  const own = raft.tracker.byId.get(raft.id);
  if (own === undefined) fail('the leader is not in its configuration');
  own.becomeReplicate();
  own.recentActive = true;
  // The inherited entries may include a configuration change. Conservatively allow no new change until all of them are applied.
  raft.pendingConfIndex = raft.log.lastIndex;
  countInheritedBytes(raft);
  raft.trace({ kind: 'roleChanged', role: raft.role, term: raft.term, leader: raft.id });
  appendEntries(raft, 'normal', EMPTY, 0);
}

/**
 * Counts the uncommitted entries of earlier terms against `maxUncommittedBytes`. Otherwise each new leader could grow the
 * uncommitted part of the log by the full limit again.
 */
function countInheritedBytes(raft: Raft): void {
  const { log } = raft;
  let low = log.committed + 1;
  const end = log.lastIndex + 1;
  while (low < end) {
    const page = log.slice(low, end, SCAN_PAGE_BYTES);
    if (typeof page === 'string') {
      // The remaining entries are not in memory, so assume that they use up the limit until they are committed.
      raft.uncommitted.add(end - 1, raft.config.maxUncommittedBytes);
      return;
    }
    low += page.length;
    raft.uncommitted.add(low - 1, entriesBytes(page));
  }
}

/** Handles a vote or pre-vote request whose term is at least ours. For a real vote, `step` has already adopted that term. */
export function handleVoteRequest(raft: Raft, message: Message): void {
  const pre = message.type === 'preVote';
  const mayVote =
    raft.vote === message.from ||
    (raft.vote === NO_REPLICA && raft.leader === NO_REPLICA) ||
    (pre && message.term > raft.term);
  // A learner must vote too, because it may have been promoted by a change that it has not applied yet. Suppose that the voters
  // A and B have applied the promotion of C, with an ack quorum of 2, and that A fails before C has learned of it. B needs two
  // votes of the three, so the group would have no leader for as long as C refused to vote.
  const granted = mayVote && raft.log.isUpToDate(message.logTerm, message.index);
  if (raft.config.trace !== undefined) {
    raft.trace({ kind: 'voteCast', for: message.from, pre, granted, term: message.term });
  }
  const type = pre ? 'preVoteResp' : 'voteResp';
  if (!granted) {
    raft.sendWhenDurable(
      outgoing.voteRefusal(type, message.from, raft.id, raft.term, raft.log.last, committedEntry(raft)),
    );
    return;
  }
  if (!pre) {
    // Record the vote before queueing the response, so that the response waits until the vote is durable.
    raft.electionElapsed = 0;
    raft.vote = message.from;
  }
  // If two pre-candidates grant each other's pre-votes, both become candidates and split the vote, which costs another election
  // timeout. The pre-candidate with the higher id therefore becomes a follower again. It does so only once per term, because the
  // other pre-candidate may be able to send messages but not receive them. That replica could never win, and giving way to each
  // of its requests would prevent every election.
  if (pre && raft.role === 'preCandidate' && message.from < raft.id && raft.withdrewIn !== raft.term) {
    raft.withdrewIn = raft.term;
    raft.becomeFollower(raft.term, NO_REPLICA);
  }
  // Respond with the term of the request. A pre-vote is for a future term, so the pre-candidate could discard a response with our
  // own term as stale.
  raft.sendWhenDurable(outgoing.voteGrant(type, message.from, raft.id, message.term, committedEntry(raft)));
}

/**
 * Rejects a pre-vote request from a lower term, so that its sender learns our term. Dropping the request could block elections
 * forever. Suppose that C is down, so that A and B need each other's votes:
 * 1. A is in term 2, and its log ends at entry 7. B has reached term 4 in failed elections, and its log ends at entry 5.
 * 2. B asks for a pre-vote for term 5. A rejects it because B's log is shorter, and a pre-vote request does not raise A's term.
 * 3. A asks for a pre-vote for term 3. If B dropped that request, both steps would repeat forever.
 * B's rejection moves A to term 4, so A next asks for term 5, and wins.
 */
export function refuseStalePreVote(raft: Raft, message: Message): void {
  raft.sendWhenDurable(
    outgoing.voteRefusal(
      'preVoteResp',
      message.from,
      raft.id,
      raft.term,
      raft.log.last,
      committedEntry(raft),
    ),
  );
}

function committedEntry(raft: Raft): readonly Entry[] {
  const index = raft.log.committed;
  const term = raft.log.term(index);
  return term === undefined ? [] : [{ term, index, type: 'normal', data: NO_DATA }];
}

/**
 * Advances the commit index from a vote response, which identifies the last entry that its sender knows to be committed. This is
 * safe because a committed entry stays committed, and by the Log Matching Property a log that has it also has all earlier
 * entries.
 *
 * Without this a group could get stuck. Suppose that the leader of a group of two commits its own removal, and steps down before
 * the other voter learns of the commit. That voter still uses the old configuration, so it needs the old leader's vote. The old
 * leader never grants that vote if its own log is longer.
 */
export function learnCommitted(raft: Raft, message: Message): void {
  const known = message.entries[0];
  if (known === undefined || raft.role === 'leader' || known.index <= raft.log.committed) return;
  if (!raft.log.matches(known.index, known.term)) return;
  raft.log.commitTo(known.index);
  raft.trace({ kind: 'committed', index: known.index });
  // As in `campaignRefusal`, a replica must not campaign with a configuration that may be outdated.
  if (raft.role !== 'follower' && raft.log.unappliedConfChange(SCAN_PAGE_BYTES) !== false) {
    raft.becomeFollower(raft.term, NO_REPLICA);
  }
}

/**
 * Whether this replica has heard from a leader within the last `electionTick` ticks. It then ignores vote requests, except those
 * of a leadership transfer.
 */
export function inLease(raft: Raft): boolean {
  return (
    raft.config.checkQuorum && raft.leader !== NO_REPLICA && raft.electionElapsed < raft.config.electionTick
  );
}

/** Handles a vote response on a candidate, or a pre-vote response on a pre-candidate. */
export function handleVoteResponse(raft: Raft, message: Message): void {
  const pre = message.type === 'preVoteResp';
  if (raft.config.trace !== undefined) {
    raft.trace({ kind: 'voteHeard', from: message.from, pre, granted: !message.reject, term: message.term });
  }
  const { votes } = raft.tracker;
  if (!raft.tracker.isVoter(message.from)) return;
  // A pre-vote that was granted for any term other than our next one belongs to an earlier campaign.
  if (pre && !message.reject && message.term !== raft.term + 1) return;
  if (pre && message.reject) yieldToLongerLog(raft, message);
  // Only a voter's first response counts, because the network may duplicate messages.
  if (!votes.has(message.from)) votes.set(message.from, !message.reject);
  const outcome = raft.tracker.quorum.votes(votes);
  switch (outcome) {
    case 'pending':
      break;
    case 'won':
      if (raft.role === 'preCandidate') {
        campaign(raft, 'vote');
      } else if (votes.has(raft.id)) {
        // The candidate waits until its own vote is durable, even if the other votes are enough. Otherwise this could happen:
        // 1. B and C vote for A in term 2. A leads before that term is on its disk, and sends B a sale as entry 7.
        // 2. A loses power, and restarts in term 1. It campaigns for term 2 again, and C repeats its vote.
        // 3. A writes another sale as entry 7 of term 2. B takes its own entry 7 for the same one, because the term and the
        //    index match, so the two replicas apply different sales.
        becomeLeader(raft);
        broadcastAppend(raft);
      }
      break;
    case 'lost': {
      const { yielding } = raft;
      raft.becomeFollower(raft.term, NO_REPLICA);
      if (yielding) waitLonger(raft, message.from);
      break;
    }
    default:
      fail(`unknown outcome ${String(outcome satisfies never)}`);
  }
}

/**
 * Lets a replica with a more up-to-date log campaign first, by extending this replica's election timeout once by `electionTick`.
 * This applies only if an election needs more votes than a majority, which happens with a low ack quorum. The rejection by that
 * one replica may then be enough to make this replica lose every election.
 */
export function yieldToLongerLog(raft: Raft, refusal: Message): void {
  if (raft.yielding || raft.role === 'leader' || raft.role === 'candidate') return;
  const { last } = raft.log;
  const longer = refusal.logTerm > last.term || (refusal.logTerm === last.term && refusal.index > last.index);
  if (longer && raft.tracker.quorum.electionIsTight()) waitLonger(raft, refusal.from);
}

function waitLonger(raft: Raft, yieldsTo: ReplicaId): void {
  raft.yielding = true;
  raft.electionTimeout += raft.config.electionTick;
  raft.trace({ kind: 'yielded', to: yieldsTo });
}
