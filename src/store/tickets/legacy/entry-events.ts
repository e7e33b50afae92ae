/**
 * An event row lists the changes that one log entry made. No code reads these rows, and entries of format 10 and later write
 * none. Entries of older formats still write them for compatibility: the group's clock row records which event rows exist, and
 * must be identical on replicas that run an older version.
 */
import { pb } from '../../../proto/index.js';
import type { BucketId, BucketStore } from '../../state/bucket.js';
import { eventRow } from '../buckets.js';
import { ENTRY_EVENT_DELETES_MAX, ENTRY_EVENT_DRAINS_MAX, EVENT_ENTRIES_KEPT } from '../limits.js';

export interface EventRun {
  readonly line: string;
  readonly train: string;
  readonly date: string;
}

export class EntryEvents {
  readonly #runs: EventRun[] = [];
  readonly #numbers = new Map<EventRun, number>();
  readonly #events: pb.EventRow.Event.$Properties[] = [];

  get isEmpty(): boolean {
    return this.#events.length === 0;
  }

  /** @param run the same object for the same run */
  add(kind: pb.EventKind, run: EventRun, caller: string, orderId?: string, passengers?: string[]): void {
    let number = this.#numbers.get(run);
    if (number === undefined) {
      number = this.#runs.push({ line: run.line, train: run.train, date: run.date }) - 1;
      this.#numbers.set(run, number);
    }
    const event: pb.EventRow.Event.$Properties = { kind, run: number, caller };
    if (orderId !== undefined) event.orderId = orderId;
    if (passengers !== undefined) event.passengers = passengers;
    this.#events.push(event);
  }

  addKey(kind: pb.EventKind, key: string, caller: string): void {
    this.#events.push({ kind, key, caller });
  }

  encode(timeMs: number): Uint8Array {
    return pb.EventRow.encode({ timeMs, runs: this.#runs, events: this.#events }).finish();
  }
}

/** The event rows of a group. Their bucket is never loaded: rows are appended at its end and deleted from its front. */
export class EventRows {
  /** The lowest log index that may still have a row; 0 if there is none. */
  from = 0;

  constructor(
    private readonly store: BucketStore,
    private readonly bucket: BucketId,
  ) {}

  /**
   * Writes the events of a log entry and deletes a few old rows.
   * @param events undefined from entry format 10 on. Such entries write no row and gradually delete all existing ones.
   */
  entryApplied(index: number, timeMs: number, events: EntryEvents | undefined): void {
    if (events?.isEmpty === false) {
      this.store.put(this.bucket, eventRow(index), events.encode(timeMs));
      this.from ||= index;
    }
    if (this.from === 0) return;
    const end =
      events === undefined
        ? Math.min(this.from + ENTRY_EVENT_DRAINS_MAX, index)
        : Math.min(this.from + ENTRY_EVENT_DELETES_MAX, index - EVENT_ENTRIES_KEPT + 1);
    for (; this.from < end; this.from += 1) this.store.put(this.bucket, eventRow(this.from), undefined);
    if (events === undefined && this.from >= index) this.from = 0;
  }
}
