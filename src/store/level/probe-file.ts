/** The file whose syncs show how fast a disk is. It writes and then calls fdatasync, as LevelDB does for its log. */
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import type { DiskProbe } from '../engine.js';
import { unusable } from './unusable.js';

const SECTOR = new Uint8Array(512);
/** The file holds no data, so a full disk is no reason to end the process. */
const NO_SPACE: readonly unknown[] = ['ENOSPC', 'EDQUOT'];

/** @throws StoreError UNUSABLE */
export async function openProbeFile(path: string): Promise<DiskProbe> {
  const handle = await open(path, constants.O_RDWR | constants.O_CREAT, 0o600).catch((error: unknown) => {
    throw unusable(path, error);
  });
  return {
    async sync() {
      try {
        await handle.write(SECTOR, 0, SECTOR.length, 0);
        await handle.datasync();
      } catch (error) {
        // A sync that overlaps the closing of the store finds the file closed.
        if (handle.fd >= 0 && !NO_SPACE.includes((error as NodeJS.ErrnoException).code)) throw error;
      }
    },
    close: () => handle.close(),
  };
}
