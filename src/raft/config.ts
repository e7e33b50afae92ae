/** The parameters of one replica's Raft core, and their validation. */

import { fail } from '../env/invariant.js';
import type { ReplicaId } from './ids.js';
import type { ConfChange } from './message.js';
import type { RaftStorage } from './storage.js';
import type { TraceEvent } from './trace.js';

export interface RaftConfig {
  readonly id: ReplicaId;
  readonly storage: RaftStorage;
  /**
   * The minimum number of ticks without hearing from a leader before a replica campaigns. Each election timeout is drawn from
   * [electionTick, 2 * electionTick). With 10 ticks of 100 ms, a failed leader is detected in one to two seconds.
   */
  readonly electionTick: number;
  /** The number of ticks between a leader's heartbeats. It should be well below `electionTick`. */
  readonly heartbeatTick: number;
  /** Returns a number in [0, 1). It randomizes election timeouts, and the default of `firstReadPosition`. */
  readonly random: () => number;
  /**
   * Enables PreVote (thesis 9.6): a replica checks that it could win before it increments its term. A replica that was
   * partitioned away therefore rejoins without deposing the leader.
   */
  readonly preVote: boolean;
  /**
   * Enables CheckQuorum: a leader steps down if it has not heard from a quorum for `electionTick` ticks, and a voter that has
   * heard from a leader within that time ignores vote requests.
   */
  readonly checkQuorum: boolean;
  /** The maximum bytes of entries in one append message. A single entry is sent even if it is larger. */
  readonly maxSizePerMessage: number;
  /**
   * This field and the next limit the unacknowledged appends to one follower, by count and by bytes. They should cover the
   * bandwidth-delay product of the slowest link.
   */
  readonly maxInflightMessages: number;
  readonly maxInflightBytes: number;
  /**
   * The maximum bytes of uncommitted entries on a leader. Further proposals are rejected. If there are no uncommitted bytes, a
   * proposal of any size is accepted.
   */
  readonly maxUncommittedBytes: number;
  /** The maximum bytes of entries that the host has been given to apply and has not yet reported as applied. */
  readonly maxApplyBytes: number;
  /**
   * Makes this replica more or less likely to win an election among replicas with equal logs. Each point above 0 shortens the
   * random part of the election timeout by one tick, and each point below 0 lengthens the timeout by one tick. Priority never
   * causes a vote to be rejected. The default is 0.
   */
  readonly priority?: number;
  /** If true, a leader steps down when it applies a change that removes it or demotes it to a learner. */
  readonly stepDownOnRemoval: boolean;
  /** Encodes the data of a `confChange` entry. The host owns the encoding. */
  readonly encodeConfChange: (change: ConfChange) => Uint8Array;
  /**
   * The starting value for "read positions", which are the sequence numbers of the reads that this replica forwards to its
   * leader. The positions that follow it must differ from all that were used before a restart, so that a delayed response to an old
   * read cannot confirm a new one. For example, use the number of restarts * 2^32. The default is random.
   */
  readonly firstReadPosition?: number | undefined;
  /**
   * How eagerly the core asks for writes.
   * - `lean` (the default): a change of the commit index alone causes no write and is stored with the next append. A response
   *   that depends on no pending write is sent immediately.
   * - `strict`: as in etcd-io/raft, every change of the hard state is written, and every vote or append response waits for a
   *   write.
   */
  readonly storageOrder?: 'lean' | 'strict';
  /**
   * If true, a Ready may ask to apply committed entries that its own append has yet to make durable. This suits a synchronous
   * host, which must then finish the append before it applies. The default is false.
   */
  readonly appliesUnstable?: boolean;
  readonly trace?: (event: TraceEvent) => void;
}

export function checkConfig(config: RaftConfig): void {
  if (config.id <= 0) fail('the replica id must be greater than 0');
  if (config.heartbeatTick <= 0) fail('heartbeatTick must be greater than 0');
  if (config.electionTick <= config.heartbeatTick) fail('electionTick must be greater than heartbeatTick');
  if (config.maxInflightMessages <= 0) fail('maxInflightMessages must be greater than 0');
  if (config.maxInflightBytes < config.maxSizePerMessage)
    fail('maxInflightBytes must be at least maxSizePerMessage');
  if (config.maxSizePerMessage < 0) fail('maxSizePerMessage must not be negative');
  if (config.maxUncommittedBytes <= 0) fail('maxUncommittedBytes must be greater than 0');
  if (config.maxApplyBytes <= 0) fail('maxApplyBytes must be greater than 0');
}
