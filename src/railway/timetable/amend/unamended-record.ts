/** Records the runs that an import could not amend, for `railkv status`. */

import type { RailkvClient } from '../../../client/index.js';
import { addDays } from '../../../rules/dates.js';
import { UNAMENDED_KEYS } from '../../../rules/trains/ambiguous-trains.js';
import { dateIn } from '../../../text/time-zones.js';
import { replaceRecords } from '../match/ambiguity-record.js';
import type { Tally } from '../publish/tally.js';
import { HAS_DEPARTED, type SkippedChange } from './run-changes.js';

/** Replaces the records of the lines and dates that the import has compared. A run that has departed needs no action. */
export function recordUnamended(
  { kv }: RailkvClient,
  { days }: Tally,
  skipped: readonly SkippedChange[],
  nowMs: number,
): Promise<void> {
  const yesterday = addDays(dateIn('UTC', nowMs), -1);
  return replaceRecords(
    kv,
    UNAMENDED_KEYS,
    skipped
      .filter(({ why }) => why !== HAS_DEPARTED)
      .map(({ run, why }) => ({ run, example: `${run.train} on ${run.date}: ${why}` })),
    (line, date) => date < yesterday || (days.get(date) ?? []).some(({ run }) => run.line === line),
  );
}
