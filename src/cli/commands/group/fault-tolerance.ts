/**
 * Computes and describes a group's fault tolerance from its voters and ack quorum. Commands print this description before they change
 * the voters or the ack quorum (the number of replicas that must have a write on disk before it is acknowledged).
 */

import type { VoteCounts } from '../../../client/index.js';
import { electionQuorumOf } from '../../../rules/quorums.js';

export interface Survival {
  /** How many voters may be down while the group can still acknowledge sales. */
  readonly selling: number;
  /** How many voters may be down while the group can still elect a leader. */
  readonly electing: number;
  /** How many disks may be lost permanently without losing an acknowledged sale. */
  readonly disks: number;
}

export function survivalOf({ voters, ackQuorum }: VoteCounts): Survival {
  const elect = electionQuorumOf(voters, ackQuorum);
  return { selling: voters - ackQuorum, electing: voters - elect, disks: ackQuorum - 1 };
}

export function describeVotes(votes: VoteCounts): string {
  const { selling, electing, disks } = survivalOf(votes);
  const voters = `${votes.voters} ${votes.voters === 1 ? 'voter' : 'voters'}, ack quorum ${votes.ackQuorum}`;
  return `${voters}: sells with ${selling} down, elects a leader with ${electing} down, acknowledged sales survive ${disks} lost ${disks === 1 ? 'disk' : 'disks'}`;
}

/** Describes each way in which a change reduces fault tolerance. */
export function losses(now: VoteCounts, after: VoteCounts): string[] {
  const before = survivalOf(now);
  const then = survivalOf(after);
  const lost: string[] = [];
  if (then.disks < before.disks)
    lost.push(
      then.disks === 0
        ? 'one lost disk can lose acknowledged sales'
        : `acknowledged sales survive ${then.disks} lost disks, not ${before.disks}`,
    );
  if (then.electing < before.electing)
    lost.push(
      then.electing === 0
        ? 'with any voter down no leader can be elected'
        : `a leader is elected with ${then.electing} down, not ${before.electing}`,
    );
  if (then.selling < before.selling)
    lost.push(
      then.selling === 0
        ? 'with any voter down nothing is sold'
        : `it sells with ${then.selling} down, not ${before.selling}`,
    );
  return lost;
}
