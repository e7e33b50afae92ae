/**
 * The latest errors of pending payment tasks, which `railkv payments` shows. An order's row cannot hold them, because it records only
 * outcomes that are certain.
 *
 * The errors share a fixed number of keys, so that an outage of the provider causes few writes and nothing has to be deleted. Of two
 * orders that share a key, only one has its error shown at a time.
 */

import type { RecordStore } from '../../../client/kv/stored-records.js';
import { taskErrorsIn } from '../../../client/orders/task-error-records.js';
import type { Clock } from '../../../env/env.js';
import { sliceOf } from './reconciliation-shares.js';

/** A process writes each key at most once in this time. */
const WRITE_INTERVAL_MS = 30_000;
const MESSAGE_LENGTH_MAX = 500;

export class TaskErrors {
  /** When each key may be written again, on the monotonic clock. */
  readonly #nextWriteMs = new Map<number, number>();

  constructor(
    private readonly kv: RecordStore,
    private readonly clock: Clock,
  ) {}

  /** Stores an error in the background. A failed write is ignored, because the next retry of the task repeats it. */
  note(reference: string, message: string): void {
    const slot = sliceOf(reference);
    const nowMs = this.clock.monotonicMs();
    if (nowMs < (this.#nextWriteMs.get(slot) ?? 0)) return;
    this.#nextWriteMs.set(slot, nowMs + WRITE_INTERVAL_MS);
    const record = { reference, message: message.slice(0, MESSAGE_LENGTH_MAX), atMs: this.clock.wallMs() };
    taskErrorsIn(this.kv)
      .put(String(slot), record)
      .catch(() => undefined);
  }
}
