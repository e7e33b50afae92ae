/** The request and the progress of `cluster.changeGroup`. */

import type { Route } from '../routing/cluster-types.js';

/**
 * A change to one group. When a replica is added, removed or moved, `ackQuorum` optionally sets a new ack quorum in the same
 * change.
 *
 * Removing a voter that is unreachable, or adding one beside it, is a repair and keeps the wanted number of voters. Otherwise adding
 * or removing a voter is a resize, which sets that number. `voters` states the wanted number explicitly.
 */
export type GroupChange =
  | { readonly kind: 'setAckQuorum'; readonly ackQuorum: number }
  | { readonly kind: 'transferLeader'; readonly node: string }
  /** Moves the keys from the encoded `key` onwards into a new group on the same nodes. */
  | { readonly kind: 'split'; readonly key: Uint8Array }
  /** Adds a replica. With `learner`, it remains a learner: it receives the log but never votes. */
  | {
      readonly kind: 'addReplica';
      readonly node: string;
      readonly learner?: boolean;
      readonly ackQuorum?: number;
      readonly voters?: number;
    }
  | {
      readonly kind: 'removeReplica';
      readonly node: string;
      readonly ackQuorum?: number;
      readonly voters?: number;
    }
  | {
      readonly kind: 'moveReplica';
      readonly from: string;
      readonly to: string;
      readonly ackQuorum?: number;
    };

/** The size of a group's configuration. */
export interface VoteCounts {
  /** The number of voters. */
  readonly voters: number;
  /** How many replicas must have a write on disk before it is acknowledged. */
  readonly ackQuorum: number;
}

/** The progress of `cluster.changeGroup`. */
export interface GroupChangeProgress {
  /** True once the change is in effect. */
  readonly done: boolean;
  /** Describes what the change is waiting for. Once it is done, this is empty or says that another change was requested since. */
  readonly doing: string;
  /** The current number of voters and ack quorum. */
  readonly now: VoteCounts;
  /** The number of voters and ack quorum after the change. */
  readonly after: VoteCounts;
  /** How the change is recorded. Absent for a split. */
  readonly request?: {
    /** The number of voters and the ack quorum that the cluster maintains from now on. */
    readonly wanted: VoteCounts;
    /** A `repair` adds or removes a voter and keeps the wanted number. A `resize` changes that number. */
    readonly kind: 'repair' | 'resize' | 'other';
    /** The placement operator that carries out the change, or 0 if it has none yet. */
    readonly operatorId: number;
    /** True if the request is recorded in the group's own log, because the placement driver has no leader. */
    readonly direct: boolean;
  };
  /** The group's current route. */
  readonly route: Route;
  /** After a completed split, the route of the new group, which starts at the split key. */
  readonly child?: Route;
}
