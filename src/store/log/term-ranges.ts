/** Maps log indexes to terms. Terms never decrease, so one (first index, term) pair for each term is enough. */

import { fail } from '../../env/invariant.js';
import type { LogIndex, Term } from '../../raft/ids.js';

export class TermRanges {
  /** Ascending by index and by term. The first range begins at the position before the log's first entry. */
  #ranges: { from: LogIndex; readonly term: Term }[];

  constructor(index: LogIndex, term: Term) {
    this.#ranges = [{ from: index, term }];
  }

  /** The caller must check that `index` is not beyond the end of the log. */
  at(index: LogIndex): Term | undefined {
    for (let i = this.#ranges.length - 1; i >= 0; i -= 1) {
      const range = this.#ranges[i]!;
      if (range.from <= index) return range.term;
    }
    return undefined;
  }

  append(index: LogIndex, term: Term): void {
    const last = this.#ranges.at(-1)!;
    if (index <= last.from || term < last.term)
      fail(`term ${term} at ${index} after ${last.term} at ${last.from}`);
    if (term > last.term) this.#ranges.push({ from: index, term });
  }

  /** Drops the indexes from `index` on, but always keeps the first range. */
  truncate(index: LogIndex): void {
    while (this.#ranges.length > 1 && this.#ranges.at(-1)!.from >= index) this.#ranges.pop();
  }

  /** Drops the indexes before `index`. */
  compact(index: LogIndex): void {
    while (this.#ranges.length > 1 && this.#ranges[1]!.from <= index) this.#ranges.shift();
    const first = this.#ranges[0]!;
    if (first.from < index) first.from = index;
  }
}
