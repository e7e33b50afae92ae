/**
 * Names, lists and deletes the snapshots that `railkv snapshot save --keep` makes in one parent folder.
 *
 * A snapshot is the folder `CLUSTER-TIME`. It has the suffix `.partial` until it is verified, and `.removing` while it is being
 * deleted. A folder without a suffix is therefore always complete, even if the process was killed.
 *
 * A folder is deleted only if it has such a name with this cluster's id, is not a link, and holds nothing but the files of a
 * snapshot. Only the scratch folder of an unfinished save is deleted recursively.
 */
import { lstatSync, readdirSync, renameSync, rmdirSync, rmSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailed } from '../../text/command-failed.js';
import { isSnapshotFile, readManifest, SCRATCH_FOLDER } from './manifest.js';

export const PARTIAL = '.partial';
const REMOVING = '.removing';
const NAME = /^(.+)-\d{8}T\d{6}\.\d{3}Z(\.partial|\.removing)?$/;
/** A partial snapshot that has not been written to for this long belongs to a save that was killed. */
const ABANDONED_MS = 3_600_000;

/** Returns the folder name for a new snapshot. The names of one cluster's snapshots sort in order of time. */
export const snapshotName = (clusterId: string, nowMs: number): string =>
  `${encodeURIComponent(clusterId)}-${new Date(nowMs).toISOString().replace(/[-:]/g, '')}`;

export interface FoundSnapshots {
  /** The paths of the cluster's complete snapshots, oldest first. */
  readonly complete: readonly string[];
  /** The paths of folders that an interrupted save or deletion left behind. */
  readonly abandoned: readonly string[];
  /** The paths that are named like a snapshot of the cluster, but have other content. They are neither counted nor deleted. */
  readonly unrecognised: readonly string[];
}

export function findSnapshots(parent: string, clusterId: string, nowMs: number): FoundSnapshots {
  const found = { complete: [] as string[], abandoned: [] as string[], unrecognised: [] as string[] };
  for (const name of readdirSync(parent).sort()) {
    const [, cluster, suffix] = NAME.exec(name) ?? [];
    if (cluster !== encodeURIComponent(clusterId)) continue;
    const path = join(parent, name);
    if (!hasOnlySnapshotFiles(path)) found.unrecognised.push(path);
    else if (suffix === undefined) (isOf(clusterId, path) ? found.complete : found.unrecognised).push(path);
    else if (suffix === REMOVING || nowMs - lastWriteMs(path) > ABANDONED_MS) found.abandoned.push(path);
  }
  return found;
}

/** Deletes a folder that `findSnapshots` returned. It does nothing if a concurrent save has taken the folder first. */
export function removeSnapshot(path: string): void {
  const removing = path.replace(/(\.partial|\.removing)?$/, REMOVING);
  try {
    renameSync(path, removing);
    for (const file of readdirSync(removing).filter(isSnapshotFile)) unlinkSync(join(removing, file));
    rmSync(join(removing, SCRATCH_FOLDER), { recursive: true, force: true });
    rmdirSync(removing);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}

const hasOnlySnapshotFiles = (path: string): boolean =>
  lstatSync(path).isDirectory() &&
  readdirSync(path, { withFileTypes: true }).every((file) =>
    file.isFile() ? isSnapshotFile(file.name) : file.name === SCRATCH_FOLDER,
  );

const lastWriteMs = (path: string): number =>
  readdirSync(path, { recursive: true, encoding: 'utf8' }).reduce(
    (latestMs, file) =>
      Math.max(latestMs, lstatSync(join(path, file), { throwIfNoEntry: false })?.mtimeMs ?? 0),
    lstatSync(path).mtimeMs,
  );

function isOf(clusterId: string, path: string): boolean {
  try {
    return readManifest(path).clusterId === clusterId;
  } catch (error) {
    if (error instanceof CommandFailed) return false;
    throw error;
  }
}
