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
  stoppedSales: z.boolean().optional(),
  expiresBackup: z.boolean().optional(),
  holdsFollower: z.boolean().optional(),
  /** When the former cluster was found to be gone. */
  goneMs: z.number().optional(),
  /** When the payments were reconciled, or when the sale was resumed in a cluster without payments. */
  reconciledMs: z.number().optional(),
  /** When an operator resumed the sale without waiting for reconciliation. */
  resumedMs: z.number().optional(),
});
export type Restore = z.output<typeof recordSchema>;

export const restoreRecords = (kv: RecordStore): StoredRecords<Restore> =>
  new StoredRecords(kv, RESTORE_KEYS, recordSchema);

/** Whether the restore has stopped the sales, and is not reconciled yet. A restore of plain keys alone needs no reconciliation. */
export const awaitsReconciliation = ({ hadPayments, stoppedSales, reconciledMs }: Restore): boolean =>
  (hadPayments === true || stoppedSales === true) && reconciledMs === undefined;
