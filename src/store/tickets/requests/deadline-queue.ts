/**
 * The records of a run in the order of one of their deadlines, with ties broken by key.
 *
 * The queue starts with only the earliest deadline of each row, from the run's index. A row is read when its deadline could be the
 * next one. The order is therefore the same as if every record were in memory, which matters because it decides what an entry does.
 */
import { type Due, dueHeap, Heap } from '../heap.js';
import type { RequestRecord } from './request-record.js';
import type { RunIndex } from './run-index.js';
import type { IndexedRow } from './run-index-page.js';

export interface DeadlineSource {
  readonly index: RunIndex;
  /** The field of a summary that has the earliest of these deadlines. */
  readonly field: 'sweepMs' | 'holdMs';
  /** 0 if the record has no such deadline. */
  deadlineOf(record: RequestRecord): number;
  recordsOf(row: IndexedRow): readonly RequestRecord[];
}

export class DeadlineQueue {
  readonly #records = dueHeap();
  /** The rows that were not read yet. Listing them unpacks pages of the index, so it waits until one is needed. */
  #unread: Heap<{ readonly atMs: number; readonly row: IndexedRow }> | undefined;
  /** No record of an unread row has an earlier deadline. 0 if no unread row has one. */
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
