/** The records in which the payment service leaves the latest errors of its pending tasks, for `railkv payments` to read. */

import { z } from 'zod';
import { serviceKey } from '../../rules/cluster/service-records.js';
import { type RecordStore, StoredRecords } from '../kv/stored-records.js';

/** A task that still fails is retried every minute, so an older error is out of date. */
const SHOWN_MS = 10 * 60_000;

const errorSchema = z.object({ reference: z.string(), message: z.string(), atMs: z.number() });

export const taskErrorsIn = (kv: RecordStore) =>
  new StoredRecords(kv, serviceKey('payment-errors/'), errorSchema);

/** Returns the messages of the recent errors by the reference of their order. */
export async function readTaskErrors(kv: RecordStore, nowMs: number): Promise<ReadonlyMap<string, string>> {
  const recent = [...(await taskErrorsIn(kv).all()).values()].filter(({ atMs }) => nowMs - atMs < SHOWN_MS);
  return new Map(recent.map(({ reference, message }) => [reference, message]));
}
