/**
 * The notices for buyers whose paid order the store has lost. An order's notifications wait in its own row, but a lost order has no
 * row, so its notice waits in the key-value store. Reconciliation writes it, and the notification service delivers and deletes it.
 */

import { z } from 'zod';
import { type RecordStore, StoredRecords } from '../../client/kv/stored-records.js';
import { serviceKey } from '../../rules/cluster/service-records.js';

const noticeSchema = z.object({
  reference: z.string(),
  buyer: z.string(),
  /** The amount that was refunded. */
  amount: z.number(),
  currency: z.string(),
  atMs: z.number(),
  /** The time of the next attempt. A process moves it forward before it sends, so that the other processes skip the notice. */
  dueMs: z.number(),
  /** Why the last attempt failed. */
  failure: z.string().optional(),
});
export type LossNotice = z.output<typeof noticeSchema>;

/** The undelivered notices, by the id of the refunded payment. */
export const lossNotices = (kv: RecordStore): StoredRecords<LossNotice> =>
  new StoredRecords(kv, serviceKey('notices/'), noticeSchema);
