/** Every bound of the ticket state machine in one place. Those marked `format` decide what an entry does: changing one is a
 *  change of format. */

// --- shapes (format) ---
export { STOP_TIME_S_MAX, STOPS_MAX } from '../../proto/run-limits.js';
export const COACHES_MAX = 64;
export const ROWS_MAX = 200;
export const LETTERS_MAX = 10;
export const RUN_SEATS_MAX = 10_000;
export const CLASSES_MAX = 16;
export const PASSENGERS_MAX = 5;
export const NAME_LENGTH_MAX = 64;
export { PLAIN_VALUE_BYTES_MAX } from '../../proto/keys.js';
export const CALLER_LENGTH_MAX = 128;

// --- time (format) ---
/** How far ahead of the effective time a command's notAfter may lie. */
export const NOT_AFTER_AHEAD_MS_MAX = 15 * 60_000;
export const HOLD_MS_MAX = 24 * 3_600_000;
/** How long an order that has ended, and never owed anything, can still be looked up. */
export const ENDED_ORDER_KEPT_MS = 24 * 3_600_000;
/** So long one is kept of which money went back: that may still bounce, and has to be sent anew then. */
export const SENT_BACK_KEPT_MS = 30 * 24 * 3_600_000;
/** So long one is kept for a person who may tell its buyer after all, or give back what failed to arrive. */
export const GIVEN_UP_KEPT_MS = 180 * 24 * 3_600_000;
/** How long seats wait, once their time is over, for a payment that is open to be closed. */
export const CLOSING_MS = 10 * 60_000;

// --- money and messages (format) ---
export const AMOUNT_MAX = 10 ** 12;
export const PAYMENT_LENGTH_MAX = 128;
/** Of what a provider or a receiver says of a failure; more is cut off. */
export const FAILURE_LENGTH_MAX = 200;
/** What an order owes back, or did. Only money that came in by mistake can reach it. */
export const ORDER_DEBTS_MAX = 32;
export const ORDER_CHANGES_MAX = 100;

// --- work an entry (format) ---
/** Holds that one entry expires at most. */
export const ENTRY_EXPIRES_MAX = 256;
/** Runs that one entry visits at most to expire holds; bounds what has to be loaded for it. */
export const ENTRY_DUE_RUNS_MAX = 16;
/** Old request rows that one command sweeps at most from the run or hash bucket it touches. More than it can add. */
export const COMMAND_SWEEPS_MAX = 4;
/** Entries back from the newest that keep their event row. */
export const EVENT_ENTRIES_KEPT = 4_096;
/** Old event rows that one entry deletes at most. More than it adds. */
export const ENTRY_EVENT_DELETES_MAX = 4;
/** The same for an entry that writes no events, and so deletes all of them in the end. */
export const ENTRY_EVENT_DRAINS_MAX = 64;
/** Besides the leaves that its commands write, an entry sweeps one leaf of the key tree for every so many commands. */
export const COMMANDS_A_LEAF_SWEEP = 8;
/** One step of the migration to the key tree ends after this many rows, bytes of values or hash buckets. */
export const MIGRATION_ROWS_MAX = 512;
export const MIGRATION_BYTES_MAX = 1024 * 1024;
export const MIGRATION_BUCKETS_MAX = 64;

// --- reads ---
export const LIST_LIMIT_MAX = 1_000;
export const SCAN_LIMIT_DEFAULT = 100;
/** Of the values in one page of a scan, about: it ends there, however many keys were asked for. */
export const SCAN_VALUE_BYTES = 1024 * 1024;
