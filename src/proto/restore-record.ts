/**
 * The record that `railkv snapshot restore` leaves in the cluster that it creates. It is a plain key, so it needs no cluster level,
 * and a later snapshot carries it into the next restore. The payment service reads it and adds its progress (services/payments/takeover.ts).
 */
import { SERVICE_KEYS } from './keys.js';

export interface RestoreRecord {
  /** The id of the cluster whose snapshot was restored. */
  readonly from: string;
  /** When the snapshot was complete, in milliseconds since the epoch. */
  readonly savedMs: number;
  readonly restoredMs: number;
  /** The client addresses that the nodes of `from` had. */
  readonly addresses: readonly string[];
}

export const RESTORE_KEYS = `${SERVICE_KEYS.from}restore/`;

/** @param cluster The id of the cluster that the restore created. */
export const restoreKey = (cluster: string): string => RESTORE_KEYS + cluster;
