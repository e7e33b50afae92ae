/** What a process reports about its list of withdrawn holders (edge/identity/withdrawals.ts). */
import type { pb } from './index.js';

/** The list of withdrawn holders that a process uses. */
export interface WithdrawalSummary {
  /** The number of names whose withdrawal is in force. */
  readonly holders: number;
  /** The time of the latest withdrawal or lift in milliseconds since the epoch, or 0 if there is none. */
  readonly latestMs: number;
  /** Equal for processes that have the same list. */
  readonly checksum: number;
  /** When the file was written, in milliseconds since the epoch. Absent without a file. */
  readonly modifiedMs?: number;
}

/** Returns the field `withdrawn` of a status, or no field if the process has reported no list. */
export const withdrawnFromWire = (
  wire: pb.WithdrawalSummary | null | undefined,
): { readonly withdrawn?: WithdrawalSummary } =>
  wire
    ? {
        withdrawn: {
          holders: wire.holders,
          latestMs: wire.latestMs,
          checksum: wire.checksum,
          ...(wire.modifiedMs ? { modifiedMs: wire.modifiedMs } : {}),
        },
      }
    : {};
