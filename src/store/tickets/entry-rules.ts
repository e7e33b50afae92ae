/** The table that turns the format of a ticket group's log entry into rules. `proto/versions.ts` has the history of the formats. */

import * as versions from '../../proto/versions.js';
import {
  ROW_AISLES,
  ROW_CORRECTIONS,
  ROW_DISRUPTIONS,
  ROW_FACTS,
  ROW_LEVEL_32,
  ROW_LEVEL_33,
  ROW_LIFE_CYCLE,
  ROW_PARTIES,
} from '../state/key-bytes.js';

/** The first format in which each rule holds. */
const FIRST_FORMAT_OF = {
  /** GetOutcome extends the retention of the request record that it returns. */
  keepsOutcomes: versions.OUTCOME_ENTRY_FORMAT,
  /** The entry can set the group's time back, so the group tracks which requests it has forgotten. */
  setsTimeBack: versions.TIME_ENTRY_FORMAT,
  /** Several new orders of a run are stored in one row. */
  sharesRows: versions.SHARED_ROWS_ENTRY_FORMAT,
  /** The purchases that are encoded in columns have prices. */
  hasPricesInColumns: versions.LEDGER_ENTRY_FORMAT,
  /** The entry states whether orders record their changes. */
  statesNotifications: versions.LEDGER_ENTRY_FORMAT,
  usesKeyTree: versions.KEY_RANGES_ENTRY_FORMAT,
  omitsEventRows: versions.KEY_RANGES_ENTRY_FORMAT,
  /** The purchases that are encoded in columns have refund terms. */
  hasTermsInColumns: versions.TERMS_ENTRY_FORMAT,
  /** The entry adds `ROW_TERMS` to a group that has used prices or notifications. */
  marksRefundTerms: versions.TERMS_ENTRY_FORMAT,
  /** A hold cannot be confirmed or begin a payment once its train has left. */
  refusesDepartedHolds: versions.TERMS_ENTRY_FORMAT,
  countsRevisions: versions.REVISIONS_ENTRY_FORMAT,
  /** A group that several lines share stores the removal mark of orders by line. */
  marksRemovalsByLine: versions.SHARED_GROUPS_ENTRY_FORMAT,
  storesTtls: versions.TTL_ENTRY_FORMAT,
  /** The index of a line stores the opening times of its runs. */
  indexesOpenings: versions.TTL_ENTRY_FORMAT,
  sweepsKeys: versions.SWEEPS_ENTRY_FORMAT,
  /** A compare-and-set that writes a buyer's list leaves no request record. */
  omitsListRecords: versions.LIST_SWAPS_ENTRY_FORMAT,
  /** An offline check is not recorded if staff have undone a check of its ticket since it was made. */
  keepsChecksUndone: versions.LEVEL_32_ENTRY_FORMAT,
};

/** The first format that writes each marker row. A marker's rules also hold for all later entries (see `group-rules.ts`). */
const MARKERS = [
  [ROW_LIFE_CYCLE, versions.LIFE_CYCLE_ENTRY_FORMAT],
  [ROW_CORRECTIONS, versions.CORRECTIONS_ENTRY_FORMAT],
  [ROW_FACTS, versions.FACTS_ENTRY_FORMAT],
  [ROW_DISRUPTIONS, versions.DISRUPTIONS_ENTRY_FORMAT],
  [ROW_PARTIES, versions.PARTIES_ENTRY_FORMAT],
  [ROW_AISLES, versions.AISLES_ENTRY_FORMAT],
  [ROW_LEVEL_32, versions.LEVEL_32_ENTRY_FORMAT],
  [ROW_LEVEL_33, versions.LEVEL_33_ENTRY_FORMAT],
] as const;

export const rulesOf = versions.byFormat(versions.ENTRY_FORMAT_MAX, (format) => {
  const markers = Object.freeze(MARKERS.filter(([, first]) => format >= first).map(([row]) => row));
  return Object.assign(versions.rulesAt(format, FIRST_FORMAT_OF), { markers }); // A spread would give each format its own V8 shape.
});

export type EntryRules = ReturnType<typeof rulesOf>;
