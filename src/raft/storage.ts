/**
 * The interface through which the Raft core reads its stored log. All methods are synchronous and read only from memory, so that
 * the event loop never blocks on the disk. If entries are not in memory, storage returns 'unavailable', and the host fetches them
 * and then calls `entriesFetched`.
 */
import type { LogIndex, Term } from './ids.js';
import type { Configuration, Entry, HardState, SnapshotMetadata } from './message.js';

export interface RaftStorage {
  initialState(): {
    readonly hardState: HardState;
    readonly configuration: Configuration;
    readonly applied: LogIndex;
  };
  /** The index of the oldest entry that can be read, whether or not it is in memory. The term of firstIndex - 1 is still known. */
  firstIndex(): LogIndex;
  /** The index of the last durable entry. */
  lastIndex(): LogIndex;
  /** The term of an entry in [firstIndex - 1, lastIndex], or undefined if the entry is compacted or not yet written. */
  term(index: LogIndex): Term | undefined;
  /**
   * Returns the entries in [low, high), limited to `bytesMax`. The first entry is returned even if it exceeds the limit. Returns
   * 'compacted' if `low` is below `firstIndex`, and 'unavailable' if the entries are not in memory.
   */
  entries(low: LogIndex, high: LogIndex, bytesMax: number): readonly Entry[] | 'compacted' | 'unavailable';
  /** The metadata of the newest snapshot that can be sent, or 'unavailable' while one is being created. */
  snapshot(): SnapshotMetadata | 'unavailable';
}
