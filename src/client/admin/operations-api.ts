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
