/** Runs a replay on the real disk, and writes its result as an ordinary snapshot. */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { silentLogger } from '../../../env/env.js';
import { realEnv } from '../../../server/main/real-env.js';
import { LevelDisk, syncDirectory } from '../../../store/level/level-disk.js';
import type { BackupJob } from '../backup-job.js';
import { groupFilesIn } from '../group-file.js';
import { FOLDER_MODE, type Manifest } from '../manifest.js';
import { finishSnapshot } from '../snapshot-level.js';
import { type ReplayInput, replay } from './replay.js';

export type { ReplayInput } from './replay.js';

/**
 * @param scratch The folder in which the replay creates its temporary database, and deletes it again.
 * @param out The snapshot's folder. It gets a manifest only if the replay succeeds.
 * @throws CommandFailed SNAPSHOT_DAMAGED, RESTORE_DIFFERS, NEWER_FORMAT
 */
export async function replayToSnapshot(
  job: BackupJob,
  input: ReplayInput,
  scratch: string,
  out: string,
): Promise<Manifest> {
  for (const folder of [scratch, out]) mkdirSync(folder, { recursive: true, mode: FOLDER_MODE });
  const database = mkdtempSync(join(scratch, 'replay-'));
  try {
    const env = { ...realEnv('error', 'replay'), log: silentLogger };
    const manifest = await replay(
      { job, env, scratch: new LevelDisk(database), write: groupFilesIn(out) },
      input,
    );
    await finishSnapshot(out, manifest);
    await syncDirectory(out);
    return manifest;
  } finally {
    rmSync(database, { recursive: true, force: true });
  }
}
