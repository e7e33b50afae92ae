/** A recovery plan, as it is stored in its file. */
import type { GroupId, ReplicaId } from '../../raft/ids.js';
import type { Loss } from './loss.js';
import type { SurveyedMember } from './survey.js';

export interface PlannedReplica {
  readonly node: string;
  readonly replicaId: ReplicaId;
  readonly lastTerm: number;
  readonly lastIndex: number;
  /** True if an earlier recovery has stopped the replica. */
  readonly isDiscarded?: boolean;
}

/** Takes the keys from `start` to `end` out of a group. The keys are written in hex. */
export interface PlannedCut {
  readonly start: string;
  readonly end: string;
  /** The group that has the keys afterwards. */
  readonly owner: GroupId;
  /** The id of the child of the split. It is `owner` if the rows become a new group, and otherwise they are deleted. */
  readonly child: GroupId;
}

/** The changes to a group's keys. Plan files written by older versions lack these fields. */
export interface RangeChanges {
  readonly group: GroupId;
  /** In descending order of keys. */
  readonly cuts?: readonly PlannedCut[];
  /** True if the group may have sold the keys that it gives up, so that its orders are saved first. */
  readonly hasSoldThem?: boolean;
}

export interface PlannedGroup extends RangeChanges {
  readonly survivor: PlannedReplica;
  /** The survivor's new replica id. It becomes the group's only voter. */
  readonly successor: ReplicaId;
  /** The replicas that are discarded. They hold no acknowledged entry that the survivor lacks. */
  readonly others: readonly (PlannedReplica & { readonly behind: number })[];
  readonly lost: readonly SurveyedMember[];
  readonly loss: Loss;
  /** A description of the possible data loss, for the operator. */
  readonly verdict: string;
  readonly confVersion: number;
  /** True if the survivor does not exist until its node applies a split in the log of another survivor. */
  readonly isPending?: boolean;
  /** The children of splits in the survivor's log that are not created, because newer groups have their keys. */
  readonly unwantedChildren?: readonly GroupId[];
  /** True if group 0 must still learn of the group's last split, whose child is gone. */
  readonly keepsRangeVersion?: boolean;
}

/** A running group that an earlier recovery has left in conflict with group 0 or with another group. It keeps its members. */
export interface RepairedGroup extends RangeChanges {
  readonly rangeVersion: number;
  readonly mayLose: boolean;
}

/** A group without any survivor, whose keys continue from the older rows of other groups. Its own sales are lost. */
export interface AbsorbedGroup {
  readonly group: GroupId;
  readonly into: readonly GroupId[];
}

/** A group without any survivor for some or all of its keys. */
export interface GoneGroup {
  readonly group: GroupId;
  readonly nodes: readonly string[];
}

/** A group that could not elect a new leader, but needs no recovery because its current leader is alive and can commit. */
export interface LedGroup {
  readonly group: GroupId;
  readonly leader: string;
  readonly voters: number;
  readonly votersLeft: number;
  readonly ackQuorum: number;
}

export interface RecoveryPlan {
  /** See `RECOVERY_PLAN_FORMAT`. Plan files written by older versions lack this field, and all other optional ones. */
  readonly format?: number;
  readonly clusterId: string;
  readonly recoveryEpoch: number;
  /** A random id of this plan. Nodes permanently reject peers that took part in a different recovery with the same epoch. */
  readonly recoveryId: string;
  /** The ids of the nodes that are declared lost, sorted. */
  readonly lostNodes: readonly string[];
  /** The ids of the nodes that take part, sorted. */
  readonly nodes: readonly string[];
  readonly groups: readonly PlannedGroup[];
  readonly gone: readonly GoneGroup[];
  /** The groups that are left unchanged because they still have a leader. */
  readonly led?: readonly LedGroup[];
  readonly repairs?: readonly RepairedGroup[];
  readonly absorbed?: readonly AbsorbedGroup[];
  /** The nodes that group 0 does not list, although they respond or are members of running groups. They are admitted again. */
  readonly forgotten?: readonly string[];
  /** The number of groups that can elect a leader without a recovery. */
  readonly healthy: number;
}

/** Whether applying the plan would change nothing. */
export const isEmptyPlan = ({ groups, repairs = [], forgotten = [] }: RecoveryPlan): boolean =>
  groups.length + repairs.length + forgotten.length === 0;
