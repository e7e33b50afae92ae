/** What a process reports about its list of withdrawn holders (edge/identity/withdrawals.ts). */

/** The list of withdrawn holders that a process uses. */
export interface WithdrawalSummary {
  /** The number of names in the list. */
  readonly holders: number;
  /** The time of the latest withdrawal in milliseconds since the epoch, or 0 if there is none. */
  readonly latestMs: number;
  /** Equal for processes that have the same list. */
  readonly checksum: number;
}
