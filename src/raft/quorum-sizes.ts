/** The sizes of a configuration's quorums, and the decisions that follow from them. ../rules/quorums.ts explains the formulas. */

import { fail } from '../env/invariant.js';
import { commitQuorumOf, electionQuorumOf } from '../rules/quorums.js';

export interface QuorumSizes {
  readonly voters: number;
  /** The number of voters that must have an entry on disk before the client gets a response: d. The leader counts as one. */
  readonly answer: number;
  /**
   * The number of voters that must have an entry on disk before it is committed: min(d, majority). A d above the majority only
   * delays the response to the client and does not change the commit rule.
   */
  readonly commit: number;
  /** The number of votes or pre-votes needed to win. Such a quorum overlaps every commit quorum and every other election quorum. */
  readonly elect: number;
  /**
   * The number of voters needed to confirm a read or to pass CheckQuorum: the smallest number that overlaps every election
   * quorum.
   */
  readonly confirm: number;
}

/**
 * @param voters n, at least 1
 * @param ackQuorum d, in 1..n
 */
export function quorumSizes(voters: number, ackQuorum: number): QuorumSizes {
  if (voters < 1) fail('a quorum needs at least one voter');
  if (ackQuorum < 1 || ackQuorum > voters) fail('the ack quorum must be between 1 and the number of voters');
  const elect = electionQuorumOf(voters, ackQuorum);
  return {
    voters,
    answer: ackQuorum,
    commit: commitQuorumOf(voters, ackQuorum),
    elect,
    confirm: voters - elect + 1,
  };
}

export type VoteOutcome = 'won' | 'pending' | 'lost';

/** An election is lost as soon as the outstanding votes could no longer win it. */
export function voteOutcome(sizes: QuorumSizes, granted: number, refused: number): VoteOutcome {
  if (granted >= sizes.elect) return 'won';
  return refused > sizes.voters - sizes.elect ? 'lost' : 'pending';
}

/**
 * Returns the k-th largest of `values[0..count)`, which is the highest position that k replicas have reached. Sorts them in
 * place.
 */
export function kthLargest(values: number[], count: number, k: number): number {
  if (k < 1 || k > count) fail('k must be between 1 and count');
  for (let i = 1; i < count; i++) {
    const value = values[i] as number;
    let j = i - 1;
    while (j >= 0 && (values[j] as number) < value) {
      values[j + 1] = values[j] as number;
      j--;
    }
    values[j + 1] = value;
  }
  return values[k - 1] as number;
}
