/**
 * Computes the effect of lost nodes on a group from its configuration: whether the survivors can still elect a leader, and
 * whether an acknowledged sale may have been lost.
 */

import type { ReplicaId } from '../../raft/ids.js';
import { quorumSizes } from '../../raft/quorum-sizes.js';
import type { SurveyedReplica } from './survey.js';

type Configuration = SurveyedReplica['configuration'];

interface Half {
  readonly voters: readonly ReplicaId[];
  readonly ackQuorum: number;
}

const halvesOf = (configuration: Configuration): readonly Half[] => {
  const { voters, ackQuorum, votersOutgoing, ackQuorumOutgoing } = configuration;
  const outgoing = { voters: votersOutgoing, ackQuorum: ackQuorumOutgoing };
  return votersOutgoing.length === 0 ? [{ voters, ackQuorum }] : [{ voters, ackQuorum }, outgoing];
};

const gone = ({ voters }: Half, left: ReadonlySet<ReplicaId>): number =>
  voters.filter((voter) => !left.has(voter)).length;

/** Whether the surviving replicas can elect a leader. A commit never needs more replicas than an election does. */
export function canElect(configuration: Configuration, left: ReadonlySet<ReplicaId>): boolean {
  return halvesOf(configuration).every((half) => {
    const { voters, elect } = quorumSizes(half.voters.length, half.ackQuorum);
    return voters - gone(half, left) >= elect;
  });
}

/**
 * Whether a surviving leader can stay the leader and commit. With an ack quorum below the majority, this needs fewer replicas
 * than a new election would.
 */
export function keepsLeader(configuration: Configuration, left: ReadonlySet<ReplicaId>): boolean {
  return halvesOf(configuration).every((half) => {
    const { voters, commit, confirm } = quorumSizes(half.voters.length, half.ackQuorum);
    return voters - gone(half, left) >= Math.max(commit, confirm);
  });
}

export interface Loss {
  readonly voters: number;
  readonly ackQuorum: number;
  readonly lostCopies: number;
  /** True if an acknowledged sale may have been stored only on lost replicas. */
  readonly mayLose: boolean;
  /**
   * True if no acknowledged sale is lost under the ack quorum that the survivors know, but that ack quorum may be out of date.
   * The lost replicas were enough to commit entries alone, so they could have lowered it unnoticed. Plan files written by older
   * versions lack this field.
   */
  readonly unlessLowered?: boolean;
}

/**
 * Determines whether an acknowledged sale may have been lost. Such a sale is stored on at least d voters, where d is the ack
 * quorum. If fewer than d voters are lost, some survivor has the sale, and then the survivor with the most up-to-date log has it
 * too. In a joint configuration, this must hold for both the incoming and the outgoing voters.
 *
 * The d used here is the one that the survivors know. If enough voters are lost to form a commit quorum, they could have changed
 * d while the survivors were unavailable (`unlessLowered`).
 */
export function lossOf(configuration: Configuration, left: ReadonlySet<ReplicaId>): Loss {
  const halves = halvesOf(configuration);
  const worst = halves.reduce((a, b) => (b.ackQuorum - gone(b, left) < a.ackQuorum - gone(a, left) ? b : a));
  const lostCopies = gone(worst, left);
  const mayLose = lostCopies >= worst.ackQuorum;
  const unlessLowered =
    !mayLose &&
    halves.every((half) => gone(half, left) >= quorumSizes(half.voters.length, half.ackQuorum).commit);
  return { voters: worst.voters.length, ackQuorum: worst.ackQuorum, lostCopies, mayLose, unlessLowered };
}
