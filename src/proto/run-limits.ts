/**
 * The limits on a run (one train on one date), shared by publishers and by the store that validates them. They affect the result of
 * applying an entry, so changing one needs a new entry format.
 */
export const STOPS_MAX = 256;
/** The latest stop time, in seconds from the start of the date of origin. */
export const STOP_TIME_S_MAX = 14 * 86_400;

/** The lower limits that apply to log entries whose format is older than LONG_RUNS_ENTRY_FORMAT. */
export const SHORT_RUN = { stopsMax: 64, stopTimeSMax: 7 * 86_400 } as const;

/** How long after its last arrival, and after the start of its date, a run can be sealed. Part of the entry format. */
export const SEAL_AFTER_MS = 2 * 24 * 3_600_000;
/** How long a provider can report a refund as failed after it was issued. Its run cannot be sealed meanwhile. Part of the entry format. */
export const REFUND_MAY_FAIL_MS = 30 * 24 * 3_600_000;
/** The longest delay at a stop. A train that is later than that should be retimed or cancelled. */
export const DELAY_S_MAX = 86_400;
