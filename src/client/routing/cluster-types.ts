/** Types of the cluster API: the cluster, its nodes and its routes. */

import type { Epoch } from '../../proto/epoch.js';
import type { RailkvError } from '../../proto/errors.js';
import type { SalesMode } from '../../proto/placement-names.js';
import type { LeaderZone } from '../../rules/cluster/leader-zones.js';
import type { KeyRange } from '../../rules/cluster/range-map.js';

export type { Epoch, KeyRange, LeaderZone, SalesMode };

/** A node of the cluster. */
export interface ClusterNode {
  /** The id of the node. */
  readonly nodeId: string;
  /** The `host:port` at which the node serves clients. */
  readonly clientAddress: string;
  /** The `host:port` at which the node serves other nodes. */
  readonly peerAddress: string;
  /** The node's labels, such as `zone` and `host`. */
  readonly labels: Readonly<Record<string, string>>;
  /** True if the node hosts a replica of the placement driver (group 0). */
  readonly placement: boolean;
  /** Present if the node joined after the cluster was created. */
  readonly joined?: true;
}

/** The cluster as recorded by the placement driver. */
export interface Cluster {
  /** The id of the cluster. */
  readonly clusterId: string;
  /** The revision of the placement driver's state that this description reflects. */
  readonly revision: number;
  /** The nodes, without those that were removed. */
  readonly nodes: readonly ClusterNode[];
  /** The number of voting replicas that a new group gets. */
  readonly defaultReplicas: number;
  /** The ack quorum of a new group: how many replicas must have a write on disk before it is acknowledged. */
  readonly defaultAckQuorum: number;
  /** The id of the node that responded. */
  readonly answeredBy: string;
  /**
   * The sales mode, which applies to tickets without a price. `open`: their buyers are not notified. `notify`: they are.
   * `paid`: as `notify`, and buyers get no ticket without a price even if no line has fares.
   */
  readonly sales: SalesMode;
  /** The agencies that may sell without a payment where tickets have a price. It is absent if no list was ever set, which trusts none. */
  readonly trustedAgencies?: readonly string[];
  /** The fingerprint of the settings with which gateways name the buyers who sign in. It is absent until a gateway has recorded one. */
  readonly buyerNaming?: string;
  /**
   * The cluster level.
   * @internal
   */
  readonly level?: number;
  /** Present while a restore stops all sales. */
  readonly salesStopped?: true;
  /** The preferred zones for leaders, sorted by line. It is absent if there are none. */
  readonly leaderZones?: readonly LeaderZone[];
  /** The addresses (`host:port`) of the service processes that are currently connected. Orders are placed and paid there. */
  readonly services: readonly string[];
  /**
   * A hint for warming up: when the next waiting room, or the next sale of a run on the responding node, opens, in milliseconds since
   * the epoch. Absent if that node knows of none.
   */
  readonly nextOpeningMs?: number;
}

/** Whether this client can use one node. */
export interface NodeProbe {
  /** The node's id. */
  readonly nodeId: string;
  /** The node's client address. */
  readonly address: string;
  /** Why the node cannot be used, such as UNREACHABLE or WRONG_CLUSTER. Absent if it can. */
  readonly error?: RailkvError;
}

/** One member of a Raft group. */
export interface Replica {
  /** The id of the replica, which is never reused within its group. */
  readonly replicaId: number;
  /** The id of the node. */
  readonly nodeId: string;
  /** True if the replica receives the log but does not vote. */
  readonly learner: boolean;
}

/** Says which group holds a range of keys, and which nodes host that group. */
export interface Route {
  /** The id of the Raft group. */
  readonly group: number;
  /** The range of encoded keys that the group holds. */
  readonly range: KeyRange;
  /** The versions of the group's membership and key range, by which stale routes are detected. */
  readonly epoch: Epoch;
  /** The members of the group. */
  readonly replicas: readonly Replica[];
  /** The last known leader, or 0 if it is unknown. It may be out of date. */
  readonly leaderReplicaId: number;
  /** How many replicas must have a write on disk before it is acknowledged. */
  readonly ackQuorum: number;
}

/** Selects routes. If no field is set, all routes are selected. An empty list selects nothing. */
export interface RoutesQuery {
  /** Selects the routes of these lines. */
  readonly lines?: readonly string[];
  /** Selects the routes of these encoded keys. */
  readonly keys?: readonly Uint8Array[];
  /** Selects the routes of the groups with these ids. */
  readonly groups?: readonly number[];
}
