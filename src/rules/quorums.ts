/**
 * Computes how many of n voters must store an entry or grant a vote. The ack quorum d is the number of voters
 * that must have an entry on disk before the client gets a response.
 *
 * An election needs max(majority, n - d + 1) votes. Requiring n - d + 1 votes makes every election quorum overlap every commit
 * quorum (FlexiRaft, CIDR 2023, section 4). Suppose that a majority were enough among the voters A, B and C with d = 1:
 * 1. A leads term 1. It stores a sale as entry 5, acknowledges it, and is cut off before B or C has the entry.
 * 2. B wins term 2 with C's vote, and later overwrites A's entry 5. The sale is lost although no disk has failed.
 * With n - d + 1 = 3, B needs A's vote too, and A refuses it because B's log lacks entry 5.
 *
 * A majority is required too. With d = 3, n - d + 1 is 1, so A and B could each win term 2 with their own vote, and write
 * different entries with the same term and index.
 */

export const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1;

/**
 * The voters that must store an entry before it is committed. An ack quorum above the majority only delays the response to the client,
 * so a group with an ack quorum of all its voters can still replace one.
 */
export const commitQuorumOf = (voters: number, ackQuorum: number): number =>
  Math.min(ackQuorum, majorityOf(voters));

/** The votes that an election needs. With an ack quorum below a majority, that is more than a majority. */
export const electionQuorumOf = (voters: number, ackQuorum: number): number =>
  Math.max(majorityOf(voters), voters - ackQuorum + 1);
