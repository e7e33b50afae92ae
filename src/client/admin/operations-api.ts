/** Types of the operations API, with which administrators manage nodes, replica placement, maintenance mode and settings. */
import type { pb } from '../../proto/index.js';
import type { CallOptions } from '../call-options.js';

/** A node's descriptor, with its liveness, disk space and replica counts as the placement driver sees them. */
export type NodeInfo = pb.NodePicture.$Properties;

/** A multi-step placement operation, such as moving a replica or draining a node. The term "operator" comes from TiKV's PD. */
export type PlacementOperator = pb.Operator.$Properties;

/**
 * Describes a node that wants to join the cluster.
 * @internal
 */
export interface JoiningNode {
  /** The id of the node. */
  readonly nodeId: string;
  /** The `host:port` at which the node serves other nodes. */
  readonly peerAddress: string;
  /** The `host:port` at which the node serves clients. */
  readonly clientAddress: string;
  /** The node's labels, such as `zone` and `host`. */
  readonly labels: Readonly<Record<string, string>>;
  /** The version of railkv that the node runs. */
  readonly version: string;
  /** The idempotency key of the join. The node generates it once and sends it with every attempt. */
  readonly joinId: string;
}

/** Options for draining or decommissioning a node, and for reverting either. */
export interface NodeChangeOptions extends CallOptions {
  /** Only reports what the change would do, or why it would be rejected. */
  readonly dryRun?: boolean;
  /** A human-readable reason, which is stored with the placement operator. */
  readonly reason?: string;
  /**
   * For a decommission: declares the node's disk permanently lost, so that its replicas are replaced immediately. Rejected if the
   * node is reachable.
   */
  readonly lost?: boolean;
  /** For a drain: proceeds even if stopping the node would stop the sales of some groups. */
  readonly allowOutage?: boolean;
}

/**
 * Manages nodes, replica placement, maintenance mode and settings. Calls are routed to the leader of the placement driver (group
 * 0).
 *
 * Results are protobuf messages, whose fields are documented in proto/railkv/v1/placement.proto. In a nested message, an absent
 * field means 0, false or empty.
 */
export interface OperationsApi {
  /**
   * Lists the nodes with their state and load.
   * @param options.removed Includes nodes that were removed.
   */
  nodes(options?: CallOptions & { readonly removed?: boolean }): Promise<pb.ListNodesResponse>;

  /**
   * Returns one node, the placement operators that involve it, and the effect that its loss would have on the quorums of its
   * groups.
   * @throws RailkvError NODE_NOT_FOUND.
   */
  node(node: string, options?: CallOptions): Promise<pb.GetNodeResponse>;

  /**
   * Registers a new node before it stores any data. The call is idempotent for the same `joinId`.
   * @throws RailkvError NODE_EXISTS, NODE_REMOVED, ADDRESS_IN_USE, WRONG_CLUSTER or INVALID_REQUEST.
   * @internal
   */
  join(clusterId: string, node: JoiningNode, options?: CallOptions): Promise<pb.JoinClusterResponse>;

  /**
   * Sets labels on a node.
   * @param remove The keys of the labels to remove.
   * @throws RailkvError NODE_NOT_FOUND, NODE_REMOVED or INVALID_REQUEST.
   */
  setLabels(
    node: string,
    labels: Readonly<Record<string, string>>,
    remove?: readonly string[],
    options?: CallOptions,
  ): Promise<pb.SetNodeLabelsResponse>;

  /**
   * Prepares a node for a restart: transfers its leaderships away and assigns it nothing new. The call is idempotent and returns
   * once the drain is recorded. Poll `operator` with the result's `operatorId` for progress.
   * @throws RailkvError NODE_NOT_FOUND, NODE_REMOVED, NODE_STATE_CONFLICT or NOT_ENOUGH_NODES. WOULD_STOP_SALES if some
   *   group cannot sell without the node, unless `allowOutage` is set.
   */
  drain(node: string, options?: NodeChangeOptions): Promise<pb.ChangeNodeResponse>;

  /**
   * Ends a drain, so that the node can lead groups again.
   * @throws RailkvError with the same reasons as `drain`.
   */
  undrain(node: string, options?: NodeChangeOptions): Promise<pb.ChangeNodeResponse>;

  /**
   * Moves all replicas off a node, and then removes the node permanently.
   * @throws RailkvError with the same reasons as `drain`.
   */
  decommission(node: string, options?: NodeChangeOptions): Promise<pb.ChangeNodeResponse>;

  /**
   * Cancels a decommission, provided that the node has not been removed yet.
   * @throws RailkvError with the same reasons as `drain`.
   */
  recommission(node: string, options?: NodeChangeOptions): Promise<pb.ChangeNodeResponse>;

  /** Lists the running placement operators, or the finished ones. */
  operators(
    filter?: {
      /** Lists finished operators, newest first, instead of running ones. */
      readonly history?: boolean;
      /** Lists only the operators of this group. */
      readonly group?: number;
      /** Lists only the operators that involve this node. */
      readonly node?: string;
      /** The maximum number of operators, up to 1,000. Defaults to 100. */
      readonly limit?: number;
    },
    options?: CallOptions,
  ): Promise<pb.ListOperatorsResponse>;

  /**
   * Returns one placement operator.
   * @throws RailkvError OPERATOR_NOT_FOUND.
   */
  operator(id: number, options?: CallOptions): Promise<PlacementOperator>;

  /**
   * Cancels a placement operator, so that none of its remaining steps start.
   * @throws RailkvError OPERATOR_NOT_FOUND.
   */
  cancelOperator(id: number, options?: CallOptions): Promise<pb.CancelOperatorResponse>;

  /**
   * Turns maintenance mode on or off. In maintenance mode the placement driver does not move replicas by itself.
   * @param maintenance.repairs Keeps replacing lost replicas during maintenance.
   */
  setMaintenance(
    maintenance: { readonly on: boolean; readonly repairs?: boolean; readonly reason?: string },
    options?: CallOptions,
  ): Promise<pb.SetMaintenanceResponse>;

  /**
   * Prefers a zone for the leaders of the cluster, or of one line. It returns once the preference is stored, and the leaders move
   * afterwards. `cluster.describe` lists the preferences.
   * @param preference.zone A value of the nodes' label `zone`, or null to clear the preference.
   * @param preference.line The id of a line, whose preference then overrides the cluster's.
   * @throws RailkvError INVALID_REQUEST if no node is in the zone or the line is in a shared group, or LINE_NOT_FOUND.
   */
  setLeaderZone(
    preference: { readonly zone: string | null; readonly line?: string },
    options?: CallOptions,
  ): Promise<void>;

  /**
   * Records whether the cluster has a continuous backup. If so, nodes keep their logs for it, and the status reports its lag.
   * @internal
   */
  expectBackup(expected: boolean, options?: CallOptions): Promise<void>;

  /** Returns the placement settings. */
  settings(options?: CallOptions): Promise<pb.PlacementSettings.$Properties>;

  /**
   * Changes the placement settings. Omitted fields keep their values.
   * @throws RailkvError INVALID_REQUEST, also if a name at any depth is unknown.
   */
  setSettings(
    settings: pb.PlacementSettings.$Properties,
    options?: CallOptions,
  ): Promise<pb.PlacementSettings.$Properties>;

  /**
   * Replaces the list of the agencies that may sell without a payment in the sales mode `paid`. The list may be empty.
   * @throws RailkvError INVALID_REQUEST.
   */
  trustAgencies(names: readonly string[], options?: CallOptions): Promise<void>;

  /**
   * Lets the nodes accept purchases after a restore. `payments.reconcile` and `payments.resumeSales` do this too.
   * @param reason It is written to the audit log.
   */
  liftSalesStop(reason: string, options?: CallOptions): Promise<void>;

  /**
   * Sets the number of replicas and the ack quorum of new groups. It returns once the numbers are stored, and `nodes` reports the
   * progress of the groups in its field `replication`.
   * @param replication.replicas The number of voters, from 1 to 7. Defaults to the current default.
   * @param replication.ackQuorum Defaults to a majority of the replicas.
   * @param replication.all Also applies the numbers to every existing group.
   * @param options.dryRun Only validates the numbers, and counts the groups that would change.
   * @throws RailkvError NOT_ENOUGH_NODES, ACK_QUORUM_INVALID or INVALID_REQUEST.
   */
  setReplication(
    replication: { readonly replicas?: number; readonly ackQuorum?: number; readonly all?: boolean },
    options?: CallOptions & { readonly dryRun?: boolean },
  ): Promise<pb.SetReplicationResponse>;

  /**
   * Explains a group's placement by returning the result of each check that the placement driver runs on the group.
   * @throws RailkvError NO_SUCH_GROUP.
   */
  explainGroup(group: number, options?: CallOptions): Promise<pb.ExplainGroupResponse>;
}
