/** Deletes request records that no retry can ask for any more, oldest first and a few with each command. */

import type { Due } from '../../../env/heap.js';
import type { RowKey } from '../../state/bucket.js';
import { lastNotAfterMs, type RequestRecord } from './request-record.js';

export interface SweptRecords {
  get(key: RowKey): RequestRecord | undefined;
  remove(record: RequestRecord): void;
}

/** Has an entry for each record that can expire. An entry may be earlier than its record's `untilMs`, but never later. */
export interface ExpiryQueue {
  /** Returns the earliest entry. @param beforeMs the caller ignores entries at or after this time, so they need not be loaded */
  peek(beforeMs: number): Due | undefined;
  pop(): unknown;
  push(due: Due): void;
}

/**
 * Deletes up to `max` expired request records. The choice depends only on the records' expiry times and keys, so all replicas
 * delete the same records. Their queues may differ, but a queue item whose time is too early is put back with the record's actual
 * time.
 * @returns the latest `notAfter` that a retry of a deleted request can have; 0 if nothing was deleted
 */
export function sweepExpired(records: SweptRecords, queue: ExpiryQueue, nowMs: number, max: number): number {
  let forgottenMs = 0;
  for (let swept = 0; swept < max;) {
    const top = queue.peek(nowMs);
    if (top === undefined || top.atMs >= nowMs) break;
    queue.pop();
    const record = records.get(top.key);
    // Skip a stale queue entry: the record is already deleted, or it is an order that must now be kept indefinitely.
    if (record === undefined || record.untilMs === 0) continue;
    if (record.untilMs > top.atMs) {
      queue.push({ atMs: record.untilMs, key: top.key });
      continue;
    }
    forgottenMs = Math.max(forgottenMs, lastNotAfterMs(record));
    records.remove(record);
    swept += 1;
  }
  return forgottenMs;
}
