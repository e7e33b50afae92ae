/** Turns a point of a continuous backup into an ordinary snapshot, which the restore of snapshots then takes. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailed } from '../../../text/command-failed.js';
import type { BackupJob } from '../backup-job.js';
import { type ReplayInput, replayToSnapshot } from '../replay/to-snapshot.js';
import type { Contents } from './backup-contents.js';
import { asFault, type BackupStore } from './backup-store.js';
import { baseFolder, chunkReader, readPieces } from './bases.js';
import type { UnreadableObject } from './encryption.js';
import { readErasures } from './erasure-index.js';
import { choosePoint, scanPoints, type Usable } from './restore-point.js';
import { positionsAt, readLogs } from './segments.js';

export async function replayInputOf(
  store: BackupStore,
  { base, header, point }: Usable,
): Promise<ReplayInput> {
  // The groups are read in the order of their files, so that each piece is downloaded once.
  const groups = base.manifest.groups.toSorted((a, b) => a.offset - b.offset);
  return {
    base: { manifest: { ...base.manifest, groups }, chunks: chunkReader(store, base) },
    logs: readLogs(store, base.number, point.number),
    until: await positionsAt(store, header),
    exact: point.exact,
    atMs: point.beganMs,
  };
}

/**
 * If the base turns out to be unreadable, an older one of the same series is used, which gives the same rows.
 * @param work An empty folder with space for two copies of the data.
 * @returns the snapshot's folder, which is inside `work`
 */
export async function snapshotOfPoint(
  job: BackupJob,
  contents: Contents,
  chosen: Usable,
  pendingErasures: readonly string[],
  work: string,
): Promise<string> {
  const { store } = contents;
  const out = join(work, 'snapshot');
  try {
    rmSync(out, { recursive: true, force: true });
    await replayToSnapshot(job, { ...(await replayInputOf(store, chosen)), pendingErasures }, work, out);
    return out;
  } catch (error) {
    const fault = asFault(error);
    if (!fault.object.startsWith(store.pathOf(baseFolder(chosen.base.number))))
      throw new CommandFailed(fault.reason, `${fault.message}, although it could be read a moment ago`, {
        next: 'the retention may have deleted it, because the target was full or the restore took hours: choose a point from railkv backup list',
      });
    const rest = {
      ...contents,
      bases: contents.bases.filter((each) => each !== chosen.base),
      faults: [fault],
    };
    return await snapshotOfPoint(
      job,
      rest,
      await choosePoint(job, rest, { number: chosen.point.number }),
      pendingErasures,
      work,
    );
  }
}

export interface Verified {
  /** The newest exact point that can be restored. */
  readonly newest: Usable | undefined;
  readonly faults: readonly UnreadableObject[];
}

/** Decrypts every object, and checks the chain of the segments. It continues after a fault. */
export async function verifyBackup(job: BackupJob, contents: Contents): Promise<Verified> {
  const { store, manifests, first } = contents;
  const faults = new Map(contents.faults.map((fault) => [fault.object, fault]));
  const onFault = (fault: UnreadableObject): void => void faults.set(fault.object, fault);
  const bases = new Set(contents.bases);
  const progress = job.progress(
    'reading bases',
    manifests.reduce((sum, { pieces }) => sum + pieces, 0),
  );
  let done = 0;
  try {
    for (const base of manifests)
      for (const fault of await readPieces(store, base, () => progress.update(++done))) {
        onFault(fault);
        bases.delete(base);
      }
  } finally {
    progress.stop();
  }
  const scan = await scanPoints(job, { ...contents, bases: [...bases] }, first, {});
  scan.faults.forEach(onFault);
  await readErasures(store, first, onFault);
  return { newest: scan.found, faults: [...faults.values()] };
}
