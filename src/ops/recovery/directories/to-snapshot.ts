/** Rebuilds a snapshot from data directories on the real disk. */
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { silentLogger } from '../../../env/env.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { realEnv } from '../../../server/main/real-env.js';
import { hasTlsRecord } from '../../../server/main/tls-record.js';
import { LevelDisk, syncDirectory } from '../../../store/level/level-disk.js';
import { CommandFailed } from '../../../text/command-failed.js';
import type { BackupJob } from '../../backup/backup-job.js';
import { groupFilesIn } from '../../backup/group-file.js';
import { FOLDER_MODE, isSnapshotFile, type Manifest, SCRATCH_FOLDER } from '../../backup/manifest.js';
import { finishSnapshot } from '../../backup/snapshot-level.js';
import { withStores } from '../stopped-node.js';
import { type RebuildInput, type Rebuilt, rebuild } from './rebuild.js';

export interface RebuiltDirectories extends Rebuilt {
  readonly nodes: readonly string[];
  /** The nodes whose directories record a refusal as an old copy. */
  readonly refused: readonly string[];
}

/**
 * @param out The snapshot's folder. A failure leaves it empty, so that the command can be repeated.
 * @throws CommandFailed ALREADY_EXISTS, PLAN_REFUSED, or the reason why a directory cannot be opened
 */
export async function directoriesToSnapshot(
  job: BackupJob,
  directories: readonly string[],
  input: Omit<RebuildInput, 'stores'>,
  out: string,
): Promise<RebuiltDirectories> {
  if (existsSync(out) && readdirSync(out).length > 0)
    throw new CommandFailed('ALREADY_EXISTS', `${out} is not empty`, {
      exitCode: EXIT.refused,
      next: 'pass a new or empty folder with --out',
    });
  return await withStores(directories, async (stores) => {
    const scratch = join(out, SCRATCH_FOLDER);
    mkdirSync(scratch, { recursive: true, mode: FOLDER_MODE });
    try {
      const env = { ...realEnv('error', 'recover'), log: silentLogger };
      const parts = { job, env, scratch: new LevelDisk(scratch), write: groupFilesIn(out) };
      const rebuilt = await rebuild(parts, { ...input, stores });
      const manifest: Manifest = {
        ...rebuilt.manifest,
        ...(directories.some(hasTlsRecord) && { usesTls: true }),
      };
      await finishSnapshot(out, manifest);
      await syncDirectory(out);
      const nodes = stores.map(({ identity }) => identity.node);
      const refused = nodes.filter((node, at) => stores[at]?.peerBootIds.of(node)?.refusal !== undefined);
      return { ...rebuilt, manifest, nodes: nodes.sort(), refused: refused.sort() };
    } catch (error) {
      for (const name of readdirSync(out).filter(isSnapshotFile)) rmSync(join(out, name));
      throw error;
    } finally {
      rmSync(scratch, { recursive: true, force: true });
    }
  });
}
