/**
 * Tracks the total size of pending log entries. An entry stops counting when the commit index, or the applied index, passes it. The
 * core uses one such total to limit a leader's uncommitted entries, and another to limit the entries that are being applied.
 */

import { fail } from '../env/invariant.js';
import type { LogIndex } from './ids.js';
import type { Entry } from './message.js';

/** The approximate size of an entry without its data, in messages and in memory. */
const ENTRY_OVERHEAD = 16;

export function entryBytes(entry: Entry): number {
  return entry.data.length + ENTRY_OVERHEAD;
}

export function entriesBytes(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += entryBytes(entry);
  return bytes;
}

/** The size of a proposal. Only the data counts, so that an empty entry is never rejected by a size limit. */
export function payloadBytes(payloads: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const payload of payloads) bytes += payload.length;
  return bytes;
}

/** A queue with one (last index, bytes) pair for each outstanding batch of entries. */
export class OutstandingBytes {
  /** The pairs from `#head` up to `#end` are outstanding. The arrays are reused, because most queues empty after every entry. */
  readonly #indexes: LogIndex[] = [];
  readonly #sizes: number[] = [];
  #head = 0;
  #end = 0;
  /** The sum of the bytes of all outstanding batches. */
  total = 0;

  add(last: LogIndex, bytes: number): void {
    const previous = this.#head < this.#end ? this.#indexes[this.#end - 1] : undefined;
    if (previous !== undefined && previous >= last)
      fail(`batch index ${last} must be greater than the previous one, ${previous}`);
    this.#indexes[this.#end] = last;
    this.#sizes[this.#end] = bytes;
    this.#end++;
    this.total += bytes;
  }

  /** Releases every batch that ends at or before `index`. */
  releaseTo(index: LogIndex): void {
    while (this.#head < this.#end && (this.#indexes[this.#head] as LogIndex) <= index) {
      this.total -= this.#sizes[this.#head] as number;
      this.#head++;
    }
    if (this.#head === this.#end) this.clear();
    else if (this.#head > 64 && this.#head * 2 > this.#end) {
      this.#indexes.splice(0, this.#head);
      this.#sizes.splice(0, this.#head);
      this.#end -= this.#head;
      this.#head = 0;
    }
  }

  clear(): void {
    this.#head = 0;
    this.#end = 0;
    this.total = 0;
  }
}
