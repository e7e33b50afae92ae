/**
 * The values that the Raft core exchanges with its host: entries, messages, hard states and configurations. Every field is always
 * present, so that V8 gives all messages the same hidden class on the hot path.
 */
import type { LogIndex, ReplicaId, Term } from './ids.js';

export type EntryType = 'normal' | 'confChange';

export interface Entry {
  readonly term: Term;
  readonly index: LogIndex;
  readonly type: EntryType;
  /** Empty in the no-op entry that a new leader appends at the start of its term. */
  readonly data: Uint8Array;
}

/**
 * The persistent state of a replica. The host writes it together with the entries of an `AppendRequest`, and sends that request's
 * `responses` only after both are durable.
 */
export interface HardState {
  readonly term: Term;
  readonly vote: ReplicaId;
  readonly commit: LogIndex;
}

/**
 * The members and the ack quorum of a group, replicated as one value. The configuration is joint while `votersOutgoing` is not
 * empty. All lists are sorted.
 */
export interface Configuration {
  readonly voters: readonly ReplicaId[];
  readonly ackQuorum: number;
  readonly votersOutgoing: readonly ReplicaId[];
  readonly ackQuorumOutgoing: number;
  readonly learners: readonly ReplicaId[];
  /** Outgoing voters that become learners when the joint configuration is left. */
  readonly learnersNext: readonly ReplicaId[];
  /** If true, the leader proposes to leave the joint configuration without being asked. */
  readonly autoLeave: boolean;
}

export interface SnapshotMetadata {
  readonly index: LogIndex;
  readonly term: Term;
  readonly configuration: Configuration;
}

export type ConfChangeType = 'addVoter' | 'remove' | 'addLearner';

export interface ConfChange {
  /**
   * How the group gets from its current configuration to the new one.
   * - `auto`: use a joint configuration if the voters or the ack quorum change, and leave it automatically.
   * - `explicit`: always use a joint configuration. The host proposes to leave it.
   * - `recover`: replace the configuration with the voters that `changes` adds. No leader proposes such a change. When a group
   *   has permanently lost its quorum, the recovery procedure writes it directly to the end of the surviving replica's log.
   */
  readonly transition: 'auto' | 'explicit' | 'recover';
  readonly changes: readonly { readonly type: ConfChangeType; readonly replica: ReplicaId }[];
  /** The new ack quorum, or 0 to keep the current one. */
  readonly ackQuorum: number;
  /** Data for the host, which the core does not interpret. */
  readonly context: Uint8Array;
}

export const MESSAGE_TYPES = [
  'app',
  'appResp',
  'vote',
  'voteResp',
  'preVote',
  'preVoteResp',
  'snap',
  'heartbeat',
  'heartbeatResp',
  'readIndex',
  'readIndexResp',
  'timeoutNow',
  'transferLeader',
  'quiesce',
  'prop',
] as const;
export type MessageType = (typeof MESSAGE_TYPES)[number];

/** A message between replicas of one group. The fields mean the same as in etcd-io/raft's `Message`. */
export interface Message {
  readonly type: MessageType;
  readonly to: ReplicaId;
  readonly from: ReplicaId;
  readonly term: Term;
  readonly logTerm: Term;
  readonly index: LogIndex;
  readonly entries: readonly Entry[];
  readonly commit: LogIndex;
  readonly snapshot: SnapshotMetadata | undefined;
  readonly reject: boolean;
  readonly rejectHint: LogIndex;
  /**
   * The sequence number of the newest ReadIndex request that this message asks to confirm, or confirms. It covers all earlier
   * requests too. etcd-io/raft sends the caller's context instead. Within a term the number only increases: see read-queue.ts.
   */
  readonly readPosition: number;
  /** True in a vote request of a leadership transfer. Voters consider such a request even while they have a current leader. */
  readonly transfer: boolean;
}
