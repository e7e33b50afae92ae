/** Saves a snapshot of a cluster while it keeps selling. It includes every write that was acknowledged before the command started. */

import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from '../../client/index.js';
import { syncDirectory } from '../../store/level/level-disk.js';
import { CommandFailed } from '../../text/command-failed.js';
import type { SaveJob } from './backup-job.js';
import { FOLDER_MODE, isSnapshotFile } from './manifest.js';
import { findSnapshots, PARTIAL, removeSnapshot, snapshotName } from './rotation.js';
import { type SavedFiles, saveAtCut } from './save-at-cut.js';
import { finishSnapshot } from './snapshot-level.js';
import { verifyDirectory } from './verify.js';

export interface Saved extends SavedFiles {
  readonly directory: string;
}

/** The paths of the snapshots that a rotation found. */
export interface Rotated extends Saved {
  readonly kept: readonly string[];
  readonly removed: readonly string[];
  readonly unrecognised: readonly string[];
}

/** Saves a snapshot into a new or empty folder. */
export async function saveSnapshot(job: SaveJob, directory: string): Promise<Saved> {
  if (existsSync(directory) && readdirSync(directory).length > 0)
    throw new CommandFailed('ALREADY_EXISTS', `${directory} is not empty`, {
      next: 'pass a new or empty folder, or add --keep COUNT to save into a subfolder',
    });
  const cluster = await (await job.client()).cluster.describe(job.call);
  mkdirSync(directory, { recursive: true, mode: FOLDER_MODE });
  const saved = await writeSnapshot(job, cluster, directory).catch((error: unknown) => {
    // The folder was empty before. Empty it again, because the partial files would block the next attempt.
    for (const name of readdirSync(directory).filter(isSnapshotFile))
      rmSync(join(directory, name), { force: true });
    throw error;
  });
  return { directory, ...saved };
}

/**
 * Saves a snapshot into a new subfolder and verifies it. Once it is durable, deletes the oldest snapshots so that `keep` remain.
 * Only snapshots that existed before this save began may be deleted, so that two concurrent saves do not delete each other's new
 * snapshot.
 */
export async function saveAndRotate(job: SaveJob, parent: string, keep: number): Promise<Rotated> {
  const cluster = await (await job.client()).cluster.describe(job.call);
  const nowMs = job.nowMs();
  mkdirSync(parent, { recursive: true, mode: FOLDER_MODE });
  const { complete, abandoned, unrecognised } = findSnapshots(parent, cluster.clusterId, nowMs);
  for (const path of abandoned) removeSnapshot(path);
  const directory = join(parent, snapshotName(cluster.clusterId, nowMs));
  const partial = directory + PARTIAL;
  mkdirSync(partial, { mode: FOLDER_MODE });
  let saved: SavedFiles;
  try {
    saved = await writeSnapshot(job, cluster, partial);
    await verifyDirectory(job, partial);
    renameSync(partial, directory);
  } catch (error) {
    removeSnapshot(partial);
    throw error;
  }
  await syncDirectory(parent);
  const removed = complete.slice(0, Math.max(0, complete.length + 1 - keep));
  for (const path of removed) removeSnapshot(path);
  const kept = [...complete.slice(removed.length), directory];
  return { directory, ...saved, kept, removed, unrecognised };
}

/** Writes the group files and the manifest into an empty folder, durably. */
async function writeSnapshot(job: SaveJob, cluster: Cluster, directory: string): Promise<SavedFiles> {
  const saved = await saveAtCut(job, cluster, directory);
  await syncDirectory(directory); // the manifest must not be durable before the files' names
  await finishSnapshot(directory, saved.manifest);
  await syncDirectory(directory);
  return saved;
}
