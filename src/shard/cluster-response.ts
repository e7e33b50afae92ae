/** Builds the response of GetCluster from a routing table, so that nodes with and without a replica of group 0 report the same. */

import type { pb } from '../proto/index.js';
import { salesToWire } from '../proto/placement-names.js';
import { leaderZonesToWire } from '../rules/cluster/leader-zones.js';
import { roomSettingsToWire } from '../rules/orders/rooms.js';
import { trustedAgenciesToWire } from '../rules/orders/sellers.js';
import { nodeToWire } from './descriptor.js';
import type { PlacementView } from './placement-view.js';

/** A node without a replica of group 0 takes these from its configuration. The numbers are used only if the routing table lacks them. */
interface ClusterFacts {
  readonly clusterId: string;
  readonly defaultReplicas: number;
  readonly defaultAckQuorum: number;
}

export function clusterResponse(
  view: PlacementView,
  { clusterId, defaultReplicas, defaultAckQuorum }: ClusterFacts,
  answeredBy: string,
): pb.GetClusterResponse.$Properties {
  return {
    clusterId,
    revision: view.revision,
    nodes: view.nodes().map(nodeToWire),
    defaultReplicas: view.defaults.defaultReplicas || defaultReplicas,
    defaultAckQuorum: view.defaults.defaultAckQuorum || defaultAckQuorum,
    answeredBy,
    level: view.level,
    sales: salesToWire(view.sales),
    ...trustedAgenciesToWire(view.trustedAgencies),
    ...(view.buyerNaming && { buyerNaming: view.buyerNaming }),
    rooms: view.rooms.map(roomSettingsToWire),
    leaderZones: leaderZonesToWire(view.leaderZones),
    recoveryEpoch: view.recoveries.at(-1)?.epoch ?? 0,
    ...(view.salesStopped && { salesStopped: true }),
  };
}
