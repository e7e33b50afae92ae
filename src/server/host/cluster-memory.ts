/**
 * Facts about the cluster that a node keeps across restarts, outside its store. A real node writes them to a file
 * (main/known-cluster.ts).
 */
import type { NodeAddress } from './node-config.js';

export interface ClusterMemory {
  /** What `known` last recorded before this start. It is false if that is unknown. */
  readonly tookPayments: boolean;
  /**
   * Records the cluster's nodes, including this one, as of a revision of group 0. The record is durable when the call returns.
   * @param takesPayments See `PlacementView.takesPayments`.
   */
  known(nodes: readonly NodeAddress[], revision: number, takesPayments: boolean): void;
  /** Records that this node was permanently removed from the cluster. The node stops and refuses to start again. */
  removed(why: string): void;
}
