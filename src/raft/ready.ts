/**
 * The output of the Raft core: the data to persist, the messages to send and the entries to apply. The types express the
 * durability rule. `Ready.messages` may be sent immediately, but an append's `responses` only after that append is durable.
 */
import type { LogIndex, ReplicaId, Term } from './ids.js';
import type { Entry, HardState, Message, SnapshotMetadata } from './message.js';

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';

/** One durable write to the log. The host must make a group's appends durable in the order in which it received them. */
export interface AppendRequest {
  /** The complete hard state to store with these entries, whether or not it has changed. */
  readonly hardState: HardState;
  /** The entries to write. Any stored entries from `entries[0].index` on must be deleted in the same batch. */
  readonly entries: readonly Entry[];
  /**
   * If present, it replaces the whole log and state before `entries` are written. The host fetches and installs the snapshot's
   * data.
   */
  readonly snapshot: SnapshotMetadata | undefined;
  /**
   * To be delivered only after the write is durable. The host passes those addressed to this replica (its own acknowledgement,
   * its own vote and the 'appended' response) to `stepResponse`, and sends the others over the network.
   */
  readonly responses: readonly StorageResponse[];
}

/** Committed entries to apply in order. They are durable in this replica's own log, unless `appliesUnstable` is set. */
export interface ApplyRequest {
  readonly entries: readonly Entry[];
}

/** Either a message that had to wait for a write, or the notification to the core that the write is complete. */
export type StorageResponse =
  | { readonly kind: 'message'; readonly message: Message }
  | {
      readonly kind: 'appended';
      readonly term: Term;
      readonly index: LogIndex;
      readonly logTerm: Term;
      readonly snapshotIndex: LogIndex;
    };

/** A confirmed ReadIndex request. The reads registered under `requestId` may be served once `index` is applied. */
export interface ReadState {
  readonly requestId: number;
  readonly index: LogIndex;
}

export interface Ready {
  /** Present only if the leader or the role has changed. */
  readonly softState: { readonly leader: ReplicaId; readonly role: Role } | undefined;
  readonly messages: readonly Message[];
  readonly append: AppendRequest | undefined;
  readonly apply: ApplyRequest | undefined;
  readonly readStates: readonly ReadState[];
  /** The request ids of reads that were dropped because the leader or role changed. The host responds with NOT_LEADER. */
  readonly droppedReads: readonly number[];
  /**
   * The highest index that the leader may acknowledge to clients, because it is committed and durable on an ack quorum of the
   * incoming voters. It has no meaning on a follower.
   */
  readonly answerable: LogIndex;
}
