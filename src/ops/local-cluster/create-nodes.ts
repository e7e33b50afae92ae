/**
 * Creates the directories of all nodes of a new cluster. A marker file in the data directory lists these nodes until all are
 * complete. A listed node refuses to serve, and the next attempt recreates its directory. Existing data of unlisted nodes is
 * never touched.
 */

import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { silentLogger } from '../../env/env.js';
import { PRIVATE_FOLDER } from '../../env/private-files.js';
import { realEnv } from '../../server/main/real-env.js';
import { nodeConfig } from '../../server/main/run-node.js';
import { recordTls } from '../../server/main/tls-record.js';
import { RailNode } from '../../server/node.js';
import { LevelDisk } from '../../store/level/level-disk.js';
import { CommandFailed } from '../../text/command-failed.js';
import type { ClusterFile } from './cluster-file.js';
import type { ClusterPaths } from './data-directory.js';
import { markInitialising, unfinishedIn, unmarkInitialising } from './init-marker.js';
import { holdsAnything } from './node-directories.js';

/**
 * @param beforeLast Called after all directories are complete and before the marker is removed.
 * @returns the id of the new cluster
 * @throws CommandFailed ALREADY_EXISTS or RESTORE_UNFINISHED, before anything is changed
 */
export async function createNodes(
  file: ClusterFile,
  version: string,
  beforeLast: () => void = () => {},
): Promise<string> {
  const { config, places } = file;
  const nodes = config.nodes.map(({ id }) => id);
  const halfMade = await checkPlace(places, nodes);
  mkdirSync(places.data, { recursive: true });
  await markInitialising(places.data, 'init', nodes);
  const clusterId = `${config.cluster.name}-${randomBytes(4).toString('hex')}`;
  for (const id of nodes) {
    const directory = places.directoryOf(id);
    if (halfMade.includes(id)) emptyDirectory(directory);
    mkdirSync(directory, { recursive: true, mode: PRIVATE_FOLDER });
    await RailNode.init({
      config: nodeConfig({ config, nodeId: id, directory, clusterId, version, environment: process.env }),
      env: { ...realEnv(config.logLevel, id), log: silentLogger },
      disk: new LevelDisk(directory),
    });
    if (config.security !== undefined) recordTls(directory);
  }
  beforeLast();
  await unmarkInitialising(places.data, nodes);
  return clusterId;
}

/** Checks that the nodes' directories may be created. @returns the nodes that an interrupted `init` left incomplete */
async function checkPlace(
  { data, directoryOf }: ClusterPaths,
  nodes: readonly string[],
): Promise<readonly string[]> {
  const unfinished = await unfinishedIn(data);
  if (nodes.some((id) => unfinished.get(id) === 'restore')) throw restoreUnfinished(data);
  const halfMade = nodes.filter((id) => unfinished.has(id));
  const full = nodes.filter((id) => !halfMade.includes(id) && holdsAnything(directoryOf(id)));
  if (full.length === 0) return halfMade;
  throw new CommandFailed('ALREADY_EXISTS', `a cluster already exists: ${full.map(directoryOf).join(', ')}`, {
    next: 'start it with railkv start; or, to discard it with all its sales, remove these directories first',
  });
}

/** The error for directories that an interrupted restore left behind. They hold neither the saved cluster nor an empty one. */
export const restoreUnfinished = (data: string): CommandFailed =>
  new CommandFailed('RESTORE_UNFINISHED', `a snapshot restore into ${data} did not finish`, {
    next: 'run the restore again, into the same location: railkv snapshot restore SNAPSHOT',
  });

/** Deletes the leftovers of an interrupted init or restore. The directory itself stays, because it may be a mount point. */
export function emptyDirectory(directory: string): void {
  mkdirSync(directory, { recursive: true, mode: PRIVATE_FOLDER });
  for (const name of readdirSync(directory)) {
    if (name !== 'lost+found') rmSync(join(directory, name), { recursive: true, force: true });
  }
}
