/**
 * The one ranking of replicas, and the one calculation of the failures that a group tolerates. The placement driver and the group
 * leaders use them for every removal, leadership transfer, drain and shutdown, each with the facts that it has.
 *
 * - The replica with the worst rank is removed first, so a live voter never goes before a dead one.
 * - A leadership goes to the replica with the best rank, and only if `canElect` holds and `lacksLinks` does not.
 * - An unfit leader stays unless another replica has a strictly better rank, so a leadership cannot circle between unfit nodes.
 */

import type { NodeState } from '../proto/placement-names.js';
import type { Capabilities } from '../rules/cluster/node-faults.js';
import { electionQuorumOf } from '../rules/quorums.js';

/** A lower rank is better. */
export const RANK = {
  healthy: 0,
  behind: 1,
  lowOnDisk: 2,
  diskFull: 3,
  draining: 4,
  decommissioning: 5,
  impaired: 6,
  refusing: 7,
  stopping: 8,
  unreachable: 9,
  lost: 10,
} as const;
export type Rank = (typeof RANK)[keyof typeof RANK];

export interface ReplicaFacts {
  readonly state: NodeState;
  /** The replica is corrupt, or its node is down or was declared lost. */
  readonly lost: boolean;
  readonly unreachable: boolean;
  /** The node is shutting down. Only group leaders know this. */
  readonly stopping?: boolean;
  /** What the node's faults leave it able to do. */
  readonly can: Capabilities;
  readonly lowOnDisk: boolean;
  /** The replica lags behind its leader, or responds slowly. */
  readonly behind: boolean;
}

export function rankOf(facts: ReplicaFacts): Rank {
  if (facts.lost || facts.state === 'removed') return RANK.lost;
  if (facts.unreachable || !facts.can.votes) return RANK.unreachable;
  if (facts.stopping) return RANK.stopping;
  if (facts.can.leads === 'never') return RANK.refusing;
  if (facts.can.leads === 'slowly') return RANK.impaired;
  if (facts.state !== 'active') return RANK[facts.state];
  if (facts.can.leads === 'no new data') return RANK.diskFull;
  if (facts.lowOnDisk) return RANK.lowOnDisk;
  return facts.behind ? RANK.behind : RANK.healthy;
}

/** Whether a replica with this rank can vote and acknowledge entries now. */
export const isLive = (rank: Rank): boolean => rank < RANK.unreachable;

export interface LiveVoters {
  readonly voters: number;
  readonly live: number;
  readonly ackQuorum: number;
}

export const liveVoters = (ranks: readonly Rank[], ackQuorum: number): LiveVoters => ({
  voters: ranks.length,
  live: ranks.filter(isLive).length,
  ackQuorum,
});

/** The votes that an election needs. An unknown ack quorum (0) counts as 1. */
export const electionQuorum = ({ voters, ackQuorum }: Omit<LiveVoters, 'live'>): number =>
  electionQuorumOf(voters, Math.max(1, ackQuorum));

export const canElect = (group: LiveVoters): boolean => group.live >= electionQuorum(group);

/**
 * Returns how many more voters may fail, the leader included, without stopping the group's sales. It is negative if the group
 * already cannot sell or cannot elect a leader.
 */
export const toleratedFailures = (group: LiveVoters): number =>
  group.live - Math.max(group.ackQuorum, electionQuorum(group));

/**
 * Whether a leader could still be elected if the drained, impaired and stopping voters were gone. A transfer that only improves the
 * balance needs that, because those nodes may stop in the middle of its election.
 */
export const canSurelyElect = (ranks: readonly Rank[], ackQuorum: number): boolean =>
  canElect(
    liveVoters(
      ranks.map((rank) => (rank === RANK.draining || rank >= RANK.impaired ? RANK.unreachable : rank)),
      ackQuorum,
    ),
  );

export interface LinkedVoter {
  readonly node: string;
  readonly rank: Rank;
  /** The peers that the node states as unreachable. */
  readonly unreachable: readonly string[];
}

/** Whether broken links keep `candidate` from live voters that it would need, either to be elected or to acknowledge a sale. */
export function lacksLinks(candidate: string, voters: readonly LinkedVoter[], ackQuorum: number): boolean {
  const missed = voters.find(({ node }) => node === candidate)?.unreachable ?? [];
  const live = voters.filter(({ rank }) => isLive(rank));
  const reached = live.filter(
    ({ node, unreachable }) => !missed.includes(node) && !unreachable.includes(candidate),
  );
  return (
    reached.length < live.length &&
    toleratedFailures({ voters: voters.length, live: reached.length, ackQuorum }) < 0
  );
}
