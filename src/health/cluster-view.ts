/** Asks every node for its status, and combines the responses into a view of the nodes and groups. */

import {
  type Cluster,
  type ClusterNode,
  type GroupStatus,
  type KeyRange,
  type NodeStatus,
  type RailkvClient,
  RailkvError,
  type StatedCondition,
  type WithdrawalSummary,
} from '../client/index.js';
import { hasFault } from '../rules/cluster/node-condition.js';
import { DAY_MS } from '../rules/dates.js';
import { throwWhereAllRefuse } from './caller-refused.js';
import { contentOf } from './group-content.js';

export interface NodeView {
  readonly node: ClusterNode;
  /** Undefined if the node did not respond. `silence` then holds the error. */
  readonly status: NodeStatus | undefined;
  readonly silence: RailkvError | undefined;
}

export interface ReplicaView {
  readonly nodeId: string;
  readonly status: GroupStatus;
}

export interface GroupView {
  readonly group: number;
  /** A description of the group's data: `placement` (cluster metadata), `plain keys` (key-value data), or all or part of a railway line. */
  readonly holds: string;
  /** The replicas on the nodes that responded. */
  readonly replicas: readonly ReplicaView[];
  /** The leader with the highest term among the replicas that responded. */
  readonly leader: ReplicaView | undefined;
  /** All nodes that host a replica, including those that did not respond. */
  readonly members: readonly string[];
  /** The range in the routing table. It is set only if no replica responded. */
  readonly placedRange?: KeyRange;
}

export interface ClusterView {
  readonly cluster: Cluster;
  readonly nodes: readonly NodeView[];
  readonly groups: readonly GroupView[];
  /** The caller's wall clock when the nodes had responded, if the caller has given it. */
  readonly callerMs?: number | undefined;
  /** The list of withdrawn holders beside the caller's own CA file. */
  readonly callerWithdrawals?: WithdrawalSummary | undefined;
}

export const NODE_TIMEOUT_MS = 2_000;

/**
 * @param detail With `groups: false` the view omits the Raft groups, which makes the call cheap in a large cluster.
 * @throws RailkvError if the list of nodes cannot be read, or if every node rejects the caller.
 */
export async function viewCluster(
  client: RailkvClient,
  call: { readonly timeoutMs?: number },
  detail = { groups: true },
): Promise<ClusterView> {
  const cluster = await client.cluster.describe(call);
  const timeoutMs = call.timeoutMs ?? NODE_TIMEOUT_MS;
  const nodes = await Promise.all(
    cluster.nodes.map((node) => askNode(client, node, { ...detail, timeoutMs })),
  );
  throwWhereAllRefuse(nodes.map(({ silence }) => silence));
  return { cluster, nodes, groups: groupsOf(nodes) };
}

async function askNode(
  client: RailkvClient,
  node: ClusterNode,
  call: { readonly groups: boolean; readonly timeoutMs: number },
): Promise<NodeView> {
  try {
    const status = await client.cluster.nodeStatus(node.nodeId, call);
    return { node, status, silence: undefined };
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    return { node, status: undefined, silence: error };
  }
}

function groupsOf(nodes: readonly NodeView[]): GroupView[] {
  const replicasOf = new Map<number, ReplicaView[]>();
  for (const { node, status } of nodes) {
    for (const group of status?.groups ?? [])
      replicasOf.getOrInsert(group.group, []).push({ nodeId: node.nodeId, status: group });
  }
  return [...replicasOf]
    .sort(([a], [b]) => a - b)
    .map(([group, replicas]) => ({
      group,
      holds: newestContentOf(group, replicas),
      replicas,
      leader: leaderOf(replicas),
      members: membersOf(replicas),
    }));
}

/** Describes the group by the newest range among its replicas, because a lagging replica may not have applied a split yet. */
function newestContentOf(group: number, replicas: readonly ReplicaView[]): string {
  let newest: GroupStatus | undefined;
  for (const { status } of replicas)
    if (newest === undefined || status.epoch.rangeVersion > newest.epoch.rangeVersion) newest = status;
  return contentOf(group, newest?.range);
}

/** Returns the cluster level (the cluster-wide version number that enables features), or undefined if no node responded. */
export function clusterLevel(nodes: readonly NodeView[]): number | undefined {
  const known = nodes.flatMap(({ status }) => (status === undefined ? [] : [status.clusterLevel]));
  return known.length === 0 ? undefined : Math.max(...known);
}

/**
 * Returns the days until the node's certificate expires, by the node's own clock. The value is negative after expiry, and undefined
 * for a node without TLS.
 */
export function certificateDaysLeft({ certificateUntilMs, wallClockMs }: NodeStatus): number | undefined {
  return certificateUntilMs === 0 ? undefined : Math.floor((certificateUntilMs - wallClockMs) / DAY_MS);
}

/** Returns what a node has stated about itself: to the caller, or else to a peer. */
export function conditionOf(
  { nodes }: Pick<ClusterView, 'nodes'>,
  nodeId: string,
): StatedCondition | undefined {
  const own = nodes.find(({ node }) => node.nodeId === nodeId)?.status;
  if (own !== undefined) return own.condition;
  return nodes
    .flatMap(({ status }) => status?.peers ?? [])
    .find((peer) => peer.nodeId === nodeId && peer.condition)?.condition;
}

/** Returns the latest wall clock among the nodes that responded, in milliseconds since the epoch. Suspect clocks count only if all are. */
export function clusterTimeMs({ nodes }: ClusterView): number {
  const statuses = nodes.flatMap(({ status }) => status ?? []);
  const trusted = statuses.filter(({ condition }) => !hasFault(condition, 'clock'));
  return Math.max(0, ...(trusted.length > 0 ? trusted : statuses).map(({ wallClockMs }) => wallClockMs));
}

/** Picks the leader with the highest term. A leader with a lower term has been deposed and does not know it yet. */
function leaderOf(replicas: readonly ReplicaView[]): ReplicaView | undefined {
  let leader: ReplicaView | undefined;
  for (const replica of replicas) {
    if (replica.status.role !== 'leader') continue;
    if (leader === undefined || replica.status.term > leader.status.term) leader = replica;
  }
  return leader;
}

/** Returns the members according to the replica with the newest configuration. */
function membersOf(replicas: readonly ReplicaView[]): string[] {
  let newest: GroupStatus | undefined;
  for (const { status } of replicas) {
    if (newest === undefined || status.epoch.confVersion > newest.epoch.confVersion) newest = status;
  }
  return (newest?.replicas ?? []).map((replica) => replica.nodeId).sort();
}

/** Returns the number of committed entries that a replica has not applied, or 0 if the group has no leader to compare it with. */
export const lagOf = ({ leader }: GroupView, { status }: ReplicaView): number =>
  Math.max(0, (leader?.status.commit ?? 0) - status.applied);

/**
 * Returns the nodes of the voters that must catch up before they can acknowledge a sale. The leader states them. If it did not respond,
 * they are the voters that lack entries which another replica has already compacted.
 */
export function laggingOf({ leader, replicas }: GroupView): readonly string[] {
  if (leader !== undefined) return leader.status.lagging ?? [];
  const compacted = Math.max(...replicas.map(({ status }) => status.firstIndex - 1));
  return replicas
    .filter(
      ({ status: { role, lastIndex } }) => role !== 'learner' && role !== 'damaged' && lastIndex < compacted,
    )
    .map(({ nodeId }) => nodeId);
}

/** The JSON form of a replica in `status` and `group show`. */
export const replicaJson = ({ nodeId, status }: ReplicaView) => ({
  nodeId,
  replicaId: status.replicaId,
  role: status.role,
  term: status.term,
  commit: status.commit,
  applied: status.applied,
  firstIndex: status.firstIndex,
  lastIndex: status.lastIndex,
  checkpointIndex: status.checkpointIndex,
  asleep: status.asleep,
  damage: status.damage,
  dispute: status.dispute,
  digest: status.digest,
});
