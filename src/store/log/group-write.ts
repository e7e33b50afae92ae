/** The unit of work of the log writer. */
import type { GroupId, LogIndex, ReplicaId, Term } from '../../raft/ids.js';
import type { Entry, HardState } from '../../raft/message.js';
import type { RecordKind } from './log-layout.js';

/** One group's part of a batch. Writes of a group become durable in the order submitted. */
export interface GroupWrite {
  readonly group: GroupId;
  readonly replica: ReplicaId;
  /** The complete hard state as of these entries, whether it has changed or not. */
  readonly hardState: HardState;
  /** May be empty. Existing entries from `entries[0].index` on are deleted in the same batch. */
  readonly entries: readonly Entry[];
  /** Empties the log and restarts it at this position, before `entries` are appended. This is the last step of a snapshot install. */
  readonly reset?: { readonly index: LogIndex; readonly term: Term };
  /** Discards the entries up to this index, which must not exceed the applied index of the last checkpoint. */
  readonly compactTo?: LogIndex | undefined;
  /** The replica's new id from this write on, after a recovery from lost quorum. */
  readonly becomes?: ReplicaId;
  /** Metadata records, such as a tombstone, to write in the same batch. */
  readonly records?: readonly StoredRecord[];
  /** Called once the write is durable. Callbacks run in the order of submission. */
  readonly done?: (() => void) | undefined;
}

/** A record that is stored beside a group's log. An undefined value deletes it. */
export interface StoredRecord {
  readonly kind: RecordKind;
  readonly value: Uint8Array | undefined;
}
