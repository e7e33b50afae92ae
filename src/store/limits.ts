/** The size limits of the store. */
import { RESERVE_BYTES_MAX } from './space-budget.js';

export interface StoreLimits {
  /** The most memory that the log entries of all groups together may take. Older entries are fetched from disk. */
  readonly logMemoryBytesMax: number;
  /** The most bytes of older entries that one fetch reads for a group. */
  readonly fetchedBytesMax: number;
  /**
   * The maximum size of one log batch, which bounds its latency and memory. A single write that is larger gets a batch of its
   * own.
   */
  readonly batchBytesMax: number;
  /** The bytes of rows that snapshots, range deletion and verification read or write at a time. */
  readonly chunkBytes: number;
  /** The bytes of snapshot rows written in one synced batch. Syncing every chunk would take minutes per GiB on a disk with slow syncs. */
  readonly installBytes: number;
  /** The largest size of the reserve file, which lets a node start again after its disk filled up. 0 disables it. */
  readonly reserveBytes: number;
  /**
   * The disk space of deleted rows is reclaimed once they take this many bytes in total, and more space than the live rows of
   * their range.
   */
  readonly reclaimBytes: number;
  /** Scales the thresholds of `space-budget.ts` for an engine that needs less free space than LevelDB. 0 disables them. */
  readonly spaceScale: number;
}

export const STORE_LIMITS: StoreLimits = {
  logMemoryBytesMax: 16 << 20,
  fetchedBytesMax: 4 << 20,
  batchBytesMax: 4 << 20,
  chunkBytes: 256 << 10,
  installBytes: 2 << 20,
  reserveBytes: RESERVE_BYTES_MAX,
  reclaimBytes: 32 << 20,
  spaceScale: 1,
};
