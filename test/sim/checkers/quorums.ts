/** Computes the quorum sizes of the design independently, because the code under test must not be its own reference. */
import type { ReplicaId } from '../../../src/raft/ids.js';
import type { Configuration } from '../../../src/raft/message.js';

export interface Half {
  readonly voters: readonly ReplicaId[];
  readonly ackQuorum: number;
}

const majority = (voters: number): number => Math.floor(voters / 2) + 1;

/** The number of replicas that must have an entry for it to commit. */
export const commitSize = ({ voters, ackQuorum }: Half): number =>
  Math.min(ackQuorum, majority(voters.length));

/** The number of votes that elect a leader. */
export const electSize = ({ voters, ackQuorum }: Half): number =>
  Math.max(majority(voters.length), voters.length - ackQuorum + 1);

/** Returns the voter sets of a configuration: normally one, or the incoming and the outgoing set of a joint configuration. */
export function halves(configuration: Configuration): Half[] {
  const { voters, ackQuorum, votersOutgoing, ackQuorumOutgoing } = configuration;
  const incoming = { voters, ackQuorum };
  return votersOutgoing.length === 0
    ? [incoming]
    : [incoming, { voters: votersOutgoing, ackQuorum: ackQuorumOutgoing }];
}
