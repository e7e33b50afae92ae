/** Converts the counts of `statfs` to bytes. */
import type { StatsFs } from 'node:fs';

export interface DiskSpace {
  /** The space that a process without privileges may still use. */
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/** The counts are in units of `frsize`. `bsize` is only the preferred size of a write, which is 256 times as large on virtiofs. */
export const diskSpaceOf = ({ bavail, blocks, frsize }: StatsFs): DiskSpace => ({
  freeBytes: bavail * frsize,
  totalBytes: blocks * frsize,
});
