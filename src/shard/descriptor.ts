/**
 * The descriptors of nodes and groups that group 0 (the placement driver) stores, and their wire form. A decoded descriptor
 * shares no buffers with the message that it came from.
 */

import { fail } from '../env/invariant.js';
import { compareText } from '../env/sorted.js';
import { type Epoch, FIRST_EPOCH } from '../proto/epoch.js';
import { pb } from '../proto/index.js';
import { PLACEMENT_GROUP, prefixEnd } from '../proto/keys.js';
import { NODE_HEALTHS, NODE_STATES, type NodeHealth, type NodeState } from '../proto/placement-names.js';
import { levelFromWire, levelToWire } from '../proto/versions.js';
import { type GroupId, type ReplicaId, replicaId, type Term } from '../raft/ids.js';
import type { KeyRange } from '../rules/cluster/range-map.js';
import { majorityOf } from '../rules/quorums.js';
import type { Member } from '../store/state/group-meta.js';
import { BUCKET_PLACEMENT } from '../store/state/key-bytes.js';
import { type GroupIntent, intentFromWire, intentToWire, type WantedState, wantedState } from './intent.js';

/** The group that the bootstrap creates for all plain keys, which are the keys of the general key-value API. */
export const PLAIN_GROUP: GroupId = 1;
/** The first group id that is assigned to a rail line. */
export const FIRST_LINE_GROUP: GroupId = 2;

/** The key prefix of the single bucket that holds all of group 0's state. No other group's range includes it. */
const PLACEMENT_SPACE = Uint8Array.of(BUCKET_PLACEMENT);
export const PLACEMENT_BUCKET = String.fromCharCode(BUCKET_PLACEMENT);
const PLACEMENT_RANGE: KeyRange = { start: PLACEMENT_SPACE, end: prefixEnd(PLACEMENT_SPACE) };

export interface PlacedNode {
  readonly node: string;
  readonly peerAddress: string;
  readonly clientAddress: string;
  /** Sorted by key. */
  readonly labels: ReadonlyMap<string, string>;
  /** True if the node has a replica of group 0. */
  readonly placement: boolean;
  readonly revision: number;
  readonly state: NodeState;
  /** The node's health (up, disconnected or down), as last recorded in the log of group 0. */
  readonly health: NodeHealth;
  /** The railkv version that the node last reported. */
  readonly version: string;
  /** A random id that the node chose when it joined, which makes a retried join idempotent. It is empty for the initial nodes. */
  readonly joinId: string;
  readonly healthSinceMs: number;
  readonly stateSinceMs: number;
  /**
   * The highest cluster level (see cluster-level.ts) that the node supports. It is recorded at the join and when the level is
   * raised.
   */
  readonly level: number;
  /** True if an administrator declared the node's disk lost. */
  readonly lost: boolean;
}

/**
 * A group id that is reserved for the child of a split. The reservation is valid only while the parent group still has this
 * `rangeVersion`. Every split increases that counter, so only one split can use the reserved id.
 */
export interface SplitReservation {
  readonly key: Uint8Array;
  readonly child: GroupId;
  readonly rangeVersion: number;
}

export interface PlacedGroup {
  readonly group: GroupId;
  readonly range: KeyRange;
  readonly epoch: Epoch;
  /** The first replica is the preferred leader. */
  readonly replicas: readonly Member[];
  readonly ackQuorum: number;
  /** The revision of group 0 at which this descriptor last changed. */
  readonly revision: number;
  readonly createdAtMs: number;
  /** The last reported leader. Its replica id is 0 if none has been reported. */
  readonly leader: PlacedLeader;
  /** Absent until the cluster has `LEVEL_OF.intents` and the group's leader has reported. Read it through `wantedOf`. */
  readonly intent?: GroupIntent;
  /** For a group without an intent: the desired number of voters, or 0 for the cluster's default. */
  readonly wantedReplicas: number;
  /**
   * The nodes on which the placement driver has added a learner that is not promoted yet. The driver removes an unneeded learner
   * only if it is in this list or on a removed node. The list exists only in group 0, not in the group's own log.
   */
  readonly placementLearners: readonly string[];
  /**
   * For a group without an intent: the ack quorum that it had before it was recovered from a lost quorum. It is present only while
   * it is higher than `ackQuorum` and still has to be restored.
   */
  readonly keptAckQuorum?: number;
  readonly split?: SplitReservation;
}

export interface PlacedLeader {
  readonly replica: ReplicaId;
  readonly term: Term;
}

const NO_LEADER: PlacedLeader = { replica: 0, term: 0 };

/** Returns the group's wanted state. For a group without an intent, it is derived from the fields that older versions wrote. */
export const wantedOf = (group: PlacedGroup, defaultReplicas: number): WantedState =>
  group.intent?.wanted ??
  wantedState(group.wantedReplicas || defaultReplicas, Math.max(group.ackQuorum, group.keptAckQuorum ?? 0));

/** Sets the group's intent. The released field `wantedReplicas` mirrors it, because older clients read that field. */
export function withIntent(
  { keptAckQuorum: _replaced, ...group }: PlacedGroup,
  intent: GroupIntent,
): PlacedGroup {
  return { ...group, intent, wantedReplicas: intent.wanted.voters };
}

/** Returns the descriptor of a new group. Replica ids count from 1 in the order of `nodes`. */
export function newGroup(
  group: GroupId,
  range: KeyRange,
  nodes: readonly string[],
  creation: { readonly ackQuorum: number; readonly revision: number; readonly createdAtMs: number },
): PlacedGroup {
  if (new Set(nodes).size !== nodes.length || nodes.length === 0)
    fail(`group ${group} needs at least one node, and no node twice`);
  const replicas = nodes.map((node, at) => ({ replica: replicaId(0, at + 1), node, learner: false }));
  const fresh = { epoch: FIRST_EPOCH, leader: NO_LEADER, wantedReplicas: 0, placementLearners: [] };
  return { group, range, replicas, ...fresh, ...creation };
}

/**
 * Returns the initial descriptor of group 0. It depends only on the initial nodes, because each of them must create its replica
 * of group 0 before that group can serve any request. The ack quorum is a majority.
 */
export function placementGroup(nodes: readonly PlacedNode[], createdAtMs = 0): PlacedGroup {
  const carriers = nodes
    .filter((node) => node.placement)
    .map((node) => node.node)
    .sort(compareText);
  const ackQuorum = majorityOf(carriers.length);
  const creation = { ackQuorum, revision: 1, createdAtMs };
  return {
    ...newGroup(PLACEMENT_GROUP, PLACEMENT_RANGE, carriers, creation),
    wantedReplicas: carriers.length,
  };
}

export function nodeToWire(node: PlacedNode): pb.NodeDescriptor {
  return {
    nodeId: node.node,
    peerAddress: node.peerAddress,
    clientAddress: node.clientAddress,
    labels: Object.fromEntries(node.labels),
    placement: node.placement,
    revision: node.revision,
    state: NODE_STATES.indexOf(node.state),
    health: NODE_HEALTHS.indexOf(node.health),
    version: node.version,
    joinId: node.joinId,
    healthSinceMs: node.healthSinceMs,
    stateSinceMs: node.stateSinceMs,
    level: levelToWire(node.level),
    lost: node.lost,
  };
}

export function nodeFromWire(wire: pb.NodeDescriptor): PlacedNode {
  const labels = Object.entries(wire.labels).sort((a, b) => compareText(a[0], b[0]));
  return {
    node: wire.nodeId,
    peerAddress: wire.peerAddress,
    clientAddress: wire.clientAddress,
    labels: new Map(labels),
    placement: wire.placement,
    revision: wire.revision,
    state: NODE_STATES[wire.state] ?? 'active',
    health: NODE_HEALTHS[wire.health] ?? 'up',
    version: wire.version,
    joinId: wire.joinId,
    healthSinceMs: wire.healthSinceMs,
    stateSinceMs: wire.stateSinceMs,
    level: levelFromWire(wire.level),
    lost: wire.lost,
  };
}

export function groupToWire(group: PlacedGroup): pb.GroupDescriptor.$Properties {
  return {
    group: group.group,
    range: { start: group.range.start, end: group.range.end },
    epoch: { ...group.epoch },
    replicas: group.replicas.map(replicaToWire),
    ackQuorum: group.ackQuorum,
    revision: group.revision,
    createdAtMs: group.createdAtMs,
    leaderReplicaId: group.leader.replica,
    leaderTerm: group.leader.term,
    wantedReplicas: group.wantedReplicas,
    placementLearners: [...group.placementLearners],
    ...(group.keptAckQuorum !== undefined && { keptAckQuorum: group.keptAckQuorum }),
    ...(group.intent && { intent: intentToWire(group.intent) }),
    split: group.split === undefined ? null : { ...group.split },
  };
}

export function groupFromWire(wire: pb.GroupDescriptor): PlacedGroup {
  const split = reservationFromWire(wire.split);
  return {
    group: wire.group,
    range: {
      start: Uint8Array.from(wire.range?.start ?? []),
      end: Uint8Array.from(wire.range?.end ?? []),
    },
    epoch: { confVersion: wire.epoch?.confVersion ?? 0, rangeVersion: wire.epoch?.rangeVersion ?? 0 },
    replicas: replicasFromWire(wire.replicas),
    ackQuorum: wire.ackQuorum,
    revision: wire.revision,
    createdAtMs: wire.createdAtMs,
    leader: { replica: wire.leaderReplicaId, term: wire.leaderTerm },
    wantedReplicas: wire.wantedReplicas,
    placementLearners: [...wire.placementLearners],
    ...(wire.keptAckQuorum > 0 && { keptAckQuorum: wire.keptAckQuorum }),
    ...(wire.intent && { intent: intentFromWire(wire.intent) }),
    ...(split && { split }),
  };
}

export const replicasFromWire = (replicas: readonly pb.Replica[]): Member[] =>
  replicas.map((replica) => ({
    replica: replica.replicaId,
    node: replica.nodeId,
    learner: replica.learner,
  }));

/**
 * Returns the part of a descriptor that a client needs to route requests.
 * @param leader a hint, or 0 if the leader is unknown
 */
export function routeToWire(group: PlacedGroup, leader: ReplicaId): pb.Route {
  return {
    group: group.group,
    range: { start: group.range.start, end: group.range.end },
    epoch: { ...group.epoch },
    replicas: group.replicas.map(replicaToWire),
    leaderReplicaId: leader,
    ackQuorum: group.ackQuorum,
  };
}

const replicaToWire = (replica: Member): pb.Replica => ({
  replicaId: replica.replica,
  nodeId: replica.node,
  learner: replica.learner,
});

export const encodeNode = (node: PlacedNode): Uint8Array =>
  pb.NodeDescriptor.encode(nodeToWire(node)).finish();
export const encodeGroup = (group: PlacedGroup): Uint8Array =>
  pb.GroupDescriptor.encode(groupToWire(group)).finish();
export const decodeNode = (bytes: Uint8Array): PlacedNode => nodeFromWire(pb.NodeDescriptor.decode(bytes));
export const decodeGroup = (bytes: Uint8Array): PlacedGroup =>
  groupFromWire(pb.GroupDescriptor.decode(bytes));

export function reservationFromWire(
  wire: pb.SplitReservation | null | undefined,
): SplitReservation | undefined {
  if (!wire) return undefined;
  return {
    key: Uint8Array.from(wire.key),
    child: wire.child,
    rangeVersion: wire.rangeVersion,
  };
}
