/**
 * Maintains the marker file that lists the nodes whose directories `init` or a restore is still creating. A listed node refuses
 * to serve, and its directory may be deleted and recreated. Nodes are listed individually, because several clusters may share one
 * data directory.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { readIfThere, writeDurably } from '../../server/main/durable-file.js';
import { nodesKnownAt, readKnownCluster } from '../../server/main/known-cluster.js';
import { LevelDisk, syncDirectory } from '../../store/level/level-disk.js';
import { NodeStore } from '../../store/node-store.js';
import { StoreError } from '../../store/store-error.js';
import { holdsJoinedNode } from './joined-node.js';
import { requireNodePlatform } from './platform.js';

const MARKS = '.initialising';

export type InitOperation = 'init' | 'restore';

/**
 * Returns, by node id, the operation that began to create the node's directory and did not finish. The directory of any other
 * node is either complete or absent.
 */
export async function unfinishedIn(data: string): Promise<ReadonlyMap<string, InitOperation>> {
  const found = new Map<string, InitOperation>();
  const text = readIfThere(join(data, MARKS)) ?? '';
  for (const [, by, named] of text.matchAll(/^(init|restore) was not finished(?:: (.+))?$/gm)) {
    // Older versions wrote no node id, so their marker may refer to any store in the directory.
    for (const node of named === undefined ? storesIn(data) : [named])
      if (!(await hasServed(join(data, node)))) found.set(node, by === 'restore' ? 'restore' : 'init');
  }
  return found;
}

/**
 * Durably lists the nodes in the marker file as unfinished. Call it before creating any directory, so that a partial directory is
 * never taken for a complete one.
 */
export async function markInitialising(
  data: string,
  by: InitOperation,
  nodes: readonly string[],
): Promise<void> {
  requireNodePlatform();
  const marks = await unfinishedIn(data);
  await writeMarks(data, [...marks, ...nodes.map((node) => [node, by] as const)]);
}

/** Durably removes the nodes from the marker file. Call it before starting them, because a listed node refuses to serve. */
export async function unmarkInitialising(data: string, nodes: readonly string[]): Promise<void> {
  const marks = await unfinishedIn(data);
  await writeMarks(
    data,
    [...marks].filter(([node]) => !nodes.includes(node)),
  );
}

async function writeMarks(data: string, marks: readonly (readonly [string, InitOperation])[]): Promise<void> {
  const path = join(data, MARKS);
  const lines = [...new Map(marks)].map(([node, by]) => `${by} was not finished: ${node}\n`);
  if (lines.length > 0) return writeDurably(path, lines.join(''));
  rmSync(path, { force: true });
  await syncDirectory(data);
}

/** Lists the stores in `data`, including partial ones. It looks for the `state` database, because a store creates that first. */
const storesIn = (data: string): readonly string[] =>
  readdirSync(data).filter((name) => existsSync(join(data, name, 'state')));

/**
 * True if a node ever ran in this directory. The directory may then hold Raft votes and sales, and must be kept even if a marker
 * lists it. A marker can be wrong in two ways: one written by an older version may belong to another cluster, and an
 * administrator may have moved a used directory to a listed path.
 */
async function hasServed(directory: string): Promise<boolean> {
  try {
    const { cluster, incarnation } = await NodeStore.identityOf(new LevelDisk(directory));
    // `incarnation` counts how often the store was opened, and creation opens it at most once, so a higher count means that a node
    // ran. So does a record of known peers, which a node writes soon after it starts.
    return incarnation > 1 || readKnownCluster(directory, cluster) !== undefined;
  } catch (error) {
    const code = error instanceof StoreError ? error.code : undefined;
    // The identity file is written last. If it is missing or invalid, either the creation was interrupted or the file was corrupted
    // later, so look for other files that show that a node ran here.
    if (code === 'NOT_FOUND') return holdsJoinedNode(directory);
    if (code === 'DAMAGED') return nodesKnownAt(directory).length > 0;
    return true; // A directory that cannot be inspected must never be emptied.
  }
}
