/**
 * The record that `railkv snapshot restore` leaves in the cluster that it creates. It is a plain key, so it needs no cluster level,
 * and a later snapshot carries it into the next restore. The payment service reads it and adds its progress (services/payments/takeover.ts).
 */

import { RailkvError } from '../../proto/errors.js';
import { serviceKey } from './service-records.js';

export interface RestoreRecord {
  /** The id of the cluster whose snapshot was restored. */
  readonly from: string;
  /** When the snapshot was complete, in milliseconds since the epoch. */
  readonly savedMs: number;
  readonly restoredMs: number;
  /** The client addresses that the nodes of `from` had. */
  readonly addresses: readonly string[];
  /** True if the snapshot was consistent across groups. */
  readonly exact?: boolean;
  /** True if `from` took payments, which must be reconciled. */
  readonly hadPayments?: boolean;
  /** True if the restore has stopped all sales. Release 0.9 omits it, and stops them only with `hadPayments`. */
  readonly stoppedSales?: boolean;
  /** True if the continuous backup of `from` expires after the reconciliation. Release 0.9 omits it, and keeps that backup. */
  readonly expiresBackup?: boolean;
  /** True until an operator lets the timetable followers cancel runs again. */
  readonly holdsFollower?: boolean;
}

/** Followed by the name of a buyer who was erased after the restored point, and has yet to be erased again. */
export const PENDING_ERASURE_KEYS = serviceKey('pending-erasures/');

/** The refusal of a purchase or an order while a restore stops the sale. */
export const salesStopped = (): RailkvError =>
  new RailkvError(
    'SALE_CLOSED',
    'no orders are taken, because the cluster was restored and may have lost sales: an operator must resume the sale, as railkv status describes',
    { metadata: { cause: 'restore' } },
  );

export const RESTORE_KEYS = serviceKey('restore/');

/** @param cluster The id of the cluster that the restore created. */
export const restoreKey = (cluster: string): string => RESTORE_KEYS + cluster;
