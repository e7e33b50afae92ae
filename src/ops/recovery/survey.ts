/**
 * A survey is the input of a recovery plan: the status of each node that responds, and the placement driver's last record of each
 * group. The types match the response of Admin.NodeStatus.
 */
import type { ClusterNode, GroupLoss, PendingSplit } from '../../client/index.js';
import type { Epoch } from '../../proto/epoch.js';
import type { GroupId, ReplicaId } from '../../raft/ids.js';
import type { KeyRange } from '../../rules/cluster/range-map.js';

export interface SurveyedReplica {
  readonly group: GroupId;
  readonly replicaId: ReplicaId;
  /** One of leader, follower, candidate, pre-candidate, learner and damaged. */
  readonly role: string;
  readonly lastTerm: number;
  readonly lastIndex: number;
  /** Absent in the survey of a stopped node. */
  readonly applied?: number;
  readonly pendingSplits?: readonly PendingSplit[];
  readonly behindPlacement?: true;
  /** Set if the replica is sound, but an earlier recovery has stopped it. */
  readonly discarded?: true;
  readonly migratingKeys?: boolean;
  readonly recoveryEpoch: number;
  readonly epoch: Epoch;
  readonly range: KeyRange;
  readonly configuration: {
    readonly voters: readonly ReplicaId[];
    readonly ackQuorum: number;
    readonly votersOutgoing: readonly ReplicaId[];
    readonly ackQuorumOutgoing: number;
  };
  readonly replicas: readonly SurveyedMember[];
}

export interface SurveyedMember {
  readonly replicaId: ReplicaId;
  readonly nodeId: string;
  readonly learner: boolean;
}

export interface SurveyedNode {
  readonly nodeId: string;
  readonly clusterId: string;
  /** The epoch of the latest recovery that the node took part in. */
  readonly recoveryEpoch: number;
  readonly lostNodes: readonly string[];
  readonly groups: readonly SurveyedReplica[];
  /** The highest cluster level that the node supports. This field and the following ones are absent for a stopped node. */
  readonly level?: number;
  readonly node?: ClusterNode;
  readonly recoveries?: readonly { readonly epoch: number; readonly lostNodes: readonly string[] }[];
  readonly unknownPeers?: readonly string[];
  readonly losses?: readonly GroupLoss[];
}

/** The placement driver's last record of a group. */
export interface PlacedGroupRecord {
  readonly group: GroupId;
  readonly epoch: Epoch;
  readonly range: KeyRange;
  readonly replicas: readonly SurveyedMember[];
}

export interface Survey {
  readonly nodes: readonly SurveyedNode[];
  /** Empty if no node could report the placement data. */
  readonly placed: readonly PlacedGroupRecord[];
  /** The ids of the nodes that the placement data lists, if a node could report them. */
  readonly members?: readonly string[];
}

/** A running replica and its node. */
export interface Survivor {
  readonly node: string;
  readonly replica: SurveyedReplica;
}

export const runs = ({ role }: SurveyedReplica): boolean => role !== 'damaged';

/** Returns the running replicas of each group, with the most up-to-date log first. The groups are sorted by id. */
export const survivorsOf = (survey: Survey): ReadonlyMap<GroupId, readonly Survivor[]> =>
  replicasOf(survey, runs);

/** Like `survivorsOf`, but with the discarded replicas of each group of which no replica of a later recovery epoch has survived. */
export function candidatesOf(survey: Survey): ReadonlyMap<GroupId, readonly Survivor[]> {
  const all = replicasOf(survey, (replica) => runs(replica) || replica.discarded === true);
  const current = (list: readonly Survivor[]): Survivor[] =>
    list.filter(({ replica }) => runs(replica) || replica.recoveryEpoch === list[0]?.replica.recoveryEpoch);
  return new Map([...all].map(([group, list]) => [group, current(list)]));
}

function replicasOf(
  { nodes }: Survey,
  counts: (replica: SurveyedReplica) => boolean,
): ReadonlyMap<GroupId, readonly Survivor[]> {
  const found = new Map<GroupId, Survivor[]>();
  for (const { nodeId: node, groups } of nodes)
    for (const replica of groups.filter(counts)) found.getOrInsert(replica.group, []).push({ node, replica });
  for (const list of found.values()) list.sort(furthestFirst);
  return new Map([...found].sort(([a], [b]) => a - b));
}

/** Returns the leader of the newest term among a group's replicas, which `survivorsOf` has ordered. */
export const leaderAmong = (list: readonly Survivor[]): Survivor | undefined =>
  list.find(
    ({ replica }) =>
      replica.role === 'leader' &&
      replica.recoveryEpoch === list[0]?.replica.recoveryEpoch &&
      replica.lastTerm === list[0].replica.lastTerm,
  );

/** Orders replicas by recovery epoch (newest first), then by last term and index as Raft does, then a running one first, and then by node id. */
function furthestFirst(a: Survivor, b: Survivor): number {
  return (
    b.replica.recoveryEpoch - a.replica.recoveryEpoch ||
    b.replica.lastTerm - a.replica.lastTerm ||
    b.replica.lastIndex - a.replica.lastIndex ||
    Number(runs(b.replica)) - Number(runs(a.replica)) ||
    (a.node < b.node ? -1 : 1)
  );
}

/** A survey of running nodes. */
export interface Surveyed extends Survey {
  /** The client address of each node that responded, by node id. */
  readonly addressOf: ReadonlyMap<string, string>;
  /** The sorted ids of all nodes that the responding nodes know of. */
  readonly known: readonly string[];
  /** The nodes that do not respond because they were refused as old copies. */
  readonly refused: readonly string[];
}
