/** Types of the recovery from a lost quorum. */

/**
 * One node's part of a plan to recover from lost quorum. See `railkv recover`.
 * @internal
 */
export interface RecoveryRequest {
  /** The id of the cluster. */
  readonly clusterId: string;
  /** The number of this recovery, which is higher than that of earlier recoveries. */
  readonly recoveryEpoch: number;
  /** The plan's random id, which distinguishes two recoveries with the same epoch. */
  readonly recoveryId: string;
  /** The nodes that are declared permanently lost. The node rejects their connections from now on. */
  readonly lostNodes: readonly string[];
  /** The format of the plan. Without it, the node assumes that sales may be lost, and refuses to take over before a split. */
  readonly planFormat?: number;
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
    /** True if the group may have lost acknowledged sales. */
    readonly mayLose?: boolean;
    /** True if a split in the log of an earlier replica of this request creates this replica. */
    readonly isPending?: boolean;
    /** The keys that leave the group, in descending order. They become the new `group` if `keep` is set, and are deleted otherwise. */
    readonly cuts?: readonly { readonly key: Uint8Array; readonly group: number; readonly keep: boolean }[];
    /** If set, the group keeps its members. Its leader stops its purchases, or resets it and makes the cuts. */
    readonly repair?: 'stop' | 'reset';
    /** For a repair, the group's range version when the plan was made. */
    readonly rangeVersion?: number;
    /** The children of splits in the replica's log that get no replica on the node. */
    readonly unwantedChildren?: readonly number[];
    /** True if the placement driver must still learn of the group's last split, whose child is gone. */
    readonly keepsRangeVersion?: boolean;
    /** True if other groups continue with this group's keys. A replica that cannot run is then deleted. */
    readonly remove?: boolean;
  }[];
}
