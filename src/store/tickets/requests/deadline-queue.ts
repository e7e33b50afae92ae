/**
 * A priority queue of a run's request records, ordered by one kind of deadline (hold expiry or deletion time) and then by key.
 *
 * The queue starts with only the earliest deadline of each row, which it takes from the run's index. It reads a row when that
 * deadline could be the next one. The order is therefore the same as if every record were in memory. All replicas need that same
 * order, because it decides which records a log entry processes.
 */
import { type Due, dueHeap, Heap } from '../../../env/heap.js';
import type { RequestRecord } from './request-record.js';
import type { RunIndex } from './run-index.js';
import type { IndexedRow } from './run-index-page.js';

export interface DeadlineSource {
  readonly index: RunIndex;
  /** The field of a row's `Summary` (in the run's index) that holds the row's earliest deadline of this kind. */
  readonly field: 'sweepMs' | 'holdMs';
  /** 0 if the record has no such deadline. */
  deadlineOf(record: RequestRecord): number;
  recordsOf(row: IndexedRow): readonly RequestRecord[];
}

export class DeadlineQueue {
  readonly #records = dueHeap();
  /**
   * The rows that were not read yet. The heap is built only when a row is first needed, because building it decodes pages of the
   * index.
   */
  #unread: Heap<{ readonly atMs: number; readonly row: IndexedRow }> | undefined;
  /** A lower bound on the deadlines in the unread rows, or 0 if they have none. */
  #unreadMs: number;

  constructor(private readonly source: DeadlineSource) {
    this.#unreadMs = source.index.summary[source.field];
  }

  get size(): number {
    return this.#records.size + (this.#unread?.size ?? 0);
  }

  /** Has to be called for each new deadline. Outdated entries stay, and the caller skips them. */
  push(due: Due): void {
    this.#records.push(due);
  }

  /** Returns the earliest entry. Ignore a result later than `beforeMs`, because rows with later deadlines are not read. */
  peek(beforeMs = Number.POSITIVE_INFINITY): Due | undefined {
    while (
      this.#unreadMs !== 0 &&
      this.#unreadMs <= Math.min(beforeMs, this.#records.peek()?.atMs ?? beforeMs)
    )
      this.#readRow();
    return this.#records.peek();
  }

  pop(): void {
    this.#records.pop();
  }

  #readRow(): void {
    const { index, field, deadlineOf, recordsOf } = this.source;
    if (this.#unread === undefined) {
      this.#unread = new Heap((a, b) => a.atMs < b.atMs);
      for (const row of index.rowsWith((summary) => summary[field] > 0))
        this.#unread.push({ atMs: row.summary[field], row });
    } else {
      const row = this.#unread.pop()?.row;
      // A row whose deadlines are all gone may have been deleted meanwhile.
      if (row !== undefined && row.summary[field] > 0)
        for (const record of recordsOf(row))
          if (deadlineOf(record) > 0) this.push({ atMs: deadlineOf(record), key: record.key });
    }
    this.#unreadMs = this.#unread.peek()?.atMs ?? 0;
  }
}
