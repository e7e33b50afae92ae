/** The restore records of a cluster, by cluster id, with the progress that the services and operators have added to them. */
import { z } from 'zod';
import { RESTORE_KEYS } from '../../rules/cluster/restore-record.js';
import { type RecordStore, StoredRecords } from './stored-records.js';

const recordSchema = z.object({
  from: z.string(),
  savedMs: z.number(),
  restoredMs: z.number(),
  addresses: z.array(z.string()),
  exact: z.boolean().optional(),
  hadPayments: z.boolean().optional(),
  holdsFollower: z.boolean().optional(),
  /** When the former cluster was found to be gone. */
  goneMs: z.number().optional(),
  reconciledMs: z.number().optional(),
  /** When an operator resumed the sale without waiting for reconciliation. */
  resumedMs: z.number().optional(),
});
export type Restore = z.output<typeof recordSchema>;

export const restoreRecords = (kv: RecordStore): StoredRecords<Restore> =>
  new StoredRecords(kv, RESTORE_KEYS, recordSchema);
