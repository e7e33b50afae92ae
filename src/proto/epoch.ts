/**
 * The epoch of a Raft group, by which stale routes are detected. It has two counters, which only increase. A command that
 * accesses keys is accepted only if its rangeVersion equals the replica's, and its confVersion is ignored. A client that is ahead
 * of a lagging replica is therefore rejected too (as in TiKV's `compare_region_epoch`).
 */

/** The versions of a group's membership and key range. */
export interface Epoch {
  /** Increases with every membership change. */
  readonly confVersion: number;
  /** Increases with every split. */
  readonly rangeVersion: number;
}

export const FIRST_EPOCH: Epoch = { confVersion: 1, rangeVersion: 1 };

/**
 * How two epochs compare. `newer` means that one counter is ahead and neither is behind. `crossed` means that each epoch is ahead
 * in one counter, which can happen with a delayed report. Neither may then replace the other.
 */
export type EpochOrder = 'same' | 'older' | 'newer' | 'crossed';

/** Compares `a` with `b`. For example, `older` means that `a` is older than `b`. */
export function compareEpochs(a: Epoch, b: Epoch): EpochOrder {
  const conf = Math.sign(a.confVersion - b.confVersion);
  const range = Math.sign(a.rangeVersion - b.rangeVersion);
  if (conf === 0 && range === 0) return 'same';
  if (conf >= 0 && range >= 0) return 'newer';
  if (conf <= 0 && range <= 0) return 'older';
  return 'crossed';
}
