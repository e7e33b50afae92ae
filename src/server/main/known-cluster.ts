/**
 * Stores the last known cluster membership in a file beside the node's data directory, and whether this node was removed.
 *
 * At its next start, the node uses the file to find its peers, because the nodes in cluster.yaml may all have been replaced.
 * The placement group (group 0) remains the source of truth, and this file only helps to reach it.
 */
import { z } from 'zod';
import { unusable } from '../../store/level/unusable.js';
import type { NodeAddress } from '../host/node-config.js';
import { readIfThere, writeDurably } from './durable-file.js';
import { NodeStartError } from './start-error.js';

const shape = z.object({
  clusterId: z.string(),
  /** The revision of group 0 at which the node list was read. */
  revision: z.int(),
  /** The reason why this node must not start again. It is empty unless the node was removed. */
  removed: z.string(),
  nodes: z.array(
    z.object({
      nodeId: z.string(),
      peerAddress: z.string(),
      clientAddress: z.string(),
      labels: z.record(z.string(), z.string()),
      placement: z.boolean(),
    }),
  ),
});

export interface KnownCluster {
  readonly clusterId: string;
  readonly revision: number;
  readonly removed: string;
  readonly nodes: readonly NodeAddress[];
}

/** @param directory The node's data directory. */
const knownClusterPath = (directory: string): string => `${directory.replace(/\/+$/, '')}.cluster.json`;

/**
 * @returns Undefined if the file does not exist or belongs to another cluster.
 * @throws NodeStartError KNOWN_CLUSTER if the file is malformed, or StoreError UNUSABLE if it cannot be read.
 */
export function readKnownCluster(directory: string, clusterId: string): KnownCluster | undefined {
  const path = knownClusterPath(directory);
  const text = readOrRefuse(path);
  if (text === undefined) return undefined;
  const read = shape.safeParse(parse(text));
  if (!read.success)
    throw new NodeStartError(
      'KNOWN_CLUSTER',
      `${path} cannot be read: remove it, and the node contacts the nodes in its cluster file instead`,
    );
  return read.data.clusterId === clusterId ? read.data : undefined;
}

/** Like `readKnownCluster`, but for any cluster id, and undefined if the file is malformed. */
export const clusterKnownAt = (directory: string): KnownCluster | undefined =>
  shape.safeParse(parse(readIfThere(knownClusterPath(directory)) ?? '')).data;

/** Returns the ids of the nodes that a node last knew, including its own. */
export const nodesKnownAt = (directory: string): readonly string[] =>
  clusterKnownAt(directory)?.nodes.map(({ nodeId }) => nodeId) ?? [];

export function writeKnownCluster(directory: string, known: KnownCluster): void {
  const path = knownClusterPath(directory);
  try {
    writeDurably(path, `${JSON.stringify(known, undefined, 2)}\n`);
  } catch (error) {
    throw unusable(path, error);
  }
}

function readOrRefuse(path: string): string | undefined {
  try {
    return readIfThere(path);
  } catch (error) {
    throw unusable(path, error);
  }
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
