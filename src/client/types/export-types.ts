/** Types of a replica scan, which exports the rows of one replica. */

import type { Epoch } from '../../proto/epoch.js';
import type { KeyRange } from '../../rules/cluster/range-map.js';

/**
 * One part of a replica scan.
 * @internal
 */
export interface ReplicaChunk {
  /** Present in the first chunk only. */
  readonly header?: ReplicaHeader;
  /** The next rows, in key order. */
  readonly rows: readonly ReplicaRow[];
  /** Present in the last chunk only. */
  readonly footer?: ReplicaFooter;
}

/**
 * Describes the replica whose rows a scan returns.
 * @internal
 */
export interface ReplicaHeader {
  /** The id of the Raft group. */
  readonly group: number;
  /** The log index as of which the rows were read. */
  readonly index: number;
  /** The term of the entry at `index`. */
  readonly term: number;
  /** The range of encoded keys that the group holds. */
  readonly range: KeyRange;
  /** The versions of the group's membership and key range, by which stale routes are detected. */
  readonly epoch: Epoch;
  /** The format version of the data. */
  readonly format: number;
}

/**
 * One stored row of a replica.
 * @internal
 */
export interface ReplicaRow {
  /** The store's physical key. */
  readonly key: Uint8Array;
  /** The value as the state machine wrote it. */
  readonly value: Uint8Array;
}

/**
 * The totals of a completed replica scan.
 * @internal
 */
export interface ReplicaFooter {
  /** The number of rows read. */
  readonly rows: number;
  /** The number of bytes read. */
  readonly bytes: number;
  /** The digest of the group's rows, as 16 hex digits. */
  readonly digest: string;
}
