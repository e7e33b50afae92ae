/** Types of the recovery from a lost quorum. */

/** One node's part of a plan to recover from lost quorum. See `railkv recover`. */
export interface RecoveryRequest {
  /** The id of the cluster. */
  readonly clusterId: string;
  /** The number of this recovery, which is higher than that of earlier recoveries. */
  readonly recoveryEpoch: number;
  /** The plan's random id, which distinguishes two recoveries with the same epoch. */
  readonly recoveryId: string;
  /** The nodes that are declared permanently lost. The node rejects their connections from now on. */
  readonly lostNodes: readonly string[];
  /**
   * The action for each of the node's affected replicas. The request fails if a replica's id or last log entry differs from the
   * plan.
   */
  readonly replicas: readonly {
    readonly group: number;
    readonly replicaId: number;
    readonly lastTerm: number;
    readonly lastIndex: number;
    /** The replica id of the group's only voter after the recovery. */
    readonly successor: number;
    /** If true, this replica becomes the group's only voter. Otherwise it stops and keeps its data. */
    readonly takeOver: boolean;
    /** The minimum configuration version of the group after the recovery. */
    readonly confVersion: number;
  }[];
}

/** @deprecated Use `RecoveryRequest`. */
export type RecoveryOrder = RecoveryRequest;
