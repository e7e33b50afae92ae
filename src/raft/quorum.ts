/**
 * Evaluates the quorums of a configuration for commits, elections and reads. A joint configuration has two halves, the incoming
 * and the outgoing voters, and a decision needs a quorum in each.
 *
 * This code only reads the replicas' progress. It considers only the voters of the current configuration, so an earlier
 * acknowledgement or vote of a removed replica does not count.
 */

import { smallInteger } from '../env/small-integer.js';
import { majorityOf } from '../rules/quorums.js';
import type { LogIndex, ReplicaId } from './ids.js';
import type { Configuration } from './message.js';
import { kthLargest, type QuorumSizes, quorumSizes, type VoteOutcome, voteOutcome } from './quorum-sizes.js';

/** The log entries and reads that one voter has acknowledged to the leader. */
export interface VoterAcks {
  readonly id: ReplicaId;
  /** The highest index up to which the voter's log is known to be durable and to match the leader's. */
  readonly match: LogIndex;
  /** The highest ReadIndex sequence number ("read position") that the voter has acknowledged. */
  readonly readAck: number;
}

interface Half {
  readonly voters: readonly VoterAcks[];
  readonly sizes: QuorumSizes;
}

// All groups can share this buffer, because the core is synchronous and each call fills it before reading it.
const scratch: number[] = [];

export class Quorum {
  readonly #incoming: Half;
  readonly #outgoing: Half | undefined;

  constructor(configuration: Configuration, acksOf: (id: ReplicaId) => VoterAcks) {
    this.#incoming = {
      voters: configuration.voters.map(acksOf),
      sizes: quorumSizes(configuration.voters.length, configuration.ackQuorum),
    };
    this.#outgoing =
      configuration.votersOutgoing.length === 0
        ? undefined
        : {
            voters: configuration.votersOutgoing.map(acksOf),
            sizes: quorumSizes(configuration.votersOutgoing.length, configuration.ackQuorumOutgoing),
          };
  }

  /**
   * Returns the highest index that is stored on a commit quorum of the incoming voters, and of the outgoing voters if there are
   * any. The caller must check the entry's term (Raft 5.4.2).
   */
  committed(): LogIndex {
    const incoming = heldBy(this.#incoming, this.#incoming.sizes.commit);
    if (this.#outgoing === undefined) return incoming;
    return Math.min(incoming, heldBy(this.#outgoing, this.#outgoing.sizes.commit));
  }

  /** Returns the highest index that is stored on an ack quorum of the incoming voters. It may exceed the commit index. */
  answerable(): LogIndex {
    return heldBy(this.#incoming, this.#incoming.sizes.answer);
  }

  /**
   * Returns the highest ReadIndex sequence number that enough voters (`sizes.confirm`) have acknowledged. In a joint configuration,
   * both the incoming and the outgoing voters must reach that count.
   */
  confirmedReads(): number {
    const incoming = readBy(this.#incoming);
    return this.#outgoing === undefined ? incoming : Math.min(incoming, readBy(this.#outgoing));
  }

  votes(votes: ReadonlyMap<ReplicaId, boolean>): VoteOutcome {
    const incoming = tally(this.#incoming, votes);
    if (this.#outgoing === undefined) return incoming;
    const outgoing = tally(this.#outgoing, votes);
    if (incoming === outgoing) return incoming;
    return incoming === 'lost' || outgoing === 'lost' ? 'lost' : 'pending';
  }

  /** Whether the active voters are enough to prevent the election of another leader. A leader needs this to remain leader. */
  confirmedBy(active: (id: ReplicaId) => boolean): boolean {
    return (
      count(this.#incoming, active) >= this.#incoming.sizes.confirm &&
      (this.#outgoing === undefined || count(this.#outgoing, active) >= this.#outgoing.sizes.confirm)
    );
  }

  /** Whether the active voters are enough to elect a leader. */
  electableBy(active: (id: ReplicaId) => boolean): boolean {
    return (
      count(this.#incoming, active) >= this.#incoming.sizes.elect &&
      (this.#outgoing === undefined || count(this.#outgoing, active) >= this.#outgoing.sizes.elect)
    );
  }

  /** Whether an election needs more than a majority, in which case a single rejection may be enough to lose it. */
  electionIsTight(): boolean {
    return tight(this.#incoming) || (this.#outgoing !== undefined && tight(this.#outgoing));
  }
}

function heldBy(half: Half, quorumSize: number): LogIndex {
  const { voters } = half;
  for (let i = 0; i < voters.length; i++) scratch[i] = (voters[i] as VoterAcks).match;
  return smallInteger(kthLargest(scratch, voters.length, quorumSize));
}

function readBy(half: Half): number {
  const { voters } = half;
  for (let i = 0; i < voters.length; i++) scratch[i] = (voters[i] as VoterAcks).readAck;
  return kthLargest(scratch, voters.length, half.sizes.confirm);
}

function tally(half: Half, votes: ReadonlyMap<ReplicaId, boolean>): VoteOutcome {
  let granted = 0;
  let refused = 0;
  for (const { id } of half.voters) {
    const vote = votes.get(id);
    if (vote === true) granted++;
    else if (vote === false) refused++;
  }
  return voteOutcome(half.sizes, granted, refused);
}

function count(half: Half, active: (id: ReplicaId) => boolean): number {
  let found = 0;
  for (const { id } of half.voters) if (active(id)) found++;
  return found;
}

function tight(half: Half): boolean {
  return half.sizes.elect > majorityOf(half.sizes.voters);
}
