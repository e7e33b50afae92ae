/**
 * Decides how each node of a machine gets its data directory, and installs an initial one.
 *
 * A node must never start twice from its initial directory, because it would have lost its votes and the sales that it
 * acknowledged. The directory is therefore refused if this machine has installed it before, if a running node has been in contact
 * with this one, or if it has expired. A node that passes these checks wrongly is still rejected by every peer that has its boot id.
 */

import {
  closeSync,
  cpSync,
  existsSync,
  fsyncSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { makePrivate } from '../../../env/private-files.js';
import { LevelDisk, syncDirectory } from '../../../store/level/level-disk.js';
import { NodeStore } from '../../../store/node-store.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { shellWord } from '../../../text/shell-word.js';
import { holdsJoinedNode, readJoinedNode } from '../../local-cluster/joined-node.js';
import { holdsAnything } from '../../local-cluster/node-directories.js';
import { initialDataOf, type MachineManifest, type ManifestNode, PLACES } from '../machine-manifest.js';
import { verifyFiles } from './copied-folder.js';
import type { Target } from './target.js';

export interface DataSources {
  readonly folder: string;
  readonly manifest: MachineManifest;
  readonly target: Target;
  readonly nowMs: number;
  /** The nodes of this cluster that have had a data directory on this machine. */
  readonly installed: readonly string[];
  readonly replacesData: boolean;
  /** The path of an operator's token, which replaces the folder's token for a join. */
  readonly token: string | undefined;
  /** Asks the running nodes whether they have been in contact with `node`. It returns false if none responds. */
  readonly isKnownToPeers: (node: ManifestNode, token: string) => Promise<boolean>;
}

export type DataStep = { readonly node: ManifestNode; readonly directory: string } & (
  | { readonly action: 'kept' }
  /** `replaces` is the id of the other cluster whose data is in the directory. */
  | { readonly action: 'initialised'; readonly replaces: string | undefined }
  | { readonly action: 'joined'; readonly token: string }
);

/** Changes nothing. @throws CommandFailed if the node cannot start safely */
export async function planData(node: ManifestNode, sources: DataSources): Promise<DataStep> {
  const { folder, manifest, target, nowMs } = sources;
  const { id, firstStart } = node;
  const directory = target.at(`${PLACES.data}/${id}`);
  const present = await clusterIn(directory);
  if (present === manifest.clusterId) return { node, directory, action: 'kept' };
  if (present !== undefined && !(sources.replacesData && firstStart?.by === 'initial'))
    throw new CommandFailed(
      'WRONG_CLUSTER',
      `${directory} belongs to cluster ${present}, but this folder to ${manifest.clusterId}, and nothing was installed`,
      {
        next: `copy the present folder of this machine; if a restore was only a drill, first run railkv deploy --adopt ${shellWord(present)}; to install a restored cluster, pass --replace-data, which keeps the old directory under another name`,
      },
    );
  if (sources.installed.includes(id))
    throw lostData(id, directory, 'it was installed on this machine before');
  const ownToken =
    firstStart !== undefined && firstStart.untilMs > nowMs ? join(folder, firstStart.token.path) : undefined;
  if (node.joins) {
    const token = sources.token ?? ownToken;
    if (token !== undefined && existsSync(token)) return { node, directory, action: 'joined', token };
    throw lostData(
      id,
      directory,
      'the token with which it joins has expired or was used',
      `if ${id} has never run, pass a token from railkv cert token join --role operator with --token FILE`,
    );
  }
  const initial = join(folder, initialDataOf(manifest.clusterId, id));
  if (firstStart === undefined || ownToken === undefined || !existsSync(initial))
    throw lostData(
      id,
      directory,
      'its initial data directory has expired or was used',
      'if no node of the cluster has ever run, run railkv deploy with a new folder in --out',
    );
  verifyFiles(initial, firstStart.data);
  verifyFiles(folder, [firstStart.token]);
  if (await sources.isKnownToPeers(node, readFileSync(ownToken, 'utf8').trim()))
    throw lostData(id, directory, 'the other nodes have been in contact with it');
  return { node, directory, action: 'initialised', replaces: present };
}

/** @returns the id of the cluster whose data is in the directory, or undefined if it is empty or holds an unfinished join */
export async function clusterIn(directory: string): Promise<string | undefined> {
  if (!holdsAnything(directory)) return undefined;
  if (!holdsJoinedNode(directory))
    return (
      (await NodeStore.identityOf(new LevelDisk(directory)).catch(() => undefined))?.cluster ?? 'unknown'
    );
  const joined = readJoinedNode(directory);
  return joined?.phase === 'made' ? joined.clusterId : undefined;
}

function lostData(id: string, directory: string, because: string, otherwise?: string): CommandFailed {
  return new CommandFailed(
    'NODE_DIRECTORY_MISSING',
    `${id} has no data in ${directory}, and ${because}. Nothing was installed, because a node that starts again without its data has lost its votes and the sales that it acknowledged.`,
    {
      next: [
        'choose one of these',
        `  - the disk is not mounted, or the node has moved: put its data back into ${directory}`,
        `  - the data is lost: run railkv node decommission ${shellWord(id)} --lost, give the node a new id in the cluster file, run railkv deploy, and install the new folder`,
        ...(otherwise === undefined ? [] : [`  - ${otherwise}`]),
      ].join('\n'),
    },
  );
}

/**
 * Copies an initial data directory into place. The copy gets its name only when it is durable and complete.
 * @returns the new name of the other cluster's directory, if there was one
 */
export async function installInitialData(
  { node, directory, replaces }: Extract<DataStep, { action: 'initialised' }>,
  { folder, manifest, target, nowMs }: DataSources,
): Promise<string | undefined> {
  const partial = `${directory}.partial`;
  rmSync(partial, { recursive: true, force: true });
  target.makePrivateDirectory(partial);
  cpSync(join(folder, initialDataOf(manifest.clusterId, node.id)), partial, { recursive: true });
  makePrivate(partial); // The copy to this machine may have widened the modes.
  target.chownToServiceUser(partial);
  const aside =
    replaces && `${directory}.replaced-${new Date(nowMs).toISOString().replaceAll(/[-:]|\.\d+/g, '')}`;
  if (aside !== undefined) renameSync(directory, aside);
  await placeDirectory(partial, directory);
  return aside;
}

/** Gives a complete copy of a data directory its name, after making it durable. */
export async function placeDirectory(partial: string, directory: string): Promise<void> {
  syncTree(partial);
  renameSync(partial, directory);
  await syncDirectory(dirname(directory));
}

function syncTree(path: string): void {
  for (const name of ['.', ...readdirSync(path, { recursive: true, encoding: 'utf8' })]) {
    const file = openSync(join(path, name), 'r');
    fsyncSync(file);
    closeSync(file);
  }
}

/** Deletes what a node needed for its first start from the copied folder, so that it cannot be used again. */
export function consumeFirstStart({ id, firstStart }: ManifestNode, { folder, manifest }: DataSources): void {
  rmSync(join(folder, initialDataOf(manifest.clusterId, id)), { recursive: true, force: true });
  if (firstStart !== undefined) rmSync(join(folder, firstStart.token.path), { force: true });
}
