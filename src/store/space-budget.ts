/**
 * How much free disk space the two LevelDB databases need.
 *
 * LevelDB writes new files before it deletes the old ones. It flushes a write buffer while the buffer's write-ahead log still exists, and
 * it compacts four flushed buffers at a time. At the deeper levels it merges one table with about ten others of 1 or 2 MiB each. Nearly all of
 * that scales with the write buffer, so a small file system gets small buffers.
 */

const MIB = 1 << 20;

/** A large write buffer produces fewer level-0 files. That matters because LevelDB stalls all writes once it has twelve of them. */
export const WRITE_BUFFER_BYTES_MAX = 32 * MIB;
/** The output of one compaction below level 0. */
const MERGE_BYTES = 24 * MIB;
/** A batch takes space in the write-ahead log, in a table and in the output of a compaction. The fourth share is a margin. */
export const SPACE_PER_BATCH_BYTE = 4;
/** A key tree encodes its changed leaves by itself once it has 2,048, and each can hold a value of 64 KiB. */
const UNENCODED_BYTES_MAX = 128 * MIB;

/** The free bytes at which a node changes its behaviour. */
export interface SpaceThresholds {
  /** Below this, the node stops appending to its logs, because the rest is needed to compact and to start. */
  readonly exhaustedBytes: number;
  /** Below this, the node has no space for new data. The space down to `exhaustedBytes` is for payments, refunds and deletions. */
  readonly fullBytes: number;
  /** From this on, a node that was full has space again. It is a little above `fullBytes`, so that the state does not flap. */
  readonly resumeBytes: number;
  /** Below this, a checkpoint may not fit because of the rows that a key tree has changed but not encoded yet. */
  readonly tightBytes: number;
}

/**
 * The size of each database's write buffer: at most 1/128 of the file system and 1/64 of the node's memory, because four buffers can
 * be in memory together. The largest size needs 4 GiB of disk and 2 GiB of memory. The thresholds of free space ignore the memory,
 * because the next start may have more.
 */
export function writeBufferBytes(
  totalBytes = Number.POSITIVE_INFINITY,
  memoryBytes = Number.POSITIVE_INFINITY,
): number {
  const [byDisk, byMemory] = [Math.max(MIB, totalBytes / 128), Math.max(4 * MIB, memoryBytes / 64)];
  return Math.floor(Math.min(WRITE_BUFFER_BYTES_MAX, byDisk, byMemory));
}

/**
 * The size of the reserve file. A start flushes up to two write buffers of a database before it deletes their logs, and it opens one
 * database after the other. A buffer can exceed its size by one batch, which matters only for small buffers.
 */
export const reserveBytes = (totalBytes?: number): number =>
  Math.max(8 * MIB, 2 * writeBufferBytes(totalBytes));

export const RESERVE_BYTES_MAX = reserveBytes();

/** @param scale see `StoreLimits.spaceScale` */
export function spaceThresholds(totalBytes: number, scale: number): SpaceThresholds {
  const buffer = writeBufferBytes(totalBytes);
  // Each database may flush two buffers while one of them compacts level 0.
  const exhaustedBytes = MERGE_BYTES + 8 * buffer;
  // The commands that still run must leave that much even while the other database compacts.
  const fullBytes = exhaustedBytes + MERGE_BYTES / 2 + 6 * buffer;
  return {
    exhaustedBytes: scale * exhaustedBytes,
    fullBytes: scale * fullBytes,
    resumeBytes: scale * (fullBytes + buffer),
    tightBytes: scale * (fullBytes + SPACE_PER_BATCH_BYTE * UNENCODED_BYTES_MAX),
  };
}
