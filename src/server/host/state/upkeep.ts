/** What a node remembers across restarts about its scrubber and its purges, which are the scheduled compactions. */
import type { GroupId, LogIndex } from '../../../raft/ids.js';

export interface Purge {
  /** The wall-clock time at which it began. */
  readonly atMs: number;
  /** The index that each replica had applied then. */
  readonly applied: readonly (readonly [GroupId, LogIndex])[];
}

/** The progress of a node's background work, which outlasts its process. */
export interface UpkeepProgress {
  /** The group that the scrubber began last. */
  readonly scrubGroup: GroupId;
  /** The last purge that finished. */
  readonly purge: Purge | undefined;
  scrubbing(group: GroupId): void;
  purged(purge: Purge): void;
}
