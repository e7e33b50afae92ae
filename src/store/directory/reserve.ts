/** The reserve file. A node that starts on a full disk deletes it, which frees enough space for the writes of recovery. */
import type { Logger } from '../../env/env.js';
import type { Disk } from '../engine.js';
import type { StoreLimits } from '../limits.js';
import { reserveBytes, spaceThresholds } from '../space-budget.js';
import { StoreError } from '../store-error.js';

const RESERVE_FILE = 'reserve';
const PIECE_BYTES = 4 << 20;

/** Whether the reserve file exists and has at least this size. */
async function holds(disk: Disk, bytes: number): Promise<boolean> {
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

async function sizeOn(disk: Disk, bytesMax: number): Promise<number> {
  return Math.min(bytesMax, reserveBytes(await disk.totalBytes()));
}

/** Deletes the reserve file if the disk is nearly full. @returns whether it did */
export async function giveUpReserveWhenFull(disk: Disk, bytesMax: number, log: Logger): Promise<boolean> {
  if (bytesMax === 0) return false;
  const free = await disk.freeBytes();
  if (free === undefined || free >= (await sizeOn(disk, bytesMax)) || !(await holds(disk, 1))) return false;
  await disk.removeFile(RESERVE_FILE);
  log.warn({ freeBytes: free }, 'the disk is full: deleted the reserve file so that the node can start');
  return true;
}

/** Gives the reserve file the size that this file system needs, unless that would leave no space for new data. */
export async function keepReserve(
  disk: Disk,
  limits: Pick<StoreLimits, 'reserveBytes' | 'spaceScale'>,
): Promise<void> {
  if (limits.reserveBytes === 0) return;
  const bytes = await sizeOn(disk, limits.reserveBytes);
  // A directory that was moved to a smaller file system has a larger reserve than it needs there.
  if (await holds(disk, bytes + 1)) await disk.removeFile(RESERVE_FILE);
  else if (await holds(disk, bytes)) return;
  const [free, total] = [await disk.freeBytes(), await disk.totalBytes()];
  const leftBytes =
    total === undefined ? bytes : Math.max(bytes, spaceThresholds(total, limits.spaceScale).resumeBytes);
  if (free === undefined || free >= bytes + leftBytes) await fill(disk, bytes);
}
