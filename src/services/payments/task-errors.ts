/**
 * The latest errors of pending payment tasks, which `railkv payments` shows. An order's row cannot hold them, because it records only
 * outcomes that are certain.
 *
 * The errors share a fixed number of keys, so that an outage of the provider causes few writes and nothing has to be deleted. Of two
 * orders that share a key, only one has its error shown at a time.
 */
import { z } from 'zod';
import type { Clock } from '../../env/env.js';
import { SERVICE_KEYS } from '../../proto/keys.js';
import { type RecordStore, StoredRecords } from '../stored-records.js';
import { sliceOf } from './reconciliation-shares.js';

/** A process writes each key at most once in this time. */
const WRITE_INTERVAL_MS = 30_000;
/** A task that still fails is retried every minute, so an older error is out of date. */
const SHOWN_MS = 10 * 60_000;
const MESSAGE_LENGTH_MAX = 500;

const errorSchema = z.object({ reference: z.string(), message: z.string(), atMs: z.number() });

const recordsIn = (kv: RecordStore) =>
  new StoredRecords(kv, `${SERVICE_KEYS.from}payment-errors/`, errorSchema);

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
    recordsIn(this.kv)
      .put(String(slot), record)
      .catch(() => undefined);
  }
}

/** Returns the messages of the recent errors by the reference of their order. */
export async function readTaskErrors(kv: RecordStore, nowMs: number): Promise<ReadonlyMap<string, string>> {
  const recent = [...(await recordsIn(kv).all()).values()].filter(({ atMs }) => nowMs - atMs < SHOWN_MS);
  return new Map(recent.map(({ reference, message }) => [reference, message]));
}
