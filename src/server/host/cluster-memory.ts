/**
 * Facts about the cluster that a node keeps across restarts, outside its store. A real node writes them to a file
 * (main/known-cluster.ts). A simulated node does not keep them.
 */
import type { NodeAddress } from './node-config.js';

export interface ClusterMemory {
  /** Records the cluster's nodes, including this one, as of a revision of group 0. The list is durable when the call returns. */
  known(nodes: readonly NodeAddress[], revision: number): void;
  /** Records that this node was permanently removed from the cluster. The node stops and refuses to start again. */
  removed(why: string): void;
}
