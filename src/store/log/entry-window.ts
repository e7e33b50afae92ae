/**
 * A contiguous range of log entries in memory, with their chain checksums (each entry's CRC is seeded with the previous one) and their
 * total size in memory.
 */

import { fail } from '../../env/invariant.js';
import type { LogIndex } from '../../raft/ids.js';
import type { Entry } from '../../raft/message.js';
import { entryDiskBytes } from './log-layout.js';

/**
 * The memory that an entry takes beyond its size on disk: its objects, and its share of the network frame that it arrived in.
 * With hundreds of groups, most entries hold a single command, and this overhead is then several times the size of the entry.
 */
const ENTRY_OVERHEAD_BYTES = 400;

const memoryBytesOf = (entry: Entry): number => entryDiskBytes(entry) + ENTRY_OVERHEAD_BYTES;

export class EntryWindow {
  #entries: Entry[] = [];
  #chains: number[] = [];
  bytes = 0;

  constructor(private first: LogIndex) {}

  /** `firstIndex - 1` if the window is empty. */
  get lastIndex(): LogIndex {
    return this.first + this.#entries.length - 1;
  }

  /** @returns the entry's size on disk */
  append(entry: Entry, chain: number): number {
    if (entry.index !== this.lastIndex + 1) fail(`entry ${entry.index} after ${this.lastIndex}`);
    this.#entries.push(entry);
    this.#chains.push(chain);
    this.bytes += memoryBytesOf(entry);
    return entryDiskBytes(entry);
  }

  chain(index: LogIndex): number | undefined {
    return this.#chains[index - this.first];
  }

  /** Returns the entries of [low, high) that fit in `bytesMax`, but at least one. Returns undefined if `low` is not in the window. */
  slice(low: LogIndex, high: LogIndex, bytesMax: number): readonly Entry[] | undefined {
    if (low < this.first || low > this.lastIndex) return undefined;
    const from = low - this.first;
    const end = Math.min(high - this.first, this.#entries.length);
    let to = from;
    let bytes = 0;
    while (to < end) {
      bytes += this.#entries[to]!.data.length;
      if (to > from && bytes > bytesMax) break;
      to += 1;
    }
    return this.#entries.slice(from, to);
  }

  truncate(index: LogIndex): void {
    const keep = Math.max(0, index - this.first);
    for (const entry of this.#entries.splice(keep)) this.bytes -= memoryBytesOf(entry);
    this.#chains.length = Math.min(this.#chains.length, keep);
    if (index < this.first) this.first = index;
  }

  /** Drops the entries up to and including `index`. */
  dropTo(index: LogIndex): void {
    const count = Math.min(index - this.first + 1, this.#entries.length);
    if (count > 0) {
      for (const entry of this.#entries.splice(0, count)) this.bytes -= memoryBytesOf(entry);
      this.#chains.splice(0, count);
      this.first += count;
    }
    if (this.#entries.length === 0 && this.first <= index) this.first = index + 1;
  }

  /** Drops the oldest entries until at least `bytesMin` are freed or none is left. @returns the bytes freed */
  dropOlder(bytesMin: number): number {
    let dropped = 0;
    let count = 0;
    while (count < this.#entries.length && dropped < bytesMin) {
      dropped += memoryBytesOf(this.#entries[count]!);
      count += 1;
    }
    this.dropTo(this.first + count - 1);
    return dropped;
  }
}
