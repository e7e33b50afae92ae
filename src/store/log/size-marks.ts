/** Estimates the size of a log without storing each entry's size, by recording a running total about every `MARK_BYTES`. */
import type { LogIndex } from '../../raft/ids.js';

const MARK_BYTES = 64 << 10;

export class SizeMarks {
  /** Each mark holds the total bytes appended up to and including its index. */
  #marks: { readonly index: LogIndex; readonly total: number }[] = [];
  #total = 0;
  #forgotten = 0;

  get bytes(): number {
    return this.#total - this.#forgotten;
  }

  /** The bytes that `compact(index)` would free. */
  bytesUpTo(index: LogIndex): number {
    return (this.#marks.findLast((mark) => mark.index <= index)?.total ?? this.#forgotten) - this.#forgotten;
  }

  /** The highest marked index after which the entries up to `end` have at least `bytes`, or 0 if there is none. */
  indexLeaving(bytes: number, end: LogIndex): LogIndex {
    const total = this.#forgotten + this.bytesUpTo(end) - bytes;
    return this.#marks.findLast((mark) => mark.index <= end && mark.total <= total)?.index ?? 0;
  }

  append(index: LogIndex, bytes: number): void {
    this.#total += bytes;
    const last = this.#marks.at(-1)?.total ?? this.#forgotten;
    if (this.#total - last >= MARK_BYTES) this.#marks.push({ index, total: this.#total });
  }

  truncate(index: LogIndex): void {
    let popped = false;
    while (this.#marks.length > 0 && this.#marks.at(-1)!.index >= index) {
      this.#marks.pop();
      popped = true;
    }
    // If no mark was dropped, fewer than `MARK_BYTES` bytes were truncated, and the size estimate stays as it is.
    if (popped) this.#total = this.#marks.at(-1)?.total ?? this.#forgotten;
  }

  compact(index: LogIndex): void {
    while (this.#marks.length > 0 && this.#marks[0]!.index <= index)
      this.#forgotten = this.#marks.shift()!.total;
  }
}
