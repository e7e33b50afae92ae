/**
 * Stores the last known cluster membership in a file beside the node's data directory, and whether this node was removed.
 *
 * At its next start, the node uses the file to find its peers, because the nodes in cluster.yaml may all have been replaced.
 * The placement group (group 0) remains the source of truth, and this file only helps to reach it.
 */
import { unusable } from '../../store/level/unusable.js';
import type { NodeAddress } from '../host/node-config.js';
import { readIfThere, writeDurably } from './durable-file.js';
import { NodeStartError } from './start-error.js';

export interface KnownCluster {
  readonly clusterId: string;
  /** The revision of group 0 at which the node list was read. */
  readonly revision: number;
  /** The reason why this node must not start again. It is empty unless the node was removed. */
  readonly removed: string;
  readonly nodes: readonly NodeAddress[];
  /** Whether some tickets have a price. */
  readonly takesPayments?: boolean;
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
  const read = parse(text);
  if (read === undefined)
    throw new NodeStartError(
      'KNOWN_CLUSTER',
      `${path} cannot be read: remove it, and the node contacts the nodes in its cluster file instead`,
    );
  return read.clusterId === clusterId ? read : undefined;
}

/** Like `readKnownCluster`, but for any cluster id, and undefined if the file is malformed. */
export const clusterKnownAt = (directory: string): KnownCluster | undefined =>
  parse(readIfThere(knownClusterPath(directory)) ?? '');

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

const isText = (value: unknown): boolean => typeof value === 'string';

const isNode = ({ nodeId, peerAddress, clientAddress, labels, placement }: NodeAddress): boolean =>
  [nodeId, peerAddress, clientAddress].every(isText) &&
  !Array.isArray(labels) &&
  typeof labels === 'object' &&
  Object.values(labels).every(isText) &&
  typeof placement === 'boolean';

/** Returns undefined if the text is malformed. It uses no zod, because every command reads this file and zod is slow to load. */
function parse(text: string): KnownCluster | undefined {
  try {
    const { clusterId, revision, removed, nodes, takesPayments } = JSON.parse(text) as KnownCluster;
    const isValid =
      isText(clusterId) && Number.isSafeInteger(revision) && isText(removed) && nodes.every(isNode);
    return isValid
      ? { clusterId, revision, removed, nodes, ...(takesPayments === true && { takesPayments }) }
      : undefined;
  } catch {
    return undefined; // The text is not JSON, or an object or list is missing.
  }
}
