/**
 * Converts protobuf messages about the cluster to the SDK's plain types. Bytes are copied, because a decoded `bytes` field is a
 * view that keeps the whole message in memory.
 */

import type { pb } from '../../proto/index.js';
import { salesFromWire } from '../../proto/placement-names.js';
import { trustedAgenciesFromWire } from '../../rules/orders/sellers.js';
import type { Cluster, ClusterNode, Epoch, KeyRange, Replica, Route } from './cluster-types.js';

const NO_BYTES = new Uint8Array(0);

export function copyOf(bytes: Uint8Array | null | undefined): Uint8Array {
  return bytes === null || bytes === undefined || bytes.length === 0 ? NO_BYTES : new Uint8Array(bytes);
}

/** The value of NODE_STATE_REMOVED. Removed nodes are omitted from results. */
const REMOVED = 3;

export function clusterFrom(response: pb.GetClusterResponse): Cluster {
  return {
    clusterId: response.clusterId,
    revision: response.revision,
    nodes: response.nodes.filter(({ state }) => state !== REMOVED).map(nodeFrom),
    defaultReplicas: response.defaultReplicas,
    defaultAckQuorum: response.defaultAckQuorum,
    answeredBy: response.answeredBy,
    sales: salesFromWire(response.sales),
    ...trustedAgenciesFromWire(response.trustedAgencies),
    ...(response.buyerNaming && { buyerNaming: response.buyerNaming }),
    ...(response.level > 0 && { level: response.level }),
    ...(response.salesStopped && { salesStopped: true }),
    ...(response.leaderZones.length > 0 && {
      leaderZones: response.leaderZones.map(({ line, zone }) => ({ line, zone })),
    }),
    services: [...response.services],
    ...(response.nextOpeningMs > 0 && { nextOpeningMs: response.nextOpeningMs }),
  };
}

export function nodeFrom(node: pb.NodeDescriptor): ClusterNode {
  return {
    nodeId: node.nodeId,
    clientAddress: node.clientAddress,
    peerAddress: node.peerAddress,
    labels: { ...node.labels },
    placement: node.placement,
    ...(node.joinId !== '' && { joined: true }),
  };
}

/** It accepts a message that is not decoded, because the routes of a RailkvError need not be. */
export function routeFrom(route: pb.Route.$Properties): Route {
  return {
    group: route.group ?? 0,
    range: rangeFrom(route.range),
    epoch: epochFrom(route.epoch),
    replicas: (route.replicas ?? []).map(replicaFrom),
    leaderReplicaId: route.leaderReplicaId ?? 0,
    ackQuorum: route.ackQuorum ?? 0,
  };
}

export function rangeFrom(range: pb.KeyRange.$Properties | null | undefined): KeyRange {
  return { start: copyOf(range?.start), end: copyOf(range?.end) };
}

export function epochFrom(epoch: pb.Epoch.$Properties | null | undefined): Epoch {
  return { confVersion: epoch?.confVersion ?? 0, rangeVersion: epoch?.rangeVersion ?? 0 };
}

export function replicaFrom(replica: pb.Replica.$Properties): Replica {
  return {
    replicaId: replica.replicaId ?? 0,
    nodeId: replica.nodeId ?? '',
    learner: replica.learner ?? false,
  };
}
