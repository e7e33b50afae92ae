/** What all nodes say of themselves, put together: each node's answer or silence, and each group as its replicas see it. */

import {
  type Cluster,
  type ClusterNode,
  type GroupStatus,
  type NodeStatus,
  type RailkvClient,
  RailkvError,
} from '../../client/index.js';
import { contentOf } from '../group-content.js';
import { throwWhereAllRefuse } from './caller-refused.js';

export interface AskedNode {
  readonly node: ClusterNode;
  /** Absent when it did not answer. */
  readonly status: NodeStatus | undefined;
  readonly silence: RailkvError | undefined;
}

export interface ReplicaView {
  readonly nodeId: string;
  readonly status: GroupStatus;
}

export interface GroupView {
  readonly group: number;
  /** What it holds: `placement`, `plain keys`, a line, or the part of one. */
  readonly holds: string;
  /** By node id; only replicas that could be asked. */
  readonly replicas: readonly ReplicaView[];
  /** The replica that leads in the highest term known, if it could be asked. */
  readonly leader: ReplicaView | undefined;
  /** Nodes that carry a replica, asked or not. */
  readonly members: readonly string[];
}

export interface ClusterView {
  readonly cluster: Cluster;
  readonly nodes: readonly AskedNode[];
  readonly groups: readonly GroupView[];
}

export const NODE_TIMEOUT_MS = 2_000;
const DAY_MS = 86_400_000;

/** @throws RailkvError when not even the list of nodes can be had, or every node refuses the caller */
export async function viewCluster(
  client: RailkvClient,
  call: { readonly timeoutMs?: number },
): Promise<ClusterView> {
  const cluster = await client.cluster.describe(call);
  const timeoutMs = call.timeoutMs ?? NODE_TIMEOUT_MS;
  const nodes = await Promise.all(cluster.nodes.map((node) => askNode(client, node, timeoutMs)));
  throwWhereAllRefuse(nodes.map(({ silence }) => silence));
  return { cluster, nodes, groups: groupsOf(nodes) };
}

async function askNode(client: RailkvClient, node: ClusterNode, timeoutMs: number): Promise<AskedNode> {
  try {
    const status = await client.cluster.nodeStatus(node.nodeId, { groups: true, timeoutMs });
    return { node, status, silence: undefined };
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    return { node, status: undefined, silence: error };
  }
}

function groupsOf(nodes: readonly AskedNode[]): GroupView[] {
  const replicasOf = new Map<number, ReplicaView[]>();
  for (const { node, status } of nodes) {
    for (const group of status?.groups ?? []) {
      const replicas = replicasOf.get(group.group) ?? [];
      replicas.push({ nodeId: node.nodeId, status: group });
      replicasOf.set(group.group, replicas);
    }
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

/** By the newest range that a replica of it knows: one that is behind has not heard of a split. */
function newestContentOf(group: number, replicas: readonly ReplicaView[]): string {
  let newest: GroupStatus | undefined;
  for (const { status } of replicas)
    if (newest === undefined || status.epoch.rangeVersion > newest.epoch.rangeVersion) newest = status;
  return contentOf(group, newest?.range);
}

/** What is switched on; undefined while no node answers. */
export function clusterLevel(nodes: readonly AskedNode[]): number | undefined {
  const known = nodes.flatMap(({ status }) => (status === undefined ? [] : [status.clusterLevel]));
  return known.length === 0 ? undefined : Math.max(...known);
}

/** By the node's own clock; negative: it has expired. @returns undefined for a node without TLS */
export function certificateDaysLeft({ certificateUntilMs, wallClockMs }: NodeStatus): number | undefined {
  return certificateUntilMs === 0 ? undefined : Math.floor((certificateUntilMs - wallClockMs) / DAY_MS);
}

/** A replica that believes to lead while another leads in a higher term has been deposed and does not know yet. */
function leaderOf(replicas: readonly ReplicaView[]): ReplicaView | undefined {
  let leader: ReplicaView | undefined;
  for (const replica of replicas) {
    if (replica.status.role !== 'leader') continue;
    if (leader === undefined || replica.status.term > leader.status.term) leader = replica;
  }
  return leader;
}

/** As the replica with the newest configuration knows them. */
function membersOf(replicas: readonly ReplicaView[]): string[] {
  let newest: GroupStatus | undefined;
  for (const { status } of replicas) {
    if (newest === undefined || status.epoch.confVersion > newest.epoch.confVersion) newest = status;
  }
  return (newest?.replicas ?? []).map((replica) => replica.nodeId).sort();
}

/** As `status` and `group show` give it to programs. */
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
