/** The temporary folders of a restore and of a drill. They hold unencrypted passenger data, so they are private and are always removed. */
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exitCodeOfSignal, listenForStop } from '../../../env/stop-signals.js';
import { syncDirectory } from '../../../store/level/level-disk.js';
import type { BackupJob } from '../backup-job.js';
import { readManifest } from '../manifest.js';
import { type Restored, restoreSnapshot } from '../restore.js';
import { finishSnapshot } from '../snapshot-level.js';
import type { Contents } from './backup-contents.js';
import { snapshotOfPoint } from './point-snapshot.js';
import type { Usable } from './restore-point.js';

export async function inWorkFolder<Result>(
  parent: string,
  use: (folder: string) => Promise<Result>,
): Promise<Result> {
  mkdirSync(parent, { recursive: true });
  const folder = mkdtempSync(join(parent, 'railkv-restore-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  const signals = listenForStop();
  void signals.asked.then((signal) => {
    remove();
    process.exit(exitCodeOfSignal(signal));
  });
  try {
    return await use(folder);
  } finally {
    signals.release();
    remove();
  }
}

/** Moves the files one by one, because a rename cannot replace a directory that is a mount point or a link. */
export async function moveSnapshot(folder: string, directory: string): Promise<void> {
  const manifest = readManifest(folder);
  for (const { file } of manifest.groups) renameSync(join(folder, file), join(directory, file));
  await finishSnapshot(directory, manifest);
  await syncDirectory(directory);
}

/** Restores a point with the cluster's number of replicas, audits the result and deletes it. No node starts, so no address is used. */
export function drill(job: BackupJob, contents: Contents, chosen: Usable, parent: string): Promise<Restored> {
  const { replicas, ackQuorum } = chosen.base.manifest;
  const nodes = Array.from({ length: replicas }, (_, at) => ({
    id: `n${at + 1}`,
    peer: `127.0.0.1:${7101 + at}`,
    client: `127.0.0.1:${7201 + at}`,
    http: `127.0.0.1:${7301 + at}`,
  }));
  return inWorkFolder(parent, async (folder) => {
    const config = join(folder, 'cluster.yaml');
    writeFileSync(
      config,
      JSON.stringify({
        cluster: { name: 'drill', replicas, ackQuorum },
        insecure: true,
        dataDirectory: 'data',
        nodes,
      }),
    );
    return await restoreSnapshot(job, await snapshotOfPoint(job, contents, chosen, [], folder), {
      config,
      secure: true,
    });
  });
}
