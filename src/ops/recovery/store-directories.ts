/**
 * Resolves the paths that an operator passes to the offline commands into the directories of stores, so that a shell pattern such
 * as `.railkv/data/n*` works whatever else the nodes keep in the data directory.
 */
import { statSync } from 'node:fs';
import { holdsJoinedNode, readJoinedNode, storeOf } from '../local-cluster/joined-node.js';

/** The list of known peers that each node keeps beside its directory, and its temporary file (server/main/known-cluster.ts). */
const KNOWN_CLUSTER_FILE = /\.cluster\.json(\.new)?$/;

/**
 * Drops the nodes' `NODE.cluster.json` files and resolves the other paths with `storeDirectory`. Every other path is kept, because
 * a mistyped directory must fail the command instead of going unchecked. If every path is a cluster.json file, none is dropped, so that
 * the command fails instead of checking nothing.
 */
export function storeDirectories(paths: readonly string[]): readonly string[] {
  const directories = paths.filter((path) => !isKnownClusterFile(path));
  return directories.length === 0 ? paths : directories.map(storeDirectory);
}

/** Returns the store of a node that joined with --join, which is in a subdirectory of its data directory, or else `path` itself. */
export function storeDirectory(path: string): string {
  const joined = holdsJoinedNode(path) ? readJoinedNode(path) : undefined;
  return joined === undefined ? path : storeOf(path, joined);
}

const isKnownClusterFile = (path: string): boolean =>
  KNOWN_CLUSTER_FILE.test(path) && statSync(path, { throwIfNoEntry: false })?.isFile() === true;
