/** The reserve file. A node that starts on a full disk deletes it, which frees enough space for the writes of recovery. */
import type { Logger } from '../../env/env.js';
import type { Disk } from '../engine.js';
import { StoreError } from '../store-error.js';

const RESERVE_FILE = 'reserve';
const PIECE_BYTES = 4 << 20;

async function isWhole(disk: Disk, bytes: number): Promise<boolean> {
  try {
    const file = await disk.openFile(RESERVE_FILE, { create: false });
    const last = await file.read(bytes - 1, 1);
    await file.close();
    return last !== undefined;
  } catch (error) {
    if (error instanceof StoreError && error.code === 'NOT_FOUND') return false;
    throw error;
  }
}

/** Writes real zeros, because a sparse file would reserve no space. */
async function fill(disk: Disk, bytes: number): Promise<void> {
  const file = await disk.openFile(RESERVE_FILE, { create: true });
  for (let at = 0; at < bytes; at += PIECE_BYTES)
    await file.write(at, new Uint8Array(Math.min(PIECE_BYTES, bytes - at)));
  await file.close();
}

/** Deletes the reserve file if the disk is nearly full. @returns whether it did */
export async function giveUpReserveWhenFull(disk: Disk, bytes: number, log: Logger): Promise<boolean> {
  if (bytes === 0) return false;
  const free = await disk.freeBytes();
  if (free === undefined || free >= bytes || !(await isWhole(disk, bytes))) return false;
  await disk.removeFile(RESERVE_FILE);
  log.warn({ freeBytes: free }, 'the disk is full: deleted the reserve file so that the node can start');
  return true;
}

/** Creates the reserve file if it is missing and there is enough free space. */
export async function keepReserve(disk: Disk, bytes: number): Promise<void> {
  if (bytes === 0 || (await isWhole(disk, bytes))) return;
  const free = await disk.freeBytes();
  if (free === undefined || free >= 2 * bytes) await fill(disk, bytes);
}
